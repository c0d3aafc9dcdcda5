/** Compiles the sources, and bundles the programs. */
import { execFile } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { bundle } from './bundle.js';
import { projects } from './inputs.js';
import { compareOutputs, isBundled, library } from './outputs.js';

/** The compiler's incremental build info. Without it, everything is recompiled. */
const buildInfoFiles = projects.map(({ outDir }) => `${outDir}.tsbuildinfo`);

/** The compiler reported errors but still wrote its output. */
export class TypeErrors extends Error {}

/**
 * Compiles changed sources and removes the output of deleted sources. Throws if the compiler reports errors.
 * @param {string} root
 * @param {string} compiler
 * @returns {Promise<readonly string[]>} Files that reveal a later compile, cleanup or install by another tool.
 */
export async function compile(root, compiler) {
  for (const path of compareOutputs(root).stale) rmSync(join(root, path));
  let diagnostics = await compileProjects(root, compiler);
  if (compareOutputs(root).missing.some((path) => !isBundled(path))) {
    // The compiler does not check whether its earlier output still exists.
    for (const path of buildInfoFiles) rmSync(join(root, path), { force: true });
    diagnostics = await compileProjects(root, compiler);
  }
  const message = `The sources do not compile.\n${diagnostics}`.trimEnd();
  const bundled = await bundle(root).catch((error) => {
    throw diagnostics === '' ? error : new Error(message, { cause: error });
  });
  const [absent] = compareOutputs(root).missing;
  if (absent !== undefined) throw new Error(diagnostics === '' ? `The compiler did not write ${absent}.` : message);
  if (diagnostics !== '') throw new TypeErrors(message);
  return [...buildInfoFiles, library, ...bundled];
}

const advice = 'Install and build with: npm ci --include=dev';

/**
 * Returns the path of the compiler. Throws if any package needed for the build is missing.
 * @param {string} root
 * @returns {string}
 */
export function findCompiler(root) {
  const { resolve } = createRequire(join(root, 'package.json'));
  const compiler = findPackage(resolve, 'typescript');
  if (compiler === null || findPackage(resolve, 'rolldown') === null)
    throw new Error(`The compiler is not installed. ${advice}`);
  /** @type {{ dependencies: object, devDependencies: object }} */
  const { dependencies, devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const names = Object.keys({ ...dependencies, ...devDependencies });
  const missing = names.filter((name) => findPackage(resolve, name) === null);
  if (missing.length > 0) throw new Error(`Packages are missing: ${missing.join(', ')}. ${advice}`);
  return join(compiler, 'bin', 'tsc');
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

/**
 * Compiles all projects and returns the compiler's error output.
 * @param {string} root
 * @param {string} compiler
 */
async function compileProjects(root, compiler) {
  let diagnostics = '';
  // `tsc --build` is not used, because it compares file times.
  for (const { config } of projects) diagnostics += await run(root, [compiler, '-p', config]);
  return diagnostics;
}

/**
 * Runs a Node program. Resolves to its output if it fails, and to an empty string otherwise.
 * @param {string} root
 * @param {readonly string[]} args
 * @returns {Promise<string>}
 */
const run = (root, args) =>
  new Promise((resolve) => {
    execFile(process.execPath, args, { cwd: root, maxBuffer: 2 ** 26 }, (error, stdout, stderr) =>
      resolve(error === null ? '' : stdout + stderr || `${error.message}\n`),
    );
  });
