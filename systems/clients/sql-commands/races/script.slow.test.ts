import { rmSync } from 'node:fs';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { RaceFailure } from '../../../../src/core/race.ts';
import { sqlDialects } from '../registry.ts';
import { type RacingSql, alone } from './command.ts';
import { writeRaceScript } from './script.ts';

const setup = [
  'CREATE TABLE t (id INTEGER PRIMARY KEY, a INTEGER, b INTEGER, tag INTEGER)',
  'INSERT INTO t VALUES (1, 1, 1, 1), (2, 2, 1, 2)',
].map((sql) => alone({ sql }));

/** Each of two such transactions reads both rows, and then changes its own. */
const skew = (id: number): RacingSql => ({
  steps: ['BEGIN', 'SELECT sum(b) FROM t', `UPDATE t SET b = 0 WHERE id = ${id}`, 'COMMIT'].map((sql, at) => ({
    sql,
    position: 2 * at + id,
  })),
  ends: 'COMMIT',
});

const spans = [
  [0, 2],
  [1, 3],
] as const;
const toRow = (id: string, b: string) => ({ tag: id, id, a: id, b });
const reply = { value: '[null,[["2"]],[[1]],null]' };

const writeSkew = {
  race: { setup, sessions: [[skew(1)], [skew(2)]] },
  result: {
    replies: [reply, reply],
    spans,
    data: { 'row 1 of t': toRow('1', '0'), 'row 2 of t': toRow('2', '0') },
  },
};

async function runScript(name: keyof typeof sqlDialects, more: Partial<RaceFailure<RacingSql>>) {
  const failure = {
    nodes: ['n1'],
    options: {},
    orders: [],
    objects: [],
    model: 'serializable',
    ...writeSkew,
    ...more,
  } as const;
  const script = writeRaceScript(failure, { ...sqlDialects[name], races: sqlDialects[name].races! });
  const { exitCode, all } = await execa('sh', ['-c', script], { env: { RUNS: '1' }, all: true, reject: false });
  rmSync(/The logs are in (\S+)\.$/m.exec(all)![1]!, { recursive: true, maxRetries: 5 });
  return { exitCode, all };
}

test.each([
  ['postgres', 'repeatable read', 1, /B: COMMIT\n.*The bug shows/s],
  ['postgres', 'serializable', 0, /could not serialize.*does not show/s],
  ['mysql', 'repeatable read', 1, /The bug shows/],
  ['mysql', 'serializable', 0, /Deadlock.*does not show/s],
] as const)('%s at %s exits with %i for a write skew', async (name, level, exitCode, output) => {
  expect(await runScript(name, { options: { level } })).toEqual({ exitCode, all: expect.stringMatching(output) });
});

// The script never exits with 0 for SQLite, because Node may have another version than the tested one.
test.each([
  [
    'a broken constraint',
    { problem: 'two rows have b = 1' },
    [{ kind: 'unique', table: 't', column: 'b' }],
    1,
    'had the result',
  ],
  ['a wrong lookup that does not recur', { problem: 'a lookup finds 0' }, [], 125, 'The last run'],
  ['a result that a serial order gives too', {}, [], 125, 'A serial order gives'],
] as const)('the script for an embedded engine judges %s', async (_, more, adds, exitCode, text) => {
  const read = alone({ sql: 'SELECT sum(b) FROM t', adds });
  const sum = { value: '[[[2]]]' };
  const data = { 'row 1 of t': toRow('1', '1'), 'row 2 of t': toRow('2', '1') };
  const result = { replies: [sum, sum], spans, data, ...more };
  expect(await runScript('sqlite', { race: { setup, sessions: [[read], [read]] }, result })).toEqual({
    exitCode,
    all: expect.stringContaining(text),
  });
});
