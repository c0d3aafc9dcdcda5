/**
 * Runs one shrinking trial of a sequential script, in which each command or fault starts after the previous one has
 * completed. It works in any environment, and reports whether the script still has the failure.
 */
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

/**
 * Returns the plan with exactly the nemeses that its script uses. They must be listed, because real nodes get their own
 * namespaces and disks only if one of the plan's nemeses needs them.
 */
export function withOwnNemeses(plan: RunPlan): RunPlan {
  const nemeses = new Set(faultsIn(scriptIn(plan) as Script).map(({ nemesis }) => nemesis));
  return { ...plan, nemeses: nemeses.size === 0 ? ['none'] : [...nemeses] };
}

/**
 * Describes a run's first violation by short names, so that shrinking can recognize the same bug in another run. The
 * names leave out the affected key or table, and the affected replica.
 *
 * If two dumps of the store's data differ in several ways, each difference gets a name. The first would not be enough,
 * because their order depends on which node is the leader, and that varies between runs on real nodes.
 */
export function nameViolations(report: RunReport, failure: Failure): readonly string[] {
  if (failure.kind !== 'violation') return [];
  const dump = findEvidence(report, failure).operations.findLast(({ f }) => f === readDump);
  const { differences = [] } = (dump?.output ?? {}) as Partial<QuietPoint>;
  if (differences.length > 0) return differences.map(({ type, facet }) => JSON.stringify([type, facet]));
  return [findAnomaly(report.incidents) ?? []].flat();
}

/**
 * Whether a run shows the failure that is being shrunk. Random commands often hit several bugs, so if `violation` is
 * set, the run must have a violation with that name. A node's exit and its failure to restart count as the same
 * failure, because a crash during a restart may be reported as either.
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

/**
 * Returns the time at which a violation became visible, so that later steps can be cut from the script. Returns
 * Infinity for other failures, because a crash may be noticed late.
 */
export const findFailureEnd = (report: RunReport, failure: Failure): number =>
  (failure.kind === 'violation' ? findEvidence(report, failure).at : null) ?? Infinity;

/**
 * Removes the actions that the run had not started by the time `until`. `calls` is the number of calls started by then.
 */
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
