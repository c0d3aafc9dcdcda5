import { expect, test } from 'vitest';
import { NarrowColumn } from './columns.ts';

test('numbers of any size stay the same while the column grows and widens', () => {
  const numbers = Array.from({ length: 100_000 }, (_, position) =>
    position < 2_000
      ? (position % 256) - 128
      : position < 60_000
        ? (position % 65_536) - 32_768
        : (position - 80_000) * 100_000,
  );
  const column = new NarrowColumn();
  for (const number of numbers) column.push(number);
  column.set(1, 2 ** 31 - 1);
  column.set(2, -(2 ** 31));

  expect(Array.from({ length: column.length }, (_, position) => column.get(position))).toEqual(
    numbers.with(1, 2 ** 31 - 1).with(2, -(2 ** 31)),
  );
});
