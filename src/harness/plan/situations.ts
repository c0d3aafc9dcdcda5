/**
 * The situations in which availability is measured. Each is a nemesis with one variant, so a measurement is an ordinary
 * run. They are not in the registry, because they are not meant to find bugs.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Fault } from '../../environments/faults.ts';
import { between } from '../../nemesis/grudge.ts';
import type { Nemesis, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { describeNodes } from '../../nemesis/targets.ts';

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
