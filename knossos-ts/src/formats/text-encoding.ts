/**
 * Detects the encoding of a file from its first bytes, and identifies files that are not text: archives, compressed
 * files and binaries.
 */
import { HistoryError } from '../history/history-error.ts';

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Number of bytes that `detectEncoding` examines. */
export const headBytes = 512;

interface Kind {
  /** The magic bytes in hexadecimal, expected at `offset` (default 0). */
  readonly magic: string;
  readonly offset?: number | 'anywhere';
  readonly name: string;
  readonly remedy: string;
}

const unpackWith = (command: string): string => `unpack it (${command}) and use the history in it`;

const foreign: readonly Kind[] = [
  { magic: '1f8b', name: 'a file that was compressed with gzip twice', remedy: unpackWith('gunzip') },
  { magic: '28b52ffd', name: 'a file compressed with Zstandard', remedy: unpackWith('unzstd') },
  { magic: 'fd377a585a00', name: 'a file compressed with xz', remedy: unpackWith('unxz') },
  { magic: '425a68', name: 'a file compressed with bzip2', remedy: unpackWith('bunzip2') },
  { magic: '04224d18', name: 'a file compressed with LZ4', remedy: unpackWith('unlz4') },
  {
    magic: '5b436f6e74656e745f54797065735d2e786d6c',
    offset: 30,
    name: 'an Excel workbook',
    remedy: 'use the original text file',
  },
  { magic: '504b0304', name: 'a zip archive', remedy: unpackWith('unzip') },
  { magic: '377abcaf271c', name: 'a 7z archive', remedy: unpackWith('7z x') },
  { magic: '7573746172', offset: 257, name: 'a tar archive', remedy: unpackWith('tar -xf') },
  {
    magic: '4a455053454e',
    name: "a test in Jepsen's binary format",
    remedy: 'use the history.edn or history.txt next to it',
  },
  {
    // Fressian has no magic number. These bytes start a keyword without a namespace, and are not valid UTF-8.
    magic: 'caf7cd',
    offset: 'anywhere',
    name: "a test in Jepsen's binary format (Fressian)",
    remedy: 'use the history.edn or history.txt next to it',
  },
  { magic: 'fffe0000', name: 'text in UTF-32', remedy: 'save it as UTF-8' },
  { magic: '0000feff', name: 'text in UTF-32', remedy: 'save it as UTF-8' },
];

/** `head` holds the first bytes of the file. @throws HistoryError when the file is not text. */
export function detectEncoding(head: Uint8Array): Encoding {
  const bytes = Buffer.from(head.buffer, head.byteOffset, Math.min(head.byteLength, headBytes));
  const kind = foreign.find(({ magic, offset = 0 }) =>
    offset === 'anywhere' ? bytes.includes(magic, 0, 'hex') : bytes.subarray(offset).indexOf(magic, 0, 'hex') === 0,
  );
  if (kind !== undefined) throw new HistoryError(`expected a history, found ${kind.name}; ${kind.remedy}`);
  const [first = 1, second = 1, third = 1, fourth = 1] = bytes;
  // A history starts with two ASCII characters, which reveals UTF-16 even if Windows wrote no byte order mark.
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0 && third !== 0 && fourth === 0)) {
    return 'utf-16le';
  }
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0 && third === 0 && fourth !== 0)) {
    return 'utf-16be';
  }
  if (bytes.subarray(0, 16).some(isControl)) {
    throw new HistoryError('expected a history, found a binary file; use the file that contains the events as text');
  }
  return 'utf-8';
}

/** Whether a byte is a control character other than whitespace (9 to 13). */
const isControl = (byte: number): boolean => byte < 9 || (byte > 13 && byte < 32);
