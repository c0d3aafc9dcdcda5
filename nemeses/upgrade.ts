/** A rolling upgrade: each node is stopped gracefully once, and restarts with the new version on its old data. */
import type { Nemesis, NemesisView, PlannedFault } from '../src/nemesis/nemesis.ts';
import { describeNodes, groupPrimaries, primary, untouchedBy } from '../src/nemesis/targets.ts';

function planUpgrade(view: NemesisView): PlannedFault | null {
  const old = view.nodes.filter((node) => view.upgraded?.has(node) !== true);
  const leaders = [primary(view), ...groupPrimaries(view).values()];
  const followers = old.filter((node) => !leaders.includes(node));
  const available = untouchedBy(['kill', 'pause'], view);
  const candidates = (followers.length > 0 ? followers : old).filter((node) => available.includes(node));
  if (candidates.length === 0) return null;
  const nodes = [view.random.pick(candidates)];
  return { fault: { kind: 'kill', nodes, graceful: true, upgrade: true }, targets: describeNodes(nodes, view), nodes };
}

export const upgrade: Nemesis = {
  name: 'upgrade',
  summary: 'Starts a store on an old version, and upgrades its nodes. Used only if selected by name.',
  needs: ['kill'],
  byNameOnly: true,
  variants: [
    {
      name: 'rolling',
      summary: 'One node at a time, followers first.',
      minimumNodes: 1,
      needs: 'kill:upgrade',
      plan: planUpgrade,
    },
  ],
};
