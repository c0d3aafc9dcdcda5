import { afterAll, describe, expect, it, vi } from 'vitest';
import type { CallProblem, CallSite } from '../../src/core/observed/disk-calls.ts';
import { nodeId } from '../../src/core/ids.ts';
import type { FaultReport, RunPlanSummary } from '../../src/report/run-report.ts';
import type { DiskBugFacts, TimedCall } from '../../src/report/bug-facts.ts';
import { describeStrace } from './strace-recipe.ts';

// Other test files in this thread may have added secrets.
vi.resetModules();
const { formatBugReport } = await import('./bug-report.ts');
const { addMaskedValues } = await import('../../src/core/published-secrets.ts');
afterAll(() => void vi.resetModules());

const node = nodeId('n1');

const call = (
  ms: number,
  kind: CallSite['call'],
  systemCall: string,
  path: string,
  own: Partial<TimedCall> = {},
): TimedCall => ({
  site: { call: kind, file: path.replaceAll(/\d+/g, '*'), stack: '', code: '', functions: [], previous: '' },
  node,
  at: ms * 1e6,
  systemCall,
  path,
  target: '',
  size: 0,
  start: 0,
  end: 0,
  thread: 1,
  ...own,
});

const fault = (ms: number, kind: string, proof: string, healed: string): FaultReport => ({
  id: ms,
  nemesis: kind,
  variant: 'compact',
  kind,
  targets: kind === 'admin' ? 'compact on n1' : 'n1',
  nodes: [node],
  begunAt: ms * 1e6,
  endedAt: (ms + 100) * 1e6,
  proof: { held: true, text: proof },
  healed: { held: true, text: healed },
  served: { reads: { ok: 0, all: 0 }, writes: { ok: 0, all: 0 } },
  confirmed: null,
  recovery: null,
});

const write = (ms: number, key: string, error?: string): DiskBugFacts['operations'][number] => ({
  id: ms,
  process: 0,
  f: 'write',
  key,
  input: 1,
  node,
  called: ms,
  returned: ms + 1,
  invokedAt: ms * 1e6,
  completedAt: (ms + 1) * 1e6,
  ...(error === undefined ? { type: 'ok', output: 1 } : { type: 'info', output: null, error }),
});

const hit = call(205, 'write', 'pwrite64', "it's `a` log", {
  start: 4096,
  end: 4106,
  injected: { result: 'ENOSPC', frames: ['save (db+0x10)'] },
});
const log = (...lines: string[]) => ({ lines, ending: lines });

const facts: DiskBugFacts = {
  report: {
    outcome: { kind: 'inconclusive', exitCode: 2, headline: '', reasons: [] },
    faults: [fault(200, 'admin', 'compact succeeded on n1', ''), fault(201, 'disk', '', 'n1 kept running')],
    incidents: [],
    refusedToStart: [node],
    plan: { system: 'db', concurrency: 1, workloadOptions: { 'value-bytes': 6000 } } as unknown as RunPlanSummary,
    versions: { harness: '', node: '', store: '1.0 <b>' },
  },
  isProgram: false,
  isPrepared: true,
  claims: ['linearizable'],
  survivesPowerLoss: true,
  problem: { type: 'call', effect: 'enospc', occurrence: 1 },
  hit,
  // Of these, strace counts the third and the last.
  calls: [
    call(100, 'write', 'pwrite64', hit.path, { end: 10 }),
    call(201, 'write', 'pwrite64', hit.path, { end: 10, thread: 2 }),
    call(202, 'write', 'pwrite64', hit.path, { end: 4096 }),
    call(202, 'sync', 'pwrite64', hit.path),
    call(203, 'write', 'pwrite64', 'other', { end: 1 }),
    call(204, 'rename', 'renameat', 'other', { target: 'index' }),
    hit,
  ],
  trigger: { kind: 'admin', name: 'compact', at: 200e6 },
  starts: [
    {
      node,
      folder: '/tmp/data/n1',
      command: ['db', '--motd=$(id)', '--password', 'hunter2'],
      environment: { API_TOKEN: 'hunter2' },
      fileNames: ['db.conf'],
    },
  ],
  binaries: [],
  operations: [write(99, 'k1'), write(210, 'k2', 'disk full'), write(220, 'k3')],
  logs: [log('cannot save'), log('starting', 'fatal: bad index')],
  definingFiles: ['db.mjs'],
};

it('reports a node that does not start again, keeps all text literal, and hides credentials', () => {
  expect(formatBugReport(facts)).toMatchSnapshot();
});

it("masks the store's password wherever the report quotes it", () => {
  addMaskedValues([['sunshine', '[redacted]']]);
  const report = formatBugReport({
    ...facts,
    starts: [{ node, folder: '/tmp/data/n1', command: ['db', '-w', 'sunshine'] }],
    operations: [write(210, 'k2', 'denied sunshine')],
    logs: [log('cannot save'), log('fatal: cannot bind with sunshine')],
  });
  expect(report).not.toContain('sunshine');
  expect(report.match(/\[redacted\]/g)).toHaveLength(3);
});

describe('the strace recipe', () => {
  const recipe = (problem: Partial<CallProblem>, one: TimedCall, own: Partial<DiskBugFacts> = {}): string =>
    describeStrace({
      ...facts,
      problem: { ...facts.problem, ...problem },
      hit: one,
      calls: [call(201, 'sync', 'fsync', 'wal'), one],
      ...own,
    })
      .slice(0, 2)
      .join('\n');

  it.each([
    ['holds a thread after the call for a kill', recipe({ effect: 'kill' }, call(205, 'rename', 'renameat', 'new'))],
    ['repeats a persistent error', recipe({ effect: 'eio', persists: true }, call(205, 'sync', 'fsync', 'wal'))],
    ['does not select a random name', recipe({ effect: 'eio' }, call(205, 'sync', 'fsync', 'db.tmp.205307957'))],
    [
      'starts a node whose recovery has the call',
      recipe({}, call(205, 'create', 'openat', '2.log'), { trigger: { kind: 'start', at: 1 } }),
    ],
    ['is missing for a power loss', recipe({ effect: 'power' }, hit)],
    ['is missing for a short write', recipe({ effect: 'short' }, hit)],
    ['is missing for the sync of a synchronous write', recipe({ effect: 'eio' }, call(205, 'sync', 'write', 'wal'))],
  ])('%s', (_, text) => {
    expect(text).toMatchSnapshot();
  });
});
