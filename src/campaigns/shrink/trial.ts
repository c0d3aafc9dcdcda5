/** A trial runs one candidate in simulation, and reports whether it still has the failure. */
import { type Operation, operationsIn, effectsOf } from 'knossos-ts';
import type { RoleChange } from '../../core/inspection.ts';
import type { Environment } from '../../environments/environment.ts';
import type { Workload } from '../../generators/workload.ts';
import { type CheckLimits, defaultCheckLimits } from '../../run/judge/model-reports.ts';
import { findAnomaly } from '../../run/judge/run-analysis.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolve, resolveToRun } from '../../run/plan/expand.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { marksOf } from '../../run/results/marks.ts';
import { run } from '../../run/run.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import type { Script } from '../../run/script/script.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type Failure, showsFailure } from './failure.ts';

/** Plain data, so that it can be sent to a worker thread. */
export interface TrialRequest {
  /** A plan with a script, or with a seed. */
  readonly plan: RunPlan;
  readonly failure: Failure;
  /** The number of steps per virtual second at which the trial is given up. */
  readonly stormLimit?: number | undefined;
}

export interface TrialResult {
  /** The number of simulated steps, which is a measure of cost that does not depend on the machine. */
  readonly steps: number;
  /** Null if the run did not have the failure. */
  readonly failed: FailedTrial | null;
  /** Set if the run did not have the failure. */
  readonly elections?: readonly Election[];
}

/** A new leader, and when it was first seen. */
export interface Election {
  readonly node: string;
  readonly at: number;
}

export interface FailedTrial {
  /** The run as it happened. Choices that were not used are gone, and each action has its actual time. */
  readonly script: Script;
  /** Set for a plan with a seed: the same run with as few phases as its failure needs. */
  readonly flatScript: Script | null;
  /** The hash of the trace. */
  readonly trace: string;
  /** When the failure was first visible. Null if it can only be seen at the end of the run. */
  readonly visibleAt: number | null;
  /** The role of each call, in the order of the script. */
  readonly calls: readonly CallRole[];
  /** The indexes of the faults that did not take effect, in the order of injection. */
  readonly unconfirmed: readonly number[];
  readonly elections: readonly Election[];
  /** The roles that the nodes took. Unlike `elections`, they include leaders that were too brief for polling. */
  readonly roles: readonly RoleChange[];
  /** The name of the violation, such as `lost write`. */
  readonly anomaly: string | undefined;
}

/** `evidence`: part of the counterexample. `effect`: may have changed the state. `inert`: a read, or a refused write. */
export type CallRole = 'evidence' | 'effect' | 'inert';

export type RunTrial = (request: TrialRequest) => Promise<TrialResult>;

/** The check limits of a trial. They are tight, because a candidate that takes long to check is no improvement. */
export const trialLimits: CheckLimits = { ...defaultCheckLimits, milliseconds: 10_000, workers: 0, onlyClaims: true };

export async function runTrial(
  { plan, failure }: TrialRequest,
  environment: Environment,
  catalogue: Catalogue,
): Promise<TrialResult> {
  const test =
    plan.script === undefined
      ? resolveToRun(plan, { ...environment, reason: '' }, catalogue)
      : resolve({ ...plan, nemeses: ['none'] }, catalogue);
  const recorder = new ScriptRecorder(test.plan);
  const { signal } = new AbortController();
  const unsaved = { resultsFolder: null, version: '', program: '', limits: trialLimits };
  const { report, history } = await run({ ...unsaved, test, environment, recorder, signal });
  const steps = report.trace?.events ?? 0;
  const elections = marksOf(history).flatMap(({ at, mark }) =>
    mark.mark === 'leader' ? [{ node: mark.node, at }] : [],
  );
  if (!showsFailure(report, failure)) return { steps, failed: null, elections };
  const evidence = findEvidence(report, failure);
  const offending = new Set(evidence.operations.map(({ id }) => id));
  const failed: FailedTrial = {
    script: recorder.script(),
    flatScript: plan.script === undefined ? recorder.flatScript(evidence.at === null ? 'recover' : 'stop') : null,
    trace: report.trace?.hash ?? '',
    visibleAt: evidence.at,
    calls: operationsIn(history).map((operation) =>
      offending.has(operation.id) ? 'evidence' : roleOf(operation, test.workload),
    ),
    unconfirmed: report.faults.flatMap(({ proof }, index) => (proof.held ? [] : [index])),
    elections,
    roles: recorder.roles,
    anomaly: findAnomaly(report.incidents ?? []),
  };
  return { steps, failed };
}

function roleOf(operation: Operation, { updates = [] }: Workload): CallRole {
  const { refused, attempts } = effectsOf(operation);
  const isUpdate = updates.includes(operation.f) || attempts.length > 0;
  return operation.type === 'fail' || refused || !isUpdate ? 'inert' : 'effect';
}

/** Returns the earliest counterexample or crash, and the time at which it was complete. */
function findEvidence(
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
