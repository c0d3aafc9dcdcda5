import { expect, test } from 'vitest';
import { Refused, isAborted } from '../../../../src/store-api/failures.ts';
import { format, runSteps, simplify } from './command.ts';

const transaction = (...texts: string[]) => ({
  steps: ['BEGIN', ...texts, 'COMMIT'].map((sql, position) =>
    Object.assign({ sql, position }, sql === 'undone' && { isUndone: true as const }),
  ),
  ends: 'COMMIT' as const,
});

const withSavepoint = transaction('SAVEPOINT s', 'undone', 'ROLLBACK TO s', 'kept');

test('a savepoint is removed only as a whole', () => {
  expect(simplify(withSavepoint).map(format)).toEqual([
    'BEGIN; kept; COMMIT',
    'BEGIN; SAVEPOINT s; undone; ROLLBACK TO s; COMMIT',
  ]);
});

test.each([
  ['undone', 'COMMIT'],
  ['kept', 'ROLLBACK'],
])('after the engine has rejected the statement %s, the transaction ends with %s', async (rejected, end) => {
  const sent: string[] = [];
  const read = (sql: string) =>
    sent.push(sql) && sql === rejected ? Promise.reject(new Refused()) : Promise.resolve([]);
  const reader = { read, tryRead: (sql: string) => read(sql).catch(() => undefined) };
  await runSteps(withSavepoint, reader, async () => {}).catch(() => null);
  expect(sent.at(-1)).toBe(end);
});

test.each([
  [['undone', 'ROLLBACK TO s'], true],
  [['ROLLBACK TO s'], false],
  [['undone', 'kept'], false],
])('if the engine rejects %j, the transaction counts as aborted: %s', async (rejected, isAbort) => {
  const read = (sql: string) => (rejected.includes(sql) ? Promise.reject(new Refused()) : Promise.resolve([]));
  const reader = { read, tryRead: (sql: string) => read(sql).catch(() => undefined) };
  expect(await runSteps(withSavepoint, reader, async () => {}).catch(isAborted)).toBe(isAbort);
});
