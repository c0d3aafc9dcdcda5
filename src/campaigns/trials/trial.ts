/**
 * Runs one trial of shrinking: it simulates a smaller version of a failing run, and reports whether the failure still
 * occurs.
 */
import { type Operation, operationsIn, effectsOf } from 'knossos-ts';
import type { Unanswered } from '../../core/command-tally.ts';
import type { RoleChange } from '../../core/inspection.ts';
import type { NodeWarning } from '../../core/observed/node-warnings.ts';
import type { Environment } from '../../environments/environment.ts';
import type { Workload } from '../../generators/workload.ts';
import { findAnomaly } from '../../run/explain/explain-run.ts';
import { type CheckLimits, defaultCheckLimits } from '../../run/judge/models/model-reports.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { run } from '../../run/run.ts';
import type { RunSettings } from '../../run/settings.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import type { Script } from '../../run/plan/script.ts';
import type { PlayedScenario } from '../../run/schedule/failovers/recording.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type MarkEvent, marksOf } from '../../run/history/marks.ts';
import type { Waits } from './brief-calls.ts';
import { type Alignment, ElectionAlignment } from './election-alignment.ts';
import { type Failure, showsFailure } from './failure.ts';
import { measureWork } from './work.ts';

/** Plain data, so that it can be sent to a worker thread. */
export interface TrialRequest {
  /** A plan with a script, or with a seed. */
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** Set if the trial aligns the script's times and nodes with the elections of the run. */
  readonly alignment?: Alignment | undefined;
  /** The trial is aborted if it exceeds this number of steps per virtual second. */
  readonly stormLimit?: number | undefined;
  /** Shorter timeouts for the trial of a sequential script. */
  readonly waits?: Waits | undefined;
  /** The violation that the trial of a sequential script must show, as `nameViolations` names it. */
  readonly violation?: string | undefined;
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
  /** The name of the violation, such as `lost write`. */
  readonly anomaly: string | undefined;
  /** For the workload `commands`, the object (such as a key or a table) that differed between two dumps of the data. */
  readonly object?: string | undefined;
  /** The kind of warning about a node that preceded the failure, such as `lost-entry`. */
  readonly rule: NodeWarning['kind'] | undefined;
}

/**
 * How a client's call relates to the failure:
 * - `evidence`: the call is part of the counterexample.
 * - `effect`: the call may have changed the state.
 * - `inert`: the call changed nothing, because it is a read or a refused write.
 */
export type CallRole = 'evidence' | 'effect' | 'inert';

export type RunTrial = (request: TrialRequest) => Promise<TrialResult>;

/** The check limits of a trial. They are tight, because a candidate that takes long to check is no improvement. */
export const trialLimits: CheckLimits = { ...defaultCheckLimits, milliseconds: 10_000, workers: 0, onlyClaims: true };

/** The settings of a run that writes nothing to disk. */
export const unsaved: Pick<RunSettings, 'resultsFolder' | 'version' | 'program' | 'limits'> = {
  resultsFolder: null,
  version: '',
  program: '',
  limits: trialLimits,
};

export async function runTrial(
  { plan, failure, alignment }: TrialRequest,
  environment: Environment,
  catalogue: Catalogue,
): Promise<TrialResult> {
  const test =
    plan.pattern.kind !== 'script'
      ? resolveToRun(plan, { ...environment, reason: '' }, catalogue)
      : resolve({ ...plan, nemeses: ['none'] }, catalogue);
  const recorder = new ScriptRecorder(
    test.plan,
    plan.pattern.kind === 'script'
      ? alignment && new ElectionAlignment(plan.pattern.script, test.plan, alignment)
      : undefined,
  );
  const { signal } = new AbortController();
  const { report, history } = await run({ ...unsaved, test, environment, recorder, signal });
  const steps = report.trace?.events ?? 0;
  const work = measureWork(test.system.kind, report);
  if (!showsFailure(report, failure)) return { steps, work, failed: null };
  const evidence = findEvidence(report, failure);
  const offending = new Set(evidence.operations.map(({ id }) => id));
  const needsLivenessPhase = failure.kind === 'stall' && plan.stallTime !== undefined;
  const warning = report.incidents[0]?.warning?.kind;
  const failed: FailedTrial = {
    script: recorder.script(),
    flatScript:
      plan.pattern.kind !== 'script' && !needsLivenessPhase
        ? recorder.flatScript(evidence.at === null ? 'recover' : 'stop')
        : null,
    trace: report.trace?.hash ?? '',
    visibleAt: evidence.at,
    settledAt: needsLivenessPhase ? findSettling(marksOf(history)) : undefined,
    calls: operationsIn(history).map((operation) =>
      offending.has(operation.id) ? 'evidence' : roleOf(operation, test.workload),
    ),
    unconfirmed: report.faults.flatMap(({ proof }, index) => (proof.held ? [] : [index])),
    roles: recorder.roles,
    scenarios: recorder.scenarios,
    anomaly: findAnomaly(report.incidents),
    object: report.commandTally?.object,
    // Do not count an exit after a thread stall as a broken rule. Shrinking preserves broken rules, so it would keep
    // the stall even if the failure does not need it.
    rule: warning === 'exit-after-stall' ? undefined : warning,
  };
  return { steps, work, failed };
}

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
export function findEvidence(
  { models, findings }: RunReport,
  failure: Failure,
): { readonly operations: readonly Operation[]; readonly at: number | null } {
  if (failure.kind === 'crash') {
    const times = findings.filter((one) => showsFailure({ models: [], findings: [one] }, failure)).map(({ at }) => at);
    return { operations: [], at: Math.min(...times) };
  }
  const violated = models.find(({ model }) => failure.kind === 'violation' && model === failure.model);
  if (violated === undefined) return { operations: [], at: null };
  const { operations = [] } = violated.counterexamples[0] ?? violated.refutation ?? {};
  if (violated.model === 'eventual' || violated.refutation?.needsFinalPhase === true) return { operations, at: null };
  const completed = operations.filter(({ type }) => type !== 'info').map(({ completedAt }) => completedAt);
  return { operations, at: completed.length === 0 ? Infinity : Math.max(...completed) };
}
