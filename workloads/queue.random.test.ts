import { describe, expect, it } from 'vitest';
import { sampleSize } from '../knossos-ts/src/testing/sample-size.ts';
import type { Json } from '../src/core/json.ts';
import { queue } from './queue.ts';
import { type Store, runWorkload } from './testing/run-workload.ts';

const seeds = Array.from({ length: sampleSize(5, 20, 200) }, (_, index) => index + 1);

/** `keep` returns the contents of the queue after a dequeue. */
function store(keep: (rest: readonly Json[], taken: Json) => readonly Json[] = (rest) => rest): Store {
  const queues = new Map<string, readonly Json[]>();
  return ({ f, key, value }) => {
    const values = queues.get(key) ?? [];
    const [first = null, ...rest] = values;
    if (f === 'enqueue') queues.set(key, [...values, value]);
    else queues.set(key, f === 'drain' || first === null ? [] : keep(rest, first));
    return f === 'enqueue' ? value : f === 'drain' ? values : first;
  };
}

describe('the queue workload', () => {
  it.each(seeds)('accepts a correct store, even if responses are lost (seed %i)', (seed) => {
    const { valid, remarks } = runWorkload(queue, store(), { seed, lost: 0.03 });

    // With many lost responses, the checker may run out of budget and return `unknown`.
    expect(valid).not.toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(
        /^No value is known to be lost, and none was dequeued twice \(\d+ acknowledged enqueues\)\.$/,
      ),
    ]);
  });

  it('reaches a valid verdict for a correct store that loses no responses', () => {
    expect(runWorkload(queue, store(), { seed: 1 }).valid).toBe(true);
  });

  it('detects a lost value', () => {
    const { valid, remarks } = runWorkload(
      queue,
      store((rest, taken) => (taken === 3 ? rest.slice(1) : rest)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(/^\d+ acknowledged (value was|values were) lost, for example \d+ in k\d+\.$/),
    ]);
  });

  it('detects a value that is dequeued twice', () => {
    const { valid, remarks } = runWorkload(
      queue,
      store((rest, taken) => (taken === 3 && rest.length > 0 && !rest.includes(3) ? [...rest, 3] : rest)),
      { seed: 1, calls: 100 },
    );

    expect(valid).toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(/^\d+ (value was|values were) dequeued more than once, for example 3 in k\d+\.$/),
    ]);
  });
});
