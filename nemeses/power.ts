/** Power failures. Unflushed data is lost, and many stores acknowledge writes before flushing them. */
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';
import {
  choose,
  describeNodes,
  minClusterSize,
  targetVariant,
  untouchedBy,
  type TargetName,
} from '../src/nemesis/targets.ts';

const planPowerLoss = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'kill', nodes, power: true },
  targets: describeNodes(nodes, view),
  nodes,
});

/**
 * The fault kinds that rule out a power failure on the same node. Disk faults are included because a full or slow disk
 * cannot be detached.
 */
const conflicting = ['kill', 'pause', 'disk'] as const;

const availableNodes = (view: NemesisView): NemesisView['nodes'] => untouchedBy(conflicting, view);

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  needs: 'kill:power',
  plan(view) {
    const nodes = choose(name, view, availableNodes(view));
    return nodes && planPowerLoss(nodes, view);
  },
});

export const power: Nemesis = {
  name: 'power',
  summary: 'Cuts the power to nodes, so that their disks lose all unflushed data.',
  needs: ['kill'],
  variants: [
    variant('all', 'All nodes at once, as in a data center outage.'),
    variant('one', 'One node.'),
    variant('majority', 'A bare majority.'),
  ],
  ofTarget: (target) => ({ ...targetVariant(target, conflicting, planPowerLoss), needs: 'kill:power' }),
  churn: { sideline: planPowerLoss, restart: planPowerLoss },
  /** Usually cuts the power to all nodes, because a surviving replica would hide the loss of unflushed data. */
  shortFault(node, view) {
    const available = availableNodes(view);
    const size = view.random.pick(['all', 'all', 'all', 'majority', 'one'] as const);
    const several = size === 'one' ? null : choose(size, view, available);
    const nodes = several ?? (available.includes(node) ? [node] : null);
    return nodes && planPowerLoss(nodes, view);
  },
};
