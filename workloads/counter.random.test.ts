import { describe, expect, it } from 'vitest';
import { sampleSize } from '../knossos-ts/src/testing/sample-size.ts';
import { counter } from './counter.ts';
import { type Store, runWorkload } from './testing/run-workload.ts';

const seeds = Array.from({ length: sampleSize(5, 50, 200) }, (_, index) => index + 1);

/** `change` returns the amount that an increment actually adds. */
function store(change: (by: number) => number = (by) => by): Store {
  const counts = new Map<string, number>();
  return ({ f, key, value }) => {
    const count = counts.get(key) ?? 0;
    if (f === 'count') return count;
    counts.set(key, count + change(Number(value)));
    return null;
  };
}

describe('the counter workload', () => {
  it.each(seeds)('accepts a correct store, even if responses are lost (seed %i)', (seed) => {
    const { valid, settlement, remarks } = runWorkload(counter, store(), { seed, lost: 0.05 });

    expect({ valid, settled: settlement?.valid }).toEqual({ valid: true, settled: true });
    expect(remarks).toEqual([
      expect.stringMatching(
        /^Every read was between the acknowledged and the attempted total of increments \(\d+ reads\)\.$/,
      ),
    ]);
  });

  it('detects lost increments', () => {
    const { valid, settlement, remarks } = runWorkload(
      counter,
      store((by) => (by === 5 ? 4 : by)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(settlement?.summary).toMatch(
      /^in the final reads, k\d+ was \d+, but the acknowledged increments totaled \d+$/,
    );
    expect(remarks).toEqual([
      expect.stringMatching(/^\d+ of \d+ reads returned too low a value: k\d+ was \d+, but .+\.$/),
    ]);
  });

  it('detects increments that are applied twice', () => {
    const { valid, settlement } = runWorkload(
      counter,
      store((by) => (by === 5 ? 10 : by)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(settlement?.summary).toMatch(/^k\d+ was \d+, but the attempted increments totaled only \d+$/);
  });
});
