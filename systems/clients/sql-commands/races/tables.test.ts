import { expect, test } from 'vitest';
import { alone } from './command.ts';
import { checkTables, dumpTables } from './tables.ts';

/** Checks the rows `[tag, id, a, b]` of `t` and `[tag, id, p]` of `c`. A lookup gets the rows `found`, or is refused. */
async function check(t: unknown[], c: unknown[], adds: unknown[], found?: unknown[]) {
  const tryRead = async (sql: string) => (sql.includes('WHERE') ? found : sql.includes('FROM t') ? t : c);
  const reader = { tryRead } as never;
  return await checkTables(reader, await dumpTables(reader), [alone({ sql: '', adds } as never)]);
}

const rows = [
  [1, 1, 5, null],
  [2, 2, 5, null],
];

test.each([
  ['unique', 't', 'b', undefined],
  ['unique', 't', 'a', 'two rows of t have a = 5, although that column is unique'],
  ['not null', 't', 'b', 'the column b of t has NULL, although it is NOT NULL'],
  ['references', 'c', 'id', undefined],
  ['references', 'c', 'p', 'a row of c has p = 3, although its foreign key needs a row of t with that id'],
])('the constraint %s on %s.%s', async (kind, table, column, problem) => {
  expect(await check(rows, [[1, 1, 3]], [{ kind, table, column }])).toBe(problem);
});

test('a lookup must find the rows of the scan', async () => {
  expect(await check(rows, [], [], [[0], [1], [2], [2]])).toBeUndefined();
  expect(await check(rows, [], [], [[0], [1], [2]])).toBe('a scan of t finds 2 rows with a = 5, but a lookup finds 1');
});
