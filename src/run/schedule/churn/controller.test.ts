import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { seeded } from '../../../core/random.ts';
import { type Instant, instant, milliseconds, plus, seconds } from '../../../core/time.ts';
import { noLimits } from '../../../nemesis/bounds.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import { shortFaultStyles } from '../short-fault-style.ts';
import { FaultTracker } from '../fault-tracker.ts';
import type { Nemesis, ChurnHook } from '../../../nemesis/nemesis.ts';
import { ChurnFaults } from './transitions.ts';
import { ChurnController } from './controller.ts';
import { ClusterView } from './cluster-view.ts';
import type { ChurnPreset } from './profile.ts';
import { nemesis } from '../testing/schedule-run.ts';
import { follower, leader } from '../../../nemesis/testing/view.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];
const pausing: ChurnHook = (targeted) => ({
  fault: { kind: 'pause', nodes: targeted },
  targets: targeted.join(' '),
  nodes: targeted,
});
const withHooks: Nemesis = {
  ...nemesis('able', ['only']),
  churn: { sideline: pausing, freeze: pausing, restart: pausing },
};
const isolating: ChurnHook = (targeted, _view, { isolation }) => ({
  fault: { kind: 'partition', cut: [], ...(isolation?.severs === true && { severs: true }) },
  targets: targeted.join(' '),
  nodes: targeted,
});
const partition: Nemesis = { ...withHooks, needs: ['partition'], churn: { sideline: isolating } };
const seeds = Array.from({ length: 1000 }, (_, seed) => seed);
const ignore = (): void => {};

/**
 * Creates a controller for a cluster led by n1. Each action returns the effects that it caused, such as `freeze n2`.
 */
function makeController(
  seed: number,
  preset?: ChurnPreset,
  selected = withHooks,
  { nodes = nodeNames(3), style = shortFaultStyles.protocol } = {},
) {
  let now = instant(0);
  let faults = 0;
  let requests = [] as string[];
  const effects: ScheduleEffects = {
    start: ignore,
    end: ignore,
    inspect: ignore,
    watchTriggers: ignore,
    countSteps: ({ name, from, isRare }) => {
      const awaited = name ?? (isRare ? 'a rare message' : from && `a message from ${from}`);
      if (awaited !== undefined) requests.push(`await ${awaited}`);
    },
    pauseClients: ignore,
    finished: ignore,
    wakeAt: ignore,
    done: ignore,
    sendRequest: (node, purpose) => void requests.push(`${purpose} ${node}`),
    record: (change, { variant, targets, fault }) =>
      void (change === 'begin' && requests.push(`${variant} ${targets}${'severs' in fault ? ', severed' : ''}`)),
  };
  const times = { interval: seconds(1), inspectTimeout: seconds(1), resultTimeout: seconds(1000) };
  const context = {
    ...times,
    nodes,
    assumes: noLimits,
    active: new Map(),
    corrupted: new Set<never>(),
    nextRequestId: () => 0,
    nextFault: () => ++faults,
  };
  const selections = [{ nemesis: selected, variants: selected.variants }];
  const plan = {
    selections,
    style,
    pace: seconds(1),
    first: now,
    until: instant(1e12),
    transitions: 100,
    preset,
  };
  const cluster = new ClusterView(nodes);
  const random = seeded(seed);
  for (const node of nodes) cluster.observe(node, node === n1 ? leader(1) : follower);
  if (preset !== undefined) cluster.recordRead(n2);
  const controller = new ChurnController(
    now,
    plan,
    new ChurnFaults(
      plan,
      context,
      new FaultTracker(
        context,
        () => {},
        () => {},
      ),
      cluster,
      random,
    ),
    cluster,
    random,
  );
  const act = (at: Instant, action: () => void): readonly string[] => {
    now = at;
    requests = [];
    action();
    return requests;
  };
  const transition = (): void => {
    controller.advance(now, cluster.inspections, effects);
    now = plus(now, milliseconds(1));
    controller.expire(now, effects);
  };
  return {
    isDue: () => controller.due <= now,
    waitsOneTimeout: () => Math.abs(controller.due - now - seconds(1.2)) < seconds(0.2),
    transition: () => act(controller.due, transition),
    /** Runs the timers up to the next transition. */
    wait: () => act(controller.due, () => controller.expire(now, effects)),
    waitFor: (time: number) => act(plus(now, seconds(time)), () => controller.expire(now, effects)),
    checkStall: () => controller.checkStall(controller.due, effects),
    refuse: () =>
      act(now, () =>
        controller.onOperation(now, { f: 'cas', key: 'k', node: n1, result: 'write-not-ok', isRefused: true }, effects),
      ),
    counted: (node: NodeId) => controller.onTrigger(now, { kind: 'counted', nodes: [node] }, effects),
    write: () =>
      act(now, () => controller.onOperation(now, { f: 'write', key: 'k', node: n1, result: 'write-ok' }, effects)),
    turn: (node: NodeId, after: Inspection) =>
      act(now, () => {
        const before = cluster.inspections.get(node) ?? follower;
        cluster.observe(node, after);
        controller.onTrigger(now, { kind: 'turn', node, before, after }, effects);
      }),
  };
}

