const [space, quote, backslash] = [32, 34, 92] as const;

/** Returns the offset of the quote that closes the JSON or EDN string at `from`, or -1 if the line ends first. */
export function findStringEnd(bytes: Buffer, from: number): number {
  for (let at = from + 1; ; at++) {
    const byte = bytes[at] as number;
    if (byte === quote) return at;
    if (byte < space || (byte === backslash && (bytes[++at] as number) < space)) return -1;
  }
}
