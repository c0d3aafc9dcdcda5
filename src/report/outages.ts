/** How outages compare, for the code that measures them and the code that words them. */
import type { Interval } from './incident.ts';
import type { Outage } from './run-report.ts';

export const lengthOf = (outage: Interval | undefined): number => (outage === undefined ? 0 : outage.to - outage.from);

export const overlap = (one: Interval | undefined, other: Interval | undefined): boolean =>
  one !== undefined && other !== undefined && one.from < other.to && other.from < one.to;

/** An outage is nearly as long as another if it has at least this fraction of its length. */
export const nearly = 0.8;

/**
 * Ranks an outage. Fewer calls have longer gaps between their successes, so one event also shows as slightly longer
 * outages of the writes and of each group. Those rank first only if the wider outage is not nearly as long.
 */
export const weightOf = (outage: Outage | undefined): number =>
  lengthOf(outage) * (outage?.onlyWrites ? nearly : 1) * (outage?.group === undefined ? 1 : nearly);

/** Whether `other` adds nothing to `known`, because it overlaps it, and concerns no further group. */
export const isSameOutage = (known: Outage, other: Outage): boolean =>
  overlap(known, other) && (known.group === undefined || known.group === other.group);

/** Returns the time until which a fault counts as active at an outage's start. The last success may precede the fault. */
export const startOf = (outage: Interval): number => outage.from + Math.min(1e9, lengthOf(outage) / 4);
