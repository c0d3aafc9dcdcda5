/**
 * Runs a store's maintenance tasks. Snapshots, compaction and defragmentation replace files that recovery depends on,
 * and a short test never reaches the thresholds at which a store starts them by itself.
 */
import { largestConnectedGroup } from '../src/nemesis/bounds.ts';
import type { Nemesis } from '../src/nemesis/nemesis.ts';
import { anyPrimary, describeNodes } from '../src/nemesis/targets.ts';

export const admin: Nemesis = {
  name: 'admin',
  summary:
    "Calls a store's admin functions, or only admin:NAME. Selected kills and power losses also aim at the calls.",
  needs: ['admin'],
  variants: [],
  ofAdmin: (name) => ({
    name,
    summary: `Calls the admin function ${name}.`,
    minimumNodes: 1,
    plan(view) {
      const { random, inspections } = view;
      const faults = view.active.map(({ fault }) => fault);
      // A call on a node that is cut off would usually hang, and delay the next calls.
      const candidates = largestConnectedGroup(faults, view.nodes).filter((node) => inspections.has(node));
      if (candidates.length === 0) return null;
      const leader = anyPrimary(view);
      const nodes = [
        leader !== null && candidates.includes(leader) && random.chance(0.3) ? leader : random.pick(candidates),
      ];
      return { fault: { kind: 'admin', nodes, name }, targets: `${name} on ${describeNodes(nodes, view)}`, nodes };
    },
  }),
};
