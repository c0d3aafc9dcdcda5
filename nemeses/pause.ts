import {
  choose,
  describeNodes,
  chooseByRole,
  minClusterSize,
  targetVariant,
  untouchedBy,
  type TargetName,
} from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

const planPause = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'pause', nodes },
  targets: describeNodes(nodes, view),
  nodes,
});

const planShuffledPause: typeof planPause = (nodes, view) => ({
  ...planPause(nodes, view),
  fault: { kind: 'pause', nodes, shuffles: true },
});

const variant = (name: TargetName, summary: string): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  targetsPrimary: name === 'primary',
  plan(view) {
    const nodes = choose(name, view, untouchedBy(['kill', 'pause', 'disk'], view));
    return nodes && planPause(nodes, view);
  },
});

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `The ${role}, which resumes still believing that it has that role.`,
  minimumNodes: 1,
  plan(view) {
    const nodes = chooseByRole(role, view, untouchedBy(['kill', 'pause', 'disk'], view));
    return nodes && { fault: { kind: 'pause', nodes }, targets: `${describeNodes(nodes, view)} (${role})`, nodes };
  },
});

export const pause: Nemesis = {
  name: 'pause',
  summary: 'Pauses nodes with SIGSTOP and resumes them later.',
  needs: ['pause'],
  variants: [
    variant('one', 'One node.'),
    variant('minority', 'The largest minority.'),
    variant('majority', 'A bare majority, so the remaining nodes must not make progress.'),
    { ...variant('primary', 'The leader, which resumes still believing that it leads.'), favoured: true },
    {
      name: 'thread',
      summary: 'One thread of a simulated store, at a rare log line or disk sync, while its other threads run.',
      minimumNodes: 1,
      needs: 'pause:thread',
      kind: 'pause',
      byNameOnly: true,
      // The threads decide where a stall is possible, so a scheduler of its own plans these faults.
      plan: () => null,
    },
  ],
  ofRole,
  ofTarget: (target) => targetVariant(target, ['kill', 'pause', 'disk'], planPause),
  churn: { sideline: planShuffledPause, stall: planShuffledPause, freeze: planShuffledPause },
  shortFault: (node, view) =>
    untouchedBy(['kill', 'pause', 'disk'], view).includes(node) ? planPause([node], view) : null,
};
