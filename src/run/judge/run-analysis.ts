/** Analyzes the plan and history of a run and builds its report. Used by the `test` and `analyze` commands. */
import { type Operation, operationsIn } from 'knossos-ts';
import type { NodeId } from '../../core/ids.ts';
import { anyConsistencyModels } from '../../protocol/guarantees.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { Incident } from '../../report/incident.ts';
import type { FaultImpact, RunReport } from '../../report/run-report.ts';
import { type Failures, findIncidents } from '../explain/incidents/incidents.ts';
import { type MissedWrites, findMissedWrites } from '../explain/incidents/missed-writes.ts';
import { findFailedRestarts } from '../explain/incidents/restarts.ts';
import { labelFaults, nameRoles, nameTargets } from '../explain/names.ts';
import { byzantineNodes, honestNodes, optionsWithByzantine } from '../plan/byzantine.ts';
import {
  type RunPlan,
  type Test,
  claimsNothing,
  claimsOf,
  faultNemesisNames,
  keepsKeys,
  scheduleIn,
  scriptIn,
  requiredNemesisNames,
} from '../plan/plan.ts';
import { type MarkEvent, type MarkOf, marksOf } from '../results/marks.ts';
import type { ReadLogs } from '../results/node-logs.ts';
import { type RunConditions, excuseFindings } from './assumptions.ts';
import { checkAvailability, excuseRelayOutages } from './availability-target.ts';
import { describePass } from './caveats.ts';
import { accountForChecks } from './check-accounts.ts';
import { readClocks, withClockOffsets } from './clock-error.ts';
import { hasTraceableReads, keyType, reportDataType } from './consistency.ts';
import { judgeCorruption } from './corruption.ts';
import { type Coverage, toCoverageItem } from './coverage-item.ts';
import { failOnEvents, listExcuses } from './excuses.ts';
import { excuseFailedRestarts } from './failed-restarts.ts';
import { findFalseSuspicions } from './false-suspicions.ts';
import { type ImpactInput, measureImpacts } from './fault-impact.ts';
import { corruptedIn, faultLog } from './fault-log.ts';
import { faultReports } from './fault-reports.ts';
import { GroupHistory } from './group-history.ts';
import { withMajority } from './majority.ts';
import { type CheckLimits, claimedProperty, modelReports, unclaimedFunctions } from './model-reports.ts';
import { operationErrors } from './operation-errors.ts';
import { findOpenOutage, measureServices, reportOutages } from './outages.ts';
import { type OutcomeInput, judge, toOutcome } from './outcome.ts';
import { checkProperty, checkSettlement } from './property.ts';
import {
  type Ending,
  type InjectedRun,
  type Recording,
  countLeaderChanges,
  endedAtStall,
  findMemoryStop,
  missedDeadlines,
  systemTitle,
} from './recording.ts';
import { type AfterRefusals, excuseAfterRefusals } from './refusals.ts';
import { excuseRefusedStarts } from './refused-starts.ts';
import { checkConvergence, checkReplicaCoverage, excuseShortWait } from './replicas.ts';
import { findCoverage } from './run-coverage.ts';
import {
  countOperations,
  describeCluster,
  describeRepeat,
  identifyRun,
  measureConsistency,
  measureDurations,
  readCounters,
} from './run-description.ts';
import { assumptionNotes, collectNotes } from './run-remarks.ts';
import { quoteStuckNodes, reportDifference } from './stuck-nodes.ts';
import { buildTimeline, withReleases } from './timeline.ts';
import { adviseMoreTime, reportTiming, withLostNode, withoutTimingAdvice } from './timing-report.ts';
import { findDecider } from './transactions.ts';
import { findUnservingNodes } from './unserving-nodes.ts';
import { describeRefusal, listLeftBehind, reportVersions } from './upgrades.ts';

/** The minimum checking time per operation, in milliseconds. This raises the time limit for long runs. */
const timePerOperation = 0.02;

/** The maximum number of counterexamples stored per model. Further ones usually show the same problem on other keys. */
const maxCounterexamples = 10;

/** The kinds of finding that mean that a node's process ended by itself, or did not start again. */
const deathKinds: ReadonlySet<string> = new Set(['exit', 'crash', 'no-restart']);

