import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { FirstRuns } from './first-runs.ts';

it.each([
  [0, 'passes', () => ({})],
  [1, 'equal failures', () => ({ kind: 'violated', identity: 'same' }) as const],
  [1, 'equal observations', () => ({ kind: 'unknown', identity: 'same' }) as const],
  [20, 'different failures', (seed: number) => ({ kind: 'violated', identity: String(seed) }) as const],
])('keeps %i of 50 %s on disk, and none after the search', (kept, _, outcome) => {
  const store = mkdtempSync(join(tmpdir(), 'harness-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  {
    using runs = new FirstRuns(store, { resultsFolder: store, version: '', program: '', limits: defaultCheckLimits });
    for (let seed = 1; seed <= 50; seed++) {
      mkdirSync(runs.orderFor(seed, false).path, { recursive: true });
      runs.prune(fakeSeedResult(seed, outcome(seed)));
    }
    expect(readdirSync(runs.path)).toHaveLength(kept);
  }
  expect(readdirSync(store)).toEqual([]);
});

it('does not offer the recorded run of a case, whose bug report needs another run', () => {
  const store = mkdtempSync(join(tmpdir(), 'harness-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  using runs = new FirstRuns(store, { resultsFolder: store, version: '', program: '', limits: defaultCheckLimits });
  mkdirSync(runs.orderFor(1, false).path, { recursive: true });
  writeFileSync(join(runs.orderFor(1, false).path, 'finished.v8'), '');
  const failure = fakeSeedResult(1, { kind: 'violated' });
  expect([runs.has(failure), runs.has({ ...failure, place: 'site' })]).toEqual([true, false]);
});
