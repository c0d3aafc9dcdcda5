import { expect, test } from 'vitest';
import { Refused } from '../../../../src/store-api/failures.ts';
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
