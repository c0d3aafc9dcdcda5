import { fileURLToPath } from 'node:url';

/**
 * Returns the path of a compiled program. Child processes and worker threads always run compiled code. If the caller
 * runs from source, as in tests, `src/x/y.js` is translated to `dist/src/x/y.js`.
 */
export function compiledPath(program: URL): string {
  const path = fileURLToPath(program);
  const at = path.lastIndexOf('/src/');
  return at < 0 || path.slice(0, at).endsWith('/dist') ? path : `${path.slice(0, at)}/dist${path.slice(at)}`;
}
