import { expect, test } from 'vitest';
import { seeded } from '../../src/core/random.ts';
import type { CommandSupport, DumpRequest, FileCommand } from '../../src/core/store-commands.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import { playFile } from './file-rounds.ts';

const point = { end: 'agreed', absent: [], differences: [], changes: [], digests: {}, groups: 0 };
const error = { code: null, text: 'down' };

/** A command such as `a=1` sets up the connection. Returns the commands that were sent, and `|` for each fault. */
function play(texts: readonly string[], rounds: number, outcomes: Outcome[] = []): string {
  const commands = texts.map((command) => ({
    value: { fileLine: 'a:1', command },
    ...(command.includes('=') && { session: command.charAt(0) }),
    ...(command.startsWith('-') && { ends: [command.slice(1)], objects: [[command.slice(1), null] as const] }),
    ...(command.startsWith('+') && { objects: [[null, command.slice(1)] as const] }),
  }));
  const plan = { support: {} as CommandSupport, rounds, dump: { settlesFor: 0, within: 0 } };
  const steps = playFile({ commands, skipped: [] }, plan, seeded(1));
  const log: unknown[] = [];
  for (let step = steps.next(); step.done !== true;) {
    const { f, value } = typeof step.value === 'number' ? { f: 'pause', value: null } : step.value;
    if (f === 'readDump' && (value as DumpRequest).event !== undefined) log.push('|');
    if (f === 'runCommand') log.push((value as FileCommand).command);
    step = steps.next(
      f === 'runCommand' ? (outcomes.shift() ?? { type: 'ok', value: 'accepted' }) : { type: 'ok', value: point },
    );
  }
  return log.join(' ');
}

test('the last setting of each name is sent again after a fault', () => {
  expect(play(['a=1', 'b=1', 'a=2', 'x'], 5)).toBe('a=1 | a=1 b=1 | a=1 b=1 a=2 | b=1 a=2 x | |');
});

test('a temporary object that was dropped is not created again', () => {
  expect(play(['a=1', '-a', 'x'], 3)).toBe('a=1 | a=1 -a | x |');
});

test('a command that has reached no node is repeated, and one without a reply ends the run', () => {
  const outcomes = [
    { type: 'fail', error },
    { type: 'ok', value: 'accepted' },
    { type: 'info', error },
  ] as Outcome[];
  expect(play(['x', 'y', 'z'], 1, outcomes)).toBe('x x y');
});

test('a fault precedes the drop of an object that the file has created', () => {
  expect(play(['+a', '+b', 'x', '-b', '-a', '+c', '-c'], 1)).toBe('+a +b x | -b -a +c | -c |');
});
