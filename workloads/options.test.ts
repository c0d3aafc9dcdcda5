import { expect, test } from 'vitest';
import { workloads } from './index.ts';

test('every option accepts its default and the bounds of its range', () => {
  const refused = Object.values(workloads).flatMap(({ name, options }) =>
    options
      .filter(({ fallback, range = [], fractions = false }) => {
        const numbers = [fallback, ...range].filter((value) => typeof value === 'number');
        return !fractions && !numbers.every((value) => Number.isInteger(value));
      })
      .map((option) => `${name}: ${option.name}`),
  );
  expect(refused).toEqual([]);
});
