import { closeSync, openSync, readSync } from 'node:fs';
import { StringDecoder } from 'node:string_decoder';

const chunkBytes = 2 ** 20;
/** Lines are truncated to this many characters. */
const longestLine = 2_000;

/** Reads a text file line by line in bounded memory. Returns whether the file ended within `maxBytes`. */
export function readLines(path: string, mostBytes: number, take: (line: string) => void): boolean {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.alloc(chunkBytes);
    const decoder = new StringDecoder('utf8');
    let open = '';
    for (let read = 0; read < mostBytes;) {
      const bytes = readSync(file, buffer);
      if (bytes === 0) {
        if (open !== '') take(open);
        return true;
      }
      read += bytes;
      const [first = '', ...lines] = decoder.write(buffer.subarray(0, bytes)).split(/\r?\n/);
      open = (open + first.slice(0, longestLine)).slice(0, longestLine);
      for (const line of lines) {
        take(open);
        open = line.slice(0, longestLine);
      }
    }
    return readSync(file, buffer) === 0;
  } finally {
    closeSync(file);
  }
}
