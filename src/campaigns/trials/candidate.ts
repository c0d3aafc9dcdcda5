/**
 * Tries a candidate of shrinking, which is a smaller version of a failing run. If the failure recurs, it returns what the
 * passes need to make further edits.
 */
import { type Operation, operationsIn, effectsOf } from 'knossos-ts';
import type { Unanswered } from '../../core/command-tally.ts';
import type { RoleChange } from '../../core/inspection.ts';
import type { Environment } from '../../environments/environment.ts';
import type { Workload } from '../../generators/workload.ts';
import type { CheckLimits } from '../../run/judge/models/model-reports.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import { type RunPlan, type Test, scriptIn } from '../../run/plan/plan.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { type Script, faultsIn } from '../../run/plan/script.ts';
import type { PlayedScenario } from '../../run/schedule/failovers/recording.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type MarkEvent, marksOf } from '../../run/history/marks.ts';
import { type Waits, withWaits } from './brief-calls.ts';
import { type Alignment, ElectionAlignment } from './election-alignment.ts';
import { findEventTime, isEvent, isStall } from './failure.ts';
import { measureWork } from './work.ts';
import { type Trial, runTrial, unsavedLimits } from '../trial.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { FailureId } from '../../report/failure-id.ts';

/** Plain data, so that it can be sent to a worker thread. */
export interface TrialRequest {
  /** A plan with a script, or with a seed. */
  readonly plan: RunPlan;
  readonly failure: FailureId;
  /** Set if the trial aligns the script's times and nodes with the elections of the run. */
  readonly alignment?: Alignment | undefined;
  /** The trial is aborted if it exceeds this number of steps per virtual second. */
  readonly stormLimit?: number | undefined;
  /** Shorter timeouts for the trial of a sequential script. */
  readonly waits?: Waits | undefined;
}

export interface TrialResult {
  readonly steps: number;
  /** The cost of the trial (see work.ts). */
  readonly work: number;
  /** Null if the run did not have the failure. */
  readonly failed: FailedTrial | null;
  /** The command of a sequential script that got no reply, if any. It is set even if the run did not fail. */
  readonly unanswered?: Unanswered | undefined;
  /** The CPU time that the store has used, sampled once a second. Only seeds/isolated-program.ts measures it. */
  readonly serverSeconds?: number;
}

export interface FailedTrial {
  /** The script as the run executed it. Unused choices are removed, and each action has its actual time. */
  readonly script: Script;
  /**
   * A version of `script` that moves the actions of later phases into the main phase. Null in either case:
   * - The plan already had a script.
   * - The failure needs a liveness phase.
   */
  readonly flatScript: Script | null;
  /** The hash of the trace. */
  readonly trace: string;
  /** When the failure was first visible. Null if it can only be seen at the end of the run. */
  readonly visibleAt: number | null;
  /** For a stall, when the recovery time started. */
  readonly settledAt?: number | undefined;
  /** How each call relates to the failure, in the order of the script. */
  readonly calls: readonly CallRole[];
  /** The indexes of the faults that did not take effect, in the order of injection. */
  readonly unconfirmed: readonly number[];
  readonly roles: readonly RoleChange[];
  /** The scenarios of `--fault-pattern failovers`. Empty for any other pattern, and for a script. */
  readonly scenarios: readonly PlayedScenario[];
  /** The failure as this run reported it. */
  readonly found: FailureId;
  /** For the workload `commands`, the object (such as a key or a table) that differed between two dumps of the data. */
  readonly object?: string | undefined;
}

/**
 * How a client's call relates to the failure:
 * - `evidence`: the call is part of the counterexample.
 * - `effect`: the call may have changed the state.
 * - `inert`: the call changed nothing, because it is a read or a refused write.
 */
export type CallRole = 'evidence' | 'effect' | 'inert';

export type TrialRunner = (request: TrialRequest) => Promise<TrialResult>;

/** Adds the verdict that `repeat` counts. For shrinking, any run without the failure counts as passed. */
export const withVerdict = (result: TrialResult): TrialResult & Pick<Trial, 'verdict'> => ({
  ...result,
  verdict: result.failed === null ? 'passed' : 'recurred',
});

/** The check limits of a trial. They are tight, because a candidate that takes long to check is no improvement. */
export const trialLimits: CheckLimits = { ...unsavedLimits, milliseconds: 10_000 };

export async function tryCandidate(
  request: TrialRequest,
  environment: Environment,
  catalogue: Catalogue,
  signal: AbortSignal = new AbortController().signal,
): Promise<TrialResult> {
  const start = performance.now();
  const { test, recorder } = prepare(request, environment, catalogue);
  const trial = await runTrial({ test, environment, recorder, signal, limits: trialLimits, expects: request.failure });
  const { report, found } = trial;
  const steps = report.trace?.events ?? 0;
  const work = report.trace === null ? (performance.now() - start) / 1000 : measureWork(test.system.kind, report);
  const cost = { steps, work, unanswered: report.commandTally?.unanswered };
  if (found === undefined || signal.aborted) return { ...cost, failed: null };
  const failed: FailedTrial = {
    ...(recorder === undefined ? describeSequence(request, trial) : describeRecording(request, trial, test, recorder)),
    found,
    trace: report.trace?.hash ?? '',
    unconfirmed: report.faults.flatMap(({ proof }, index) => (proof.held ? [] : [index])),
    object: report.commandTally?.object,
  };
  return { ...cost, failed };
}

