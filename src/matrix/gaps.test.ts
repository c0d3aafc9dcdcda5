import { expect, it } from 'vitest';
import { describeGaps } from './gaps.ts';
import { shard } from './testing/shards.ts';

const many = { index: 5, count: 100 };

it('reports no gaps if all shards have finished', () => {
  expect(describeGaps({ shards: [1, 2, 3].map((index) => shard('a', index)), missing: [] })).toEqual([]);
});

it('lists missing shards as ranges', () => {
  const missing = Array.from({ length: 100 }, (_, offset) => offset + 1).filter((index) => index !== 2 && index !== 5);
  expect(describeGaps({ shards: [shard('a', 5, { shard: many })], missing })).toEqual([
    'Missing: shards 1, 3 to 4, 6 to 100 of 100 (explore).',
  ]);
});

it('lists unfinished shards and how to finish them', () => {
  const [cells, seeds] = [shard('night/a', 1, { command: 'matrix' }), shard('b', 2)];
  expect(describeGaps({ shards: [{ ...cells, left: '3 cells' }], missing: [2] })).toEqual([
    'Missing: shard 2 of 3 (matrix).',
    'Unfinished: shard 1/3 (matrix) in night/a, with 3 cells left. Resume it with: harness matrix --resume --store night/a',
  ]);
  expect(describeGaps({ shards: [{ ...seeds, left: '7 seeds' }], missing: [] })).toEqual([
    'Unfinished: shard 2/3 (explore) in b, with 7 seeds left. Run it again.',
  ]);
});
