import { expect, test } from 'vitest';
import { seconds } from '../../core/time.ts';
import { nodeNames } from '../../core/ids.ts';
import type { Fault } from '../../environments/faults.ts';
import type { System } from '../../protocol/system.ts';
import type { RunPlan } from '../plan/plan.ts';
import { Journal } from '../history/journal.ts';
import { marksOf } from '../history/marks.ts';
import { type FakeBehaviour, FakeCluster } from '../testing/fake-cluster.ts';
import { fakeTest } from '../testing/fake-test.ts';
import { drive } from './driver.ts';
import { nextCallsAt, withRequiredProgress } from './supervised-liveness.ts';

type Refuses = NonNullable<FakeBehaviour['refuses']>;

/** Drives a main phase of 5 s, and a liveness phase with a recovery time of 20 s. */
async function run(refuses: Refuses, more: Partial<RunPlan> = {}, kind: System['kind'] = 'program') {
  const base = fakeTest({ nemesis: [more.liveness === true ? 'cut' : 'none'], operationTimeout: 1 });
  const plan = { ...base.plan, stallTime: seconds(20), ...more };
  const journal = new Journal(null);
  await drive({
    test: { ...base, plan, system: { ...base.system, kind } as System },
    cluster: new FakeCluster({ refuses }),
    journal,
    signal: new AbortController().signal,
  });
  const marks = marksOf(journal.events);
  const startOf = (phase: string): number =>
    marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === phase)?.at ?? Number.NaN;
  return {
    stalls: marks.flatMap(({ mark }) => (mark.mark === 'finding' ? mark.text.replace(/, these .*/, '') : [])),
    length: Math.round((startOf('heal') - startOf('liveness')) / 1e9),
  };
}

const afterOneSecond: Refuses = (_, now) => now > seconds(1);

test('the phase ends at once if any node serves', async () => {
  expect(await run((node) => node !== 'n1')).toEqual({ stalls: [], length: 0 });
});

test('a program gets bursts of calls, and a store a steady rate', () => {
  const plan = { nodes: ['n0', 'n1', 'n2'], rate: 18, concurrency: 72, operationTimeout: seconds(1) };
  const next = (kind: string) =>
    [0, 2, 3, 4, 28, 60, 104, 105, 112].map(
      (at) => nextCallsAt({ plan, system: { kind } } as never, seconds(at), seconds(100), seconds(12)) / 1e9,
    );
  expect(next('program')).toEqual([0, 3, 3, 9, 81, 100, 104, 112, 112]);
  expect(next('store')).toEqual([0, 2, 3, 4, 28, 100, 104, 105, 112]);
});

test('a slow recovery is no stall', async () => {
  expect(await run((_, now) => now < seconds(24))).toEqual({ stalls: [], length: 20 });
});

test.each(['program', 'store'] as const)('a %s that stops serving has stalled', async (kind) => {
  expect(await run(afterOneSecond, {}, kind)).toEqual({ stalls: ['With all nodes healthy for 32 s'], length: 32 });
});

test.each([
  [5, 80],
  [16, 80],
  [30, 110],
])('with an operation timeout of %d s, a stalled store gets %d s', async (timeout, length) => {
  const { stalls } = await run(afterOneSecond, { operationTimeout: seconds(timeout) }, 'store');
  expect(stalls).toEqual([`With all nodes healthy for ${length} s`]);
});

test('a program that never serves has stalled, whereas a store may have a broken client', async () => {
  expect((await run(() => true)).stalls).toHaveLength(1);
  expect((await run(() => true, {}, 'store')).stalls).toEqual([]);
});

test.each([
  [['cas'], 0],
  [['cas', 'write'], 1],
  [['read'], 1],
])('one update and one read must succeed: if %j stop working, there are %i stalls', async (broken, count) => {
  const { stalls } = await run((_node, now, _active, { type }) => now > seconds(1) && broken.includes(type));
  expect(stalls).toHaveLength(count);
});

test('a stall needs failed calls on every healthy node', async () => {
  expect((await run(afterOneSecond, { concurrency: 2 })).stalls).toEqual([]);
});

test('with --liveness, a majority must serve on its own', async () => {
  const { stalls } = await run((_node, _now, active) => active.length > 0, { liveness: true });
  expect(stalls).toEqual([expect.stringMatching(/^With only n\d, n\d healthy for 32 s$/)]);
});

test('no node stays down if no operation has ever succeeded', async () => {
  expect((await run(() => true, { liveness: true })).stalls).toEqual([
    expect.stringMatching(/^With all nodes healthy/),
  ]);
});

test.each([
  [false, 'partition', 1],
  [false, 'membership', 0],
  [true, 'partition', 2],
  [true, 'membership', 2],
])(
  'with anyMajorityServes %s and a past %s, a store of five must serve with %d nodes down',
  (isDeclared, kind, down) => {
    const base = fakeTest({ nemesis: ['cut'] });
    const nodes = nodeNames(5);
    const system = { ...base.system, kind: 'store', anyMajorityServes: isDeclared } as System;
    const [claim] = withRequiredProgress(
      { ...base, system, plan: { ...base.plan, liveness: true } },
      [{ kind } as Fault],
      true,
    );
    expect([0, 1, 2, 3].findLast((count) => claim?.live(nodes.slice(count), nodes).length !== 0)).toBe(down);
  },
);
