import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

const chunkBytes = 2 ** 20;
/** Lines are truncated to this many characters. */
const maxLineLength = 2_000;

/** Reads a text file line by line in bounded memory. Returns whether the file ended within `maxBytes`. */
export function readLines(path: string, maxBytes: number, onLine: (line: string) => void): boolean {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.alloc(chunkBytes);
    const decoder = new StringDecoder('utf8');
    let open = '';
    for (let read = 0; read < maxBytes;) {
      const bytes = readSync(file, buffer);
      if (bytes === 0) {
        if (open !== '') onLine(open);
        return true;
      }
      read += bytes;
      const [first = '', ...lines] = decoder.write(buffer.subarray(0, bytes)).split(/\r?\n/);
      open = (open + first.slice(0, maxLineLength)).slice(0, maxLineLength);
      for (const line of lines) {
        onLine(open);
        open = line.slice(0, maxLineLength);
      }
    }
    return readSync(file, buffer) === 0;
  } finally {
    closeSync(file);
  }
}
