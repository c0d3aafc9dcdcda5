/**
 * Partitions in the shapes that broke real systems. Isolating a single node comes first, and the primary above all:
 * most of the partition failures that Alquaraan et al. studied ("An Analysis of Network-Partitioning Failures in Cloud
 * Systems", OSDI 2018, section 4) need no more than that.
 */
import { between, bridge, bridgeNode, halves, majoritiesRing, oneWay, others } from '../src/nemesis/grudge.ts';
import { anyNode, choose, describeNodes, chooseByRole } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault, ChurnHook } from '../src/nemesis/nemesis.ts';

type Nodes = NemesisView['nodes'];

type Cut = PlannedFault & { readonly fault: { readonly kind: 'partition' } };

const isolation = (view: NemesisView, side: Nodes): PlannedFault => {
  const rest = others(view.nodes, side);
  const targets = `${describeNodes(side, view)} | ${describeNodes(rest, view)}`;
  return { fault: { kind: 'partition', cut: between([side, rest]) }, targets, nodes: side };
};

const one: NemesisVariant = {
  name: 'one',
  summary: 'Cuts one node off.',
  minimumNodes: 2,
  favoured: true,
  plan: (view) => isolation(view, [anyNode(view)]),
};

const primary: NemesisVariant = {
  name: 'primary',
  summary: 'Cuts off the node that leads.',
  minimumNodes: 2,
  favoured: true,
  targetsPrimary: true,
  plan: (view) => isolation(view, choose('primary', view, view.nodes) ?? []),
};

const half: NemesisVariant = {
  name: 'halves',
  summary: 'Splits the cluster into a bare majority and the rest.',
  minimumNodes: 3,
  plan: (view) => isolation(view, halves(view.random.shuffle(view.nodes))[0]),
};

const minorityThird: NemesisVariant = {
  name: 'minority-third',
  summary: 'Cuts off as many nodes as are fewer than a third.',
  minimumNodes: 4,
  plan(view) {
    const size = Math.floor((view.nodes.length - 1) / 3);
    return isolation(view, view.random.shuffle(view.nodes).slice(0, size));
  },
};

const ring: NemesisVariant = {
  name: 'ring',
  summary: 'Everybody hears a majority, and no two hear the same one.',
  minimumNodes: 3,
  plan(view) {
    const order = view.random.shuffle(view.nodes);
    const targets = `ring ${describeNodes(order, view)}`;
    return { fault: { kind: 'partition', cut: majoritiesRing(order) }, targets, nodes: view.nodes };
  },
};

const twoHalvesAndBridge: NemesisVariant = {
  name: 'bridge',
  summary: 'Two halves that see each other through one node only.',
  minimumNodes: 3,
  plan(view) {
    const order = view.random.shuffle(view.nodes);
    const middle = bridgeNode(order);
    const [left, right] = halves(order);
    const sides = [left, [middle], others(right, [middle])].map((side) => describeNodes(side, view));
    return {
      fault: { kind: 'partition', cut: bridge(order) },
      targets: sides.join(' - '),
      nodes: others(order, [middle]),
    };
  },
};

const oneDirection: NemesisVariant = {
  name: 'one-way',
  summary: 'Cuts one direction: a side, often the primary alone, is not heard, or does not hear.',
  minimumNodes: 2,
  plan(view) {
    const { nodes, random } = view;
    const alone = random.chance(0.5) ? choose('primary', view, nodes) : null;
    const side = alone ?? random.shuffle(nodes).slice(0, 1 + random.below(Math.floor(nodes.length / 2)));
    const rest = others(nodes, side);
    const [from, to] = random.chance(0.5) ? [side, rest] : [rest, side];
    const targets = `${describeNodes(from, view)} -/-> ${describeNodes(to, view)}`;
    return { fault: { kind: 'partition', cut: oneWay(from, to) }, targets, nodes: side };
  },
};

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `Cuts the ${role} off.`,
  minimumNodes: 2,
  plan(view) {
    const side = chooseByRole(role, view, view.nodes);
    return side && isolation(view, side);
  },
});

/** Cuts the node off, in both directions or in one: from all others or from a single one, alone or with half of the nodes. */
const strike: Nemesis['strike'] = (node, view) => {
  const { nodes, random } = view;
  const away = others(nodes, [node]);
  if (away.length === 0) return null;
  const kind = random.unit();
  const side = kind < 0.2 ? [node, ...random.shuffle(away).slice(0, Math.floor(nodes.length / 2) - 1)] : [node];
  const rest = kind > 0.75 ? [random.pick(away)] : others(nodes, side);
  return cutOff(view, side, rest, random.pick(['|', '|', '-/->', '<-/-']));
};

/**
 * Mostly a clean cut. Otherwise one direction stays open, or one of the other nodes stays in touch with both sides. Some cuts
 * also lose the frames that are on their way, so that the last step of a node stays its secret.
 */
const sideline: ChurnHook = (side, view) => {
  const { nodes, random } = view;
  const rest = others(nodes, side);
  if (rest.length === 0) return null;
  const planned =
    rest.length > 1 && random.chance(0.2)
      ? cutOff(view, side, others(rest, [random.pick(rest)]), '|')
      : cutOff(view, side, rest, random.chance(0.8) ? '|' : random.pick(['-/->', '<-/-']));
  return random.chance(0.35) ? { ...planned, fault: { ...planned.fault, severs: true } } : planned;
};

function cutOff(view: NemesisView, side: Nodes, rest: Nodes, direction: '|' | '-/->' | '<-/-'): Cut {
  const cut = [
    ...(direction === '<-/-' ? [] : oneWay(side, rest)),
    ...(direction === '-/->' ? [] : oneWay(rest, side)),
  ];
  const targets = `${describeNodes(side, view)} ${direction} ${describeNodes(rest, view)}`;
  return { fault: { kind: 'partition', cut }, targets, nodes: side };
}

export const partition: Nemesis = {
  name: 'partition',
  summary: 'Cuts links between nodes.',
  needs: ['partition'],
  variants: [one, primary, half, minorityThird, ring, twoHalvesAndBridge, oneDirection],
  ofRole,
  strike,
  shifts: { sideline },
};
