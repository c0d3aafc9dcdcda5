/**
 * Identifies the failure of a run, so that other runs can be tested for the same kind of failure. Keys, nodes, values
 * and times are ignored, because they change when a run is repeated or made smaller.
 */
import { UsageError } from '../../core/errors.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { modelNoun } from '../../report/labels.ts';
import { listFailingEvents } from '../../report/notices.ts';
import type { FindingReport, ModelReport, RunReport } from '../../report/run-report.ts';
import { type FindingIdentity, toIdentity, isSameWhenShrunk } from '../../run/facts/failure-identity.ts';

/** Plain data, so that it can be sent to a worker thread. */
export type Failure =
  /**
   * A violation of an enforced claim. `hasFalseSuspicion` is set if both hold:
   * - A live node was presumed dead, which breaks the system's assumptions.
   * - `--claim` enforced the model anyway.
   *
   * Two violations count as different failures if only one has this flag.
   */
  | { readonly kind: 'violation'; readonly model: string; readonly hasFalseSuspicion?: true }
  | { readonly kind: 'divergence' }
  | { readonly kind: 'stall' }
  /** `System.atRest` did not hold in time. */
  | { readonly kind: 'unsettled' }
  /** Fewer calls succeeded than `--availability` requires. */
  | { readonly kind: 'unavailability' }
  /** Any other finding: an exception, an exit, a message storm or a failed client. */
  | ({ readonly kind: 'crash' } & FindingIdentity);

/** The parts of a `RunReport` that determine its failures. */
export interface Verdicts extends Pick<RunReport, 'falseSuspicions'> {
  readonly models: readonly Pick<ModelReport, 'model' | 'judged' | 'valid'>[];
  readonly findings: readonly FindingReport[];
}

/** Returns the strongest violated claim, or else the earliest finding. Returns null if the run did not fail. */
export const findFailure = (report: Verdicts): Failure | null => listFailures(report)[0] ?? null;

/** Whether the report shows this kind of failure. It may show others too. */
export const showsFailure = (report: Verdicts, failure: Failure): boolean =>
  listFailures(report).some((found) => isSameFailure(found, failure));

/** Whether the failure is a message storm, or an endless loop or allocation. */
export const isLoop = (failure: Failure): boolean =>
  failure.kind === 'crash' && ['storm', 'runaway'].includes(failure.finding);

/**
 * Returns a name that stays the same across builds, such as `stall` or `linearizable`. A crash's name includes its
 * message.
 */
export function nameFailure(failure: Failure): string {
  if (failure.kind === 'crash') return `${failure.finding} ${failure.message}`.trim();
  return failure.kind === 'violation' ? failure.model : failure.kind;
}

export const nameFailures = (report: Verdicts): readonly string[] => listFailures(report).map(nameFailure);

/** Returns a noun phrase, such as `a violation of linearizability`. */
export function describeFailure(failure: Failure): string {
  if (failure.kind === 'violation') return `a violation of ${modelNoun(failure.model)}`;
  if (failure.kind === 'unavailability') return 'a missed availability target';
  if (failure.kind === 'unsettled') return 'a cluster that does not stabilize';
  if (failure.kind !== 'crash') return failure.kind === 'stall' ? 'a stall' : 'diverged replicas';
  const noun = findingNouns.get(failure.finding) ?? 'a crash';
  return failure.location === null ? noun : `${noun} at ${failure.location}`;
}

/**
 * Rejects a failure that cannot be shrunk.
 * @throws UsageError if the run missed an availability target below 100%. Shrinking removes calls, which changes the
 * fraction that succeeds.
 */
export function requireShrinkable(failure: Failure, { availability = 1 }: Pick<RunPlan, 'availability'>): void {
  if (failure.kind === 'unavailability' && availability < 1)
    throw new UsageError(
      `A run that misses --availability ${availability} cannot be shrunk, because removing calls changes the fraction that succeeds. To see why a call fails, use --availability total.`,
    );
}

const findingNouns: ReadonlyMap<string, string> = new Map([
  ...listFailingEvents(),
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

const listFailures = ({ models, findings, falseSuspicions }: Verdicts): readonly Failure[] => [
  ...models.flatMap(({ model, judged, valid }): Failure[] =>
    judged && valid === false
      ? [{ kind: 'violation', model, ...(falseSuspicions === undefined ? {} : { hasFalseSuspicion: true }) }]
      : [],
  ),
  ...findings.toSorted((one, other) => one.at - other.at).map(classifyFinding),
];

function classifyFinding(finding: Verdicts['findings'][number]): Failure {
  if (finding.kind === 'divergence' || finding.kind === 'unsettled') return { kind: finding.kind };
  if (finding.kind === 'availability') return { kind: 'unavailability' };
  return finding.kind === 'liveness' ? { kind: 'stall' } : { kind: 'crash', ...toIdentity(finding) };
}

function isSameFailure(one: Failure, other: Failure): boolean {
  if (one.kind === 'violation' && other.kind === 'violation')
    return one.model === other.model && one.hasFalseSuspicion === other.hasFalseSuspicion;
  if (one.kind !== 'crash' || other.kind !== 'crash') return one.kind === other.kind;
  return isSameWhenShrunk(one, other);
}