/**
 * Checks a recorded run and returns its report.
 *
 * @throws HistoryError if the history is malformed.
 */
export async function analyze(
  recording: Recording,
  given: CheckLimits,
  readLogs: ReadLogs = async () => {},
): Promise<RunReport> {
  const [{ test, events }, { plan }] = [recording, recording.test];
  const checkStart = performance.now();
  const operations = operationsIn(events);
  const limits = { ...given, milliseconds: Math.max(given.milliseconds, operations.length * timePerOperation) };
  const checks = await runChecks(recording, operations, limits, readLogs);
  const { injected, conditions, end, ending, excuses, replicas, figures, counted, coverage } = checks;
  const [{ marks, faults }, { isComplete, finalFrom }, { models, refusedCalls }] = [injected, ending, counted];
  const findings = await quoteStuckNodes(test, counted.findings, injected, readLogs);
  const { notes: differences, ...differing } = reportDifference(test, marks, counted);
  const remarks = endedAtStall(plan, findings) ? [] : collectNotes(recording, injected, ending);
  const shrunk = findShrinkage(plan, end?.trace?.hash);
  const { reportFields, impactInput, failedRestarts } = await explainRun(
    recording,
    checks,
    { findings, shrunk, readLogs },
    limits,
  );
  const { incidents, outages } = reportFields;
  const excused = [...excuses.notes, ...assumptionNotes(test, conditions, incidents, excuses.excused)];
  const notes = [
    ...new Set(models.flatMap(({ note }) => note ?? [])),
    ...counted.notes,
    ...excused,
    ...differences,
    ...remarks,
  ];
  const subject = describeTest(test, operations, replicas !== null, isComplete || findings.length > 0);
  const facts = { ...subject, models, ...describeWorst(incidents), findings, coverage, notes, refusedCalls };
  const unserving = await findUnservingNodes(recording, injected, { coverage, finalFrom }, readLogs);
  const input = { ...excuses, ...facts, unserving, failedRestarts, openOutage: findOpenOutage(outages) };
  const untolerated = [...excuses.excused, ...excuses.stalls];
  const listed = listExcuses(test, injected, {
    ...excuses,
    untolerated,
    hasUnjudgedDifference: differences.length > 0,
  });
  const accounts = accountForChecks(test, injected, finalFrom);
  const verdict = reportVerdict({ ...input, checks: accounts }, recording, injected);
  return {
    schema: 1,
    ...identifyRun(recording),
    ...describeRepeat(recording),
    ...verdict,
    ...(listed.length > 0 && { excuses: listed }),
    ...(accounts.length > 0 && { checks: accounts }),
    ...reportFields,
    ...describeCluster(test, conditions, marks),
    ...(shrunk === undefined ? {} : { shrunk }),
    models: models.map((model) => ({ ...model, counterexamples: model.counterexamples.slice(0, maxCounterexamples) })),
    ...reportDataType(test.workload),
    ...(limits.onlyClaims === true ? {} : measureConsistency(recording, models, operations, limits)),
    ...(limits.onlyClaims !== true && verdict.outcome.exitCode === 0 && describePass(test, injected)),
    ...(replicas === null ? {} : { convergence: replicas.report }),
    ...differing,
    ...readCounters(recording, marks, operations),
    ...reportTiming(test, marks),
    ...figures,
    ...countOperations(operations, faults),
    faults: reportFaults(test, faults, impactInput, limits),
    findings,
    ...(excuses.refusedToStart.length > 0 && { refusedToStart: excuses.refusedToStart }),
    ...reportVersions({ marks, faults }, recording.versions),
    durations: measureDurations(recording, checkStart),
    leaderChanges: countLeaderChanges(marks),
    trace: end?.trace ?? null,
    files: [],
  };
}

