/** Quotes any text as one word of a POSIX shell, so that a script in a bug report passes it on unchanged. */

/** These characters could control the reader's terminal, and a report would not keep them as they are. */
const invisible = /[\p{Cf}\p{Zl}\p{Zp}]|(?![\n\t])\p{Cc}/gu;

/** Writes each byte as an escape of `printf`. */
const toOctal = (text: string): string =>
  Array.from(Buffer.from(text), (byte) => `\\${byte.toString(8).padStart(3, '0')}`).join('');

/** Prefers double quotes for a text with single quotes, such as SQL, because those need no escapes there. */
export function quoteText(text: string): string {
  const quoted =
    text.includes("'") && !/["$`\\]/.test(text) && text.search(invisible) < 0
      ? `"${text}"`
      : `'${text.replaceAll("'", String.raw`'\''`)}'`;
  return quoted.replaceAll(invisible, (character) => `'"$(printf '${toOctal(character)}')"'`);
}
