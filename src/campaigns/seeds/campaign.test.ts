import { expect, it, onTestFinished, vi } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { simulated } from '../environments.ts';
import { startClock } from '../time-budget.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { batchReport } from './batch.ts';
import { runCampaign } from './campaign.ts';
import type { SeedPool } from './seed-pool.ts';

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
