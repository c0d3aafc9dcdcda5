/**
 * A Vite plugin that makes the sources run in Vitest about as fast as in Node.
 *
 * Vitest turns every use of an imported name into a call of a getter, which dominates the time of the simulator's and
 * the checkers' inner loops. This plugin reads the names once, when the module is loaded. That gives the same values,
 * because the project has no import cycles and never reassigns an export. A test can spy on an object's method, but
 * not on a function that a module exports.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { parseSync } from 'rolldown/utils';

export const bindImports = {
  // Vitest's cache knows a plugin only by its name, so the name must change with this file.
  name: `bind-imports-${createHash('sha1')
    .update(readFileSync(new URL('./bind-imports.js', import.meta.url)))
    .digest('hex')}`,
  enforce: /** @type {const} */ ('post'),
  /**
   * @param {string} code The module, already without its types.
   * @param {string} path
   */
  transform(code, path) {
    if (!path.endsWith('.ts')) return null;
    const { staticImports } = parseSync(path, code, { lang: 'js' }).module;
    for (const { start, end, moduleRequest, entries } of staticImports.toReversed()) {
      const isOwn = /^(?:\.|knossos-ts$)/.test(moduleRequest.value);
      if (!isOwn || entries.length === 0 || entries.some(({ importName }) => importName.name === null)) continue;
      const names = entries.map(({ importName, localName }) => `${importName.name}: ${localName.value}`);
      const namespace = `__imported${start}`;
      const bound = `import * as ${namespace} from ${JSON.stringify(moduleRequest.value)}; const { ${names.join(', ')} } = ${namespace};`;
      code = code.slice(0, start) + bound + code.slice(end);
    }
    // Each import is still on one line, so the source map stays valid.
    return { code, map: null };
  },
};
