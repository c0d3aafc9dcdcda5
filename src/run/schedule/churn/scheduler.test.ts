import { expect, test } from 'vitest';
import { milliseconds, seconds } from '../../../core/time.ts';
import type { Nemesis } from '../../../nemesis/nemesis.ts';
import { nemesis, run } from '../testing/schedule-run.ts';
import { shortFaultStyles } from '../short-fault-style.ts';

const pausing: Nemesis = {
  ...nemesis('pausing', ['only']),
  shortFault: (node) => ({ fault: { kind: 'pause', nodes: [node] }, targets: node, nodes: [node] }),
};
const sidelining: Nemesis = {
  ...pausing,
  name: 'sidelining',
  churn: { sideline: (nodes) => ({ fault: { kind: 'pause', nodes }, targets: nodes.join(' '), nodes }) },
};
const seeds = Array.from({ length: 20 }, (_, seed) => seed);
const writes = Array.from(
  { length: 4000 },
  (_, count) => ({ at: milliseconds(20 * count), f: 'write', key: 'k', result: 'write-ok' }) as const,
);
const runChurn = (seed: number, more: Partial<Parameters<typeof run>[0]> = {}, functions = ['write']) =>
  run({
    nemeses: [sidelining, pausing],
    shortFaults: { pace: seconds(1), within: seconds(200), churn: { transitions: 30, functions } },
    stopAt: seconds(200),
    completed: writes,
    seed,
    ...more,
  });

test('one of three nodes is sidelined at a time, usually a different node than before', () => {
  let same = 0;
  let all = 0;
  for (const seed of seeds) {
    const sidelined = runChurn(seed).faults.filter(({ variant }) => variant === 'sideline');
    for (const [index, { nodes, startAt }] of sidelined.entries()) {
      const before = sidelined[index - 1];
      expect(nodes).toHaveLength(1);
      expect(before?.endAt ?? 0).toBeLessThanOrEqual(startAt + milliseconds(5));
      if (before?.endAt !== startAt) continue;
      all++;
      if (before.nodes[0] === nodes[0]) same++;
    }
  }
  expect(same).toBeLessThan(all / 6);
});

test('every nemesis injects a fault, and all faults are healed', () => {
  for (const seed of seeds) {
    const { faults, doneTimes } = runChurn(seed);
    expect(new Set(faults.map((fault) => fault.nemesis))).toEqual(new Set(['sidelining', 'pausing']));
    expect(faults.filter(({ healed }) => healed?.ok !== true)).toEqual([]);
    expect(doneTimes).toBe(1);
  }
});

test('writes speed up the transitions, which also finish without any writes', () => {
  for (const seed of seeds) {
    const alone = runChurn(seed, { completed: [] }).finishedAt ?? 0;
    expect(runChurn(seed, { inputDelay: milliseconds(10) }).finishedAt).toBeLessThan(alone / 2);
  }
});

test('clients run at their normal rate during the warmup, then on request until the last transition ends', () => {
  for (const seed of seeds) {
    const { clientRequests, faults, finishedAt, pausedUntil } = runChurn(seed, { stopAt: seconds(190) });
    expect(clientRequests.length).toBeGreaterThan(30);
    expect(clientRequests[0]?.at).toBeGreaterThanOrEqual(writes[5]?.at ?? Infinity);
    expect(clientRequests.at(-1)?.at).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(faults.at(-1)?.startAt).toBeLessThanOrEqual(finishedAt ?? 0);
    expect(pausedUntil).toBe(seconds(190));
  }
});

test('the warmup waits for every function to succeed, up to a maximum number of writes', () => {
  const firstWith = (completed: NonNullable<Parameters<typeof run>[0]['completed']>): number =>
    Math.min(...seeds.map((seed) => runChurn(seed, { completed }, ['write', 'cas']).faults[0]?.startAt ?? 0)) / 1e9;
  expect(firstWith([...writes, { at: milliseconds(510), f: 'cas', key: 'k', result: 'write-ok' }])).toBeCloseTo(0.51);
  expect(firstWith(writes)).toBeCloseTo(0.78);
});

test('no more nodes are down than the claims assume', () => {
  for (const seed of seeds) {
    const { faults } = runChurn(seed, { assumes: { maxDown: 1, maxDrift: null } });
    const downAt = (at: number): number =>
      new Set(faults.flatMap(({ startAt, endedAt, nodes }) => (startAt <= at && at < (endedAt ?? 0) ? nodes : [])))
        .size;
    expect(Math.max(...faults.map(({ startAt }) => downAt(startAt)))).toBe(1);
  }
});

test('stopping in the middle of churn resumes the clients', () => {
  for (const seed of seeds) expect(runChurn(seed, { stopAt: seconds(2) }).pausedUntil).toBe(seconds(2));
});

test('the churn of a simulated store goes on until a write has succeeded', () => {
  const shortFaults = {
    pace: seconds(1),
    within: seconds(200),
    style: shortFaultStyles.store,
    churn: { transitions: 2, functions: [] },
  };
  const late = writes.filter(({ at }) => at < seconds(0.11) || at > seconds(60));
  expect(runChurn(1, { shortFaults }).finishedAt).toBeLessThan(seconds(20));
  expect(runChurn(1, { shortFaults, completed: late }).finishedAt).toBeGreaterThan(seconds(60));
});

test('with endsAtStall, the churn ends soon after the writes stop, and leaves the last majority in place', () => {
  const churn = { transitions: 1000, functions: ['write'], preset: 'failover', endsAtStall: true } as const;
  const shortFaults = { pace: seconds(1), within: seconds(200), churn };
  for (const seed of seeds) {
    const { faults, finishedAt } = runChurn(seed, { shortFaults, completed: writes.slice(0, 1000) });
    const lastChange = faults.findLast(({ variant }) => variant === 'sideline')?.startAt ?? Infinity;
    expect(finishedAt).toBeLessThan(seconds(50));
    expect(finishedAt).toBeGreaterThanOrEqual(lastChange + seconds(13));
  }
});

test('empty-logs sidelines a node before the first write, and goes on until a write has succeeded', () => {
  const churn = { transitions: 2, functions: ['write'], preset: 'empty-logs' } as const;
  const shortFaults = { pace: seconds(1), within: seconds(200), churn };
  const { faults, finishedAt } = runChurn(1, { shortFaults, completed: writes.filter(({ at }) => at > seconds(60)) });
  expect(faults[0]?.startAt).toBeLessThan(seconds(1));
  expect(finishedAt).toBeGreaterThan(seconds(60));
});
