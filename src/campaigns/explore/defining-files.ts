/** Finds the user's files that determine what a search tests. */
import { readFileSync, readdirSync, statSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';

const isFile = (path: string): boolean => ignoreErrors(() => statSync(path).isFile()) === true;

/** Lists the definition, the modules that it imports by relative paths, and the files that options name. */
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
