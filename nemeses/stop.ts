/** Graceful stops. They run a store's shutdown code, which a kill skips. */
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';
import {
  type TargetName,
  choose,
  describeNodes,
  minClusterSize,
  targetVariant,
  untouchedBy,
} from '../src/nemesis/targets.ts';

const planStop = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'kill', nodes, graceful: true },
  targets: describeNodes(nodes, view),
  nodes,
});

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  needs: 'kill:graceful',
  targetsPrimary: name === 'primary',
  plan(view) {
    const nodes = choose(name, view, untouchedBy(['kill', 'pause'], view));
    return nodes && planStop(nodes, view);
  },
});

export const stop: Nemesis = {
  name: 'stop',
  summary: "Stops a store's nodes with SIGTERM and restarts them. Used only if selected by name.",
  needs: ['kill'],
  byNameOnly: true,
  variants: [
    variant('one', 'One node.'),
    variant('majority', 'A bare majority.'),
    variant('all', 'All nodes at once.'),
    variant('primary', 'The leader, which may hand over its leadership first.'),
  ],
  ofTarget: (target) => ({ ...targetVariant(target, ['kill', 'pause'], planStop), needs: 'kill:graceful' }),
};
