/** Finds the user's files that determine what a search tests. */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { ignoreErrors } from '../../core/errors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';

const isFile = (path: string): boolean => ignoreErrors(() => statSync(path).isFile()) === true;

/** Lists the files that define the system, their relative imports, and any files that `--set` options name. */
export function listDefiningFiles({ source, set = {} }: Pick<PlanRequest, 'source' | 'set'>): readonly string[] {
  const files = new Set([source?.executable ?? source?.path, source?.config, source?.args].flatMap((one) => one ?? []));
  // The loop also visits the files that it adds.
  for (const file of files) for (const other of listImports(file)) files.add(other);
  const named = Object.entries(set).flatMap(([name, value]) => {
    const path = String(value);
    // The workload `commands` also takes a folder of files.
    const names = /^(?:workload\.)?file$/.test(name)
      ? ignoreErrors(() => readdirSync(path, { recursive: true }))
      : null;
    return names?.map((one) => join(path, String(one))) ?? path;
  });
  return [...files, ...named].filter(isFile);
}

const lockFiles = ['package-lock.json', 'npm-shrinkwrap.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock'];

/** Lists the shared libraries of the programs among `files`, and the lock files that pin the project's npm packages. */
export async function listLibraries(files: readonly string[]): Promise<readonly string[]> {
  const programs = files
    .filter((file) => isFile(file) && (statSync(file).mode & 0o111) !== 0)
    .map((one) => resolve(one));
  // Ignore errors. `ldd` fails if one file is a script, but it still prints the libraries of the other files. If `ldd` is
  // not installed, the output is empty.
  const { stdout = '' } = programs.length === 0 ? {} : await execa('ldd', programs, { reject: false, timeout: 30_000 });
  return [...(stdout.match(/(?<= => )\/.*(?= \(0x)/g) ?? []), ...findLockFiles(process.cwd())];
}

/** In a workspace, the lock file lies in a folder above the package. */
function findLockFiles(folder: string): readonly string[] {
  const found = lockFiles.map((name) => join(folder, name)).filter(isFile);
  return found.length > 0 || dirname(folder) === folder ? found : findLockFiles(dirname(folder));
}

function listImports(file: string): readonly string[] {
  const text = /\.[cm]?[jt]s$/.test(file) && isFile(file) ? readFileSync(file, 'utf8') : '';
  return Array.from(text.matchAll(/\b(?:from|import|require)[\s(]*['"](\.\.?\/[^'"]+)/g)).flatMap(
    ([, specifier = '']) => {
      const path = resolve(dirname(file), specifier);
      const stem = path.replace(/\.js$/, '');
      return [path, ...['.ts', '.js', '.mjs', '/index.ts', '/index.js'].map((end) => stem + end)].find(isFile) ?? [];
    },
  );
}
