/** Reads a text file piece by piece, on demand. */
import { isUtf8 } from 'node:buffer';
import { closeSync, openSync, readSync } from 'node:fs';
import { TextDecoder, getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { HistoryError, lineError } from '../history/history-error.ts';
import type { Piece } from './piece.ts';

const pieceBytes = 2 ** 20;
/** Stands for an incomplete character at the end of the file, so that the last event counts as truncated. */
const truncatedCharacter = '\uFFFD';

/**
 * Reads UTF-8, or UTF-16 with a byte order mark. The file stays open until iteration ends. The bytes of a piece are
 * valid only until the next piece is read.
 * @throws HistoryError when the file is not such text. Invalid bytes are not replaced, because that could make two
 * different values equal.
 */
export function* filePieces(path: string): Generator<Piece> {
  const file = openSync(path, 'r');
  try {
    const buffer = Buffer.allocUnsafeSlow(pieceBytes);
    const length = readSync(file, buffer);
    const encoding = getBOMEncoding(buffer.subarray(0, length)) ?? 'utf-8';
    if (encoding === 'utf-8') yield* utf8Pieces(file, buffer, length);
    else yield* decodedPieces(file, buffer, length, encoding);
  } finally {
    closeSync(file);
  }
}

/**
 * Validates the bytes without decoding them. The scanners of lines need bytes, and a detour through `TextDecoder` makes
 * a check take up to a quarter longer. `length` is the number of bytes that have already been read into `buffer`.
 */
function* utf8Pieces(file: number, buffer: Buffer, length: number): Generator<Piece> {
  // An archive, or UTF-16 without its mark, may be valid UTF-8, but has a zero among its first bytes.
  if (buffer.subarray(0, Math.min(length, 100)).includes(0)) throw notText();
  let rest = 0;
  let validated = 0;
  for (let read = length; read > 0; read = readSync(file, buffer, rest, buffer.length - rest, null)) {
    const filled = buffer.subarray(0, rest + read);
    const whole = filled.subarray(0, filled.length - incompleteBytes(filled));
    if (!isUtf8(whole)) throw notUtf8(file, validated, whole);
    validated += whole.length;
    if (whole.length > 0) yield whole;
    rest = filled.copy(buffer, 0, whole.length);
  }
  if (rest > 0) yield truncatedCharacter;
}

const linesOf = (bytes: Buffer): readonly string[] => bytes.toString('latin1').split('\n');

/** Returns the error for the first invalid line of `piece`, which starts at byte `offset` of the file. */
function notUtf8(file: number, offset: number, piece: Buffer): HistoryError {
  let line = 1 + linesOf(piece).findIndex((text) => !isUtf8(Buffer.from(text, 'latin1')));
  const earlier = Buffer.allocUnsafe(pieceBytes);
  for (let at = 0; at < offset; at += pieceBytes)
    line += linesOf(earlier.subarray(0, readSync(file, earlier, 0, Math.min(pieceBytes, offset - at), at))).length - 1;
  // Without one line of text, the file may be binary.
  return line === 1 ? notText() : lineError(line, 'found a character that is not UTF-8; save the history as UTF-8');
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

function* decodedPieces(file: number, buffer: Buffer, length: number, encoding: string): Generator<string> {
  const decoder = new TextDecoder(encoding, { fatal: true });
  let read = length;
  try {
    for (; read > 0; read = readSync(file, buffer)) {
      const text = decoder.decode(buffer.subarray(0, read), { stream: true });
      // The mark of UTF-32 starts like that of UTF-16.
      if (text.startsWith('\0')) throw notText();
      yield text;
    }
    decoder.decode();
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    if (read > 0) throw notText();
    yield truncatedCharacter;
  }
}

const notText = (): HistoryError =>
  new HistoryError(
    'expected text in UTF-8, or in UTF-16 with a byte order mark, found another encoding, a zero byte or a binary file; save the history as UTF-8, or unpack it if it is in an archive. If Jepsen wrote it, use the history.edn or history.txt next to it',
  );
