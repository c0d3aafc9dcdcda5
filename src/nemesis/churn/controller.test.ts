import { expect, test } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import { seeded } from '../../core/random.ts';
import { type Instant, instant, milliseconds, plus, seconds } from '../../core/time.ts';
import { noLimits } from '../bounds.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import type { Nemesis, ChurnHook } from '../nemesis.ts';
import { ChurnFaults } from './transitions.ts';
import { ChurnController } from './controller.ts';
import { ClusterView } from './cluster-view.ts';
import { nemesis } from '../testing/schedule-run.ts';
import { follower, leader } from '../testing/view.ts';

const nodes = nodeNames(3);
const [n1, n2, n3] = nodes as [NodeId, NodeId, NodeId];
const pausing: ChurnHook = (targeted) => ({
  fault: { kind: 'pause', nodes: targeted },
  targets: targeted.join(' '),
  nodes: targeted,
});
const withHooks: Nemesis = {
  ...nemesis('able', ['only']),
  shifts: { sideline: pausing, freeze: pausing, restart: pausing },
};
const seeds = Array.from({ length: 1000 }, (_, seed) => seed);
const ignore = (): void => {};

/**
 * Creates a controller for a cluster led by n1. Each action returns the effects that it caused, such as `freeze n2`.
 */
function makeController(seed: number) {
  let [now, faults, requests] = [instant(0), 0, [] as string[]];
  const effects: ScheduleEffects = {
    start: ignore,
    end: ignore,
    inspect: ignore,
    watchTriggers: ignore,
    countSteps: ignore,
    pauseClients: ignore,
    finished: ignore,
    wakeAt: ignore,
    done: ignore,
    sendRequest: (node, purpose) => void requests.push(`${purpose} ${node}`),
    record: (change, { variant, targets }) => void (change === 'begin' && requests.push(`${variant} ${targets}`)),
  };
  const times = { interval: seconds(1), inspectTimeout: seconds(1), resultTimeout: seconds(1000) };
  const context = {
    ...times,
    nodes,
    assumes: noLimits,
    active: new Map(),
    nextRound: () => 0,
    nextFault: () => ++faults,
  };
  const selections = [{ nemesis: withHooks, variants: withHooks.variants }];
  const plan = { selections, pace: seconds(1), first: now, until: instant(1e12), transitions: 100 };
  const [cluster, random] = [new ClusterView(nodes), seeded(seed)];
  for (const node of nodes) cluster.observe(node, node === n1 ? leader(1) : follower);
  const controller = new ChurnController(now, plan, new ChurnFaults(plan, context, cluster, random), cluster, random);
  const act = (at: Instant, action: () => void): readonly string[] => {
    [now, requests] = [at, []];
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

const fraction = <T>(items: readonly T[], holds: (item: T) => boolean): number =>
  items.filter(holds).length / items.length;

test('a new leader almost always receives a write immediately', () => {
  const controllers = seeds.map(makeController);
  for (const controller of controllers) controller.transition();
  expect(fraction(controllers, (controller) => controller.turn(n2, leader(2))[0] === 'write n2')).toBeGreaterThan(0.85);
});

test('splitVote freezes a candidate, then sidelines the winner of its term before any node has heard from the winner', () => {
  const splitVotes = seeds.map(makeController).filter((controller) => {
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
    fraction(seeds.map(makeController), (controller) => {
      controller.transition();
      controller.turn(n2, leader(term));
      return controller.isDue();
    });
  expect(interrupted(1)).toBeLessThan(0.01);
  expect(interrupted(2)).toBeGreaterThan(0.1);
});

test('deposeLeader freezes a follower while clients are idle, then sidelines the leader', () => {
  const deposals = seeds.map(makeController).filter((controller) => {
    controller.transition();
    controller.write();
    const requests = controller.transition();
    return requests.join() === 'sideline n2,freeze n2' && controller.waitsOneTimeout();
  });
  expect(deposals.length).toBeGreaterThan(12);
  expect(fraction(deposals, (controller) => controller.transition().includes('sideline n1'))).toBeGreaterThan(0.9);
});