/** Builds the report's timeline, incidents and totals. In `impactInput`, each fault ends when the timeline says. */
async function explainRun(
  { test, events, isIdle }: Recording,
  { injected, conditions, clocks, replicas, counted: { models } }: Awaited<ReturnType<typeof runChecks>>,
  found: Pick<Failures, 'findings' | 'shrunk' | 'readLogs'>,
  limits: CheckLimits,
) {
  const { operations, marks } = injected;
  const timeline = await buildTimeline({ ...injected, ...test.plan, readLogs: found.readLogs });
  const [faults, errors] = [withReleases(injected.faults, timeline), operationErrors(events, test.plan.nodes)];
  const failures = {
    ...conditions,
    ...found,
    models,
    operations,
    marks,
    faults,
    timeline,
    isIdle,
    errors: errors.map(({ text }) => text),
    peeks: replicas?.divergent ?? [],
    divergence: replicas?.found.refutation?.sentence,
    lostAtEnd: replicas?.lost,
    missed: measureMissedWrites(test, injected, models, limits),
  };
  const { missed, ...explained } = await explainFailures(test, failures, clocks);
  const [shards, end] = [new GroupHistory(marks), events.at(-1)?.time ?? 0];
  const services = limits.onlyClaims === true ? [] : measureServices(operations, shards.divide(operations), marks, end);
  const roleOf = (node: NodeId): string | undefined => test.system.roleOf?.(node);
  const cluster = { ...timeline, nodes: test.plan.nodes, operations, marks, faults, shards, roleOf };
  const outages =
    services.length === 0
      ? undefined
      : reportOutages(services, events, (one, until) => withMajority(one, until, cluster));
  const [roles, { disruptions }] = [nameRoles(timeline.roles, test.system.vocabulary), timeline];
  return {
    reportFields: { ...explained, roles, disruptions, ...(outages && { outages }), operationErrors: errors },
    impactInput: { operations, marks, faults, missed, services },
    failedRestarts:
      test.system.kind === 'store' ? findFailedRestarts(found.findings, { ...timeline, operations, faults }) : [],
  };
}

