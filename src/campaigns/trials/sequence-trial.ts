/** Runs a sequential script in any environment, and reports whether it still has the failure. */
import { type QuietPoint, readDump } from '../../core/store-commands.ts';
import type { Environment } from '../../environments/environment.ts';
import { exitFindings } from '../../report/failure-symptom.ts';
import type { RunReport } from '../../report/run-report.ts';
import { findAnomaly } from '../../run/explain/explain-run.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { resolve } from '../../run/plan/expand.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import { type Script, faultsIn } from '../../run/plan/script.ts';
import { run } from '../../run/run.ts';
import { withWaits } from './brief-calls.ts';
import { type Failure, showsFailure } from './failure.ts';
import { type TrialRequest, type TrialResult, findEvidence, unsaved } from './trial.ts';
import { measureWork } from './work.ts';

/** Real nodes get their own namespaces and disks only if the plan names a nemesis that needs them. */
export function withOwnNemeses(plan: RunPlan): RunPlan {
  const nemeses = new Set(faultsIn(scriptIn(plan) as Script).map(({ nemesis }) => nemesis));
  return { ...plan, nemeses: nemeses.size === 0 ? ['none'] : [...nemeses] };
}

/**
 * Names the violations that a run shows first, without the names of objects. Which of two replicas has the extra object,
 * and which difference comes first, depends on the leader, which varies on real nodes. So each difference gets a name.
 */
export function nameViolations(report: RunReport, failure: Failure): readonly string[] {
  if (failure.kind !== 'violation') return [];
  const dump = findEvidence(report, failure).operations.findLast(({ f }) => f === readDump);
  const { differences = [] } = (dump?.output ?? {}) as Partial<QuietPoint>;
  if (differences.length > 0) return differences.map(({ type, facet }) => JSON.stringify([type, facet]));
  return [findAnomaly(report.incidents) ?? []].flat();
}

/**
 * Arbitrary commands often reach several bugs, so a violation counts only if it has the name `violation`. A crash during
 * a restart counts whether the environment reports it as an exit or as a failed restart.
 */
export function showsSameFailure(
  report: RunReport,
  { failure, violation }: Pick<TrialRequest, 'failure' | 'violation'>,
): boolean {
  if (failure.kind === 'crash' && exitFindings.includes(failure.finding))
    return exitFindings.some((finding) => showsFailure(report, { ...failure, finding }));
  return (
    showsFailure(report, failure) && (violation === undefined || nameViolations(report, failure).includes(violation))
  );
}

/** Returns the time from which no step matters to the failure. A crash may be noticed late, so it needs all steps. */
export const findFailureEnd = (report: RunReport, failure: Failure): number =>
  (failure.kind === 'violation' ? findEvidence(report, failure).at : null) ?? Infinity;

/** Returns the script up to its last action that a run had started by the time `until`. */
function cutAfter(script: Script, { faults }: RunReport, calls: number, until: number): Script {
  const left = { call: calls, inject: faults.filter(({ begunAt }) => begunAt < until).length, heal: Infinity };
  const end = script.actions.findIndex(({ type }) => left[type]-- === 0);
  const actions = end < 0 ? script.actions : script.actions.slice(0, end);
  return { ...script, actions, end: { at: actions.at(-1)?.at ?? script.end.at } };
}

export async function runSequenceTrial(
  { plan, failure, waits, violation }: TrialRequest,
  environment: Environment,
  catalogue: Catalogue,
  signal: AbortSignal = new AbortController().signal,
): Promise<TrialResult> {
  const start = performance.now();
  const brief = waits === undefined ? plan : withWaits(plan, waits);
  const test = resolve(withOwnNemeses({ ...brief, stopsEarly: true }), catalogue);
  const { report, history } = await run({ ...unsaved, test, environment, signal });
  const steps = report.trace?.events ?? 0;
  const work = report.trace === null ? (performance.now() - start) / 1000 : measureWork('store', report);
  const own = { steps, work, unanswered: report.commandTally?.unanswered };
  if (signal.aborted || !showsSameFailure(report, { failure, violation })) return { ...own, failed: null };
  const until = findFailureEnd(report, failure);
  const calls = history.filter(({ type, time }) => type === 'invoke' && time < until).length;
  return {
    ...own,
    failed: {
      script: cutAfter(scriptIn(plan) as Script, report, calls, until),
      flatScript: null,
      trace: report.trace?.hash ?? '',
      visibleAt: Math.min(until, history.at(-1)?.time ?? 0),
      calls: [],
      unconfirmed: report.faults.flatMap(({ proof }, index) => (proof.held ? [] : [index])),
      roles: [],
      scenarios: [],
      anomaly: undefined,
      object: report.commandTally?.object,
      rule: undefined,
    },
  };
}
