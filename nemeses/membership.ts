/**
 * Changes who belongs to the cluster, or who leads it, while it works. One node is taken out, and comes back when the
 * fault ends; or the leader is asked to hand over to another one, as before maintenance. Either needs a majority, so it
 * is planned only while one is well, and leaves one that is.
 */
import { largestConnectedGroup } from '../src/nemesis/bounds.ts';
import { describeNodes, chooseByRole, primary, untouchedBy } from '../src/nemesis/targets.ts';
import type { Nemesis, NemesisVariant, NemesisView, PlannedFault, ChurnHook } from '../src/nemesis/nemesis.ts';

type Nodes = NemesisView['nodes'];

const majority = (count: number): number => Math.floor(count / 2) + 1;

const removed = ({ active }: NemesisView): ReadonlySet<Nodes[number]> =>
  new Set(active.flatMap(({ fault }) => (fault.kind === 'membership' && fault.leads !== true ? [fault.node] : [])));

/** The nodes that may go: with each of them a majority of the members is well before and afterwards. */
function mayGo(view: NemesisView): Nodes {
  const { nodes, active } = view;
  const faults = active.map(({ fault }) => fault);
  const gone = removed(view);
  const members = nodes.filter((node) => !gone.has(node));
  const well = new Set(largestConnectedGroup(faults, nodes));
  const wellMembers = members.filter((node) => well.has(node));
  if (wellMembers.length < majority(members.length)) return [];
  return members.filter((node) => wellMembers.length - (well.has(node) ? 1 : 0) >= majority(members.length - 1));
}

function removal(view: NemesisView, candidates: Nodes): PlannedFault | null {
  if (candidates.length === 0) return null;
  const node = view.random.pick(candidates);
  return { fault: { kind: 'membership', node }, targets: describeNodes([node], view), nodes: [node] };
}

const one: NemesisVariant = {
  name: 'one',
  summary: 'Takes a node out of the configuration, and in again.',
  minimumNodes: 3,
  plan: (view) => removal(view, mayGo(view)),
};

const leader: NemesisVariant = {
  name: 'primary',
  summary: 'Takes the node that leads out of the configuration, and in again.',
  minimumNodes: 3,
  targetsPrimary: true,
  plan: (view) =>
    removal(
      view,
      mayGo(view).filter((node) => node === primary(view)),
    ),
};

const ofRole = (role: string): NemesisVariant => ({
  name: role,
  summary: `Takes the ${role} out of the configuration, and in again.`,
  minimumNodes: 3,
  plan: (view) => removal(view, chooseByRole(role, view, mayGo(view)) ?? []),
});

/** Whoever takes over must be well and in touch with the leader, or it would never come to it. */
const transfer: NemesisVariant = {
  name: 'transfer',
  summary: 'Asks the node that leads to hand over to another one.',
  minimumNodes: 2,
  needs: 'membership:transfer',
  plan(view) {
    const leads = primary(view);
    const gone = removed(view);
    const group = largestConnectedGroup(
      view.active.map(({ fault }) => fault),
      view.nodes,
    );
    if (leads === null || !group.includes(leads) || group.length < majority(view.nodes.length - gone.size)) return null;
    const heirs = untouchedBy(['disk'], view).filter((node) => node !== leads && group.includes(node));
    if (heirs.length === 0) return null;
    const node = view.random.pick(heirs);
    const targets = `${describeNodes([leads], view)} to ${node}`;
    return { fault: { kind: 'membership', node, leads: true }, targets, nodes: [leads, node] };
  },
};

/**
 * Asks whoever leads, also without a majority. The operator is hasty, so that a change that only a former leader knows of
 * meets the changes of the next one.
 */
const request: ChurnHook = (free, view, { variants }) => {
  const { nodes, random, inspections, membership: able } = view;
  const faults = view.active.map(({ fault }) => fault);
  const leading = primary(view);
  const shown = leading === null ? undefined : inspections.get(leading);
  const isHandingOver = faults.some((fault) => fault.kind === 'membership' && fault.leads === true);
  if (shown === undefined || able === undefined || isHandingOver) return null;
  // The same for all requests of a run, because a leader does not hand over while the members change.
  if (variants.includes(transfer) && random.fork('hands over').chance(0.25)) {
    const planned = transfer.plan(view);
    return planned?.fault.kind === 'membership' ? { ...planned, fault: { ...planned.fault, hasty: true } } : null;
  }
  const members = able.members(shown);
  const others = faults.filter(({ kind }) => kind !== 'membership');
  const joining = largestConnectedGroup(others, nodes).filter((node) => free.includes(node) && !members.includes(node));
  const leaving = members.length > able.fewest ? members.filter((node) => free.includes(node)) : [];
  // Members that are missing mostly come back first, because few members leave the shifts few majorities.
  const adds = joining.length > 0 && random.chance(0.85);
  const removes = leaving.length > 0 && (members.length === nodes.length || random.chance(0.35));
  if (!adds && !removes) return null;
  const node = random.pick(adds ? joining : leaving);
  const fault = { kind: 'membership', node, hasty: true, ...(adds ? { adds } : {}) } as const;
  return { fault, targets: `${adds ? 'add' : 'remove'} ${describeNodes([node], view)}`, nodes: [node] };
};

export const membership: Nemesis = {
  name: 'membership',
  summary: 'Takes nodes out of the configuration and in again, or moves the leadership, by asking the system.',
  needs: ['membership'],
  variants: [one, leader, transfer],
  ofRole,
  shifts: { request },
  strike(node, view, { variants }) {
    const isTransfer = variants.includes(transfer) && view.random.chance(0.25);
    const able = mayGo(view);
    return (isTransfer ? transfer.plan(view) : null) ?? removal(view, able.includes(node) ? [node] : able);
  },
};
