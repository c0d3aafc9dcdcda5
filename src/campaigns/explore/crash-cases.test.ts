import { expect, it } from 'vitest';
import { assignSeeds } from './crash-cases.ts';

const cases = Array.from({ length: 200 }, (_, index) => index);

it('two thirds of the seeds get the cases in order, but not the first seed', () => {
  const bySeed = assignSeeds(cases, 1000);
  expect([...bySeed.values()]).toEqual(cases);
  expect(bySeed.has(1000)).toBe(false);
  expect(Math.max(...bySeed.keys()) - 1000).toBeCloseTo(300, -1);
});

it.each([2, 3, 6, 12])('the other seeds reach every row of a table with %i rows', (rows) => {
  const bySeed = assignSeeds(cases, 0);
  const others = Array.from({ length: 150 }, (_, seed) => seed).filter((seed) => !bySeed.has(seed));
  expect(new Set(others.map((seed) => seed % rows)).size).toBe(rows);
});

it('shards divide the cases, and each starts with a good one', () => {
  const shards = [1, 2, 3].map((index) => [...assignSeeds(cases, index * 1e9, { index, count: 3 }).values()]);
  expect(shards.map(([first]) => first)).toEqual([0, 1, 2]);
  expect(shards.flat().toSorted((one, other) => one - other)).toEqual(cases);
});
