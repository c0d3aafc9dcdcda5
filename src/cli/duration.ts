/** Parses durations such as `30`, `30s`, `1.5 minutes` and `1h30m`. */

/** Each unit may appear once, in this order. */
const units: readonly (readonly [names: string, milliseconds: number])[] = [
  ['d|days?', 86_400_000],
  ['h|hrs?|hours?', 3_600_000],
  ['m|mins?|minutes?', 60_000],
  ['s|secs?|seconds?', 1_000],
  ['ms|msecs?|milliseconds?', 1],
];
const count = String.raw`(\d+(?:\.\d+)?|\.\d+)`;
const pattern = new RegExp(`^${units.map(([names]) => `(?:${count}\\s*(?:${names})\\s*)?`).join('')}$`, 'i');

/** Returns the duration in seconds, or null if the text is not a duration. A plain number means seconds. */
export function parseDuration(text: string): number | null {
  const given = text.trim();
  if (given === '') return null;
  const plain = Number(given);
  if (Number.isFinite(plain)) return plain;
  const counts = pattern.exec(given);
  if (counts === null) return null;
  const milliseconds = units.reduce((sum, [, length], index) => sum + Number(counts[index + 1] ?? 0) * length, 0);
  // Without rounding, 4.1m would be 245.99999999999997 seconds.
  return Math.round(milliseconds * 1e3) / 1e6;
}
