/** Advises how to give an inconclusive run of a store more time, unless more time would not help. */
import type { Operation } from 'knossos-ts';
import { isErrorLine } from '../../../core/logs/log-message.ts';
import { inSeconds, nanoseconds } from '../../../core/time.ts';
import {
  deadlinesOf,
  maxCallTimeout,
  maxFailoverWait,
  maxRecovery,
  roundTime,
} from '../../../protocol/store-timing.ts';
import type { Statement, VerdictReason } from '../../../report/reasons.ts';
import type { CoverageItem } from '../../../report/run-report.ts';
import { findMark, findTiming } from '../../facts/measured-timing.ts';
import { repeatCommand } from '../../plan/command.ts';
import { type RunPlan, type Test, durationLimits } from '../../plan/plan.ts';
import { withTiming } from '../../plan/timing.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { type LoggedFault, faultLog } from '../../facts/fault-log.ts';
import { finalReadsItem } from '../coverage/coverage-item.ts';
import type { Verdict } from './outcome.ts';

interface Inconclusive {
  readonly test: Test;
  readonly program: string;
  readonly customResultsFolder?: string | undefined;
  readonly coverage: readonly CoverageItem[];
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  /** Whether a node exited by itself, or refused to start again. Default: false. */
  readonly hasDeadNode?: boolean;
}

/** If a store's run was inconclusive, suggests a command for a rerun, usually one that gives the store more time. */
export function adviseMoreTime(outcome: Verdict, run: Inconclusive): Verdict {
  const { test, program, customResultsFolder, coverage, marks } = run;
  const unmet = coverage.filter(({ met }) => !met);
  // More time would not help if the run was cut short, or if a fault had no effect.
  const hasOtherCause = unmet.some(({ name }) => name === 'whole run' || name === 'faults proven');
  if (outcome.exitCode !== 2 || hasOtherCause || findMark(marks) === undefined || test.plan.pattern.kind === 'script')
    return outcome;
  const sparing = planWithMajority(run);
  const plan = sparing ?? planMoreTime(run, unmet);
  if (plan === null || (sparing === null && (run.hasDeadNode === true || staysDown(outcome, plan, marks))))
    return outcome;
  const command = repeatCommand({ ...test, plan }, program, customResultsFolder);
  const rerun = { kind: 'rerun', change: sparing === null ? 'more-time' : 'minority-kills', command } as const;
  const { reasons } = outcome;
  return {
    ...outcome,
    reasons: reasons.toSpliced(
      reasons.findLastIndex(({ kind }) => kind === 'coverage' || kind === 'unserving-nodes') + 1,
      0,
      rerun,
    ),
  };
}

/**
 * Whether a node that failed to recover would also stay down in a rerun with `plan`. True in either case:
 * - The time since the node's last fault ended already exceeds the recovery deadline of `plan`.
 * - The node's log keeps repeating an error, as in a crash loop inside a container.
 */
function staysDown({ reasons }: Verdict, { timing = {} }: RunPlan, marks: readonly MarkEvent[]): boolean {
  const { nodes = [], log } = reasons.find((reason) => reason.kind === 'unserving-nodes') ?? {};
  const faults = faultLog(marks);
  const hasWaited = ({ name }: { readonly name: string }): boolean => {
    const own = faults.filter(({ begin }) => begin.nodes.includes(name));
    const ends = (own.length > 0 ? own : faults).map(({ endedAt }) => endedAt ?? Infinity);
    return ends.length > 0 && (marks.at(-1)?.at ?? 0) - Math.max(...ends) > deadlinesOf(timing).recovery;
  };
  return nodes.some(hasWaited) || (log?.kind === 'repeated' && isErrorLine(log.text));
}

const advisesTiming = ({ advice = [] }: Statement): boolean => advice.some(({ flag }) => flag !== undefined);

/** Removes the advice to change the load or the timing, such as "make the faults longer". */
export const withoutTimingAdvice = <One extends Statement>(one: One): One =>
  advisesTiming(one) ? { ...one, advice: one.advice?.filter(({ flag }) => flag === undefined) } : one;

