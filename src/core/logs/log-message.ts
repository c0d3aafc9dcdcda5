/** Extracts the message from a line of a server's log, for views that already show the time and the node. */

// oxlint-disable-next-line no-control-regex
export const colorCodes: RegExp = /\u001b\[[\d;]*m/g;

const clock = String.raw`\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z| UTC| GMT|[+-]\d\d:?\d\d)?`;
const date = String.raw`(?:\d{4}[-/]\d\d[-/]\d\d|\d\d [A-Z][a-z]{2} \d{4})[T ]`;
/**
 * Matches the timestamp at the start of a line. It may be preceded by a process id, as in `[7]` or Redis's `7:M`, or by
 * the name of etcd's Raft logger.
 */
const timestamp = new RegExp(String.raw`^(?:\[\d+\] |\d+:[A-Z] |raft)?\[?${date} ?${clock}\]?\s+(?:\[\d+\] )?`);
/**
 * Matches routine log levels and Redis's level markers, which are stripped. The levels of warnings and errors are kept.
 */
const routineLevel = /^(?:[IN] \||\[INFO?\]|\[INF\]|INFO:?|LOG:|[*#.-])\s+/;

/** The fields of a JSON line that say when and where it was logged. */
const envelope = /^(?:ts|t|time|@?timestamp|caller|logger|pid|hostname|stacktrace)$/;

const errorPattern = /(?:error|exception)\b|\b(?:panic(?:ked)?|fatal|abort(?:ed|ing)?|terminate)\b/i;

export const isErrorLine = (line: string): boolean => errorPattern.test(line);

/** Returns the line without color codes, timestamp and routine level. A JSON line becomes `message name=value`. */
export function logMessage(line: string): string {
  const text = line.replace(colorCodes, '').trim();
  const message = text.startsWith('{') ? fromJson(text) : withoutPrefix(text);
  return message === '' ? text : message;
}

function withoutPrefix(text: string): string {
  const prefix = timestamp.exec(text)?.[0];
  return prefix === undefined ? text : text.slice(prefix.length).replace(routineLevel, '');
}

function fromJson(text: string): string {
  const fields = parseFields(text);
  const message = fields.find(([name, value]) => (name === 'msg' || name === 'message') && typeof value === 'string');
  if (message === undefined) return text;
  const others = fields
    .filter(([name, value]) => name !== message[0] && !envelope.test(name) && !(name === 'level' && value === 'info'))
    .map(([name, value]) => `${name}=${JSON.stringify(value).replace(/^"([^\s"]+)"$/, '$1')}`);
  return [String(message[1]), ...others].join(' ');
}

/** Parses the fields of a JSON line. If the line was truncated, returns only its leading scalar fields. */
function parseFields(text: string): readonly (readonly [string, unknown])[] {
  const start = /^\{(?:"[^"\\]*": ?(?:"(?:[^"\\]|\\.)*"|[\w.+-]+), ?)+/.exec(text)?.[0] ?? '';
  for (const json of [text, start.replace(/, ?$/, '}')]) {
    try {
      return Object.entries(JSON.parse(json) as object);
    } catch {
      // Ignore invalid JSON, because a server may print anything.
    }
  }
  return [];
}
