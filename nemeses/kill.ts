import {
  choose,
  describeNodes,
  chooseByRole,
  mayGoDown,
  minClusterSize,
  targetVariant,
  untouchedBy,
  type TargetName,
} from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';

const planKill = (nodes: NemesisView['nodes'], view: NemesisView): PlannedFault => ({
  fault: { kind: 'kill', nodes },
  targets: describeNodes(nodes, view),
  nodes,
});

export const variant = (name: TargetName, summary: string, plan: typeof planKill = planKill): NemesisVariant => ({
  name,
  summary,
  minimumNodes: minClusterSize(name),
  targetsPrimary: name === 'primary',
  plan(view) {
    const nodes = choose(name, view, untouchedBy(['kill', 'pause'], view));
    return nodes && plan(nodes, view);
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

const ofZones = (zones: readonly NemesisView['nodes'][]): NemesisVariant => ({
  name: 'zone',
  summary: 'All nodes of one zone, for a system that declares zones. Used only if selected by name.',
  minimumNodes: 1,
  byNameOnly: true,
  ofZones,
  plan(view) {
    const available = untouchedBy(['kill', 'pause'], view);
    const intact = zones.filter((zone) => zone.every((node) => available.includes(node)));
    return intact.length === 0 ? null : planKill(view.random.pick(intact), view);
  },
});

export const kill: Nemesis = {
  name: 'kill',
  summary: 'Kills nodes with SIGKILL and restarts them. Unsynced data may be lost.',
  needs: ['kill'],
  variants: [
    variant('one', 'One node.'),
    variant('minority', 'The largest minority.'),
    variant('majority', 'A bare majority, so the remaining nodes must not make progress.'),
    variant('all', 'All nodes at once, as in a power failure.'),
    { ...variant('primary', 'The leader, to force a failover. Used only if selected by name.'), byNameOnly: true },
    ofZones([]),
  ],
  ofRole,
  ofTarget: (target) => targetVariant(target, ['kill', 'pause'], planKill),
  churn: { sideline: planKill, restart: planKill },
  /** Occasionally kills several nodes at once, as when a rack loses power. */
  shortFault(node, view) {
    const available = untouchedBy(['kill', 'pause'], view);
    const size = view.random.chance(0.2) ? view.random.pick(['minority', 'majority', 'all'] as const) : 'one';
    const nodes =
      size === 'one' && available.includes(node) && mayGoDown(node, view) ? [node] : choose(size, view, available);
    return nodes && planKill(nodes, view);
  },
};
