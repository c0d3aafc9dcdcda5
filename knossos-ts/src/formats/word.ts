/** A fixed string of 4 to 12 ASCII characters, stored so that it can be compared with input four bytes at a time. */
export interface Word {
  readonly length: number;
  readonly first: number;
  readonly middle: number;
  readonly middleAt: number;
  readonly last: number;
  readonly lastAt: number;
}

export function word(text: string): Word {
  const bytes = Buffer.from(text);
  const { length } = bytes;
  const [middleAt, lastAt] = [Math.min(4, length - 4), length - 4];
  return {
    length,
    first: bytes.readInt32LE(0),
    middle: bytes.readInt32LE(middleAt),
    middleAt,
    last: bytes.readInt32LE(lastAt),
    lastAt,
  };
}
