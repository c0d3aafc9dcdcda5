/** Whether another node ever led after a fault had hit the leader. Without that, a pass says nothing about failover. */
import type { Fault } from '../../environments/faults.ts';
import type { MarkEvent } from '../results/marks.ts';
import type { LoggedFault } from './fault-log.ts';

/** A shorter fault is not expected to replace a leader, in nanoseconds. */
const shortest = 1e9;
/** A node that took over is noticed at the next inspection, which may come after the fault, in nanoseconds. */
const noticedWithin = 2e9;

/**
 * Returns a remark if faults hit the leader for long enough, and no other node took over in any of them. Null also for
 * systems that report no leader.
 */
export function failoverRemark(
  faults: readonly LoggedFault[],
  marks: readonly MarkEvent[],
  nodes: readonly string[],
): string | null {
  const leaders = marks.flatMap(({ index, at, mark }) =>
    mark.mark === 'leader' ? [{ index, at, node: mark.node }] : [],
  );
  let longest = 0;
  let hits = 0;
  for (const { asked, begunAt, endedAt, proof, begin } of faults) {
    const leader = leaders.findLast(({ index }) => index < asked)?.node;
    if (leader === undefined || !proof.held || !isLost(leader, begin.fault, nodes)) continue;
    const end = endedAt ?? marks.at(-1)?.at ?? begunAt;
    if (leaders.some(({ index, at, node }) => index > asked && at <= end + noticedWithin && node !== leader))
      return null;
    if (end - begunAt < shortest) continue;
    hits++;
    longest = Math.max(longest, end - begunAt);
  }
  if (hits === 0) return null;
  const hit = hits === 1 ? 'a fault hit the leader for' : `${hits} faults hit the leader for up to`;
  return `Failover was not tested: ${hit} ${(longest / 1e9).toFixed(1)} s, but no other node took over. If you expect a failover, make the faults longer (--nemesis-interval, or endAt in a schedule).`;
}

/** Whether the other nodes have to do without this one: it is down, or cannot exchange messages with a majority. */
function isLost(node: string, fault: Fault, nodes: readonly string[]): boolean {
  if (nodes.length < 2) return false;
  // Nobody is left to take over.
  if ((fault.kind === 'kill' || fault.kind === 'pause') && fault.nodes.length === nodes.length) return false;
  if (fault.kind === 'kill' || fault.kind === 'pause') return fault.nodes.some((one) => one === node);
  if (fault.kind === 'membership') return fault.node === node && fault.leads !== true && fault.adds !== true;
  if (fault.kind !== 'partition') return false;
  const cut = new Set(fault.cut.flatMap(([from, to]) => (from === node ? [to] : to === node ? [from] : [])));
  return (nodes.length - cut.size) * 2 <= nodes.length;
}
