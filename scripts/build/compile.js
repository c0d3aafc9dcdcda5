/** Compiles the sources and bundles the programs. Types are checked by `npm run typecheck`, not here. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { bundle } from './bundle.js';
import { compareOutputs } from './outputs.js';

/**
 * Compiles the sources and removes the output of deleted sources. Throws if a source cannot be compiled.
 * @param {string} root
 * @returns {Promise<readonly string[]>} Files that reveal a later compile, cleanup or install by another tool.
 */
export async function compile(root) {
  for (const path of compareOutputs(root).stale) rmSync(join(root, path));
  // Import the compiler only now, so that `requirePackages` can first report if it is missing.
  const { transpile } = await import('./transpile.js');
  const errors = transpile(root);
  if (errors.length > 0)
    throw new Error(`The sources do not compile.\n${stripVTControlCharacters(errors.join('\n')).trimEnd()}`);
  return bundle(root);
}

const advice = 'Install and build with: npm ci --include=dev';

/**
 * Throws if any package needed for the build is missing.
 * @param {string} root
 */
export function requirePackages(root) {
  const { resolve } = createRequire(join(root, 'package.json'));
  if (findPackage(resolve, 'rolldown') === null) throw new Error(`The compiler is not installed. ${advice}`);
  /** @type {{ dependencies: object, devDependencies: object }} */
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const names = Object.keys({ ...dependencies, ...devDependencies });
  const missing = names.filter((name) => findPackage(resolve, name) === null);
  if (missing.length > 0) throw new Error(`Packages are missing: ${missing.join(', ')}. ${advice}`);
}

/**
 * Returns the folder of a package, or null if it is not installed.
 * @param {NodeJS.RequireResolve} resolve
 * @param {string} name
 */
function findPackage(resolve, name) {
  const folders = resolve.paths(name) ?? [];
  return folders.map((folder) => join(folder, name)).find((folder) => existsSync(folder)) ?? null;
}
