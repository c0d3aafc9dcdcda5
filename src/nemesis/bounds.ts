/**
 * The combined effect of active faults: how many nodes are unreachable, and how much clocks drift. A claim assumes
 * limits for both. The schedule stays within them, and harness does not judge a claim whose limits were exceeded.
 */
import type { NodeId } from '../core/ids.ts';
import type { Fault } from '../environments/faults.ts';
import type { Assumptions } from './nemesis.ts';

export const noLimits: Assumptions = { maxDrift: null, maxDown: null };

/** Explains how faults that are active together exceed the assumptions. Null if they do not. */
export function explainExcess(assumes: Assumptions, active: readonly Fault[], nodes: readonly NodeId[]): string | null {
  const { maxDown, maxDrift, noCrash = false, noFaults = false } = assumes;
  if (noFaults && active.length > 0) return 'there was a fault, and the claim assumes that there is none';
  const down = maxDown === null ? 0 : nodes.length - largestConnectedGroup(active, nodes).length;
  if (maxDown !== null && down > maxDown)
    return `${down} ${down === 1 ? 'node was' : 'nodes were'} down or cut off at once, and the claim assumes at most ${maxDown}`;
  if (noCrash && active.some(isCrash)) return 'a node crashed, and the claim assumes that none does';
  const drift = maxDrift === null ? 0 : largestDrift(active);
  // Rates are multiplied as doubles. A drift of exactly the limit must be accepted in spite of rounding.
  if (maxDrift !== null && drift > maxDrift + 1e-12)
    return `a clock drifted by ${formatFraction(drift)}, and the claim assumes at most ${formatFraction(maxDrift)}`;
  return null;
}

/** The largest group of nodes that are up and can all reach each other, directly or through others. */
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

/** The nodes that this fault alone makes unavailable. */
function unavailableNodes(fault: Fault): readonly NodeId[] {
  if (fault.kind === 'kill' || fault.kind === 'pause') return fault.nodes;
  if (fault.kind === 'disk') return fault.trouble.type === 'slow' ? [] : fault.nodes;
  return fault.kind === 'membership' && fault.leads !== true ? [fault.node] : [];
}

/** Whether the fault loses what is in memory, or breaks the disk. */
const isCrash = (fault: Fault): boolean =>
  fault.kind === 'kill' || (fault.kind === 'disk' && fault.trouble.type !== 'slow');

/** Links that deliver nothing. */
function blockedLinks(fault: Fault): readonly string[] {
  const links = fault.kind === 'partition' ? fault.cut : [];
  const held = fault.kind === 'packets' && fault.weather.type === 'hold' ? fault.links : [];
  return [...links, ...held].map(([from, to]) => `${from} ${to}`);
}

/** The largest drift of any node's clocks, as a fraction. Several drifts of one node multiply. */
function largestDrift(active: readonly Fault[]): number {
  const rates = new Map<NodeId, number>();
  for (const fault of active) {
    if (fault.kind !== 'clock' || fault.skew.type !== 'drift') continue;
    for (const node of fault.nodes) rates.set(node, (rates.get(node) ?? 1) * (1 + fault.skew.rate));
  }
  return Math.max(0, ...[...rates.values()].map((rate) => Math.abs(rate - 1)));
}

const formatFraction = (fraction: number): string => `${Number((fraction * 100).toPrecision(4))}%`;
