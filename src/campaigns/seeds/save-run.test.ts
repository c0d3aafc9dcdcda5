import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { catalogue } from '../../catalogue/built-in.ts';
import { seconds } from '../../core/time.ts';
import type { NodeId } from '../../core/ids.ts';
import { schedule, withFaults } from '../cases/baseline.ts';
import { simulated } from '../environments.ts';
import type { Observer } from '../events.ts';
import { GracePeriod } from '../grace-period.ts';
import type { Setup } from '../run-test.ts';
import type { SeedResult } from '../seed-result.ts';
import { fakeSeedResult } from '../testing/seed-results.ts';
import { requireSameFailure, saveOnlyPlan, saveRun } from './save-run.ts';

const kill = schedule({ kind: 'kill', nodes: ['n1' as NodeId] }, seconds(1), seconds(2));
const request = withFaults({ system: 'raft', seed: 4 }, [kill], seconds(3));
const tested = { system: 'raft', workload: 'register', options: '' };

async function save(result: SeedResult, writeReports: Observer['writeReports'] = async () => {}) {
  const store = mkdtempSync(join(tmpdir(), 'save-run-'));
  onTestFinished(() => rmSync(store, { recursive: true }));
  const comparison = { tested, hasOpenBug: undefined, compare: () => ({}) };
  const observer = { emit: () => {}, writeReports };
  const setup: Setup = { request, chosen: simulated(), catalogue, store, observer, comparison };
  using grace = new GracePeriod(new AbortController().signal, { kind: 'protocol' });
  const folder = saveOnlyPlan(setup, request);
  return { folder, saved: await saveRun(setup, { result, request, folder }, grace) };
}

it('saves a case with its own symptoms, and with a command that names its saved schedule', async () => {
  const symptoms = [{ kind: 'case', outcome: 'failed', fault: 'kill', site: 'write log' }] as const;
  const { folder, saved } = await save(fakeSeedResult(4, { place: 'a1b2c3', symptoms }));
  const path = join(folder.path, 'schedule.json');
  expect(saved.error).toBeNull();
  expect(saved.run?.report.command).toContain(`--schedule ${path}`);
  expect(existsSync(path)).toBe(true);
  expect(JSON.parse(readFileSync(join(folder.path, 'failure.json'), 'utf8'))).toEqual({ tested, symptoms });
});

it('returns an error with the folder that has only the plan, so that other runs can still be saved', async () => {
  const result = fakeSeedResult(4);
  const { folder, saved } = await save(result, () => Promise.reject(new Error('the disk is full')));
  expect(saved).toEqual({ result, run: null, error: 'the disk is full', unfinished: folder });
});

it('rejects a failure that disappears when messages are serialized', () => {
  const unhashed = fakeSeedResult(4, { kind: 'violated', trace: { events: 1, hash: '' } });
  expect(() => requireSameFailure(unhashed, 0)).toThrow('Seed 4 failed, but passed when it was rerun');
  expect(() => requireSameFailure(unhashed, 1)).not.toThrow();
});
