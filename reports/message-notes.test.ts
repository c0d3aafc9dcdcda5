import { expect, test } from 'vitest';
import type { RunReport } from '../src/report/run-report.ts';
import { getMessageNotes } from './message-notes.ts';

const silent = 'The nodes never exchanged a message.';
const draw = 'With --env sim, the report draws the messages.';

test.each([
  ['sim', 2, 0, 0, [silent]],
  ['local', 2, 0, 0, [silent, draw]],
  ['local', 2, 9, 0, [draw]],
  ['sim', 1, 0, 0, []],
  ['sim', 2, 0, 1, []],
  ['local', 2, undefined, 0, []],
])('in %s with %i nodes, %s messages and exit code %i', (environment, nodes, serverMessages, exitCode, notes) => {
  const plan = { environment, nodes: ['n0', 'n1'].slice(0, nodes) };
  const run = { plan, counters: { serverMessages }, outcome: { exitCode } } as unknown as RunReport;
  expect(getMessageNotes(run)).toEqual(notes);
});
