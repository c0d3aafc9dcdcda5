import { expect, test } from 'vitest';
import type { CommandTally } from '../../core/command-tally.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { seedsPerMachine } from './exploration.ts';
import { judgeSize, scaleTimeLimit, sizeOf } from './seed-sizes.ts';

const sizesFrom = (start: number, count: number, wanted: number): ReadonlySet<number> =>
  new Set(Array.from({ length: count }, (_, index) => sizeOf(start + index, { first: 50, wanted })));

test('a search and each timed shard start small, and later mix the sizes', () => {
  expect(sizesFrom(50, 6, 100)).toEqual(new Set([0.3]));
  expect(sizesFrom(50 + seedsPerMachine, 6, 2 * seedsPerMachine)).toEqual(new Set([0.3]));
  expect(sizesFrom(56, 50, 100)).toEqual(new Set([0.3, 1, 2]));
});

test('a search of a few seeds has no small ones', () => {
  expect(sizesFrom(50, 10, 10)).toEqual(new Set([1]));
});

test('a small seed or a slow store gets fewer scenarios, but the last one keeps its time', () => {
  const scale = (size: number, pace: number) =>
    scaleTimeLimit({ timeLimit: 32 * pace, pattern: { name: 'failovers' } }, size, pace);
  expect([scale(1, 1), scale(0.3, 1), scale(1, 10)]).toEqual([32, 15, 200]);
});

test('only a small seed is valid with too few commands, and it then misses a goal of the search', () => {
  const short = fakeSeedResult(1, { kind: 'inconclusive', commandTally: { isShort: true } as CommandTally });
  expect(judgeSize(short, false).kind).toBe('inconclusive');
  expect(judgeSize(short, true).kind).toBe('valid');
  expect(judgeSize(short, true).coverage.at(-1)).toEqual({ name: 'enough commands and comparisons', met: false });
  expect(judgeSize({ ...short, coverage: [{ name: 'faults healed', met: false }] }, true).kind).toBe('inconclusive');
});
