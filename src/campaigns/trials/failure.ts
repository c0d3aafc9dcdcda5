/** Describes the failure that shrinking or a replay looks for, and says which kinds of failure need special treatment. */
import { UsageError } from '../../core/errors.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { modelNoun } from '../../report/labels.ts';
import { listFailingEvents } from '../../report/notices.ts';
import type { RunReport } from '../../report/run-report.ts';
import { identifyFinding } from '../../run/facts/failure-identity.ts';
import { type FailureId, describeSymptom, matches } from '../../report/failure-id.ts';

const isFinding = (failure: FailureId, ...kinds: readonly string[]): boolean =>
  failure.kind === 'finding' && kinds.includes(failure.finding);

export const isStall = (failure: FailureId): boolean => isFinding(failure, 'liveness');

/** Whether the failure is a message storm, or an endless loop or allocation. */
export const isLoop = (failure: FailureId): boolean => isFinding(failure, 'storm', 'runaway');

/** Whether the failure is an event at one moment, such as a crash. The other findings come from checks with a deadline. */
export const isEvent = (failure: FailureId): boolean =>
  failure.kind === 'finding' && !isFinding(failure, 'liveness', 'divergence', 'unsettled', 'availability');

/** Returns a noun phrase, such as `a violation of linearizability`. */
export function describeFailure(failure: FailureId): string {
  if (failure.kind === 'violation') return `a violation of ${modelNoun(failure.claim)}`;
  if (failure.kind === 'case') return describeSymptom(failure);
  const noun = findingNouns.get(failure.finding) ?? 'a crash';
  return failure.location === undefined || !isEvent(failure) ? noun : `${noun} at ${failure.location}`;
}

/** Returns the time of the first finding that is this failure, or Infinity if the report has none. */
export const findEventTime = ({ findings }: Pick<RunReport, 'findings'>, failure: FailureId): number =>
  Math.min(...findings.filter((one) => matches(identifyFinding(one), failure, 'kind')).map(({ at }) => at));

/**
 * Rejects a failure that cannot be shrunk.
 * @throws UsageError if the run missed an availability target below 100%. Shrinking removes calls, which changes the
 * fraction that succeeds.
 */
export function requireShrinkable(failure: FailureId, { availability = 1 }: Pick<RunPlan, 'availability'>): void {
  if (isFinding(failure, 'availability') && availability < 1)
    throw new UsageError(
      `A run that misses --availability ${availability} cannot be shrunk, because removing calls changes the fraction that succeeds. To see why a call fails, use --availability total.`,
    );
}

const findingNouns: ReadonlyMap<string, string> = new Map([
  ...listFailingEvents(),
  ['liveness', 'a stall'],
  ['divergence', 'diverged replicas'],
  ['unsettled', 'a cluster that does not stabilize'],
  ['availability', 'a missed availability target'],
  ['exit', 'an unexpected exit'],
  ['assertion', 'a failed assertion'],
  ['protocol', 'a protocol violation'],
  ['storm', 'a message storm'],
  ['runaway', 'an endless loop or allocation'],
  ['client', 'a client failure'],
  ['no-restart', 'a node that does not start again'],
  ['unreadable', 'unreadable data'],
  ['status', 'inconsistent terms or leaders'],
]);
