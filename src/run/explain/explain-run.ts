/** Explains the failures that the judge has found. Nothing here changes whether a run passes. */
import { type Incident, nameAnomaly } from '../../report/incident.ts';
import type { RunReport } from '../../report/run-report.ts';
import { readClocks, withClockOffsets } from '../facts/clock-error.ts';
import { type MissedWrites, findMissedWrites } from '../facts/missed-writes.ts';
import { operationErrors } from '../facts/operation-errors.ts';
import type { Recording } from '../facts/recording.ts';
import type { RunFacts } from '../facts/run-facts.ts';
import { withReleases } from '../facts/timeline.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import type { InjectedRun } from '../judge/coverage/fault-coverage.ts';
import type { Judgment } from '../judge/judge-run.ts';
import type { CheckLimits } from '../judge/models/model-reports.ts';
import type { Highlights } from '../judge/verdict/outcome.ts';
import { byzantineNodes, optionsWithByzantine } from '../plan/byzantine.ts';
import { hasTraceableReads, keyType } from '../plan/checkable-claims.ts';
import { type RunPlan, type Test, claimsOf } from '../plan/plan.ts';
import type { Failures } from './incidents/failures.ts';
import { findIncidents } from './incidents/incidents.ts';
import { nameTargets } from './names.ts';
import { quoteStuckNodes } from './stuck-nodes.ts';

export interface Explanation extends Awaited<ReturnType<typeof findIncidents>> {
  /** The judge's findings, with quotes from the logs of stuck nodes. */
  readonly findings: RunReport['findings'];
  readonly errors: ReturnType<typeof operationErrors>;
  readonly shrunk: RunPlan['shrunk'];
}

export async function explainRun(
  { test, events, isIdle }: Recording,
  facts: RunFacts,
  { injected, replicas, models, findings: judged }: Judgment,
  limits: CheckLimits,
  readLogs: ReadLogs,
): Promise<Explanation> {
  const findings = await quoteStuckNodes(test, judged, injected, readLogs);
  const shrunk = findShrinkage(test.plan, facts.end?.trace?.hash);
  const errors = operationErrors(events, test.plan.nodes);
  const failures = {
    ...facts,
    faults: withReleases(facts.faults, facts.timeline),
    models,
    findings,
    shrunk,
    readLogs,
    isIdle,
    errors: errors.map(({ text }) => text),
    peeks: replicas?.divergent ?? [],
    divergence: replicas?.found.refutation?.sentence,
    lostAtEnd: replicas?.lost,
    missed: measureMissedWrites(test, injected, models, limits),
  };
  return { ...(await explainFailures(test, failures, facts.clocks)), findings, errors, shrunk };
}

/**
 * Finds all stale reads and lost writes. Returns null if the workload's reads cannot be traced to writes. Also returns
 * null if `onlyClaims` is set and no claim is violated, because no report would then show the result.
 */
function measureMissedWrites(
  { workload }: Test,
  { operations, marks, faults }: InjectedRun,
  models: RunReport['models'],
  { onlyClaims }: CheckLimits,
): MissedWrites | null {
  const dataType = keyType(workload) ?? '';
  if (!hasTraceableReads(dataType) && dataType !== 'set') return null;
  if (models.some(({ model, valid }) => model === 'linearizable' && valid === true)) return { stale: [], lost: [] };
  const isViolated = models.some(({ judged, valid }) => judged && valid === false);
  return onlyClaims === true && !isViolated ? null : findMissedWrites(operations, marks, faults);
}

export const describeWorst = (incidents: readonly Incident[]): Highlights => ({
  anomaly: nameForHeadline(incidents),
  isSplitBrain: incidents[0]?.splitBrain !== undefined,
  wiped: incidents.find(({ promised, lostWrites }) => promised && lostWrites?.wipe !== undefined),
  isFindingWorse: incidents[0]?.promised === true && incidents[0].models.length === 0,
});

/**
 * Finds the incidents. A system may assume accurate clocks for only some of its claims. If one of its other claims is
 * violated, clocks are left out of the explanation:
 * - Clock offsets are always omitted.
 * - Clock faults are omitted unless the run was shrunk.
 */
async function explainFailures(
  test: Test,
  found: Omit<Failures, 'dataType'>,
  clocks: ReturnType<typeof readClocks>,
): ReturnType<typeof findIncidents> {
  const { findings, models, shrunk } = found;
  const faults = nameTargets(found.faults, test.system.vocabulary);
  const ignoresClocks = violatesClockFreeClaim(test, models);
  const { incidents, ...rest } = await findIncidents({
    ...found,
    faults: ignoresClocks && shrunk === undefined ? faults.filter(({ begin }) => begin.fault.kind !== 'clock') : faults,
    findings: findings.filter(({ kind }) => kind !== 'availability'),
    onlyClaims: findings.some(({ kind }) => kind === 'availability'),
    byzantine: byzantineNodes(test),
    likelyCause: (violation) => test.system.likelyCause?.(violation, optionsWithByzantine(test), test.plan.nodes),
    dataType: keyType(test.workload),
  });
  return { incidents: ignoresClocks ? incidents : incidents.map((one) => withClockOffsets(one, clocks)), ...rest };
}

/** Whether a violated claim assumes nothing about clocks, while another claim of the system does. */
function violatesClockFreeClaim(test: Test, models: RunReport['models']): boolean {
  const claims = claimsOf(test);
  const free = claims.filter(({ assumes }) => (assumes.maxClockError ?? assumes.maxDrift) === undefined);
  return (
    free.length < claims.length &&
    models.some(({ model, valid }) => valid === false && free.some((claim) => claim.model === model))
  );
}

const findViolation = (incidents: readonly Incident[]): Incident | undefined =>
  incidents.find((one) => one.promised && one.models.length > 0);

function nameForHeadline(incidents: readonly Incident[]): string | undefined {
  const violation = findViolation(incidents);
  return violation && nameAnomaly(violation);
}

/**
 * Returns the stored result of shrinking, unless this run has a different trace hash. The causes that shrinking found
 * are valid only for exactly the same steps.
 */
const findShrinkage = ({ shrunk }: RunPlan, hash: string | undefined): RunPlan['shrunk'] =>
  shrunk?.trace === undefined || shrunk.trace === hash ? shrunk : undefined;
