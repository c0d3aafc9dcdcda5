/**
 * Reads a file piece by piece, on demand. Detects its encoding, and identifies files that are not text: archives,
 * compressed files and binaries.
 */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { TextDecoder } from 'node:util';
import { HistoryError, lineError } from '../history/history-error.ts';
import { maxEventLength } from './format.ts';
import type { Piece } from './piece.ts';
import { tooLong } from './text/text-lines.ts';

const pieceBytes = 2 ** 20;
const newline = 10;

/**
 * Reads UTF-8, or UTF-16 with or without a byte order mark. The file stays open until iteration ends. The bytes of a
 * piece are valid only until the next piece is read.
 * @throws HistoryError when the file is not text or a line is not valid UTF-8. Invalid bytes are not replaced, because
 * that could make two different values equal.
 */
export function* filePieces(path: string): Generator<Piece> {
  const file = openSync(path, 'r');
  try {
    const bytes = Buffer.allocUnsafeSlow(pieceBytes);
    const length = readSync(file, bytes);
    const encoding = detectEncoding(bytes.subarray(0, length));
    if (encoding === 'utf-8') yield* utf8Pieces(file, bytes, length, path);
    else yield* decodedPieces(file, bytes, length, encoding);
  } finally {
    closeSync(file);
  }
}

/** `length` is the number of bytes that have already been read into `bytes`. */
function* utf8Pieces(file: number, bytes: Buffer, length: number, path: string): Generator<Piece> {
  let rest = 0;
  for (let read = length; read > 0; read = readSync(file, bytes, rest, bytes.length - rest, null)) {
    const filled = bytes.subarray(0, rest + read);
    const end = filled.length - incompleteBytes(filled);
    const whole = filled.subarray(0, end);
    if (!isUtf8(whole) || !mayContinue(filled.subarray(end))) throw notUtf8(path);
    if (end > 0) yield whole;
    rest = filled.copy(bytes, 0, end);
  }
  // An incomplete character at the end of the file means that the last event was truncated.
  if (rest > 0) yield '\uFFFD';
}

/** Returns the number of trailing bytes that belong to an incomplete character. */
function incompleteBytes(bytes: Buffer): number {
  for (let length = 1; length <= Math.min(3, bytes.length); length++) {
    const byte = bytes[bytes.length - length] as number;
    const isContinuation = byte >= 0x80 && byte < 0xc0;
    if (!isContinuation) return length < (byte < 0xc0 ? 1 : byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4) ? length : 0;
  }
  return 0;
}

/** Whether these bytes are a prefix of a valid UTF-8 character. */
function mayContinue(bytes: Buffer): boolean {
  try {
    if (bytes.length > 0) new TextDecoder('utf-8', { fatal: true }).decode(bytes, { stream: true });
    return true;
  } catch (error) {
    if (error instanceof TypeError) return false;
    throw error;
  }
}

function* decodedPieces(file: number, bytes: Buffer, length: number, encoding: Encoding): Generator<string> {
  const decoder = new TextDecoder(encoding, { ignoreBOM: true });
  for (let read = length; read > 0; read = readSync(file, bytes)) {
    yield decoder.decode(bytes.subarray(0, read), { stream: true });
  }
  const rest = decoder.decode();
  if (rest !== '') yield rest;
}

/** Reads the file again, line by line, to find the invalid line. */
function notUtf8(path: string): HistoryError {
  let line = 0;
  for (const bytes of readRawLines(path)) {
    line++;
    if (isUtf8(bytes)) continue;
    return lineError(
      line,
      `expected text in UTF-8, found other bytes; save the file as UTF-8, or convert it (iconv -f WINDOWS-1252 -t UTF-8)`,
    );
  }
  return new HistoryError('expected text in UTF-8, found other bytes; save the file as UTF-8');
}

function* readRawLines(path: string): Generator<Buffer> {
  const file = openSync(path, 'r');
  try {
    let rest = Buffer.alloc(0);
    let line = 1;
    const bytes = Buffer.allocUnsafe(pieceBytes);
    for (let length = readSync(file, bytes); length > 0; length = readSync(file, bytes)) {
      let start = 0;
      for (let end = bytes.indexOf(newline); end !== -1 && end < length; end = bytes.indexOf(newline, start)) {
        yield Buffer.concat([rest, bytes.subarray(start, end)]);
        rest = Buffer.alloc(0);
        start = end + 1;
        line++;
      }
      rest = Buffer.concat([rest, bytes.subarray(start, length)]);
      if (rest.length > maxEventLength) throw tooLong(line);
    }
    yield rest;
  } finally {
    closeSync(file);
  }
}

export type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** Number of bytes that `detectEncoding` examines. */
const headBytes = 512;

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
    // Fressian has no magic number, so match the bytes that start a keyword without a namespace. They are not valid
    // UTF-8, so no text file matches.
    magic: 'caf7cd',
    offset: 'anywhere',
    name: "a test in Jepsen's binary format (Fressian)",
    remedy: 'use the history.edn or history.txt next to it',
  },
  { magic: 'fffe0000', name: 'text in UTF-32', remedy: 'save it as UTF-8' },
  { magic: '0000feff', name: 'text in UTF-32', remedy: 'save it as UTF-8' },
];

/** `head` holds the first bytes of the file. @throws HistoryError when the file is not text. */
function detectEncoding(head: Uint8Array): Encoding {
  const bytes = Buffer.from(head.buffer, head.byteOffset, Math.min(head.byteLength, headBytes));
  const kind = foreign.find(({ magic, offset = 0 }) =>
    offset === 'anywhere' ? bytes.includes(magic, 0, 'hex') : bytes.subarray(offset).indexOf(magic, 0, 'hex') === 0,
  );
  if (kind !== undefined) throw new HistoryError(`expected a history, found ${kind.name}; ${kind.remedy}`);
  const [first = 1, second = 1, third = 1, fourth = 1] = bytes;
  // A history starts with two ASCII characters, so a zero byte among them reveals UTF-16, even if Windows wrote no byte
  // order mark.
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
