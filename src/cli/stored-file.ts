/**
 * Resolves a URL path to a file in the results folder. Neither the path nor a symbolic link can lead outside that
 * folder.
 */
import { constants, realpath, stat } from 'node:fs/promises';
import { join, sep } from 'node:path';

export interface StoredFile {
  readonly path: string;
  readonly size: number;
  readonly type: string;
}

/** The content types other than plain text. HTML is not among them, because logs and node data may contain anything. */
const types: { readonly [ending: string]: string } = {
  png: 'image/png',
  json: 'application/json; charset=utf-8',
};
const text = 'text/plain; charset=utf-8';
const nodeData = /\/nodes\/[^/]+\/data\//;
const page = /^\/[^/]+\/[^/]+\/index\.html$/;

/** Returns the file for a URL path that is still percent-encoded, or null if there is no such file. */
export async function resolveFile(store: string, address: string): Promise<StoredFile | null> {
  const plain = decodePath(address);
  if (plain === null) return null;
  try {
    const root = await realpath(store);
    const path = await realpath(join(root, plain));
    if (!path.startsWith(root.endsWith(sep) ? root : root + sep)) return null;
    const found = await stat(path);
    if (!found.isFile()) return null;
    const relativePath = `/${path.slice(root.length).split(sep).filter(Boolean).join('/')}`;
    // Other users of this machine can reach the server, so hide node data that is not world-readable, such as
    // passwords.
    if (nodeData.test(relativePath) && (found.mode & constants.S_IROTH) === 0) return null;
    const extension = /\.([a-z]+)$/.exec(relativePath)?.[1] ?? '';
    return {
      path,
      size: found.size,
      type: page.test(relativePath) ? 'text/html; charset=utf-8' : (types[extension] ?? text),
    };
  } catch {
    return null;
  }
}

/**
 * Returns null for a path that the pages never link to: one with a NUL, a backslash, an encoded slash or a dot segment.
 */
function decodePath(address: string): string | null {
  try {
    const parts = address.split('/').map(decodeURIComponent);
    const isPlain = parts.every((part) => part !== '..' && part !== '.' && !/[/\\\0]/.test(part));
    return isPlain ? parts.join('/') : null;
  } catch {
    return null;
  }
}
