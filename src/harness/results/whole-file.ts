/** Writes files atomically, and creates their folders. */
import { closeSync, existsSync, mkdirSync, openSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';

/** What a file is to contain: all of it, or its lines without their ends. */
export type Content = string | Uint8Array | Iterable<string>;

/** A crash may leave the draft behind, but never half of the file. */
export function writeWhole(path: string, content: Content): void {
  makeFolder(dirname(path));
  const draft = `${path}.${process.pid}.part`;
  try {
    if (typeof content === 'string' || content instanceof Uint8Array) writeFileSync(draft, content);
    else writeLines(draft, content);
    renameSync(draft, path);
  } catch (error) {
    // On a full disk, the draft would only take space.
    rmSync(draft, { force: true });
    throw error;
  }
}

/** In characters. */
const pieceLength = 1 << 20;

/** Lines that together are longer than a string can be are written all the same. */
function writeLines(path: string, lines: Iterable<string>): void {
  const file = openSync(path, 'w');
  try {
    let piece = '';
    for (const line of lines) {
      piece += `${line}\n`;
      if (piece.length < pieceLength) continue;
      writeFileSync(file, piece);
      piece = '';
    }
    writeFileSync(file, piece);
  } finally {
    closeSync(file);
  }
}

/**
 * Creates a folder and its parents, one by one, because Node's recursive mkdir never returns below some folders, for example
 * /proc. Throws the error of the file system.
 */
export function makeFolder(path: string): void {
  const missing = [];
  for (let at = resolve(path); !existsSync(at) && at !== dirname(at); at = dirname(at)) missing.unshift(at);
  for (const one of missing.length === 0 ? [resolve(path)] : missing) makeOne(one);
}

/** Another process may create the folder at the same time. A file in its place is an error. */
function makeOne(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || !statSync(path).isDirectory()) throw error;
  }
}
