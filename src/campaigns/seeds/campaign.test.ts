import { expect, it, onTestFinished, vi } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../environments.ts';
import { startClock } from '../time-budget.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { batchReport } from './batch.ts';
import { requireSameFailure, runCampaign, saveRuns } from './campaign.ts';
import type { SeedPool } from './seed-pool.ts';

const [four, seven] = [fakeSeedResult(4), fakeSeedResult(7)];
const complete = { saveError: null };

it('saves every selected run, in order', async () => {
  expect(await saveRuns([four, seven], async () => complete)).toEqual([
    { result: four, run: complete, error: null },
    { result: seven, run: complete, error: null },
  ]);
});

it('records why a run folder is incomplete', async () => {
  const run = { saveError: 'No space left on store.' };
  expect(await saveRuns([four], async () => run)).toEqual([{ result: four, run, error: 'No space left on store.' }]);
});

it('records the error of a rerun and continues with the next seed', async () => {
  const saved = await saveRuns([four, seven], async (seed) => {
    if (seed === 4) throw new Error('the disk is full');
    return complete;
  });
  expect(saved).toEqual([
    { result: four, run: null, error: 'the disk is full' },
    { result: seven, run: complete, error: null },
  ]);
});

it('rejects a failure that disappears when messages are serialized', () => {
  const unhashed = fakeSeedResult(4, { kind: 'violated', trace: { events: 1, hash: '' } });
  expect(() => requireSameFailure(unhashed, 0)).toThrow('Seed 4 failed, but passed when it was rerun');
  expect(() => requireSameFailure(unhashed, 1)).not.toThrow();
});

it.for([
  ['abandons a later seed', [1, 60], 1, 13],
  ['waits for the first seed', [60, 1], 1, 60],
] as const)('a campaign of 10 s %s that takes a minute', async ([, durations, count, seconds]) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const runners: SeedPool['runners'] = (_requestFor, _check, options) => [
    (seed) =>
      new Promise((resolve, reject) => {
        setTimeout(() => resolve(fakeSeedResult(seed)), 1000 * (durations[seed] ?? 0));
        options?.signal?.addEventListener('abort', reject);
      }),
  ];
  const observer = { emit: () => {}, writeReports: async () => {} };
  const request = { system: 'raft', seed: 0 };
  const running = runCampaign(
    { request, chosen: simulated(), catalogue, store: 'unused', observer },
    {
      seeds: { first: 0, count: 2, isOutOfTime: startClock({ seconds: 10, text: '10s' }) },
      requestFor: () => request,
      judge: (totals) => batchReport(totals, totals.count, []),
      selectSeedsToSave: () => [],
    },
    { runners },
    new AbortController().signal,
  );
  await vi.advanceTimersByTimeAsync(100_000);
  expect(await running).toMatchObject({ totals: { count }, seconds });
});