/** Checks the models and the coverage, and sets aside the failures that do not count against the system. */
async function runChecks(
  recording: Recording,
  operations: readonly Operation[],
  limits: CheckLimits,
  readLogs: ReadLogs,
) {
  const [{ test, events }, { plan }] = [recording, recording.test];
  const marks = marksOf(events);
  const faults = faultLog(marks);
  const clocks = readClocks(test, faults, events.at(-1)?.time ?? 0);
  const falseSuspicions = findFalseSuspicions(marks, faults);
  const conditions = { nodes: plan.nodes, faults, falseSuspicions, clockError: clocks?.error };
  const end = marks.findLast(({ mark }) => isEnd(mark))?.mark as MarkOf<'phase'> | undefined;
  const isComplete = end !== undefined && end.interrupted !== true && findMemoryStop(marks) === undefined;
  const finalFrom = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index ?? Infinity;
  const { findings: recorded, ...excuses } = extractFindings(test, marks, conditions, operations);
  const damaged = [...corruptedIn(faults), ...excuses.refusedToStart];
  const ending = { isComplete, finalFrom, refusal: await describeRefusal(faults, readLogs) };
  const { replicas, ...eventual } = checkEventual(test, operations, marks, damaged, ending);
  const [own, judgedFrom] = [{ property: claimedProperty(test) }, isComplete ? finite(finalFrom) : null];
  const { property, ...figures } = checkProperty(own, operations, judgedFrom, end?.fellBehind === true);
  // Drop the convergence result if the script stops after its last call, because the replicas had no time to converge.
  const checked = (await modelReports({ test, events, ...conditions, limits, property, ...eventual })).filter(
    ({ model }) => model !== 'eventual' || scriptIn(plan)?.ending.kind !== 'stop',
  );
  const nemeses = requiredNemesisNames(test);
  const mayFailAdminCalls = faultNemesisNames(test).includes('admin') && !nemeses.includes('admin');
  const requested = { nemeses, mayFailAdminCalls, schedule: scheduleIn(plan) };
  const injected = { ...requested, operations, faults, marks, damaged, advice: capabilitiesOf(test.system).advice };
  const counted = countFailures(test, injected, { models: checked, findings: recorded }, isComplete);
  const compared = checkReplicaCoverage(replicas, counted.models, plan.nodes.length);
  const coverage = [...counted.coverage, ...findCoverage(recording, injected, end, finalFrom, counted), ...compared];
  return { injected, conditions, clocks, end, ending, excuses, replicas, figures, counted, coverage };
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

function reportFaults(
  { plan, system }: Test,
  faults: InjectedRun['faults'],
  run: ImpactInput,
  { onlyClaims }: CheckLimits,
): RunReport['faults'] {
  const reports = labelFaults(faultReports(faults, run.operations, plan.nodes), system.vocabulary);
  if (onlyClaims === true || reports.length === 0) return reports;
  const impacts = measureImpacts(run);
  return reports.map((report, index) => ({ ...report, impact: impacts[index] as FaultImpact }));
}

const describeWorst = (
  incidents: readonly Incident[],
): Pick<OutcomeInput, 'anomaly' | 'isSplitBrain' | 'isFindingWorse' | 'wiped'> => ({
  anomaly: findAnomaly(incidents),
  isSplitBrain: incidents[0]?.splitBrain !== undefined,
  wiped: incidents.find(({ promised, lostWrites }) => promised && lostWrites?.wipe !== undefined),
  isFindingWorse: incidents[0]?.promised === true && incidents[0].models.length === 0,
});

/** Returns the fields of the report that state the verdict and the coverage, with their reasons turned into text. */
function reportVerdict(
  input: OutcomeInput,
  recording: Recording,
  { operations, marks }: InjectedRun,
): Pick<RunReport, 'outcome' | 'reasonData' | 'coverage'> {
  const { coverage, findings, refusedToStart = [], unserving = null } = input;
  const hasDeadNode = refusedToStart.length > 0 || findings.some(({ kind }) => deathKinds.has(kind));
  const advised = adviseMoreTime(judge(input), { ...recording, coverage, operations, marks, hasDeadNode });
  const hasLostNode = recording.test.system.kind === 'store' && (hasDeadNode || unserving !== null);
  const verdict = hasLostNode ? withLostNode(advised) : advised;
  return {
    outcome: toOutcome(verdict),
    reasonData: verdict.reasons,
    coverage: (hasLostNode ? coverage.map(withoutTimingAdvice) : coverage).map(toCoverageItem),
  };
}

/** Finds the incidents. They mention clocks only if the violated claim can depend on them, or shrinking kept the fault. */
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

/** Whether the system relies on its clocks for some claims, and violated a claim for which it does not. */
function violatesClockFreeClaim(test: Test, models: RunReport['models']): boolean {
  const claims = claimsOf(test);
  const free = claims.filter(({ assumes }) => (assumes.maxClockError ?? assumes.maxDrift) === undefined);
  return (
    free.length < claims.length &&
    models.some(({ model, valid }) => valid === false && free.some((claim) => claim.model === model))
  );
}

/** Keeps the failures that count against the system, and explains the others. */
function countFailures(
  test: Test,
  run: InjectedRun,
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
  isComplete: boolean,
): AfterRefusals & { readonly coverage: readonly Coverage[] } {
  // Check availability only if there is no other finding. A finding may end the run early and abort the calls in
  // progress. Corrupted nodes need not be available.
  const corruption = judgeCorruption(test, run, { models, findings });
  const { damaged } = run;
  const operations =
    damaged.length === 0 ? run.operations : run.operations.filter(({ node = '' }) => !damaged.includes(node));
  const isChecked = isComplete && corruption.findings.length === 0;
  const target = excuseRelayOutages(isChecked ? checkAvailability(operations, test.plan.availability) : [], run.marks);
  const refusals = excuseAfterRefusals(run.marks, corruption.models, [...corruption.findings, ...target.findings]);
  const restarts = excuseFailedRestarts(run, damaged, refusals);
  return {
    ...refusals,
    ...restarts,
    coverage: [...restarts.coverage, ...corruption.coverage, ...target.coverage],
    notes: [...refusals.notes, ...corruption.notes],
  };
}

/** Returns the name of the first anomaly that violates a claim. */
export const findAnomaly = (incidents: readonly Incident[]): string | undefined =>
  incidents.find((one) => one.promised && one.models.length > 0)?.anomaly;

/** Checks convergence from the nodes' final values if they were read, and otherwise from the final reads. */
function checkEventual(
  test: Test,
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  damaged: readonly string[],
  { isComplete, finalFrom, refusal }: Ending,
): { readonly replicas: ReturnType<typeof checkConvergence> } & ReturnType<typeof checkSettlement> {
  const { workload, plan } = test;
  const isHalfUpgraded = listLeftBehind(faultLog(marks), plan.nodes).length > 0;
  const onlyCompare = !hasTraceableReads(keyType(workload) ?? '');
  // Do not enforce `keepsKeys` if the cluster missed a deadline without violating a claim. A missing key may then still
  // be in transit.
  const options = { isComplete, onlyCompare, keepsKeys: keepsKeys(test) && missedDeadlines(marks).length === 0 };
  const intact = honestNodes(test).filter((node) => !damaged.includes(node));
  const excuse = isHalfUpgraded
    ? `the run ended with two versions, and ${refusal ?? 'their replicas differ'}`
    : excuseShortWait(test, marks);
  const replicas = checkConvergence(operations, marks, intact, { ...options, excuse });
  // Agreement proves nothing if no node held a value, for example because all nodes abstained.
  const isVacuous =
    onlyCompare &&
    (replicas?.found.valid === true || (capabilitiesOf(test.system).mayHideShards && replicas?.report.keys === 0)) &&
    marks.every(({ mark }) => mark.mark !== 'peek' || Object.values(mark.values).every((value) => value === null));
  if (replicas !== null && !isVacuous) return { replicas, eventual: replicas.found };
  return { replicas: null, ...checkSettlement(workload, operations, isComplete && !isHalfUpgraded, finalFrom) };
}

const finite = (index: number): number | null => (index === Infinity ? null : index);

/**
 * Returns the stored result of shrinking, unless this run has a different trace hash. The causes that shrinking found
 * are valid only for exactly the same steps.
 */
const findShrinkage = ({ shrunk }: RunPlan, hash: string | undefined): RunPlan['shrunk'] =>
  shrunk?.trace === undefined || shrunk.trace === hash ? shrunk : undefined;

const isEnd = (mark: MarkEvent['mark']): boolean => mark.mark === 'phase' && mark.phase === 'end';

/**
 * Returns the facts about the test that are needed to decide the outcome. `hasReplicas` means that the nodes' final
 * values were read.
 */
function describeTest(
  test: Test,
  operations: readonly Operation[],
  hasReplicas: boolean,
  isOver: boolean,
): Pick<
  OutcomeInput,
  | 'subject'
  | 'bug'
  | 'decidable'
  | 'unclaimed'
  | 'claimsNothing'
  | 'isScript'
  | 'hasResults'
  | 'unserved'
  | 'needsDocker'
> {
  const { bug } = test.plan;
  const script = scriptIn(test.plan);
  const title = systemTitle(test.system);
  const hasResults = operations.some(({ type }) => type === 'ok');
  const neverWorked = test.system.kind === 'program' && script === undefined && isOver && !hasResults;
  return {
    subject: bug === null ? title : `${title} with the bug ${bug}`,
    needsDocker: membersOf(test.system).length > 0,
    bug,
    decidable: anyConsistencyModels.filter(
      (model) => findDecider(test.workload, model) !== undefined || (model === 'eventual' && hasReplicas),
    ),
    unclaimed: unclaimedFunctions(test),
    claimsNothing: claimsNothing(test),
    isScript: script !== undefined,
    hasResults,
    unserved: neverWorked ? operations.length : undefined,
  };
}

function extractFindings(
  test: Test,
  marks: readonly MarkEvent[],
  conditions: RunConditions,
  operations: readonly Operation[],
): ReturnType<typeof excuseFindings> & ReturnType<typeof excuseRefusedStarts> {
  const recorded = marks.flatMap(({ mark }) => {
    if (mark.mark !== 'finding' || mark.kind === 'memory') return [];
    const { mark: _, ...finding } = mark;
    return [finding];
  });
  const functions = test.workload.functions(test.plan.workloadOptions);
  const { findings, excused } = excuseFindings(recorded, claimsOf(test), functions, conditions);
  const starts = excuseRefusedStarts(test, { ...conditions, operations }, findings);
  return { excused, ...starts, findings: [...starts.findings, ...failOnEvents(test, { ...conditions, marks })] };
}
