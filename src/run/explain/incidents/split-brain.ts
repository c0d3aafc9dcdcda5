/**
 * Recognizes a split brain: two nodes of one group both report leading, and keep acknowledging writes that the other
 * does not show. A node that forwards shows the other's writes. Shards have different keys, so they miss no writes. In a
 * handover, the old leader's last write precedes the new leader's first.
 */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { type Interval, type RoleChange, type SplitBrain, rolesByGroup } from '../../../report/incident.ts';
import { hasWritten } from '../../judge/fault-reports.ts';
import { valueId } from '../../judge/value-id.ts';
import { detectionDelay, unknownRoles } from './context.ts';
import { type MissedWrite, valueWritten, valuesRead } from './stale-reads.ts';

export interface SplitBrainInput {
  readonly operations: readonly Operation[];
  /** Sorted by time. */
  readonly leaders: readonly RoleChange[];
}

/** The number of each node's writes that the other must have missed. A single one may have been in flight. */
const minMissedWrites = 2;

/** `stale` are the reads and writes during and after one fault. */
export function findSplitBrain(stale: readonly MissedWrite[], input: SplitBrainInput): SplitBrain | undefined {
  const byPair = groupBy(stale, ({ write, read }) => `${write.node} ${read.node}`);
  for (const missed of byPair.values()) {
    const [{ write, read }] = missed;
    const [one = '', other = ''] = [write.node, read.node];
    const reverse = byPair.get(`${other} ${one}`);
    if (one >= other || reverse === undefined) continue;
    const period = findOverlap([missed, reverse].map((side) => [...new Set(side.map((it) => it.write.completedAt))]));
    if (period === null || !areRivals([one, other], period, input)) continue;
    const served = input.operations.filter(
      ({ type, completedAt }) => type === 'ok' && completedAt >= period.from && completedAt <= period.to,
    );
    const sides = [one, other].map((node) => ({ node, own: served.filter((it) => it.node === node) }));
    if (sides.some(({ own }, index) => showsAny(own, sides[1 - index]?.own ?? []))) continue;
    return { ...period, sides: sides.map(({ node, own }) => ({ node, writes: own.filter(hasWritten).length })) };
  }
  return undefined;
}

/** Returns the period in which both nodes acknowledged such writes, given the times of each node's writes. */
function findOverlap(sides: readonly (readonly number[])[]): Interval | null {
  const sorted = sides.map((times) => times.toSorted((one, other) => one - other));
  const from = Math.max(...sorted.map(([first = Infinity]) => first));
  const to = Math.min(...sorted.map((times) => times.at(-1) ?? -Infinity));
  const isKept = sorted.every((times) => times.filter((at) => at >= from && at <= to).length >= minMissedWrites);
  return isKept ? { from, to } : null;
}

/** Whether both nodes led one group at some time of the period. A node without a status keeps its last role. */
function areRivals(nodes: readonly string[], { from, to }: Interval, { leaders }: SplitBrainInput): boolean {
  return [...rolesByGroup(leaders).values()].some((all) => {
    const roles = all.filter(
      ({ node, role, at }) => nodes.includes(node) && !unknownRoles.has(role) && at <= to + detectionDelay,
    );
    const leads = (node: string, time: number): boolean =>
      roles.findLast((one) => one.node === node && one.at <= time)?.leads === true;
    const times = [from, ...roles.flatMap(({ at }) => (at > from ? at : []))];
    return times.some((time) => nodes.every((node) => leads(node, time)));
  });
}

/** Whether any of `reads` returned a value that one of `writes` wrote. A deleted key shows no particular write. */
function showsAny(reads: readonly Operation[], writes: readonly Operation[]): boolean {
  const written = new Set(writes.filter(hasWritten).map((write) => `${valueId(write.key)} ${valueWritten(write)}`));
  return reads.some((read) =>
    valuesRead(read).some((value) => value !== valueId(null) && written.has(`${valueId(read.key)} ${value}`)),
  );
}
