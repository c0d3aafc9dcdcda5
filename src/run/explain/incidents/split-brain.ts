/**
 * Recognizes a split brain: two nodes of one group both report that they lead, and each keeps acknowledging writes that
 * reads on the other node miss. This definition excludes three harmless cases:
 *
 * - One node forwards requests to the other. Its reads then return the other node's writes.
 * - The nodes lead two different shards. They serve different keys, so neither misses a write.
 * - One node hands leadership over to the other. The old leader's last write then precedes the new leader's first.
 */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { type Interval, type RoleChange, type SplitBrain, rolesByGroup } from '../../../report/incident.ts';
import { hasWritten } from '../../facts/writes.ts';
import { unknownRoles } from '../../facts/timeline.ts';
import { valueId } from '../../facts/value-id.ts';
import { detectionDelay } from './context.ts';
import { type MissedWrite, valueWritten, valuesRead } from '../../facts/stale-reads.ts';

export interface SplitBrainInput {
  readonly operations: readonly Operation[];
  /** The role changes that show which nodes led, sorted by time. */
  readonly leaders: readonly RoleChange[];
}

/** Each node must have missed at least this many writes of the other. A single write may just have been in flight. */
const minMissedWrites = 2;

/** Returns the split brain that `stale` shows, if any. `stale` holds the stale reads during and after one fault. */
export function findSplitBrain(stale: readonly MissedWrite[], input: SplitBrainInput): SplitBrain | undefined {
  const byPair = groupBy(stale, ({ write, read }) => `${write.node} ${read.node}`);
  for (const missed of byPair.values()) {
    const [{ write, read }] = missed;
    const one = write.node ?? '';
    const other = read.node ?? '';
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

/**
 * Returns the period in which both nodes acknowledged writes that the other missed. `sides` holds the times of these
 * writes for each node. Returns null if either node has fewer than `minMissedWrites` of them in the period.
 */
function findOverlap(sides: readonly (readonly number[])[]): Interval | null {
  const sorted = sides.map((times) => times.toSorted((one, other) => one - other));
  const from = Math.max(...sorted.map(([first = Infinity]) => first));
  const to = Math.min(...sorted.map((times) => times.at(-1) ?? -Infinity));
  const isKept = sorted.every((times) => times.filter((at) => at >= from && at <= to).length >= minMissedWrites);
  return isKept ? { from, to } : null;
}

/**
 * Whether both nodes led the same group at the same moment of the period. While a node reports no status, it counts as
 * having its last known role.
 */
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

/**
 * Whether any of `reads` returned a value that one of `writes` wrote. A read of null does not count, because it cannot
 * be traced to a particular write.
 */
function showsAny(reads: readonly Operation[], writes: readonly Operation[]): boolean {
  const written = new Set(writes.filter(hasWritten).map((write) => `${valueId(write.key)} ${valueWritten(write)}`));
  return reads.some((read) =>
    valuesRead(read).some((value) => value !== valueId(null) && written.has(`${valueId(read.key)} ${value}`)),
  );
}
