import { describe, expect, it } from 'vitest';
import { runSeeds } from './run-seeds.ts';
import type { SeedResult } from '../seed-result.ts';
import { Overdue } from './run-in-order.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';

const never = new AbortController().signal;

function deferred(): { readonly promise: Promise<void>; readonly finish: () => void } {
  let finish = (): void => {};
  const promise = new Promise<void>((resolve) => (finish = resolve));
  return { promise, finish: () => finish() };
}

describe('runSeeds', () => {
  const worker = (delay: (seed: number) => number, failing: readonly number[]) => async (seed: number) => {
    for (let turn = delay(seed); turn > 0; turn--) await Promise.resolve();
    return fakeSeedResult(seed, failing.includes(seed) ? { kind: 'violated' } : {});
  };

  it.each([
    ['one reason', () => 'reads', 5],
    ['several reasons', (seed: number) => (seed === 3 ? 'faults' : 'reads'), 20],
  ])('with %s for inconclusive seeds, stops early only if it is the same', async (_name, goalOf, count) => {
    const run = async (seed: number) => {
      const text = `Only ${seed} ${goalOf(seed)} succeeded.`;
      const cause = { kind: 'coverage', name: goalOf(seed), text } as const;
      return fakeSeedResult(seed, { kind: 'inconclusive', reasons: [text], cause });
    };
    const totals = await runSeeds({ first: 1, count: 20, stopsIfFutile: true }, [run, run], () => {}, never);
    expect(totals.count).toBe(count);
  });

  it('stops at the lowest failing seed, regardless of worker speed', async () => {
    for (const delay of [(seed: number) => 100 - seed, (seed: number) => seed, (seed: number) => (seed % 3) * 40]) {
      const workers = [worker(delay, [5, 6, 7]), worker(delay, [5, 6, 7]), worker(delay, [5, 6, 7])];
      const reported: number[] = [];
      const totals = await runSeeds({ first: 1, count: 50 }, workers, ({ seed }) => void reported.push(seed), never);
      expect(reported).toEqual([1, 2, 3, 4, 5]);
      expect(totals).toMatchObject({ count: 5, first: 1, last: 5, kinds: { valid: 4, violated: 1 } });
    }
  });

  it.each([
    ['lists a later violation first', [2, 4], 9, [9, 2], 9],
    ['gives up after 60 more seeds', [2], 70, [2], 62],
    ['gives up if most seeds have one', [1, 2, 3, 4, 5, 6, 7, 8, 9], 10, [1], 8],
  ])('looks past the exit of a node, and %s', async (_title, exits, violation, failures, last) => {
    const run = async (seed: number) =>
      exits.includes(seed)
        ? fakeSeedResult(seed, { kind: 'finding', findings: ['exit'] })
        : worker(() => seed % 3, [violation])(seed);
    const totals = await runSeeds({ first: 1, count: 80, looksPastExits: true }, [run, run], () => {}, never);
    expect([totals.failures.map(({ seed }) => seed), totals.last]).toEqual([failures, last]);
  });

  it('runs every seed exactly once', async () => {
    const seen: number[] = [];
    await runSeeds(
      { first: 10, count: 7 },
      [worker(() => 1, []), worker(() => 5, [])],
      ({ seed }) => void seen.push(seed),
      never,
    );
    expect(seen.toSorted((one, other) => one - other)).toEqual([10, 11, 12, 13, 14, 15, 16]);
  });

  it('rejects if a run throws, unless the signal has aborted', async () => {
    const controller = new AbortController();
    const failing = async (seed: number): Promise<SeedResult> => {
      if (seed < 3) return fakeSeedResult(seed);
      throw new Error('no more');
    };
    const run = (onResult: () => void) => runSeeds({ first: 1, count: 9 }, [failing], onResult, controller.signal);
    await expect(run(() => {})).rejects.toThrow('no more');
    const aborting = async (seed: number): Promise<SeedResult> => {
      if (seed === 3) controller.abort();
      return failing(seed);
    };
    const totals = await runSeeds({ first: 1, count: 9 }, [aborting], () => {}, controller.signal);
    expect(totals).toMatchObject({ count: 2, first: 1, last: 2 });
  });

  it('starts no more seeds after an abort', async () => {
    const controller = new AbortController();
    const totals = await runSeeds(
      { first: 1, count: 50 },
      [worker(() => 1, [])],
      () => controller.abort(),
      controller.signal,
    );
    expect(totals).toMatchObject({ count: 1, last: 1 });
  });

  it('limits how far workers run ahead of the slowest seed', async () => {
    const { promise, finish } = deferred();
    const ended: number[] = [];
    const slow = async (seed: number): Promise<SeedResult> => {
      if (seed === 1) await promise;
      ended.push(seed);
      // Release the first seed only after the other worker has had every chance to run further ahead.
      if (seed === 1000) setImmediate(finish);
      return fakeSeedResult(seed);
    };
    const totals = await runSeeds({ first: 1, count: 5000 }, [slow, slow], () => {}, never);
    expect(ended.indexOf(1)).toBe(999);
    expect(totals).toMatchObject({ count: 5000, first: 1, last: 5000 });
  });
});

