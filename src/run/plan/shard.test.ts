import { expect, it } from 'vitest';
import { parseShard, seedRange, belongsToShard } from './shard.ts';

it('counts from 1, and explains that when given 0', () => {
  expect(parseShard('2/5')).toEqual({ index: 2, count: 5 });
  expect(() => parseShard('0/5')).toThrow(
    '--shard counts from 1, so the first of 5 is 1/5; got "0/5". ' +
      'Kubernetes counts JOB_COMPLETION_INDEX from 0, so add 1 to it.',
  );
});

it.each(['6/5', '1', '1/0', '-1/5', '1.5/5', '', '1/5/5', '1/10001'])('rejects %j', (text) => {
  expect(() => parseShard(text)).toThrow(
    `--shard must be K/N, with K from 1 to N, and N up to 10000; got "${text}". Example: 2/5.`,
  );
});

it('assigns every item to exactly one shard, evenly', () => {
  const positions = Array.from({ length: 13 }, (_, position) => position);
  const parts = [1, 2, 3, 4, 5].map((index) =>
    positions.filter((position) => belongsToShard({ index, count: 5 }, position)),
  );
  expect(parts.flat().toSorted((one, other) => one - other)).toEqual(positions);
  expect(parts.map((part) => part.length)).toEqual([3, 3, 3, 2, 2]);
});

it('splits the seeds into contiguous ranges that cover all of them', () => {
  for (const seeds of [5, 7, 1000, 10_000_000]) {
    const parts = [1, 2, 3, 4, 5].map((index) => seedRange({ index, count: 5 }, seeds));
    expect(parts.map(({ skipped }) => skipped)).toEqual(
      parts.map((_, at) => parts.slice(0, at).reduce((sum, { count }) => sum + count, 0)),
    );
    expect(parts.reduce((sum, { count }) => sum + count, 0)).toBe(seeds);
  }
  expect(() => seedRange({ index: 1, count: 5 }, 4)).toThrow(
    'Cannot split 4 seeds into 5 shards. Use at most 4 shards.',
  );
});
