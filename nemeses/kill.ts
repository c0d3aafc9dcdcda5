import {
  choose,
  describeNodes,
  chooseByRole,
  minClusterSize,
  untouchedBy,
  type TargetName,
} from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

const killing = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'kill', nodes },
  targets: describeNodes(nodes, view),
  nodes,
});

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  targetsPrimary: name === 'primary',
  plan(view) {
    const nodes = choose(name, view, untouchedBy(['kill', 'pause'], view));
    return nodes && killing(nodes, view);
  },
});

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `The ${role}.`,
  minimumNodes: 1,
  plan(view) {
    const nodes = chooseByRole(role, view, untouchedBy(['kill', 'pause'], view));
    return nodes && { fault: { kind: 'kill', nodes }, targets: `${describeNodes(nodes, view)} (${role})`, nodes };
  },
});

export const kill: Nemesis = {
  name: 'kill',
  summary: 'Kills nodes with SIGKILL and starts them again: what was not synced may be lost.',
  needs: ['kill'],
  variants: [
    variant('one', 'One node.'),
    variant('minority', 'As many nodes as may fail while a majority is left.'),
    variant('majority', 'A bare majority: the rest must not go on alone.'),
    variant('all', 'All nodes at once, as in a power failure.'),
    { ...variant('primary', 'The node that leads, to force a failover. Only if it is named.'), byNameOnly: true },
  ],
  ofRole,
  shifts: { sideline: killing, restart: killing },
  /** Now and then several nodes at once, as when a rack loses power. */
  strike(node, view) {
    const able = untouchedBy(['kill', 'pause'], view);
    const size = view.random.chance(0.2) ? view.random.pick(['minority', 'majority', 'all'] as const) : 'one';
    const nodes = size === 'one' && able.includes(node) ? [node] : choose(size, view, able);
    return nodes && killing(nodes, view);
  },
};
