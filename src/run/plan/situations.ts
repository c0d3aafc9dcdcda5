/**
 * The situations in which availability is measured. Each is a nemesis with one variant or a schedule, so a measurement is an ordinary
 * run. They are not in the registry, because they are not meant to find bugs.
 */
import { type NodeId, processId } from '../../core/ids.ts';
import { instant, seconds } from '../../core/time.ts';
import type { Environment } from '../../environments/environment.ts';
import type { Fault } from '../../environments/faults.ts';
import { homeOf } from '../../generators/interpreter.ts';
import { between } from '../../nemesis/grudge.ts';
import type { Nemesis, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { describeNodes } from '../../nemesis/targets.ts';
import type { PlannedSchedule } from './plan.ts';

/** The maximum number of nodes that can fail while a majority remains. */
const maxMinority = (nodes: readonly NodeId[]): number => Math.floor((nodes.length - 1) / 2);

const split = (sides: readonly (readonly NodeId[])[], view: NemesisView): PlannedFault => {
  const targets = sides.map((side) => describeNodes(side, view)).join(' | ');
  return { fault: { kind: 'partition', cut: between(sides) }, targets, nodes: view.nodes };
};

function situation(
  name: string,
  summary: string,
  kind: Fault['kind'],
  plan: (order: readonly NodeId[], view: NemesisView) => PlannedFault,
): Nemesis {
  const variant = {
    name: 'any',
    summary,
    minimumNodes: 3,
    plan: (view: NemesisView) => plan(view.random.shuffle(view.nodes), view),
  };
  return { name, summary, needs: [kind], variants: [variant] };
}

export const minorityAway: Nemesis = situation(
  'minority-away',
  'The largest possible minority is partitioned from the majority.',
  'partition',
  (order, view) => split([order.slice(0, maxMinority(order)), order.slice(maxMinority(order))], view),
);

export const noMajority: Nemesis = situation(
  'no-majority',
  'The nodes are split so that no side has a majority.',
  'partition',
  (order, view) => {
    const size = maxMinority(order);
    return split(
      [order.slice(0, size), order.slice(size, 2 * size), order.slice(2 * size)].filter(({ length }) => length > 0),
      view,
    );
  },
);

export const oneDown: Nemesis = situation(
  'one-down',
  'A single node is killed, and restarts when the fault ends.',
  'kill',
  (order, view) => {
    const nodes = order.slice(0, 1);
    return { fault: { kind: 'kill', nodes }, targets: describeNodes(nodes, view), nodes };
  },
);

/**
 * Cuts off the largest possible minority between `from` and `until`, in seconds of the main phase. The minority
 * consists of the first nodes, but the primary, if there is one, replaces the first of them.
 */
export function primaryCutOff(nodes: readonly NodeId[], from: number, until: number): PlannedSchedule {
  const sides = [nodes.slice(0, maxMinority(nodes)), nodes.slice(maxMinority(nodes))] as const;
  const fault = {
    nemesis: 'partition',
    variant: 'halves',
    at: instant(seconds(from)),
    until: instant(seconds(until)),
    fault: { kind: 'partition', cut: between(sides) },
    targets: sides.map((side) => side.join(' ')).join(' | '),
    nodes: sides[0],
    primary: nodes[0],
  } as const;
  return { file: 'primary-cut-off', timesFrom: 'main-phase', matchesRoles: true, faults: [fault] };
}

/** Returns a simulation in which a partition confines each client to the side of its home node. */
export const withConfinedClients = (simulation: Environment): Environment => ({
  ...simulation,
  deploy: (deployment, signal) =>
    simulation.deploy(
      { ...deployment, homeOf: (client) => homeOf(processId(Number(client.slice(1))), deployment.nodes) },
      signal,
    ),
});
