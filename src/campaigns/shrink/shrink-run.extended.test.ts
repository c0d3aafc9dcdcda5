import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { simulated } from '../environments.ts';
import { planTest } from '../run-test.ts';
import type { SeedPool } from '../seeds/seed-pool.ts';
import { shrinkRun } from './shrink-run.ts';
import { tryCandidate } from '../trials/candidate.ts';

/** Returns the kind of the result, and the seconds that it took on the fake clock. */
async function shrinkFor30Seconds(trialRunners: SeedPool['trialRunners']): Promise<readonly [string, number]> {
  const store = mkdtempSync(join(tmpdir(), 'shrink-run-'));
  vi.useFakeTimers({ toFake: ['performance', 'setInterval', 'clearInterval'] });
  onTestFinished(() => {
    vi.useRealTimers();
    rmSync(store, { recursive: true });
  });
  const observer = { emit: () => {}, writeReports: async () => {} };
  const request = { system: 'raft', bug: 'stale-read', nemesis: ['partition'], seed: 3, timeLimit: 10 };
  const { plan } = planTest({ request, chosen: simulated(), catalogue }, 3);
  const failure = { kind: 'violation', claim: 'linearizable' } as const;
  const settings = { plan, failure, from: null, catalogue, store, observer, pool: { trialRunners }, budget: 30 };
  const { kind } = await shrinkRun(settings, new AbortController().signal);
  return [kind, performance.now() / 1000];
}

it('leaves time to verify and save the result of slow trials', async () => {
  const [kind, seconds] = await shrinkFor30Seconds(() => [
    (request) => {
      vi.advanceTimersByTime(2000);
      return tryCandidate(request, simulation(), catalogue);
    },
  ]);
  expect(kind).toBe('shrunk');
  expect(seconds).toBeLessThanOrEqual(26);
});

it('abandons a trial that outlasts the time limit', async () => {
  const result = await shrinkFor30Seconds((signal) => [
    async () => {
      while (!signal.aborted && performance.now() < 200_000) vi.advanceTimersByTime(100);
      return { steps: 0, work: 0, failed: null };
    },
  ]);
  expect(result).toEqual(['unfinished', 31.5]);
});
