/**
 * Parses the timestamp at the start of an external program's log line. Supports ISO 8601 and its variants, the formats
 * of Go's log package, Redis and CockroachDB, and the time field of a JSON line.
 */

export interface LogTime {
  /** Milliseconds since the Unix epoch, possibly fractional. */
  readonly wall: number;
  /** Whether the timestamp has no time zone, so that its offset is unknown. */
  readonly isLocal: boolean;
}

/** Returns null if the line does not start with a valid timestamp. */
export function parseLogTime(line: string): LogTime | null {
  const start = line.slice(0, maxPrefixLength);
  if (start.startsWith('{')) return parseJsonTime(start);
  const found = [dated, redis, cockroach].map((format) => format.exec(start)?.groups).find((groups) => groups);
  return found === undefined ? null : fromDateParts(found);
}

/** Only this many characters are searched, because a line can be megabytes long. */
const maxPrefixLength = 300;

const clock = String.raw`(?<hour>\d\d):(?<minute>\d\d):(?<second>\d\d)(?:[.,](?<fraction>\d+))?`;
const zone = String.raw`(?: ?(?<zone>Z|UTC|GMT|[+-]\d\d:?(?:\d\d)?)(?!\w))?`;
const date = String.raw`(?<year>\d{4})[-/](?<month>\d\d)[-/](?<day>\d\d)[T ]`;

/** The time may follow the level and the thread, as in `INFO  [main] 2026-11-20 13:45:02,123`. */
const dated = new RegExp(String.raw`^(?:[A-Z]+ +)?(?:\[[\w.:-]+\] +)?\[?${date}${clock}${zone}`);
/** Matches Redis's format: `1:M 20 Nov 2026 13:45:02.123 * Ready`. */
const redis = new RegExp(String.raw`^\d+:[A-Z] (?<day>\d\d) (?<name>[A-Z][a-z]{2}) (?<year>\d{4}) ${clock}`);
/** Matches CockroachDB's format: `I201120 13:45:02.123456 7 server.go:1`. */
const cockroach = new RegExp(String.raw`^[IWEF](?<year>\d\d)(?<month>\d\d)(?<day>\d\d) ${clock}`);
/**
 * Matches the time field of a JSON line, as in `{"level":"info","ts":"2026-11-20T13:45:02.123Z"` or MongoDB's
 * `"t":{"$date":"..."}`.
 */
const field = /"(?:ts|time|timestamp|@timestamp|t)": ?(?:\{"\$date": ?)?(?:"([^"]*)"|(\d+(?:\.\d+)?))/;

const months = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];

function parseJsonTime(line: string): LogTime | null {
  const [, text, count] = field.exec(line) ?? [];
  if (count !== undefined) return fromUnixTime(Number(count));
  const found = text === undefined ? undefined : dated.exec(text)?.groups;
  return found === undefined ? null : fromDateParts(found);
}

/** Converts a Unix timestamp. Its magnitude determines the unit: seconds, milliseconds, microseconds or nanoseconds. */
function fromUnixTime(count: number): LogTime | null {
  let seconds = count;
  while (seconds > 1e11) seconds /= 1e3;
  return seconds < 1e9 ? null : { wall: seconds * 1e3, isLocal: false };
}

function fromDateParts(found: { readonly [part: string]: string | undefined }): LogTime | null {
  const month = found['name'] === undefined ? Number(found['month']) : months.indexOf(found['name']) + 1;
  if (month < 1 || month > 12) return null;
  const year = Number(found['year']);
  const days = daysSince1970(year < 100 ? 2000 + year : year, month, Number(found['day']));
  const minutes = (days * 24 + Number(found['hour'])) * 60 + Number(found['minute']) - parseOffset(found['zone']);
  const seconds = Number(`${found['second']}.${found['fraction'] ?? '0'}`);
  return { wall: minutes * 60_000 + seconds * 1e3, isLocal: found['zone'] === undefined };
}

/** Returns the UTC offset in minutes. */
function parseOffset(name: string = 'Z'): number {
  const [, sign, hours, minutes = '0'] = /^([+-])(\d\d):?(\d\d)?$/.exec(name) ?? [];
  if (hours === undefined) return 0;
  return (sign === '-' ? -1 : 1) * (Number(hours) * 60 + Number(minutes));
}

/**
 * Returns the days since 1970-01-01 in the Gregorian calendar. The calculation starts each year in March, so that the
 * leap day comes last.
 */
function daysSince1970(year: number, month: number, day: number): number {
  const years = month < 3 ? year - 1 : year;
  const leapDays = Math.floor(years / 4) - Math.floor(years / 100) + Math.floor(years / 400);
  const dayOfYear = Math.floor((153 * ((month + 9) % 12) + 2) / 5) + day - 1;
  return years * 365 + leapDays + dayOfYear - 719_468;
}