const makeControllers = (preset?: ChurnPreset) => seeds.map((seed) => makeController(seed, preset));

const fraction = <T>(items: readonly T[], holds: (item: T) => boolean): number =>
  items.filter(holds).length / items.length;

test('a new leader almost always receives a write immediately', () => {
  const controllers = makeControllers();
  for (const controller of controllers) controller.transition();
  expect(fraction(controllers, (controller) => controller.turn(n2, leader(2))[0] === 'write n2')).toBeGreaterThan(0.85);
});

test('splitVote freezes a candidate, then sidelines the winner of its term before any node has heard from the winner', () => {
  const splitVotes = makeControllers().filter((controller) => {
    controller.transition();
    controller.turn(n1, follower);
    controller.turn(n2, { role: 'candidate', term: 2 });
    return controller.isDue() && controller.transition().includes('freeze n2');
  });
  expect(splitVotes.length).toBeGreaterThan(10);
  const ended = (controller: (typeof splitVotes)[number]): boolean => {
    controller.turn(n3, leader(2));
    return controller.isDue() && controller.transition().includes('sideline n3');
  };
  expect(fraction(splitVotes, ended)).toBeGreaterThan(0.6);
});

test('a second leader in the same term triggers no transition, but the leader of a later term does', () => {
  const interrupted = (term: number): number =>
    fraction(makeControllers(), (controller) => {
      controller.transition();
      controller.turn(n2, leader(term));
      return controller.isDue();
    });
  expect(interrupted(1)).toBeLessThan(0.01);
  expect(interrupted(2)).toBeGreaterThan(0.1);
});

test('deposeLeader freezes a follower while clients are idle, then sidelines the leader', () => {
  const deposals = makeControllers().filter((controller) => {
    controller.transition();
    controller.write();
    const requests = controller.transition();
    return requests.join() === 'sideline n2,freeze n2' && controller.waitsOneTimeout();
  });
  expect(deposals.length).toBeGreaterThan(12);
  expect(fraction(deposals, (controller) => controller.transition().includes('sideline n1'))).toBeGreaterThan(0.9);
});

test('partial-writes starts a transition in the step in which a node receives a write', () => {
  const waiting = makeControllers('partial-writes').filter((controller) => {
    controller.write();
    return controller.transition().includes('await request write') && !controller.isDue();
  });
  for (const controller of waiting) controller.counted(n2);

  expect(waiting.length).toBeGreaterThan(300);
  expect(fraction(waiting, (controller) => controller.isDue())).toBe(1);
});

test('partial-writes awaits no write before one has been acknowledged', () => {
  const effects = makeControllers('partial-writes').flatMap((controller) => controller.transition());
  expect(effects.filter((effect) => effect.startsWith('await request'))).toEqual([]);
});

