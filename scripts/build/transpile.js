/**
 * Writes the module, source map and declarations of each source. With `isolatedModules` and `isolatedDeclarations`, a
 * file can be transpiled on its own, without a type checker.
 */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { transformSync } from 'rolldown/utils';
import { listSources, readText } from './inputs.js';

/** These options match `engines` in package.json, and tsconfig.base.json. */
const target = 'node26';
const typescript = { onlyRemoveTypeImports: true, rewriteImportExtensions: true };

/**
 * Transpiles all sources, and returns the error messages.
 * @param {string} root
 * @returns {readonly string[]}
 */
export function transpile(root) {
  const messages = [];
  for (const { path, module } of listSources(root)) {
    if (module === null) continue;
    const text = readFileSync(join(root, path), 'utf8');
    // Force the file to be a module. Without an import or export, all its variables would be declared as globals.
    const result = transformSync(path, /^(?:import|export) /m.test(text) ? text : `${text}\nexport {};`, {
      tsconfig: false,
      sourceType: 'module',
      target,
      sourcemap: true,
      typescript: { ...typescript, declaration: { sourcemap: false } },
    });
    messages.push(...result.errors.map(({ message }) => message));
    if (result.errors.length > 0) continue;
    const { code, map } = result;
    const file = `${posix.basename(module)}.js`;
    const sources = [posix.relative(posix.dirname(module), path)];
    const sourceMap = { version: 3, file, sources, names: map?.names, mappings: map?.mappings };
    writeIfChanged(join(root, `${module}.js`), `${code}//# sourceMappingURL=${file}.map\n`);
    writeIfChanged(join(root, `${module}.js.map`), JSON.stringify(sourceMap));
    writeIfChanged(join(root, `${module}.d.ts`), result.declaration ?? '');
  }
  return messages;
}

/**
 * Leaves an unchanged file alone, because a running program may be loading it.
 * @param {string} path
 * @param {string} text
 */
function writeIfChanged(path, text) {
  if (readText(path) === text) return;
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}
