/**
 * The top layer of an image: the compiled program, its source map, and the files and packages that it imports. Nothing
 * else is included, so most changes to the harness leave the image unchanged. This relies on imports having literal
 * paths, which tests/layers checks.
 */
import { existsSync } from 'node:fs';
import { readFile, readdir, realpath } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { createRequire, isBuiltin } from 'node:module';
import { HarnessError } from '../../../core/errors.ts';
import { compiledPath } from '../../os/compiled-path.ts';
import { pathExists } from '../../os/file-access.ts';
import type { ContextEntry } from './recipe.ts';

/** The bundled node program with all built-in systems, relative to the package root. */
export const nodeProgram = 'dist/src/cli/node-bundle.js';

/** Returns the path of the sidecar program, relative to the package root. */
export const sidecarProgramPath = (root: string): string =>
  slashes(relative(root, compiledPath(new URL('../sidecar/sidecar-program.js', import.meta.url))));

/** Returns the build context entries for the program's image layer. Throws if the program has not been compiled. */
export async function programEntries(root: string, program: string): Promise<readonly ContextEntry[]> {
  const { files, packages } = await traceImports(root, program);
  const map = `${join(root, program)}.map`;
  const compiled: ContextEntry[] = [...files, ...((await pathExists(map)) ? [map] : [])].map((from) => ({
    kind: 'copy',
    path: `program/${slashes(relative(root, from))}`,
    from,
    executable: false,
  }));
  const manifest = {
    kind: 'text',
    path: 'program/package.json',
    text: '{"type":"module"}\n',
    executable: false,
  } as const;
  return [...compiled, manifest, ...(await packageEntries(root, packages))];
}

async function traceImports(
  root: string,
  program: string,
): Promise<{ files: ReadonlySet<string>; packages: ReadonlySet<string> }> {
  const start = join(root, program);
  if (!(await pathExists(start))) throw new HarnessError(`${start} does not exist. Compile first: npm run build.`);
  const files = new Set([start]);
  const packages = new Set<string>();
  for (const file of files)
    for (const specifier of parseImports(await readFile(file, 'utf8')))
      if (specifier.startsWith('.')) files.add(join(dirname(file), specifier));
      else if (!isBuiltin(specifier)) packages.add(packageName(specifier));
  return { files, packages };
}

/**
 * Returns the import specifiers of a compiled module. Static imports must start a line, and dynamic imports must use a
 * string literal.
 */
export function parseImports(code: string): readonly string[] {
  const statements = code.matchAll(/^(?:import|export)\s+(?:[\w$*{},\s]+?\sfrom\s+)?['"]([^'"\n]+)['"]/gm);
  const dynamic = code.matchAll(/\bimport\(\s*['"]([^'"\n]+)['"]\s*\)/g);
  return [...statements, ...dynamic].flatMap((match) => match[1] ?? []);
}

const packageName = (specifier: string): string =>
  specifier
    .split('/')
    .slice(0, specifier.startsWith('@') ? 2 : 1)
    .join('/');

/**
 * Returns the build context entries for the packages and their transitive dependencies. Sources, types and source maps
 * are left out.
 */
export async function packageEntries(root: string, names: Iterable<string>): Promise<readonly ContextEntry[]> {
  const all = new Set(names);
  const entries: ContextEntry[] = [];
  for (const name of all) {
    const folder = await realpath(findPackage(root, name));
    const manifest = JSON.parse(await readFile(join(folder, 'package.json'), 'utf8')) as Manifest;
    for (const dependency of Object.keys(manifest.dependencies ?? {})) all.add(dependency);
    for (const from of await modulesBelow(folder))
      entries.push({
        kind: 'copy',
        path: `packages/${name}/${slashes(relative(folder, from))}`,
        from,
        executable: false,
      });
  }
  return entries.length === 0 ? [{ kind: 'folder', path: 'packages' }] : entries;
}

/** Returns the folder of a dependency, which a package manager may have put beside the package root. */
export function findPackage(root: string, name: string): string {
  const folders = createRequire(join(root, 'package.json')).resolve.paths(name) ?? [];
  const found = folders.map((folder) => join(folder, name)).find((folder) => existsSync(folder));
  if (found !== undefined) return found;
  throw new HarnessError(`This installation of harness is incomplete: it lacks ${name}. Reinstall harness.`);
}

interface Manifest {
  readonly dependencies?: { readonly [name: string]: string };
}

async function modulesBelow(folder: string): Promise<readonly string[]> {
  const found = await readdir(folder, { recursive: true, withFileTypes: true });
  return found
    .filter((entry) => entry.isFile() && /\.(?:js|cjs|mjs|json|woff2)$/.test(entry.name))
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => !relative(folder, file).split(sep).includes('node_modules'));
}

const slashes = (path: string): string => path.split(sep).join('/');
