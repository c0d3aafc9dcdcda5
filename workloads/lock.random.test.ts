import { describe, expect, it } from 'vitest';
import { sampleSize } from '../knossos-ts/src/testing/sample-size.ts';
import type { Json } from '../src/core/json.ts';
import { lock } from './lock.ts';
import { type Store, runWorkload } from './testing/run-workload.ts';

const seeds = Array.from({ length: sampleSize(5, 50, 200) }, (_, index) => index + 1);

function store(): Store {
  const owners = new Map<string, Json>();
  const tokens = new Map<string, number>();
  return ({ f, key, value }) => {
    if (f === 'release') return owners.get(key) === value && owners.delete(key);
    if (owners.has(key)) return false;
    owners.set(key, value);
    const token = (tokens.get(key) ?? 0) + 1;
    tokens.set(key, token);
    return token;
  };
}

/** A store whose results `answer` can override. If `answer` returns undefined, the correct result is used. */
function broken(answer: (f: string, correct: Json) => Json | undefined): Store {
  const correct = store();
  return (call, home, random) => {
    const result = correct(call, home, random);
    return answer(call.f, result) ?? result;
  };
}

/** A store that records only whether a lock is held, so that any client can release it. */
function withoutOwners(): Store {
  const held = new Set<string>();
  return ({ f, key }) => {
    if (f === 'release') return held.delete(key);
    const isFree = !held.has(key);
    held.add(key);
    return isFree;
  };
}

describe('the lock workload', () => {
  it.each(seeds)('accepts a correct store, even if responses are lost (seed %i)', (seed) => {
    const { valid, remarks } = runWorkload(lock, store(), { seed, lost: 0.03 });

    // With many lost responses, the checker may run out of budget and return `unknown`.
    expect(valid).not.toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(/^No lock is known to have had two owners at once \(\d+ successful acquires\)\.$/),
    ]);
  });

  it('accepts a store that sometimes refuses a free lock and returns no tokens', () => {
    const correct = store();
    const refusing: Store = (call, home, random) =>
      random.chance(0.3) ? false : correct(call, home, random) !== false;

    expect(runWorkload(lock, refusing, { seed: 1 }).valid).toBe(true);
  });

  it('detects two owners at once', () => {
    let refused = 0;
    const { valid, remarks } = runWorkload(
      lock,
      broken((f, correct) => (f === 'acquire' && correct === false && ++refused === 20 ? true : undefined)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(
        /^\d+ of \d+ acquires succeeded while another owner held the lock: o\d+ acquired k\d+ while o\d+ held it\.$/,
      ),
      'This may be correct if locks can expire. Make them last longer than the run.',
    ]);
  });

  it('detects a lock that any client can release', () => {
    const { valid, remarks } = runWorkload(lock, withoutOwners(), { seed: 1 });

    expect(valid).toBe(false);
    expect(remarks).toContainEqual(
      expect.stringMatching(/^\d+ of \d+ accepted releases did not come from the lock's owner: o\d+ released k\d+\.$/),
    );
  });

  it('detects fencing tokens that decrease', () => {
    const { valid, remarks } = runWorkload(
      lock,
      broken((_f, correct) => (correct === 7 ? 2 : undefined)),
      { seed: 1 },
    );

    expect(valid).toBe(false);
    expect(remarks).toEqual([
      expect.stringMatching(
        /^\d+ of \d+ fencing tokens did not exceed an earlier one: k\d+ returned token 2 after 6\.$/,
      ),
    ]);
  });
});
