/** Facts about the running program: its name, location, version and platform. */
import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, delimiter, dirname, isAbsolute, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ignoreErrors } from '../core/errors.ts';
import { findHandover } from '../environments/control-handover.ts';

/** The root of the package, three levels above the compiled module. */
const packageRoot = fileURLToPath(new URL('../../../', import.meta.url));

/** Rewrites each reference such as `(docs/guides/ci.md)` as a path relative to the current folder. */
export const resolveDocLinks = (text: string, cwd: string = process.cwd(), folder: string = packageRoot): string =>
  text.replaceAll(/(?<=\()docs\/[\w/-]+\.md(?=\))/g, (page) => relative(cwd, join(folder, page)));

/**
 * Returns how the user invoked the harness (`./bin/harness`, `npx harness` or `harness`), so that printed commands can
 * be copied and run.
 */
export function programName(
  invokedPath: string = process.argv[1] ?? 'harness',
  cwd: string = process.cwd(),
  searchPath: string = process.env['PATH'] ?? '',
  exists: (path: string) => boolean = existsSync,
): string {
  const handed = findHandover()?.program;
  if (handed !== undefined) return handed;
  const path = relative(cwd, invokedPath);
  const npmBin = join('node_modules', '.bin');
  const folder = dirname(invokedPath);
  const name = basename(invokedPath);
  const folders = searchPath.split(delimiter);
  // npx adds the programs of parent folders and of its cache to the PATH, but the user's shell does not find them.
  if (path.startsWith(npmBin) || (folders.includes(folder) && folder.endsWith(npmBin))) return `npx ${name}`;
  // Prefer the bare program name, which works in every folder, if a search of the PATH finds this installation first.
  if (folders.find((entry) => entry === folder || exists(join(entry, name))) === folder) return name;
  return path.startsWith('..') || isAbsolute(path) ? path : `./${path}`;
}

/** Returns the path by which the user would start harness from the current folder. */
export function locateExecutable(): string {
  const installed = resolve('node_modules', '.bin', 'harness');
  return existsSync(installed) ? installed : join(packageRoot, 'bin', 'harness');
}

/** Returns the paths of the installed libraries that the built-in clients use, grouped by `node_modules` folder. */
export function findLibraries(): ReadonlyMap<string, readonly string[]> {
  const manifest = join(packageRoot, 'package.json');
  const { peerDependencies } = JSON.parse(readFileSync(manifest, 'utf8')) as { readonly peerDependencies: object };
  return new Map(
    (createRequire(manifest).resolve.paths('library') ?? []).flatMap((folder) => {
      const found = Object.keys(peerDependencies)
        .map((name) => join(folder, name))
        .filter(existsSync);
      return found.length === 0 ? [] : [[folder, found] as const];
    }),
  );
}

/** Reads the version from package.json, three levels above the compiled module. */
export function harnessVersion(): string {
  try {
    const text = readFileSync(new URL('../../../package.json', import.meta.url), 'utf8');
    return (JSON.parse(text) as { readonly version: string }).version;
  } catch {
    return 'unknown';
  }
}

/** The file in which the script `prepare` saves the result of `describeVersion`, so that a package knows its commit. */
export const versionFile = 'dist/.version';

/** Returns the version, with its commit if that is known: `2.0.0 (8d7ccb24)`. Changed files add `-dirty`. */
export function describeVersion(folder: string = packageRoot): string {
  // In an installed package, Git would find the repository of the user's project.
  if (!existsSync(join(folder, '.git')))
    return ignoreErrors(() => readFileSync(join(folder, versionFile), 'utf8').trim()) || harnessVersion();
  const args = ['describe', '--always', '--dirty', '--abbrev=8', '--exclude=*'];
  const { status, stdout } = spawnSync('git', args, { cwd: folder, encoding: 'utf8', timeout: 10_000 });
  return status === 0 ? `${harnessVersion()} (${stdout.trim()})` : harnessVersion();
}

/** On Windows, histories can be checked and runs simulated, but real nodes cannot be started. */
export const isWindows = (): boolean => process.platform === 'win32';

export const platformNote = 'harness is tested only on Linux. On Windows, try running it inside WSL2.';

/** Explains why real nodes cannot run on Windows: they need signals, process groups and a process table. */
export const noNodesOnWindows = {
  summary: 'Nodes cannot be started on Windows.',
  advice: 'Use WSL2, or --env sim.',
} as const;
