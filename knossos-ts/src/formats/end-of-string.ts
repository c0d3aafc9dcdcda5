const [space, quote, backslash] = [32, 34, 92] as const;

/** The place of the quote that closes the string of JSON or EDN that begins at `from`; -1 if the line ends before. */
export function endOfString(bytes: Buffer, from: number): number {
  for (let at = from + 1; ; at++) {
    const byte = bytes[at] as number;
    if (byte === quote) return at;
    if (byte < space || (byte === backslash && (bytes[++at] as number) < space)) return -1;
  }
}
