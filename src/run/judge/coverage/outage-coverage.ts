/**
 * Requires that the cluster kept serving throughout the main phase. The other coverage checks only count successes, so
 * a system that stops after a few seconds could pass them all. A success on any node counts, because followers may
 * refuse calls. Each replication group must keep serving too.
 */
import { type HistoryEvent, type Operation, effectsOf } from 'knossos-ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { formatCount } from '../../../core/format.ts';
import { isAdminCall } from './admin-coverage.ts';
import { type Coverage, unmet } from './coverage-item.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { quoteCommonError } from '../../facts/operation-errors.ts';
import { callsIn, evidence, haveHung, listGaps } from '../../facts/outages.ts';
import type { Span } from '../../facts/spans.ts';

export interface OutageInput {
  readonly events: readonly HistoryEvent[];
  readonly operations: readonly Operation[];
  /** The calls of each replication group. Default: none. */
  readonly groups?: ReadonlyMap<string, readonly Operation[]>;
  readonly faults: readonly LoggedFault[];
  /** The main phase, in nanoseconds. */
  readonly main: Span;
  /** Whether the faults always left a working majority. If so, they do not excuse an outage. */
  readonly keepsMajority: boolean;
  /** The time that the cluster gets to recover, in nanoseconds. */
  readonly recovery: number;
}

/** A period in which all reads failed, or in which all calls other than reads failed. */
interface Outage extends Span {
  readonly failed: readonly Operation[];
}

const name = 'kept serving';

export function checkOutages(input: OutageInput): Coverage {
  // A single replication group, such as a shard, may always be unavailable during a fault, because it can lose its
  // majority while the whole cluster keeps one.
  const groups = [...(input.groups ?? [])].map(([group, operations]) =>
    checkCalls({ ...input, operations, keepsMajority: false }, group),
  );
  const text = 'The cluster had no long outage that no fault explains.';
  return checkCalls(input) ?? groups.find((one) => one !== undefined) ?? { name, met: true, text };
}

/**
 * Returns an unmet coverage requirement if an outage lasted too long. If `group` is set, `input` has only the calls to
 * that replication group.
 */
function checkCalls(input: OutageInput, group?: string): Coverage | undefined {
  const { main, keepsMajority } = input;
  // Do not let a failed admin call excuse an outage, because the outage may have caused the call to fail.
  const faults = input.faults.filter((fault) => fault.proof.held || !isAdminCall(fault));
  const lengthOf = (outage: Outage): number => (keepsMajority ? outage.to - outage.from : timeWithout(faults, outage));
  const outage = findOutages(input, group !== undefined).find((one) => {
    const isShown = one.failed.length >= evidence.minFailures || (!keepsMajority && hasHung(one, lengthOf(one)));
    return isShown && lengthOf(one) >= maxLength(one, input);
  });
  if (outage === undefined) return undefined;
  const functions = [...new Set(outage.failed.map(({ f }) => f))].toSorted().join(' or ');
  const until = outage.to === main.to ? `the end at ${formatElapsed(main.to)}` : formatElapsed(outage.to);
  const although = keepsMajority
    ? 'the faults left a majority working'
    : `no fault was active for ${formatElapsed(lengthOf(outage))} of that time`;
  const text =
    `No ${functions} succeeded${group === undefined ? '' : ` in ${group}`} from ${formatElapsed(outage.from)} until ${until}, although ${although}; ` +
    `${formatCount(outage.failed.length)} calls failed.`;
  return unmet(name, text, ...quoteCommonError(outage.failed, input.events));
}

/**
 * Whether the calls hung during an outage. The outage must have lasted longer than its slowest call. A single slow call
 * is not enough, because a call that was blocked by a fault may stay blocked after the fault has healed.
 */
function hasHung({ failed }: Outage, length: number): boolean {
  const latencies = failed.map(({ invokedAt, completedAt }) => completedAt - invokedAt);
  return haveHung(failed) && length >= Math.max(...latencies) + evidence.minLatency;
}

/**
 * Returns the longest tolerated length of an outage. The limit may be lower for an outage that lasts until the end of
 * the main phase, because the cluster has not shown that it can recover.
 */
function maxLength(outage: Span, { main, keepsMajority, recovery }: OutageInput): number {
  const total = main.to - main.from;
  const hasEnded = outage.to < main.to;
  if (keepsMajority) return hasEnded ? Infinity : total / 2;
  return hasEnded ? Math.max(recovery, total / 10) : Math.min(recovery, total / 4);
}

/**
 * Returns the outages of the main phase that may be too long, sorted by their end. An outage of the cluster lasts from
 * one success to the next. An outage of a group excludes idle time, because the workload may have used none of the
 * group's keys then.
 */
function findOutages(input: OutageInput, isGroup: boolean): readonly Outage[] {
  const { operations, main } = input;
  const outages = [false, true].flatMap((readOnly) => {
    const calls = operations.filter((one) => one.invokedAt < main.to && effectsOf(one).readOnly === readOnly);
    const found: Outage[] = [];
    for (const gap of listGaps(calls, { isGroup })) {
      const [from, to] = isGroup ? [gap.from, gap.to] : [gap.since, gap.until];
      // `maxLength` treats an outage that reaches `main.to` as unrecovered. If a later call succeeded, the cluster did
      // recover, so end the span at least 1 ns before `main.to`.
      const span = { from: Math.max(from, main.from), to: Math.min(to, main.to - (gap.until < Infinity ? 1 : 0)) };
      if (span.to - span.from >= maxLength(span, input))
        found.push({ ...span, failed: callsIn(calls, span).filter(({ type }) => type !== 'ok') });
    }
    return found;
  });
  return outages.toSorted((one, other) => one.to - other.to);
}

/** Returns the total fault-free time within `span`. `faults` must be sorted by start time. */
function timeWithout(faults: readonly LoggedFault[], span: Span): number {
  let free = 0;
  let since = span.from;
  for (const { begunAt, endedAt } of faults) {
    if (begunAt >= span.to) break;
    free += Math.max(0, begunAt - since);
    since = Math.max(since, endedAt ?? Infinity);
  }
  return free + Math.max(0, span.to - since);
}
