import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Returns the path of a compiled program. Child processes and worker threads always run compiled code. If the caller
 * runs from source, as in tests, `src/x/y.js` is translated to `dist/src/x/y.js`. Such a program cannot import
 * packages, because an installed harness has them only in its bundles.
 */
export function compiledPath(program: URL): string {
  const path = fileURLToPath(program);
  const at = path.lastIndexOf('/src/');
  return at < 0 || path.slice(0, at).endsWith('/dist') ? path : `${path.slice(0, at)}/dist${path.slice(at)}`;
}

/** Returns the path of a program that is bundled with the CLI, as listed in `scripts/build/outputs.js`. */
export const bundledPath = (
  name: 'confined-program' | 'isolated-program' | 'janitor-program' | 'store-client',
): string => join(compiledPath(new URL('./compiled-path.js', import.meta.url)), `../../../../program/${name}.js`);
