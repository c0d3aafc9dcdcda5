import { describe, expect, it, test } from 'vitest';
import { nodeId } from '../ids.ts';
import type { Inspection } from '../inspection.ts';
import type { LogLine } from './log-lines.ts';
import {
  formatEvent,
  formatExternalStart,
  formatLogLine,
  logReader,
  formatRole,
  formatRecovery,
  parseRecovery,
  isLifecycleLine,
} from './log-lines.ts';
import { instant } from '../time.ts';

const n4 = nodeId('n4');
const startedAt = Date.parse('2026-11-20T13:45:00Z');

function read(...lines: string[]): LogLine[] {
  return lines.map(logReader(n4, startedAt));
}

describe('a role', () => {
  it.each(['["a\tb"]', '["\\q"]', '[]', '[a'])('is not parsed from malformed text: %j', (text) => {
    expect(read(formatLogLine(instant(0), n4, text))).toEqual([{ at: 0, node: n4, text }]);
  });

  const roles: [string, Inspection, string][] = [
    ['of a leader', { role: 'leader', term: 3 }, '[leader, term 3, leads]'],
    ['that leads under another name', { role: 'head', term: 0, leads: true }, '[head, term 0, leads]'],
    ['of a leader that does not lead', { role: 'leader', leads: false }, '[leader]'],
    ['without a term', { role: 'replica' }, '[replica]'],
    ['with a strange name', { role: 'a], term 2, leads\n"b"' }, '["a], term 2, leads\\n\\"b\\""]'],
    ['without a name', { role: '' }, '[""]'],
  ];

  test.each(roles)('%s round-trips through the log', (_, inspection, text) => {
    expect(formatRole(inspection)).toBe(text);
    const { role, term, leads = role === 'leader' } = inspection;
    const [line] = read(formatLogLine(instant(1_209_055_000), n4, text));
    const logged = { role, ...(term === undefined ? {} : { term }), leads };
    expect(line).toEqual({ at: 1_209_055_000, node: n4, text, role: logged });
  });
});

describe('a message that a system logs', () => {
  it('is never mistaken for a role', () => {
    const text = formatEvent('[leader, term 3, leads]');
    expect(read(formatLogLine(instant(0), n4, text))).toEqual([{ at: 0, node: n4, text: '[leader, term 3, leads]' }]);
  });

  it('is reduced to a single line', () => {
    expect(formatEvent(' key a\r\nb\u2028c\n')).toBe('key a b c');
  });
});

test('the recovery message counts the surviving records, and the total if some were lost', () => {
  expect(formatRecovery(7, 0)).toBe('7 records survived');
  expect(formatRecovery(7, 0, 7)).toBe('7 records survived');
  expect(formatRecovery(7, 5, 12)).toMatchInlineSnapshot(
    `"7 of 12 records survived, truncated a torn tail of 5 bytes"`,
  );
});

describe('the log parser', () => {
  it('accepts logs of older versions, whose roles are plain text', () => {
    expect(read('    0.947 n4 follower, term 1', '--- n4 was killed')).toEqual([
      { at: 947_000_000, node: n4, text: 'follower, term 1' },
      { at: 947_000_000, node: n4, text: '--- n4 was killed' },
    ]);
  });

  it('gives a line without a timestamp the time of the previous line', () => {
    const stack = ['    2.000000 n4 exit 70: a step threw: Error: no', '    at step (systems/x.ts:7:3)'];
    expect(read(...stack).map(({ at }) => at)).toEqual([2e9, 2e9]);
  });

  it('treats a line as written by the harness only if it names the node', () => {
    expect(read('3.5 ms passed')).toEqual([{ at: 0, node: n4, text: '3.5 ms passed' }]);
  });

  it('converts the timestamps of an external program relative to the start of the run', () => {
    const line = '2026-11-20T13:45:02.123Z ready';
    expect(read(line, 'x')).toEqual([
      { at: 2_123_000_000, node: n4, text: line },
      { at: 2_123_000_000, node: n4, text: 'x' },
    ]);
  });

  it('aligns timestamps with the start of the incarnation if the log records it', () => {
    const start = formatExternalStart(1, 'etcd', '2026-11-20T13:45:01.000Z');
    const lines = [formatLogLine(instant(400_000_000), n4, start), '2026-11-20T13:45:01.250Z ready'];
    expect(read(...lines).map(({ at }) => at)).toEqual([400_000_000, 650_000_000]);
  });

  it('aligns timestamps with the start line of older versions', () => {
    const lines = ['0.400000 n4 life 1 of etcd, started at 2026-11-20T13:45:01.000Z', '2026-11-20T13:45:01.250Z ready'];
    expect(read(...lines).map(({ at }) => at)).toEqual([400_000_000, 650_000_000]);
  });
  it('infers the time zone from the first local timestamp', () => {
    const lines = ['2026/11/20 19:30:02 ready', '2026/11/20 20:00:00 half an hour later'];
    expect(read(...lines).map(({ at }) => at)).toEqual([2e9, 1800e9]);
  });
});

it.each([
  { survived: 1_204, cut: 0, written: null, isRoutine: true },
  { survived: 1, cut: 0, written: 1, isRoutine: true },
  { survived: 0, cut: 0, written: 1, isRoutine: false },
  { survived: 1_100, cut: 0, written: 1_204, isRoutine: false },
  { survived: 3, cut: 17, written: null, isRoutine: false },
])('parses the recovery that it formats: %j', ({ survived, cut, written, isRoutine }) => {
  const text = formatRecovery(survived, cut, written);
  expect(parseRecovery(text)).toEqual({ survived, written: written ?? survived, isTorn: cut > 0 });
  expect(isLifecycleLine(text)).toBe(isRoutine);
});
