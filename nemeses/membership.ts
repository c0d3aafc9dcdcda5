/**
 * Changes the membership or the leader of a running cluster. A fault either removes one node until the fault ends, or
 * asks the leader to transfer leadership, as an operator would before maintenance. Both changes need a majority, so a
 * fault is planned only if a majority is healthy before and after the change.
 */
import { largestConnectedGroup } from '../src/nemesis/bounds.ts';
import { describeNodes, chooseByRole, primary, untouchedBy } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault, ChurnHook } from '../src/nemesis/nemesis.ts';

type Nodes = NemesisView['nodes'];

const majority = (count: number): number => Math.floor(count / 2) + 1;

const removedNodes = ({ active }: NemesisView): ReadonlySet<Nodes[number]> =>
  new Set(active.flatMap(({ fault }) => (fault.kind === 'membership' && fault.leads !== true ? [fault.node] : [])));

/**
 * Returns the members that can be removed. A majority of the members must be healthy both before and after the removal.
 */
function removableNodes(view: NemesisView): Nodes {
  const { nodes, active } = view;
  const faults = active.map(({ fault }) => fault);
  const removed = removedNodes(view);
  const members = nodes.filter((node) => !removed.has(node));
  const healthy = new Set(largestConnectedGroup(faults, nodes));
  const healthyMembers = members.filter((node) => healthy.has(node));
  if (healthyMembers.length < majority(members.length)) return [];
  return members.filter((node) => healthyMembers.length - (healthy.has(node) ? 1 : 0) >= majority(members.length - 1));
}

function planRemoval(view: NemesisView, candidates: Nodes): PlannedFault | null {
  if (candidates.length === 0) return null;
  const node = view.random.pick(candidates);
  return { fault: { kind: 'membership', node }, targets: describeNodes([node], view), nodes: [node] };
}

const one: NemesisVariant = {
  name: 'one',
  summary: 'Removes a node from the configuration and adds it again.',
  minimumNodes: 3,
  plan: (view) => planRemoval(view, removableNodes(view)),
};

const leader: NemesisVariant = {
  name: 'primary',
  summary: 'Removes the leader from the configuration and adds it again.',
  minimumNodes: 3,
  targetsPrimary: true,
  plan: (view) =>
    planRemoval(
      view,
      removableNodes(view).filter((node) => node === primary(view)),
    ),
};

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `Removes the ${role} from the configuration and adds it again.`,
  minimumNodes: 3,
  plan: (view) => planRemoval(view, chooseByRole(role, view, removableNodes(view)) ?? []),
});

/** The new leader must be healthy and reachable from the current one, or the transfer would never complete. */
const transfer: NemesisVariant = {
  name: 'transfer',
  summary: 'Asks the leader to transfer leadership to another node.',
  minimumNodes: 2,
  needs: 'membership:transfer',
  plan(view) {
    const leads = primary(view);
    const removed = removedNodes(view);
    const group = largestConnectedGroup(
      view.active.map(({ fault }) => fault),
      view.nodes,
    );
    if (leads === null || !group.includes(leads) || group.length < majority(view.nodes.length - removed.size))
      return null;
    const successors = untouchedBy(['disk'], view).filter((node) => node !== leads && group.includes(node));
    if (successors.length === 0) return null;
    const node = view.random.pick(successors);
    const targets = `${describeNodes([leads], view)} to ${node}`;
    return { fault: { kind: 'membership', node, leads: true }, targets, nodes: [leads, node] };
  },
};

/**
 * Sends a membership change to the current leader, even if that leader has no majority. The request is `hasty`: it does
 * not wait for the change to commit. A change that only a deposed leader knows can therefore conflict with the changes
 * of the next leader.
 */
const request: ChurnHook = (free, view, { variants }) => {
  const { nodes, random, inspections, membership: able } = view;
  const faults = view.active.map(({ fault }) => fault);
  const currentLeader = primary(view);
  const inspection = currentLeader === null ? undefined : inspections.get(currentLeader);
  const isTransferring = faults.some((fault) => fault.kind === 'membership' && fault.leads === true);
  if (inspection === undefined || able === undefined || isTransferring) return null;
  // A run uses either leadership transfers or membership changes, because a leader cannot transfer leadership during a
  // membership change. The choice is fixed for the run, since this fork draws the same number every time.
  if (variants.includes(transfer) && random.fork('hands over').chance(0.25)) {
    const planned = transfer.plan(view);
    return planned?.fault.kind === 'membership' ? { ...planned, fault: { ...planned.fault, hasty: true } } : null;
  }
  const members = able.members(inspection);
  const others = faults.filter(({ kind }) => kind !== 'membership');
  const joining = largestConnectedGroup(others, nodes).filter((node) => free.includes(node) && !members.includes(node));
  const leaving = members.length > able.fewest ? members.filter((node) => free.includes(node)) : [];
  // Prefer adding missing members to removing more. With few members, quorum churn has few majorities to choose from.
  const adds = joining.length > 0 && random.chance(0.85);
  const removes = leaving.length > 0 && (members.length === nodes.length || random.chance(0.35));
  if (!adds && !removes) return null;
  const node = random.pick(adds ? joining : leaving);
  const fault = { kind: 'membership', node, hasty: true, ...(adds ? { adds } : {}) } as const;
  return { fault, targets: `${adds ? 'add' : 'remove'} ${describeNodes([node], view)}`, nodes: [node] };
};

export const membership: Nemesis = {
  name: 'membership',
  summary: 'Asks the system to remove a node and add it again, or to transfer leadership.',
  needs: ['membership'],
  variants: [one, leader, transfer],
  ofRole,
  churn: { request },
  shortFault(node, view, { variants }) {
    const isTransfer = variants.includes(transfer) && view.random.chance(0.25);
    const able = removableNodes(view);
    return (isTransfer ? transfer.plan(view) : null) ?? planRemoval(view, able.includes(node) ? [node] : able);
  },
};
