import { expect, it } from 'vitest';
import { groupShards } from './shards.ts';
import { shard } from './testing/shards.ts';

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
  const [before, after] = [copyWith('before', [1]), copyWith('after', [])];
  expect(groupShards([before, after])).toEqual(groupShards([after, before]));
  expect(groupShards([before, after])[0]?.shards).toEqual([after]);
});

it('rejects two results folders with the same shard', () => {
  expect(() => groupShards([shard('a', 1), shard('b', 2), shard('c', 2)])).toThrow(
    'Both b and c contain shard 2/3. Omit one of them, or rerun one with the missing shard number.',
  );
});