/**
 * Adjusts the verdict of a run in which a node stayed down. Timing advice is removed, because more time would not bring
 * the node back. In a failed run, each reason with such advice is dropped entirely, to keep the focus on the failure.
 */
export const withLostNode = (verdict: Verdict): Verdict => ({
  ...verdict,
  reasons: verdict.reasons.flatMap((reason): readonly VerdictReason[] => {
    if (reason.kind !== 'coverage' && reason.kind !== 'remark') return [reason];
    return verdict.exitCode === 1 && advisesTiming(reason) ? [] : [withoutTimingAdvice(reason)];
  }),
});

/**
 * Returns a plan that kills only a minority of the nodes. Returns null unless all of these hold:
 * - The run killed and restarted a majority.
 * - The store never served again.
 * - The run continued for longer than `maxFailoverWait` after the restart.
 */
function planWithMajority({ test: { plan }, operations, marks }: Inconclusive): RunPlan | null {
  const servedAt = operations.findLast(({ type }) => type === 'ok')?.invokedAt ?? Infinity;
  const isFatal = ({ begin, endedAt }: LoggedFault): boolean =>
    begin.fault.kind === 'kill' &&
    2 * begin.nodes.length > plan.nodes.length &&
    endedAt !== null &&
    servedAt < endedAt &&
    (marks.at(-1)?.at ?? 0) - endedAt > maxFailoverWait;
  if (plan.nodes.length < 3 || !plan.nemeses.includes('kill') || !faultLog(marks).some(isFatal)) return null;
  return { ...plan, nemeses: plan.nemeses.flatMap((name) => (name === 'kill' ? ['kill:one', 'kill:minority'] : name)) };
}

/**
 * The names of the coverage requirements that more time may help to meet. `recoveryItems` may be unmet because the
 * store recovered slowly, and `lengthItems` because the run was too short.
 */
const recoveryItems = ['every phase', finalReadsItem, 'kept serving', 'served during faults'];
const lengthItems = ['faults happened', 'targets hit', 'cas swapped', 'reads observed writes', 'writes during shifts'];

/** Returns a plan with longer timeouts, recovery time or time limit. Returns null if more time would not help. */
function planMoreTime({ test, operations, marks }: Inconclusive, unmet: readonly CoverageItem[]): RunPlan | null {
  const timing = findTiming(test, marks);
  const used = withTiming(test, timing);
  const { recovery } = deadlinesOf(timing);
  const lacksRecovery = unmet.some(({ name }) => recoveryItems.includes(name));
  const lacksLength = unmet.some(({ name, f }) => lengthItems.includes(name) || f !== undefined);
  if (!lacksRecovery && !lacksLength) return null;
  const firstFault = marks.find(({ mark }) => mark.mark === 'begin')?.at ?? Infinity;
  const opening = operations.filter(({ invokedAt }) => invokedAt + used.attemptTimeout < firstFault);
  const timeouts = opening.filter(({ invokedAt, completedAt }) => completedAt - invokedAt >= used.attemptTimeout);
  if (2 * timeouts.length > opening.length) {
    const attemptTimeout = roundTime(Math.max(maxCallTimeout, 3 * used.attemptTimeout));
    return { ...used, attemptTimeout, operationTimeout: nanoseconds(Math.max(attemptTimeout, used.operationTimeout)) };
  }
  if (!operations.some(({ type }) => type === 'ok')) return null;
  if (lacksRecovery && firstFault < Infinity)
    return recovery < maxRecovery ? withTiming(test, { ...timing, restart: roundTime(recovery) }) : null;
  const timeLimit = 2 * Math.max(used.timeLimit, findMark(marks)?.timeLimit ?? 0);
  return lacksLength && inSeconds(nanoseconds(timeLimit)) <= durationLimits['time-limit'][1]
    ? { ...used, timeLimit: roundTime(timeLimit) }
    : null;
}
