import { expect, test } from 'vitest';
import { parseLogTime } from './log-times.ts';

const known: [string, string, string, 'local' | 'zoned'][] = [
  ['ISO 8601', '2026-11-20T13:45:02.123456Z ready', '2026-11-20T13:45:02.123Z', 'zoned'],
  ['ISO 8601 with an offset', '2026-11-20T13:45:02.123+05:30 ready', '2026-11-20T08:15:02.123Z', 'zoned'],
  ['ISO 8601 on a leap day', '2028-02-29T00:00:00-0800', '2028-02-29T08:00:00.000Z', 'zoned'],
  ['PostgreSQL', '2026-11-20 13:45:02.123 UTC [7] LOG:  ready', '2026-11-20T13:45:02.123Z', 'zoned'],
  ['Kafka', '[2026-11-20 13:45:02,123] INFO ready', '2026-11-20T13:45:02.123Z', 'local'],
  ['Cassandra', 'INFO  [main] 2026-11-20 13:45:02,123 Server.java:1 - ready', '2026-11-20T13:45:02.123Z', 'local'],
  ['TiKV', '[2026/11/20 13:45:02.123 +08:00] [INFO] ready', '2026-11-20T05:45:02.123Z', 'zoned'],
  ['Go', '2026/11/20 13:45:02.123456 ready', '2026-11-20T13:45:02.123Z', 'local'],
  ['Go without a fraction', '2026/11/20 13:45:02 ready', '2026-11-20T13:45:02.000Z', 'local'],
  ['Redis', '1:M 20 Nov 2026 13:45:02.123 * Ready', '2026-11-20T13:45:02.123Z', 'local'],
  ['CockroachDB', 'I261120 13:45:02.123456 7 server.go:1 ready', '2026-11-20T13:45:02.123Z', 'local'],
  ['etcd', '{"level":"info","ts":"2026-11-20T13:45:02.123456+0100"}', '2026-11-20T12:45:02.123Z', 'zoned'],
  ['MongoDB', '{"t":{"$date":"2026-11-20T13:45:02.123+00:00"},"s":"I"}', '2026-11-20T13:45:02.123Z', 'zoned'],
  ['seconds since 1970', '{"level":"info","ts":1795182302.123,"msg":"x"}', '2026-11-20T13:45:02.123Z', 'zoned'],
  ['milliseconds since 1970', '{"time":1795182302123,"msg":"x"}', '2026-11-20T13:45:02.123Z', 'zoned'],
  ['nanoseconds since 1970', '{"time":1795182302123000000}', '2026-11-20T13:45:02.123Z', 'zoned'],
];

test.each(known)('parses the timestamp format of %s', (_, line, iso, zone) => {
  const time = parseLogTime(line);
  expect(new Date(Math.floor((time?.wall ?? 0) + 0.01)).toISOString()).toBe(iso);
  expect(time?.isLocal).toBe(zone === 'local');
});

test.each([
  ['no time', 'ready'],
  ['a time later in the text', 'the certificate expires 2030-01-01 00:00:00'],
  ['a month that does not exist', '2026-13-20T13:45:02Z'],
  ['JSON without a time', '{"level":"info","t":12}'],
  ['JSON with a duration', '{"time":"12ms"}'],
])('a line with %s has no timestamp', (_, line) => {
  expect(parseLogTime(line)).toBeNull();
});

test('the calendar arithmetic agrees with Date', () => {
  const days = Array.from({ length: 2_000 }, (_, count) => (count - 1_000) * 371 * 86_400_000);
  expect(days.map((day) => parseLogTime(new Date(day).toISOString())?.wall)).toEqual(days);
});
