import { describe, expect, it } from 'vitest';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { type RunSeed, runSeeds } from './run-seeds.ts';
import type { SeedResult } from '../seed-result.ts';
import type { TrialRequest } from '../trials/candidate.ts';
import { SeedPool, type SeedRunner } from './seed-pool.ts';

/** Fake workers whose traces all differ, so a determinism check fails whenever it uses two of them. */
function divergentWorkers(): { readonly start: () => SeedRunner; readonly closed: number[] } {
  const closed: number[] = [];
  let started = 0;
  const start = (): SeedRunner => {
    const thread = started++;
    return {
      run: async ({ request: { seed } }) => fakeSeedResult(seed, { trace: { events: 1, hash: `thread ${thread}` } }),
      record: async () => [{ at: thread, who: 'n1', kind: 'peer', input: '' }],
      trial: () => new Promise(() => {}),
      close: async () => void closed.push(thread),
    };
  };
  return { start, closed };
}

const requestFor = (seed: number) => ({ system: 'ledger', seed });
async function runAll(lanes: readonly RunSeed[], count: number): Promise<readonly SeedResult[]> {
  const results: SeedResult[] = [];
  const take = (result: SeedResult): void => void results.push(result);
  await runSeeds({ first: 1, count, keepGoing: true }, lanes, take, new AbortController().signal);
  return results.toSorted((one, other) => one.seed - other.seed);
}

describe('SeedPool', () => {
  it('checks determinism by running a seed in two threads', async () => {
    const { start, closed } = divergentWorkers();
    {
      await using pool = new SeedPool('', 2, { simulated: start });
      const results = await runAll(pool.runners(requestFor, { runsTwice: ({ seed }) => seed <= 3 }), 6);
      expect(results.map(({ kind }) => kind)).toEqual(['finding', 'finding', 'finding', 'valid', 'valid', 'valid']);
      expect(results.map(({ compared }) => compared)).toMatchInlineSnapshot(`
        [
          true,
          true,
          true,
          false,
          false,
          false,
        ]
      `);
      expect(results[0]?.headline).toMatch(
        /^The run is not deterministic: it produced the traces thread \d and thread \d\.$/,
      );
    }
    expect(new Set(closed).size).toBe(closed.length);
    expect(closed.length).toBeGreaterThan(1);
  });

  it('starts no second thread if no seed is run twice', async () => {
    const { start, closed } = divergentWorkers();
    {
      await using pool = new SeedPool('', 1, { simulated: start });
      expect((await runAll(pool.runners(requestFor), 4)).map(({ kind }) => kind)).toEqual(Array(4).fill('valid'));
    }
    expect(closed).toEqual([0]);
  });
});

it('an abort ends a trial that hangs, and later seeds get a new thread', async () => {
  const { start, closed } = divergentWorkers();
  await using pool = new SeedPool('', 1, { simulated: start });
  const controller = new AbortController();
  const trials = pool.trialRunners(controller.signal).map((runTrial) => runTrial({} as TrialRequest));
  controller.abort();
  expect([await Promise.all(trials), closed]).toEqual([[{ steps: 0, work: 0, failed: null }], [0]]);
  expect((await runAll(pool.runners(requestFor), 1))[0]?.trace?.hash).toBe('thread 1');
});