test('partial-writes sends reads between transitions, and often no write', () => {
  const effects = makeControllers('partial-writes').map((one) => [...one.transition(), ...one.wait()].join());
  expect(fraction(effects, (sent) => sent.includes('read'))).toBeGreaterThan(0.9);
  expect(fraction(effects, (sent) => !sent.includes('write'))).toBeGreaterThan(0.6);
});

test.each([
  ['rejoin', 'read n1'],
  ['catch-up', ''],
] as const)('with %s, a leader that steps down receives "%s"', (preset, expected) => {
  expect(makeController(1, preset).turn(n1, follower).join()).toBe(expected);
});

test('interruptRepair isolates two leaders, the voter of the third, and then the third', () => {
  const expected = ['sideline n2', 'sideline n3, severed', 'sideline n1, severed', 'sideline n2, severed'];
  const followsScenario = (seed: number): boolean => {
    const controller = makeController(seed, 'log-repair', partition);
    controller.transition();
    controller.turn(n2, leader(2));
    const events = [
      () => controller.write(),
      () => controller.turn(n3, leader(3)),
      () => [controller.turn(n2, follower), controller.turn(n2, leader(4))],
      () => controller.counted(n3),
    ];
    return events.every((event, index) => {
      event();
      return controller.transition()[0] === expected[index];
    });
  };
  expect(fraction(seeds.slice(0, 200), followsScenario)).toBeGreaterThan(0.8);
});

test('an idle leader gets its first write when it is cut off, and the reply on its way to it survives', () => {
  const controller = makeController(1, 'idle-leaders', partition);
  controller.transition();
  controller.turn(n2, leader(2));
  controller.write();
  controller.transition();
  controller.turn(n3, leader(3));
  controller.transition();

  expect([...controller.turn(n2, follower), ...controller.turn(n2, leader(4))]).toEqual([]);
  expect(controller.waitFor(1.3)).toEqual(['await a message from n2']);
  controller.counted(n1);
  expect(controller.isDue()).toBe(true);
  expect(controller.transition()).toEqual(['sideline n2', 'write n2']);
});

test('after a rare message, its recipient restarts or the next transition happens', () => {
  const restarting = { ...partition, churn: { sideline: isolating, restart: pausing } };
  const outcomes = seeds.slice(0, 100).flatMap((seed) => {
    const controller = makeController(seed, 'lagging-followers', restarting);
    if (!controller.transition().includes('await a rare message')) return [];
    controller.counted(n3);
    controller.waitFor(0);
    return controller.waitFor(0.102).find((effect) => effect.startsWith('restart')) ?? controller.isDue();
  });
  expect(new Set(outcomes)).toEqual(new Set(['restart n3', true]));
});

test('with five nodes, a sidelined candidate often stays sidelined together with a new node', () => {
  const keepsCandidate = (seed: number): boolean => {
    const controller = makeController(seed, 'stale-candidates', partition, { nodes: nodeNames(5) });
    const sidelined = () => (controller.transition()[0] ?? '').split(' ').slice(1) as NodeId[];
    const [other, candidate] = sidelined();
    if (candidate === undefined) return false;
    controller.turn(candidate, { role: 'candidate', term: 2 });
    const next = sidelined();
    return next.includes(candidate) && !next.includes(other as NodeId);
  };
  expect(fraction(seeds, keepsCandidate)).toBeGreaterThan(0.2);
});

test.each([
  ['program', ['read n2'], 'none'],
  ['protocol', [], 'waiting'],
] as const)('for a %s, a refused cas is followed by %j, and the stall check says %s', (kind, reads, stall) => {
  const controller = makeController(1, 'compaction', withHooks, { style: shortFaultStyles[kind] });
  controller.transition();
  controller.turn(n1, follower);
  controller.turn(n2, leader(2));
  expect(controller.refuse().filter((effect) => effect.startsWith('read'))).toEqual(reads);
  expect(controller.checkStall()).toBe(stall);
});
