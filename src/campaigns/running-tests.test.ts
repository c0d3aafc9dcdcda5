import { mkdtempSync, readFileSync, readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { Progress } from '../run/drive/progress.ts';
import { StatusFile, listRunningTests } from './running-tests.ts';

let store: string;
let now = 0;
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-running-'));
  vi.spyOn(performance, 'now').mockImplementation(() => now);
});
afterEach(() => {
  vi.restoreAllMocks();
  rmSync(store, { recursive: true, force: true });
});

const about = { title: 'raft × kill', about: 'local, seed 7' };
const progress = (ok: number, more: Partial<Progress> = {}): Progress => ({
  phase: 'main',
  counts: { ok, fail: 1, info: 0 },
  active: ['kill n2'],
  left: 15,
  ...more,
});

test('a test updates its status file once per second, and removes it at the end', () => {
  {
    using shown = new StatusFile(store, about, 60);
    now += 999;
    shown.show(progress(50));
    expect(listRunningTests(store)).toEqual([]);
    now += 1;
    shown.show(progress(0, { phase: 'setup', left: 0 }));
    now += 1000;
    shown.show(progress(99, { left: 50 }));
    expect(listRunningTests(store)).toMatchObject([{ status: '50 s left', rate: 9.9 }]);
    now += 2000;
    shown.show(progress(299, { left: 45 }));
    expect(listRunningTests(store)).toEqual([
      {
        ...about,
        startedAt: expect.any(String),
        status: '45 s left',
        done: 0.25,
        counts: { ok: 299, fail: 1, info: 0 },
        // The rate is based on the run's clock, which may be virtual and has advanced by five seconds.
        rate: 40,
        faults: ['kill n2'],
      },
    ]);
    now += 1000;
    shown.show(progress(299, { left: 0 }));
    expect(listRunningTests(store)).toMatchObject([{ status: 'extended to test more' }]);
    shown.show(progress(299, { phase: 'end', active: [], left: 0 }));
    expect(listRunningTests(store)).toMatchObject([
      { status: 'checking the history', done: 1, rate: null, faults: [] },
    ]);
  }
  expect(readdirSync(store)).toEqual([]);
});

test('a test whose process has exited is not listed', () => {
  using shown = new StatusFile(store, about, 60);
  now += 1000;
  shown.show(progress(1));
  const [name = ''] = readdirSync(join(store, 'running'));
  const path = join(store, 'running', name);
  const file = JSON.parse(readFileSync(path, 'utf8')) as { process: object; scope: object };
  const write = (changed: object): void => writeFileSync(path, JSON.stringify({ ...file, ...changed }));
  expect(listRunningTests(store)).toHaveLength(1);
  // Another process has reused the PID.
  write({ process: { ...file.process, startedAt: 'earlier' } });
  expect(listRunningTests(store)).toEqual([]);
  // For another machine, only the age of the file is checked.
  write({ scope: { ...file.scope, machine: 'another' } });
  expect(listRunningTests(store)).toHaveLength(1);
  const minuteAgo = new Date(Date.now() - 60_000);
  utimesSync(path, minuteAgo, minuteAgo);
  expect(listRunningTests(store)).toEqual([]);
  writeFileSync(path, '{');
  expect(listRunningTests(store)).toEqual([]);
  // The next test deletes the stale file.
  write({ process: { ...file.process, startedAt: 'earlier' } });
  using next = new StatusFile(store, about, 60);
  now += 1000;
  next.show(progress(1));
  expect(listRunningTests(store)).toHaveLength(1);
  expect(readdirSync(join(store, 'running'))).not.toContain(name);
});
