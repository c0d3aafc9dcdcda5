import { describe, expect, test } from 'vitest';
import type { CallProblem, CallSite, DiskCall } from '../../../core/observed/disk-calls.ts';
import { interveneAtCall, limitSpace } from './call-interventions.ts';
import { generalizePath } from '../disk/call-watch.ts';

const site: CallSite = { call: 'write', file: '*.log', stack: 'a', code: 'v1', functions: ['append'], previous: '' };

const append = (size: number, length: number, own: Partial<CallSite> = {}, path = '1.log'): DiskCall => ({
  site: { ...site, ...own },
  path,
  target: '',
  size,
  start: size,
  end: size + length,
});

function intervene(problem: Omit<CallProblem, 'type'>, calls: readonly DiskCall[], isOverdue = false) {
  const evidence: string[] = [];
  const watcher = interveneAtCall(
    'n2',
    { type: 'call', ...problem },
    () => isOverdue,
    (text) => evidence.push(text),
  );
  return { results: calls.map((call) => watcher(call)), evidence };
}

const noSpace = { kind: 'fail', error: 'ENOSPC' };

describe('a fault at a call', () => {
  test('hits only the nth call of its site', () => {
    const calls = [append(0, 10), append(10, 10, { stack: 'b' }), append(20, 10), append(30, 10)];
    expect(intervene({ site, occurrence: 2, effect: 'enospc' }, calls)).toEqual({
      results: [null, null, noSpace, null],
      evidence: ["n2's write to `1.log` failed with ENOSPC, in `append`"],
    });
  });

  test('never runs out of space in an overwrite, and cuts a write only at a block boundary past the old end', () => {
    const overwrite = { ...append(0, 9000), size: 9000 };
    expect(intervene({ site, occurrence: 1, effect: 'enospc' }, [overwrite]).results).toEqual([null]);
    const calls = [overwrite, append(0, 4096), { ...append(0, 9000), size: 5000 }];
    expect(intervene({ site, occurrence: 1, effect: 'short' }, calls).results).toEqual([
      null,
      null,
      { kind: 'shorten', length: 8192 },
    ]);
  });

  test('can fail the rest of a short write, and no later write', () => {
    const calls = [append(0, 5000), append(4096, 904), append(4096, 904), append(4096, 10)];
    expect(intervene({ site, occurrence: 1, effect: 'short', failsRetry: true }, calls).results).toEqual([
      { kind: 'shorten', length: 4096 },
      noSpace,
      noSpace,
      null,
    ]);
  });

  test('can count only renames and removals, even when it is overdue', () => {
    const calls = (['write', 'rename', 'sync', 'remove'] as const).map((call) => append(0, 0, { call }));
    const findHit = (isOverdue: boolean): number =>
      intervene({ occurrence: 2, changesNames: true, effect: 'eio' }, calls, isOverdue).results.findIndex(Boolean);
    expect([findHit(false), findHit(true)]).toEqual([3, 1]);
  });

  test('persists only for the file that it has hit', () => {
    const calls = [append(4000, 200), append(4096, 104, { stack: 'b' }), append(0, 10, {}, '2.log')];
    expect(intervene({ site, occurrence: 1, effect: 'short', persists: true }, calls).results).toEqual([
      { kind: 'shorten', length: 96 },
      noSpace,
      null,
    ]);
  });

  test('matches the functions in another build, or else the previous call', () => {
    const rebuilt = { code: 'v2', stack: 'c' };
    const named = [append(0, 1, { ...rebuilt, functions: ['compact'] }), append(1, 1, rebuilt)];
    expect(intervene({ site, occurrence: 1, effect: 'enospc' }, named).results).toEqual([null, noSpace]);
    const stripped = ['sync x', ''].map((previous) => append(0, 1, { ...rebuilt, functions: [], previous }));
    expect(intervene({ site, occurrence: 1, effect: 'enospc' }, stripped).results).toEqual([null, noSpace]);
  });

  test('without a site, counts different sites until it is overdue', () => {
    const calls = [append(0, 1), append(1, 1), append(2, 1, { stack: 'b' })];
    expect(intervene({ occurrence: 2, effect: 'enospc' }, calls).results).toEqual([null, null, noSpace]);
    expect(intervene({ occurrence: 2, effect: 'enospc' }, calls, true).results).toEqual([noSpace, null, null]);
  });
});

test('a nearly full disk cuts the write that fills it, still fills the last block, and regains removed blocks', () => {
  const evidence: string[] = [];
  const watcher = limitSpace('n1', 4096, (text) => evidence.push(text));
  const removal = { ...append(0, 0, { call: 'remove' }), size: 100 };
  const calls = [append(100, 9000), append(8192, 1), append(50, 50), removal, append(8192, 1)];
  expect(calls.map((call) => watcher(call))).toEqual([{ kind: 'shorten', length: 8092 }, noSpace, null, null, null]);
  expect(evidence).toEqual(["n1's write to `1.log` was cut to 8,092 of 9,000 bytes, in `append`"]);
});

test.for([
  ['member/wal/0000000000000001-00000000000000af.wal', 'member/wal/*.wal'],
  ['appendonlydir/appendonly.aof.12.incr.aof', 'appendonlydir/appendonly.aof.*.incr.aof'],
  ['temp-rewriteaof-bg-1234.aof', 'temp-rewriteaof-bg-*.aof'],
  ['tmpqx_zlwke', 'tmp*'],
  ['.sys/tmp/0b7c55e2-91ab-4f0c-abcd-52f1e0c7aa31/xl.meta', '.sys/tmp/*/xl.meta'],
  ['MANIFEST-000005', 'MANIFEST-*'],
])('the site of %s is named %s', ([path = '', general]) => {
  expect(generalizePath(path)).toBe(general);
});
