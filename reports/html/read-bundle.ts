/** Reads the bundled script of a page. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

/**
 * Returns the bundle at `url`, which is next to the compiled module. Tests run from the sources and get the bundle of
 * the last build.
 */
export const readBundle = (url: URL): string =>
  readFileSync(fileURLToPath(url).replace(/(?<!\/dist)(\/reports\/[^/]+\/[^/]+)$/, '/dist$1'), 'utf8').trimEnd();
