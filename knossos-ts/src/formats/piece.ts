import { Buffer, isAscii } from 'node:buffer';

/**
 * A chunk of text: a string, or valid UTF-8 that ends on a character boundary. The type avoids `Buffer`, so that users
 * do not need Node's type definitions.
 */
export type Piece = string | Uint8Array;

export const decodePiece = (piece: Piece): string => {
  if (typeof piece === 'string') return piece;
  const bytes = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength);
  // Decoding ASCII as latin1 is several times faster than decoding it as UTF-8.
  return bytes.toString(isAscii(piece) ? 'latin1' : 'utf8');
};
