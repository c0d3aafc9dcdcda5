import { expect, it } from 'vitest';
import { groupShards, describeGaps } from './shards.ts';
import { shard } from '../matrix/testing/shards.ts';

it('groups shards by command, sorts them, and lists the missing ones', () => {
  const other = { ...shard('a', 2), groupKey: 'quorum' };
  const all = [shard('b', 3), other, shard('a', 1)];
  expect(groupShards(all)).toEqual([
    { shards: [shard('a', 1), shard('b', 3)], missing: [2] },
    { shards: [other], missing: [1, 3] },
  ]);
});

it('uses the newest attempt in a results folder, and only one of two copies', () => {
  const older = shard('a', 1, { id: 'older', startedAt: '2026-12-01T02:00:00.000Z' });
  const copy = { ...shard('a', 1), store: 'copy of a' };
  expect(groupShards([older, shard('a', 1), copy])[0]?.shards).toEqual([shard('a', 1)]);
});

it('uses the copy of a matrix with the most progress, in any order', () => {
  const matrix = { asked: {}, cells: ['a', 'b'], rows: [], skipped: [] };
  const copyWith = (store: string, left: readonly number[]) => {
    const { record, ...one } = shard('a', 1, { command: 'matrix', matrix: { ...matrix, left } });
    return { ...one, store, record };
  };
  const before = copyWith('before', [1]);
  const after = copyWith('after', []);
  expect(groupShards([before, after])).toEqual(groupShards([after, before]));
  expect(groupShards([before, after])[0]?.shards).toEqual([after]);
});

it('rejects two results folders with the same shard', () => {
  expect(() => groupShards([shard('a', 1), shard('b', 2), shard('c', 2)])).toThrow(
    'Both b and c contain shard 2/3. Omit one of the folders, or rerun its job with the missing shard number.',
  );
});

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
  const cells = shard('night/a', 1, { command: 'matrix' });
  const seeds = shard('b', 2);
  expect(describeGaps({ shards: [{ ...cells, left: '3 cells' }], missing: [2] })).toEqual([
    'Missing: shard 2 of 3 (matrix).',
    'Unfinished: shard 1/3 (matrix) in night/a, with 3 cells left. Resume it with: harness matrix --resume --store night/a',
  ]);
  expect(describeGaps({ shards: [{ ...seeds, left: '7 seeds' }], missing: [] })).toEqual([
    'Unfinished: shard 2/3 (explore) in b, with 7 seeds left. Run it again. With --resume, a shard of explore continues where it stopped.',
  ]);
});
