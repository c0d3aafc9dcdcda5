/**
 * Requires that the cluster kept serving throughout the main phase. The other coverage checks only count successes, so
 * a system that stops after a few seconds could pass them all. A success on any node counts, because followers may
 * refuse calls.
 */
import { type HistoryEvent, type Operation, effectsOf } from 'knossos-ts';
import { formatElapsed } from '../../core/time-format.ts';
import { formatCount } from '../../core/format.ts';
import { seconds } from '../../core/time.ts';
import { isAdminCall } from './admin-coverage.ts';
import { type Coverage, unmet } from './coverage-item.ts';
import type { LoggedFault } from './fault-log.ts';
import { quoteCommonError } from './operation-errors.ts';
import type { Span } from './spans.ts';

export interface OutageInput {
  readonly events: readonly HistoryEvent[];
  readonly operations: readonly Operation[];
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

/**
 * The minimum number of consecutive failures in an outage. Fewer can occur by chance, for example if all calls reach
 * followers.
 */
const minFailures = 20;

/**
 * Clients that hang until their timeouts make too few calls to reach `minFailures`. So `minCalls` failures that each
 * took at least `minLatency` also count as an outage.
 */
const hanging = { minCalls: 3, minLatency: seconds(1) };

export function checkOutages(input: OutageInput): Coverage {
  const name = 'kept serving';
  const { main, keepsMajority } = input;
  // An admin call that hangs is a symptom of an outage, so only one that succeeds can explain it.
  const faults = input.faults.filter((fault) => fault.proof.held || !isAdminCall(fault));
  const lengthOf = (outage: Outage): number => (keepsMajority ? outage.to - outage.from : timeWithout(faults, outage));
  const outage = findOutages(input).find((one) => {
    const isShown = one.failed.length >= minFailures || (!keepsMajority && hasHung(one, lengthOf(one)));
    return isShown && lengthOf(one) >= maxLength(one, input);
  });
  if (outage === undefined) return { name, met: true, text: 'The cluster had no long outage that no fault explains.' };
  const functions = [...new Set(outage.failed.map(({ f }) => f))].toSorted().join(' or ');
  const until = outage.to === main.to ? `the end at ${formatElapsed(main.to)}` : formatElapsed(outage.to);
  const although = keepsMajority
    ? 'the faults left a majority working'
    : `no fault was active for ${formatElapsed(lengthOf(outage))} of that time`;
  const text =
    `No ${functions} succeeded from ${formatElapsed(outage.from)} until ${until}, although ${although}; ` +
    `${formatCount(outage.failed.length)} calls failed.`;
  return unmet(name, text, ...quoteCommonError(outage.failed, input.events));
}

/**
 * Whether the calls of an outage hung. The outage's `length` must exceed the longest latency, because a call that a
 * fault has blocked may keep its client waiting even after the fault has healed.
 */
function hasHung({ failed }: Outage, length: number): boolean {
  const latencies = failed.map(({ invokedAt, completedAt }) => completedAt - invokedAt);
  const slow = latencies.filter((latency) => latency >= hanging.minLatency);
  return slow.length >= hanging.minCalls && length >= Math.max(...slow) + hanging.minLatency;
}

/**
 * Returns the longest tolerated length of an outage. In a short run, the limit is lower if the outage lasted until the
 * end of the main phase, because nothing then shows that the cluster could recover.
 */
function maxLength(outage: Outage, { main, keepsMajority, recovery }: OutageInput): number {
  const total = main.to - main.from;
  const hasEnded = outage.to < main.to;
  if (keepsMajority) return hasEnded ? Infinity : total / 2;
  return hasEnded ? Math.max(recovery, total / 10) : Math.min(recovery, total / 4);
}

function findOutages({ operations, main }: OutageInput): readonly Outage[] {
  const outages: Outage[] = [];
  const reads = { from: main.from, failed: [] as Operation[] };
  const writes = { from: main.from, failed: [] as Operation[] };
  const close = (open: typeof reads, to: number): void => {
    if (open.failed.length >= hanging.minCalls) outages.push({ ...open, to });
    open.from = Math.max(open.from, to);
    if (open.failed.length > 0) open.failed = [];
  };
  for (const operation of operations) {
    const { type, invokedAt, completedAt } = operation;
    if (invokedAt >= main.to) break;
    const open = effectsOf(operation).readOnly ? reads : writes;
    // A call that succeeds after the final healing also shows a recovery.
    if (type === 'ok') close(open, Math.min(completedAt, main.to - 1));
    else if (invokedAt >= open.from) open.failed.push(operation);
  }
  close(writes, main.to);
  close(reads, main.to);
  return outages;
}

/** Returns the time within `span` in which none of the faults, which are sorted by their start, was active. */
function timeWithout(faults: readonly LoggedFault[], span: Span): number {
  let [free, since] = [0, span.from];
  for (const { begunAt, endedAt } of faults) {
    if (begunAt >= span.to) break;
    free += Math.max(0, begunAt - since);
    since = Math.max(since, endedAt ?? Infinity);
  }
  return free + Math.max(0, span.to - since);
}
