/** Reads the user's source files, so that a bug report can quote them and mask the passwords in them. */
import { readFileSync, statSync } from 'node:fs';
import { basename, dirname, extname, resolve } from 'node:path';
import { ignoreErrors } from '../../core/errors.ts';
import type { RunPlan } from '../plan/plan.ts';

/** The maximum length of a source file that a bug report includes, in characters. A longer file is only named. */
const maxSourceLength = 32_768;

/** The maximum number of files that `readModules` reads. */
const maxModules = 100;

export const isSourceFile = (path: string): boolean => /^\S+\.(?:py|[cm]?[jt]s|sh|rb|pl|lua)$/.test(basename(path));

export const isQuotable = (text: string): boolean => text.length <= maxSourceLength;

const readText = (path: string): string | null => ignoreErrors(() => readFileSync(path, 'utf8'));

/** Returns null if the path is not that of a readable source file. */
export const readSource = (path: string): string | null => (isSourceFile(path) ? readText(path) : null);

/** Returns the path of the module that defines the store. The list is empty if the user has written no such module. */
export const locateDefinition = ({ source }: RunPlan): readonly string[] =>
  source === null || source.client !== undefined ? [] : [resolve(source.path)];

/** Captures the path in `from './a'`, `import './a'`, `import('./a')` and `require('./a')`. */
const relativeImport = /\b(?:from|import|require)\s*(?:\(\s*)?['"`](\.\.?(?:\/[^'"`\n]*)?)['"`]/g;

const extensions = ['js', 'mjs', 'cjs', 'ts', 'mts', 'cts', 'json'];

/** Returns the file that an import loads. `./a` may mean `./a.ts` or `./a/index.js`, and `./a.js` may mean `./a.ts`. */
const resolveImport = (path: string): string | undefined =>
  [
    path,
    ...extensions.map((extension) => `${path}.${extension}`),
    ...extensions.map((extension) => `${path}/index.${extension}`),
    path.replace(/js$/, 'ts'),
  ].find((file) => ignoreErrors(() => statSync(file).isFile()) === true);

/**
 * Reads JavaScript or TypeScript modules, and the modules and JSON files that they import by a relative path, directly
 * or indirectly. Returns the text of each file by its path.
 */
export function readModules(entries: readonly string[]): ReadonlyMap<string, string> {
  const files = new Map<string, string>();
  const paths = new Set(entries);
  for (const path of paths) {
    if (files.size === maxModules) break;
    const text = extensions.includes(extname(path).slice(1)) ? readText(path) : null;
    if (text === null) continue;
    files.set(path, text);
    // Skip an import that is commented out, so that a bug report does not quote a file that the store never loads.
    const code = text.replaceAll(/^[ \t]*\/\/.*/gm, '');
    for (const [, imported = ''] of code.matchAll(relativeImport)) {
      const file = resolveImport(resolve(dirname(path), imported));
      if (file !== undefined) paths.add(file);
    }
  }
  return files;
}
