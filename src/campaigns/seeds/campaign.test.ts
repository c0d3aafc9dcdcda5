import { EventEmitter, once } from 'node:events';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { runFolders } from '../../run/results/run-folders.ts';
import { simulated } from '../environments.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { type BatchReport, batchReport } from './batch.ts';
import { type CampaignResult, runCampaign } from './campaign.ts';
import type { SeedPool } from './seed-pool.ts';

it('saves and counts a failure while a lower seed still runs, and removes it if that seed replaces it', async () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const request = { system: 'raft', bug: 'stale-read', nemesis: ['partition'], timeLimit: 8, seed: 2 };
  let early: CampaignResult<BatchReport> | undefined;
  let hasHistory = false;
  const saving = new EventEmitter();
  const runners: SeedPool['runners'] = (_requestFor, _check, options) => {
    const run = async (seed: number) => {
      if (seed === 2) await once(saving, 'saved');
      const result = fakeSeedResult(seed, { kind: 'violated' });
      options?.onSeen?.(result);
      // This ends the delay with which the failure of a protocol is saved.
      if (seed === 3) vi.runOnlyPendingTimers();
      vi.useRealTimers();
      return result;
    };
    vi.useFakeTimers({ toFake: ['setTimeout'] });
    return [run, run];
  };
  const observer = { emit: () => {}, writeReports: async () => {} };

  const { folders } = await runCampaign(
    { request, chosen: simulated(), catalogue, store, observer },
    {
      seeds: { first: 2, count: 2, keepGoing: true },
      requestFor: () => request,
      judge: (totals) => batchReport(totals, 2, []),
      onSaved(result) {
        if (result.saved[0]?.run == null) return;
        early = result;
        hasHistory = existsSync(join(store, 'latest/history.jsonl'));
        saving.emit('saved');
      },
      selectSeedsToSave: ({ failures }) => failures.slice(0, 1),
    },
    { runners },
    new AbortController().signal,
  );

  expect([hasHistory, early?.totals.failures.map(({ seed }) => seed)]).toEqual([true, [3]]);
  expect(runFolders(store).map(({ name }) => name)).toEqual(folders);
  expect(folders).not.toEqual(early?.folders);
});
