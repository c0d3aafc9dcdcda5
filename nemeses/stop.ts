/** Graceful stops. They run a store's shutdown code, which a kill skips. */
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';
import { type TargetName, describeNodes, targetVariant } from '../src/nemesis/targets.ts';
import { variant as killVariant } from './kill.ts';

const planStop = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'kill', nodes, graceful: true },
  targets: describeNodes(nodes, view),
  nodes,
});

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  ...killVariant(name, summary, planStop),
  needs: 'kill:graceful',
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
