/**
 * Makes text from a system under test safe to display. Control characters could clear the screen and print a false
 * verdict, and bidirectional marks could reorder the words around them (Boucher & Anderson, "Trojan Source", 2021).
 */
const invisible = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu;
const invisibleWithinLines = /[\p{Cf}\p{Zl}\p{Zp}]|(?![\n\t])\p{Cc}/gu;

/** Escapes invisible characters as in JSON: `\u001b`. The result is a single line. */
export const printable = (text: string): string => text.replace(invisible, escaped);

/** Like `printable`, but keeps newlines and tabs. */
export const printableLines = (text: string): string => text.replace(invisibleWithinLines, escaped);

function escaped(character: string): string {
  const units = character.split('');
  return units.map((unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`).join('');
}

const keptAtEachEnd = 36;

/** Shortens a long text by eliding its middle. */
export function shortened(text: string): string {
  const left = text.length - 2 * keptAtEachEnd;
  // Eliding only pays off if the middle is longer than its replacement.
  if (left <= 20) return text;
  const start = text.slice(0, keptAtEachEnd).replace(/[\ud800-\udbff]$/, '');
  return `${start}…${left} more…${text.slice(-keptAtEachEnd).replace(/^[\udc00-\udfff]/, '')}`;
}