it('keeps a failure if another seed cannot be run, and counts no pass after that seed', async () => {
  const run = async (seed: number) => {
    if (seed === 1) throw new Error('The disk is full.');
    return fakeSeedResult(seed, { kind: seed === 3 ? 'violated' : 'valid' });
  };
  const errors: unknown[] = [];
  const { signal } = new AbortController();
  const totals = await runSeeds(
    { first: 1, count: 9 },
    [run, run, run],
    () => {},
    signal,
    (error) => errors.push(error),
  );
  expect([totals.count, totals.failures[0]?.seed, errors]).toEqual([1, 3, [new Error('The disk is full.')]]);
});

describe('a seed with an unused nemesis', () => {
  const unused = { name: 'faults happened', met: false };
  const seed = fakeSeedResult(1, {
    kind: 'inconclusive',
    reasons: ['No kill fault was confirmed.'],
    cause: { kind: 'coverage', name: unused.name, text: '' },
    nemeses: ['partition', 'kill'],
    proven: { partition: 3 },
    coverage: [unused, { name: 'read ok', met: true }],
  });

  it.each<[string, Partial<SeedResult>, boolean, number]>([
    ['is valid if the seed drew its nemeses', {}, true, 1],
    ['is inconclusive if the user named them', {}, false, 0],
    ['is inconclusive without any fault', { proven: { liveness: 1 } }, true, 0],
    ['is inconclusive if it has another gap', { coverage: [unused, { name: 'read ok', met: false }] }, true, 0],
    ['stays a violation', { kind: 'violated' }, true, 0],
  ])('%s', async (_title, fields, ignoresUnusedNemeses, valid) => {
    const run = async () => ({ ...seed, ...fields });
    const totals = await runSeeds({ first: 1, count: 1, ignoresUnusedNemeses }, [run], () => {}, never);
    expect([totals.kinds.valid, totals.nemeses]).toEqual([valid, ['partition', 'kill']]);
  });
});

describe('seeds that are dropped', () => {
  const run = async (seed: number) => {
    if (seed === 2 || seed === 4 || seed === 6) throw new Overdue(seed === 2);
    return fakeSeedResult(seed);
  };

  it('do not hide later results, and count only if they or a later seed had started', async () => {
    const totals = await runSeeds({ first: 1, count: 6 }, [run, run], () => {}, never);
    expect(totals).toMatchObject({ count: 3, first: 1, last: 5, dropped: [2, 4] });
  });

  it('are the only ones that a resumed search runs once its time is up', async () => {
    const earlier = await runSeeds({ first: 1, count: 6 }, [run], () => {}, never);
    const ran: number[] = [];
    const again = async (seed: number) => fakeSeedResult(ran[ran.push(seed) - 1] as number);
    const totals = await runSeeds({ first: 1, count: 99, earlier, isOutOfTime: () => true }, [again], () => {}, never);
    expect([ran, totals.count, totals.last, totals.dropped]).toEqual([[2, 4], 5, 5, []]);
  });
});
