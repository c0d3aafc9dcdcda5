/** Reads the text of a file piece by piece, on demand. */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { TextDecoder } from 'node:util';
import { HistoryError } from '../history/history-error.ts';
import { maxEventLength } from './format.ts';
import type { Piece } from './piece.ts';
import { detectEncoding, type Encoding } from './text-encoding.ts';
import { tooLong } from './text-lines.ts';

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
  // An incomplete character at the end belongs to a torn event.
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
    const message = `Line ${line}: expected text in UTF-8, found other bytes; save the file as UTF-8, or convert it (iconv -f WINDOWS-1252 -t UTF-8)`;
    return new HistoryError(message, { line });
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