/** A sequential script runs in any environment, and is not recorded. Any other plan is simulated and recorded. */
function prepare({ plan, alignment, waits }: TrialRequest, environment: Environment, catalogue: Catalogue) {
  const script = scriptIn(plan);
  if (script?.isSequential === true) {
    const brief = waits === undefined ? plan : withWaits(plan, waits);
    return { test: resolve(withOwnNemeses({ ...brief, stopsEarly: true }), catalogue), recorder: undefined };
  }
  const test =
    script === undefined
      ? resolveToRun(plan, { ...environment, reason: '' }, catalogue)
      : resolve({ ...plan, nemeses: ['none'] }, catalogue);
  const adapter = script && alignment && new ElectionAlignment(script, test.plan, alignment);
  return { test, recorder: new ScriptRecorder(test.plan, adapter) };
}

/**
 * Returns the plan with exactly the nemeses that its script uses. They must be listed, because real nodes get their own
 * namespaces and disks only if one of the plan's nemeses needs them.
 */
export function withOwnNemeses(plan: RunPlan): RunPlan {
  const nemeses = new Set(faultsIn(scriptIn(plan) as Script).map(({ nemesis }) => nemesis));
  return { ...plan, nemeses: nemeses.size === 0 ? ['none'] : [...nemeses] };
}

type Steps = Omit<FailedTrial, 'found' | 'trace' | 'unconfirmed' | 'object'>;

/** Returns the script without the actions that had not started when the failure showed. */
function describeSequence({ plan, failure }: TrialRequest, { report, history }: FinishedRun): Steps {
  const script = scriptIn(plan) as Script;
  const until = findFailureEnd(report, failure);
  const left = {
    call: history.filter(({ type, time }) => type === 'invoke' && time < until).length,
    inject: report.faults.filter(({ begunAt }) => begunAt < until).length,
    heal: Infinity,
  };
  const end = script.actions.findIndex(({ type }) => left[type]-- === 0);
  const actions = end < 0 ? script.actions : script.actions.slice(0, end);
  return {
    script: { ...script, actions, end: { at: actions.at(-1)?.at ?? script.end.at } },
    flatScript: null,
    visibleAt: Math.min(until, history.at(-1)?.time ?? 0),
    calls: [],
    roles: [],
    scenarios: [],
  };
}

function describeRecording(
  { plan, failure }: TrialRequest,
  { report, history }: FinishedRun,
  { workload }: Test,
  recorder: ScriptRecorder,
): Steps {
  const evidence = findEvidence(report, failure);
  const offending = new Set(evidence.operations.map(({ id }) => id));
  const needsLivenessPhase = isStall(failure) && plan.stallTime !== undefined;
  // Only the final reads tell a lost write from a stale read.
  const needsFinalReads = evidence.at === null || (failure.kind === 'violation' && failure.changesData === true);
  return {
    script: recorder.script(),
    flatScript:
      plan.pattern.kind !== 'script' && !needsLivenessPhase
        ? recorder.flatScript(needsFinalReads ? 'recover' : 'stop')
        : null,
    visibleAt: evidence.at,
    settledAt: needsLivenessPhase ? findSettling(marksOf(history)) : undefined,
    calls: operationsIn(history).map((operation) =>
      offending.has(operation.id) ? 'evidence' : roleOf(operation, workload),
    ),
    roles: recorder.roles,
    scenarios: recorder.scenarios,
  };
}

/**
 * Returns the time at which a violation became visible, so that later steps can be cut from the script. Returns
 * Infinity for other failures, because a crash may be noticed late.
 */
export const findFailureEnd = (report: RunReport, failure: FailureId): number =>
  (failure.kind === 'violation' ? findEvidence(report, failure).at : null) ?? Infinity;

/** Returns the time of the last change of faults or phases before the stall was reported. */
function findSettling(marks: readonly MarkEvent[]): number | undefined {
  const stall = marks.findIndex(({ mark }) => mark.mark === 'finding' && mark.kind === 'liveness');
  return marks.slice(0, stall).findLast(({ mark }) => ['phase', 'begun', 'ended'].includes(mark.mark))?.at;
}

function roleOf(operation: Operation, { updates = [] }: Workload): CallRole {
  const { refused, attempts } = effectsOf(operation);
  const isUpdate = updates.includes(operation.f) || attempts.length > 0;
  return operation.type === 'fail' || refused || !isUpdate ? 'inert' : 'effect';
}

/** Returns the earliest counterexample or crash, and the time at which the failure became visible. */
function findEvidence(
  { models, findings }: RunReport,
  failure: FailureId,
): { readonly operations: readonly Operation[]; readonly at: number | null } {
  if (isEvent(failure)) return { operations: [], at: findEventTime({ findings }, failure) };
  const violated = models.find(({ model }) => failure.kind === 'violation' && model === failure.claim);
  if (violated === undefined) return { operations: [], at: null };
  const { operations = [] } = violated.counterexamples[0] ?? violated.refutation ?? {};
  if (violated.model === 'eventual' || violated.refutation?.needsFinalPhase === true) return { operations, at: null };
  const completed = operations.filter(({ type }) => type !== 'info').map(({ completedAt }) => completedAt);
  return { operations, at: completed.length === 0 ? Infinity : Math.max(...completed) };
}
