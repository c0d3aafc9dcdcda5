import { describe, expect, it } from 'vitest';
import { sampleSize } from '../knossos-ts/src/testing/sample-size.ts';
import type { Json } from '../src/core/json.ts';
import { set } from './set.ts';
import { type Store, runWorkload } from './testing/run-workload.ts';

const seeds = Array.from({ length: sampleSize(5, 50, 200) }, (_, index) => index + 1);

/** `view` returns the elements that a read at node `home` sees. */
function store(view: (elements: readonly Json[], home: number) => readonly Json[] = (all) => all): Store {
  const sets = new Map<string, readonly Json[]>();
  return ({ f, key, value }, home) => {
    const elements = sets.get(key) ?? [];
    if (f === 'elements') return view(elements, home);
    sets.set(key, [...elements, value]);
    return value;
  };
}

describe('the set workload', () => {
  it.each(seeds)('accepts a correct store, even if responses are lost (seed %i)', (seed) => {
    const { valid, settlement, remarks } = runWorkload(set, store(), { seed, lost: 0.1 });

    expect({ valid, settled: settlement?.valid }).toEqual({ valid: true, settled: true });
    expect(remarks).toEqual([
      expect.stringMatching(/^Every known element appeared in all later reads of its set \(\d+ elements\)\.$/),
    ]);
  });

  it('detects the loss of an acknowledged element', () => {
    const { valid, settlement, remarks } = runWorkload(
      set,
      store((all) => all.filter((element) => element !== 7)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(settlement).toEqual({
      valid: false,
      summary: expect.stringMatching(
        /^\d+ of \d+ elements were lost \(absent from all final reads\), for example 7 in k\d+$/,
      ),
    });
    expect(remarks).toEqual([`${settlement?.summary}.`]);
  });

  it('detects an element that never reaches one node', () => {
    const { settlement } = runWorkload(
      set,
      store((all, home) => all.filter((element) => home !== 1 || element !== 7)),
      { seed: 1 },
    );

    expect(settlement?.summary).toMatch(
      /^\d+ of \d+ elements were missing from the final reads of some nodes, for example 7 in k\d+$/,
    );
  });
});
