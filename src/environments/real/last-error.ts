/** Finds the line in a third-party program's log that explains why it exited. */

const errorPattern = /(?:error|exception)\b|\b(?:panic(?:ked)?|fatal|abort(?:ed|ing)?|terminate)\b/i;

const isError = (line: string): boolean => errorPattern.test(line);

/**
 * Lines to skip: those written by the harness (time and node name), blank lines, and the version that Node.js prints
 * after a crash.
 */
const noise = /^ *-?\d+\.\d{6} \S+ |^\s*$|^Node\.js v\d/;

/**
 * Returns the last error as one line, such as `Error: boom`. Falls back to the program's last line, or null if it
 * printed nothing. Unindented lines take precedence, because stack frames and source excerpts are indented.
 */
export function lastError(log: string): string | null {
  const lines = log.split(/[\r\n]+/).filter((line) => !noise.test(line));
  const flush = lines.findLastIndex((line) => /^\S/.test(line) && isError(line));
  const at = flush >= 0 ? flush : lines.findLastIndex(isError);
  const line = lines.at(at)?.trim();
  if (line === undefined) return null;
  // Rust prints the location of a panic on one line and its message on the next.
  const next = at < 0 || !line.endsWith(':') ? undefined : lines[at + 1]?.trim();
  return next === undefined ? line : `${line} ${next}`;
}
