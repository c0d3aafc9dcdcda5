import { expect, test } from 'vitest';
import { BlockMeter, type ThreadSample } from './blocking-client.ts';

/** The changes to the sample in one interval of 250 ms. */
type Interval = Partial<Pick<ThreadSample, 'isInClient' | 'isAsleep'>> & {
  readonly turns?: true;
  readonly usesMs?: number;
};

const repeat = (count: number, interval: Interval): readonly Interval[] =>
  Array.from({ length: count }, () => interval);

const asleep = { isAsleep: true };

test.each<[string, readonly Interval[], number]>([
  ['a client that sleeps', repeat(8, asleep), 2000],
  ['a client that computes', repeat(8, { usesMs: 250 }), 2000],
  ['a client that gets little CPU time', repeat(8, { usesMs: 10 }), 80],
  ['the code of harness', repeat(8, { usesMs: 250, isInClient: false }), 0],
  ['a busy client whose event loop turns', repeat(8, { usesMs: 250, turns: true }), 0],
  ['two blocks in quick succession', [...repeat(4, asleep), { turns: true }, ...repeat(4, asleep)], 1750],
  ['two blocks far apart', [...repeat(4, asleep), ...repeat(9, { turns: true }), ...repeat(4, asleep)], 1000],
])('measures %s', (_, intervals, expected) => {
  const meter = new BlockMeter();
  const totals = { beats: 0, cpuMs: 0 };
  const results = [{}, ...intervals].map(({ turns, usesMs = 0, isInClient = true, isAsleep = false }: Interval) => {
    totals.beats += turns ? 2 : 0;
    totals.cpuMs += usesMs;
    return meter.add({ ...totals, isInClient, isAsleep });
  });
  expect(results.at(-1)).toBe(expected);
});
