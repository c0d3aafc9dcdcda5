/**
 * Computes the combined effect of the active faults: how many nodes are unreachable and how far clocks drift. A
 * system's claim can assume limits for both. The fault schedule stays within those limits. If they are exceeded anyway,
 * the claim is not checked.
 */
import type { NodeId } from '../core/ids.ts';
import { type Fault, failsDiskCalls, isGraceful, losesUnsyncedData } from '../environments/faults.ts';
import type { Assumptions } from './nemesis.ts';

export const noLimits: Assumptions = { maxDrift: null, maxDown: null };

/** Explains how the active faults together exceed the assumptions. Returns null if they stay within them. */
export function explainExcess(assumes: Assumptions, active: readonly Fault[], nodes: readonly NodeId[]): string | null {
  const { maxDown, maxDrift, noCrash = false, noFaults = false } = assumes;
  if (noFaults && active.length > 0) return 'there was a fault, and the claim assumes that there is none';
  const down = maxDown === null ? 0 : nodes.length - largestConnectedGroup(active, nodes).length;
  if (maxDown !== null && down > maxDown)
    return `${down} ${down === 1 ? 'node was' : 'nodes were'} down or cut off at once, and the claim assumes at most ${maxDown}`;
  const crash = noCrash ? active.find(isCrash) : undefined;
  if (crash !== undefined) return describeCrash(crash);
  if (assumes.noPowerLoss === true && active.some(losesUnsyncedData))
    return 'a node lost power or had a failed sync, and the claim assumes that its data only has to survive kills';
  const spared = assumes.neverDown?.find((node) => active.some((fault) => unavailableNodes(fault).includes(node)));
  if (spared !== undefined) return `${spared} was down, and the claim assumes that it never is`;
  const drift = maxDrift === null ? 0 : largestDrift(active);
  // Rates are multiplied in floating point, so allow for rounding when the drift is exactly at the limit.
  if (maxDrift !== null && drift > maxDrift + 1e-12)
    return `a clock drifted by ${formatFraction(drift)}, and the claim assumes at most ${formatFraction(maxDrift)}`;
  return null;
}

/** Returns the largest group of nodes that are up and can all reach each other, directly or through other nodes. */
export function largestConnectedGroup(active: readonly Fault[], nodes: readonly NodeId[]): readonly NodeId[] {
  const unavailable = new Set(active.flatMap(unavailableNodes));
  const cut = new Set(active.flatMap(blockedLinks));
  const rest = new Set(nodes.filter((node) => !unavailable.has(node)));
  let largest: readonly NodeId[] = [];
  for (const first of rest) {
    const group = [first];
    rest.delete(first);
    for (const one of group) {
      for (const other of rest) {
        if (cut.has(`${one} ${other}`) || cut.has(`${other} ${one}`)) continue;
        rest.delete(other);
        group.push(other);
      }
    }
    if (group.length > largest.length) largest = group;
  }
  return largest;
}

/**
 * Whether the faults leave a connected majority of the cluster, and of each role that can lose a node. A failover may need
 * any of them, as Patroni needs a majority of its etcd nodes. A node that is being removed counts as a member that
 * is down, so the majority holds both with and without that node.
 */
export function keepsMajorities(
  active: readonly Fault[],
  nodes: readonly NodeId[],
  roles: readonly (readonly NodeId[])[],
): boolean {
  const connected = largestConnectedGroup(active, nodes);
  return [nodes, ...roles.filter(({ length }) => length >= 3)].every(
    (members) => 2 * members.filter((node) => connected.includes(node)).length > members.length,
  );
}

/**
 * Whether the corrupted nodes are a minority of each set of replicas that has one of them. With `changesMembers`, that
 * must also hold while an intact node is removed.
 */
export const isMinorityOfEach = (
  corrupted: readonly string[],
  replicaSets: readonly (readonly string[])[],
  changesMembers: boolean,
): boolean =>
  replicaSets.every((members) => {
    const count = members.filter((node) => corrupted.includes(node)).length;
    return count === 0 || 2 * count < members.length - Number(changesMembers);
  });

/** Returns the nodes that this fault makes unavailable on its own. */
function unavailableNodes(fault: Fault): readonly NodeId[] {
  if (fault.kind === 'kill' || fault.kind === 'pause' || fault.kind === 'corrupt') return fault.nodes;
  if (fault.kind === 'disk') return fault.trouble.type === 'slow' ? [] : fault.nodes;
  return fault.kind === 'membership' && fault.leads !== true ? [fault.node] : [];
}

/** Whether the fault may lose in-memory state or break the disk. */
const isCrash = (fault: Fault): boolean =>
  fault.kind === 'kill' || fault.kind === 'corrupt' || (fault.kind === 'disk' && fault.trouble.type !== 'slow');

function describeCrash(fault: Fault): string {
  if (failsDiskCalls(fault)) return 'a node had a disk error, and the claim assumes that none does';
  if (!isGraceful(fault)) return 'a node crashed, and the claim assumes that none does';
  return `a node was ${'upgrade' in fault ? 'upgraded' : 'stopped'}, and the claim assumes that none restarts`;
}

/** Returns the links on which the fault blocks all delivery, as `from to`. */
function blockedLinks(fault: Fault): readonly string[] {
  const links = fault.kind === 'partition' ? fault.cut : [];
  const held = fault.kind === 'packets' && fault.weather.type === 'hold' ? fault.links : [];
  return [...links, ...held].map(([from, to]) => `${from} ${to}`);
}

/** Returns the largest clock drift of any node, as a fraction. Several drifts on the same node multiply. */
function largestDrift(active: readonly Fault[]): number {
  const rates = new Map<NodeId, number>();
  for (const fault of active) {
    if (fault.kind !== 'clock' || fault.skew.type !== 'drift') continue;
    for (const node of fault.nodes) rates.set(node, (rates.get(node) ?? 1) * (1 + fault.skew.rate));
  }
  return Math.max(0, ...[...rates.values()].map((rate) => Math.abs(rate - 1)));
}

const formatFraction = (fraction: number): string => `${Number((fraction * 100).toPrecision(4))}%`;
