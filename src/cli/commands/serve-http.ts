/**
 * The HTTP server of `harness serve`. It serves files that a system under test may have written, to a browser that also
 * has other sites open. Therefore:
 *
 * - It accepts only local host names, which prevents DNS rebinding.
 * - Report pages are sandboxed: their scripts run, but cannot reach other files or the network.
 * - All other files are served as text, JSON or images, with content sniffing disabled.
 */
import { createReadStream } from 'node:fs';
import { constants, realpath, stat } from 'node:fs/promises';
import { type IncomingMessage, type Server, type ServerResponse, createServer } from 'node:http';
import { join, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';

export interface ServedResults {
  readonly store: string;
  /** Renders the current index page. */
  readonly page: () => string;
  /** Returns the running tests, which the index page polls. */
  readonly running: () => unknown;
}

/** Matches the allowed Host headers. Any port is accepted, because a tunnel may forward from a different port. */
const localHosts = /^(?:127\.0\.0\.1|localhost)(?::\d+)?$/i;

const commonHeaders = {
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cross-Origin-Resource-Policy': 'same-origin',
  'Cross-Origin-Opener-Policy': 'same-origin',
  'Cache-Control': 'no-store',
};

const sandbox =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:; form-action 'none'; base-uri 'none'; frame-ancestors 'none'";

export const createResultsServer = (served: ServedResults): Server =>
  createServer((request, response) => {
    handleRequest(served, request, response).catch(() => {
      // The client has disconnected, or reading the file failed.
      if (response.headersSent) response.destroy();
      else sendError(response, 500, 'The file could not be read.');
    });
  });

async function handleRequest(served: ServedResults, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method = '', headers } = request;
  if (!localHosts.test(headers.host ?? ''))
    return sendError(response, 421, 'This server accepts only requests for localhost or 127.0.0.1.');
  if (method !== 'GET' && method !== 'HEAD')
    return sendError(response, 405, 'This server accepts only GET and HEAD requests.');
  const [address = ''] = (request.url ?? '').split(/[?#]/);
  if (address === '/' || address === '/index.html')
    return send(response, 'text/html; charset=utf-8', served.page(), {
      'Content-Security-Policy': "frame-ancestors 'none'",
    });
  if (address === '/running.json')
    return send(response, 'application/json; charset=utf-8', JSON.stringify(served.running()));
  const file = await resolveFile(served.store, address);
  if (file === null) return sendError(response, 404, 'There is no such file in the results folder.');
  const { type, size, path } = file;
  response.writeHead(200, {
    ...commonHeaders,
    'Content-Type': type,
    'Content-Length': size,
    'Content-Security-Policy': sandbox,
  });
  if (method === 'HEAD' || size === 0) response.end();
  // Send only the announced length, because a log may grow while it is read.
  else await pipeline(createReadStream(path, { end: size - 1 }), response);
}

function send(
  response: ServerResponse,
  type: string,
  content: string,
  more: { readonly [name: string]: string } = {},
): void {
  response.writeHead(200, { ...commonHeaders, ...more, 'Content-Type': type });
  response.end(content);
}

function sendError(response: ServerResponse, code: number, message: string): void {
  response.writeHead(code, { ...commonHeaders, 'Content-Type': 'text/plain; charset=utf-8' });
  response.end(`${message}\n`);
}

interface StoredFile {
  readonly path: string;
  readonly size: number;
  readonly type: string;
}

/**
 * The content types of files that are not served as plain text. HTML is not among them, because logs and node data may
 * contain anything.
 */
const types: { readonly [ending: string]: string } = {
  png: 'image/png',
  json: 'application/json; charset=utf-8',
};
const text = 'text/plain; charset=utf-8';
const nodeData = /\/nodes\/[^/]+\/data\//;
const page = /^\/[^/]+\/[^/]+\/index\.html$/;

/**
 * Resolves a percent-encoded URL path to a file, or to null if there is none. Neither the path nor a symbolic link can
 * lead outside the results folder.
 */
async function resolveFile(store: string, address: string): Promise<StoredFile | null> {
  const plain = decodePath(address);
  if (plain === null) return null;
  try {
    const root = await realpath(store);
    const path = await realpath(join(root, plain));
    if (!path.startsWith(root.endsWith(sep) ? root : root + sep)) return null;
    const found = await stat(path);
    if (!found.isFile()) return null;
    const relativePath = `/${path.slice(root.length).split(sep).filter(Boolean).join('/')}`;
    // Other users of this machine can reach the server, so hide node files that are not world-readable. They may
    // contain passwords.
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
