import { describe, expect, test } from 'vitest';
import { nemeses } from '../../nemeses/index.ts';
import { kill } from '../../nemeses/kill.ts';
import { packets } from '../../nemeses/packets.ts';
import { partition } from '../../nemeses/partition.ts';
import { pause } from '../../nemeses/pause.ts';
import { power } from '../../nemeses/power.ts';
import { readPattern } from '../../src/campaigns/request.ts';
import type { EnvironmentName } from '../../src/core/environment-traits.ts';
import { milliseconds, seconds } from '../../src/core/time.ts';
import { failure, stoppedNodes, success } from '../../src/environments/faults.ts';
import { localFaultSupport } from '../../src/environments/local/local.ts';
import { repeatCommand } from '../../src/run/plan/command.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { explainExcess } from '../../src/nemesis/bounds.ts';
import type { WaveOptions } from '../../src/run/schedule/real/wave-schedule.ts';
import { nodes, runWaves } from '../../src/run/schedule/testing/schedule-run.ts';
import { member } from '../../src/nemesis/testing/view.ts';
import { systems } from '../../systems/index.ts';
import { workloads } from '../../workloads/index.ts';
import { shortFaultStyles } from '../../src/run/schedule/short-fault-style.ts';

const plan = (request: Partial<PlanRequest>, name: EnvironmentName = 'local') =>
  expand(
    { system: 'raft', nemesis: ['kill'], seed: 1, ...request },
    { name, reason: '', ...localFaultSupport },
    { systems, workloads, nemeses },
  );

describe('plans', () => {
  test('only --nemesis all on real nodes defaults to quorum churn', () => {
    expect(repeatCommand(plan({ nemesis: ['all'] }), 'harness')).toContain(' --fault-pattern churn ');
    expect(plan({ nemesis: ['kill', 'all'] }).plan).toEqual(plan({ nemesis: ['all'] }).plan);
    for (const long of [
      plan({ nemesis: ['all', 'partition:ring'] }),
      plan({}),
      plan({ nemesis: ['all'], timeLimit: 10 }),
      plan({ nemesis: ['all'], timeLimit: 20, nemesisInterval: 1 }),
      plan({ nemesis: ['all'], nemesisInterval: 10 }),
      plan({ nemesis: ['all'], nodeCount: 2 }),
      plan({ nemesis: ['all'] }, 'sim'),
      plan({ nemesis: ['all'], pattern: readPattern({ name: 'long' }) }),
    ])
      expect(long.plan.pattern).toEqual({ kind: 'long' });
  });

  test('a timeout implies bursts', () => {
    expect(plan({ pattern: readPattern({ name: undefined, timeout: 2 }) }).plan.pattern).toEqual({
      kind: 'rounds',
      name: 'bursts',
      pace: 2e9,
    });
  });

  test.each([
    [{ pattern: readPattern({ name: 'bursts' }) }, /--fault-pattern bursts,timeout=[\d.]+ /],
    [{ pattern: readPattern({ name: 'churn' }) }, /--fault-pattern churn,timeout=[\d.]+,changes=40 /],
    [
      { pattern: readPattern({ name: undefined, timeout: 2, changes: 5, profile: 'elections' }) },
      /--fault-pattern churn,timeout=2,changes=5,profile=elections /,
    ],
  ])('in simulation, %j is printed as one flag with all its settings', (request, flag) => {
    expect(repeatCommand(plan(request, 'sim'), 'harness')).toMatch(flag);
  });

  test.each([
    [{ pattern: readPattern({ name: 'churn' }), nodeCount: 2 }, 'needs at least 3 nodes'],
    [{ pattern: readPattern({ name: 'bursts' }), nemesis: ['packets'] }, 'needs partition, kill, pause or power'],
    [{ pattern: readPattern({ name: 'bursts' }), nemesis: ['kill:all'] }, 'Use kill instead of kill:all'],
    [{ pattern: readPattern({ name: undefined, changes: 5, timeout: 1 }) }, 'only in simulation'],
  ])('rejects %j', (request, message) => {
    expect(() => plan(request)).toThrow(message);
  });
});

const timeLimit = seconds(150);
const completed = Array.from(
  { length: 500 },
  (_, index) => ({ at: milliseconds(300 * index), f: 'write', key: 'k', result: 'write-ok' }) as const,
);

const run = (pattern: WaveOptions['pattern'], options: Partial<Parameters<typeof runWaves>[1]> = {}) =>
  runWaves(
    { pattern, pace: seconds(1), timeLimit, style: shortFaultStyles.store },
    { nemeses: [partition, kill, pause], stopAt: timeLimit, completed, start: milliseconds(200), ...options },
  );

