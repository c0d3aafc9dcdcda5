import { expect, test } from 'vitest';
import { readRows } from './dumps.ts';

/** Reads a table of 40 rows from an engine that has no checksum function. */
function readTable(last: number) {
  const rows = [...Array.from({ length: 39 }, (_, index) => [index]), [last]];
  const tryRead = async (sql: string) =>
    sql === 'checksum' ? undefined : sql.includes('LIMIT') ? rows.slice(0, 31) : rows;
  return readRows({ tryRead, read: async () => [] }, 'select', 'checksum');
}

test('without a checksum function, the rows of a large table are still compared', async () => {
  expect(await readTable(100)).toMatch(/^40 rows/);
  expect(await readTable(100)).not.toBe(await readTable(101));
});
