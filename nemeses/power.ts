/** Power failures. Unflushed data is lost, and many stores acknowledge writes before flushing them. */
import type { Nemesis, NemesisVariant } from '../src/nemesis/nemesis.ts';
import { choose, describeNodes, minClusterSize, untouchedBy, type TargetName } from '../src/nemesis/targets.ts';

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  needs: 'kill:power',
  plan(view) {
    // A disk that is full or slow cannot be detached.
    const nodes = choose(name, view, untouchedBy(['kill', 'pause', 'disk'], view));
    return nodes && { fault: { kind: 'kill', nodes, power: true }, targets: describeNodes(nodes, view), nodes };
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
};