describe.each(['bursts', 'churn', 'mixed'] as const)('%s', (pattern) => {
  test('heals every fault, and keeps packet faults apart from short faults', () => {
    const { faults, requests, doneTimes } = run(pattern, { nemeses: [partition, kill, pause, packets] });
    expect(doneTimes).toBe(1);
    expect(requests.toSorted()).toEqual(faults.flatMap(({ id }) => [`start ${id}`, `end ${id}`]).toSorted());
    expect(new Set(faults.map(({ nemesis }) => nemesis)).size).toBe(4);
    const short = faults.filter(({ variant }) => ['strike', 'sideline'].includes(variant));
    expect(short.length).toBeGreaterThan(10);
    expect(short.some(({ variant }) => variant === 'sideline')).toBe(pattern !== 'bursts');
    expect(faults.findLast(({ nemesis }) => nemesis === 'packets')?.id).toBeLessThan(short[0]?.id ?? 0);
  });

  test('stays within the assumptions', () => {
    const assumes = { maxDown: 1, maxDrift: null };
    const active = new Map();
    for (const { change, fault } of run(pattern, { assumes }).changes) {
      if (change === 'ended') active.delete(fault.id);
      else active.set(fault.id, fault.fault);
      expect(explainExcess(assumes, [...active.values()], nodes)).toBeNull();
    }
  });

  test('ends even if the environment never responds', () => {
    expect(run(pattern, { start: null, end: null, inspect: null }).doneTimes).toBe(1);
  });
});

test('churn kills or pauses a node only after its previous fault has been healed', () => {
  const stopped = new Set<string>();
  for (const { change, fault } of run('churn', { nemeses: [kill, pause], end: milliseconds(400) }).changes)
    for (const node of stoppedNodes(fault.fault)) {
      expect(change === 'begun' && stopped.has(node)).toBe(false);
      if (change === 'begun') stopped.add(node);
      if (change === 'ended') stopped.delete(node);
    }
});

test('no fault starts while a restarted node is still starting', () => {
  const restarts = new Map<number, number>();
  const { changes } = run('bursts', {
    nemeses: [kill],
    respond(node, now, faults) {
      const last = faults.findLast((fault) => fault.nodes.includes(node));
      if (last?.healed && !restarts.has(last.id)) restarts.set(last.id, now);
      const isUp = last === undefined || now >= (restarts.get(last.id) ?? Infinity) + seconds(6);
      return isUp ? success({ role: 'follower' }) : failure('starting');
    },
  });
  const gaps = changes.flatMap(({ at, change }, index) =>
    change === 'begin' && changes[index - 1]?.change === 'ended' ? at - (changes[index - 1]?.at ?? 0) : [],
  );
  expect(gaps.length).toBeGreaterThan(5);
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(seconds(6));
});

test.each(['bursts', 'churn'] as const)('%s: the leaders of the groups take turns', (pattern) => {
  const { faults } = run(pattern, {
    nemeses: [pause],
    respond: (node) => success({ role: 'leader', groups: nodes.map((name) => ({ name, leads: name === node })) }),
  });
  const hit = faults.flatMap(({ targets }) => /primary of (\w+)/.exec(targets)?.[1] ?? []);
  expect(new Set(hit)).toEqual(new Set(nodes));
});

test.each([1, 2, 3])('long faults end after a third of the run, even if they are slow to confirm: seed %i', (seed) => {
  const { changes } = run('churn', { nemeses: [pause, packets], start: seconds(9), seed });
  const last = changes.findLast(({ change, fault }) => change === 'end' && fault.nemesis === 'packets');
  expect(last?.at).toBeLessThanOrEqual(timeLimit / 3);
});

test('churn stops no node outside the group', () => {
  const { faults } = run('churn', {
    nemeses: [kill, pause, power],
    respond: (node) => success(node === 'n1' ? { role: 'node', groups: [] } : member('a', node === 'n2')),
  });
  expect(new Set(faults.flatMap(({ fault }) => stoppedNodes(fault)))).toEqual(new Set(['n2', 'n3']));
});

/** Returns how long the first fault that sidelines a node of group a lasts, if the node with this index serves all writes. */
function timeSidelined(server: number): number {
  const { changes } = run('churn', {
    nemeses: [partition],
    completed: completed.map((one) => ({ ...one, node: nodes[server] })),
    respond: (node) => success(member(node === 'n3' ? 'b' : 'a', node !== 'n2')),
  });
  const id = changes.find(({ fault }) => fault.variant === 'sideline')?.fault.id;
  const times = changes.filter(({ fault }) => fault.id === id).map(({ at }) => at);
  return Math.max(...times) - Math.min(...times);
}

test('writes to another group do not end a fault of churn', () => {
  expect(timeSidelined(0)).toBeLessThan(seconds(3));
  expect(timeSidelined(2)).toBeGreaterThanOrEqual(seconds(3));
});

test.each([
  [{ name: 'burst' }, 'Unknown fault pattern'],
  [{ name: 'long', timeout: 1 }, 'takes no timeout'],
  [{ name: 'bursts', changes: 1 }, 'Only --fault-pattern churn'],
])('the settings %j are no fault pattern', (settings, message) => {
  expect(() => readPattern(settings)).toThrow(message);
});
