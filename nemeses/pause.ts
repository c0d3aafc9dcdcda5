import {
  choose,
  describeNodes,
  chooseByRole,
  minClusterSize,
  untouchedBy,
  type TargetName,
} from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

const pausing = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'pause', nodes },
  targets: describeNodes(nodes, view),
  nodes,
});

const shuffling: typeof pausing = (nodes, view) => ({
  ...pausing(nodes, view),
  fault: { kind: 'pause', nodes, shuffles: true },
});

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  targetsPrimary: name === 'primary',
  plan(view) {
    const nodes = choose(name, view, untouchedBy(['kill', 'pause', 'disk'], view));
    return nodes && pausing(nodes, view);
  },
});

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `The ${role}: it wakes up and still believes that it is.`,
  minimumNodes: 1,
  plan(view) {
    const nodes = chooseByRole(role, view, untouchedBy(['kill', 'pause', 'disk'], view));
    return nodes && { fault: { kind: 'pause', nodes }, targets: `${describeNodes(nodes, view)} (${role})`, nodes };
  },
});

export const pause: Nemesis = {
  name: 'pause',
  summary: 'Stops nodes with SIGSTOP and lets them go on later, as if no time had passed.',
  needs: ['pause'],
  variants: [
    variant('one', 'One node.'),
    variant('minority', 'As many nodes as may fail while a majority is left.'),
    variant('majority', 'A bare majority: the rest must not go on alone.'),
    { ...variant('primary', 'The node that leads: it wakes up and still believes so.'), favoured: true },
  ],
  ofRole,
  shifts: { sideline: shuffling, stall: shuffling, freeze: shuffling },
  strike: (node, view) => (untouchedBy(['kill', 'pause', 'disk'], view).includes(node) ? pausing([node], view) : null),
};
