/** Builds the report of a recorded run: it establishes the facts, judges them, and then explains the failures. */
import type { NodeId } from '../../core/ids.ts';
import { ofKind } from '../../core/observed/observations.ts';
import type { FaultImpact, RunReport } from '../../report/run-report.ts';
import { assumptionNotes } from '../explain/assumption-notes.ts';
import { describeWorst, explainRun } from '../explain/explain-run.ts';
import { listFailures } from '../facts/failure-identity.ts';
import { reportTiming } from '../facts/measured-timing.ts';
import { findFailedRestarts } from '../facts/restarts.ts';
import { labelFaults, nameRoles } from '../explain/names.ts';
import { type RunFacts, establishFacts } from '../facts/run-facts.ts';
import { type Judgment, judgeRun } from '../judge/judge-run.ts';
import type { Test } from '../plan/plan.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import { describePass } from '../judge/coverage/caveats.ts';
import { reportDataType } from '../judge/models/consistency.ts';
import { toCoverageItem } from '../judge/coverage/coverage-item.ts';
import { type ImpactInput, measureImpacts } from '../facts/fault-impact.ts';
import { faultReports } from '../facts/fault-reports.ts';
import { countServed } from '../facts/served.ts';
import { GroupHistory } from '../facts/group-history.ts';
import { withMajority } from '../facts/majority.ts';
import type { CheckLimits } from '../judge/models/model-reports.ts';
import { findOpenOutage, measureServices, reportOutages } from '../facts/outages.ts';
import { type Highlights, judge, toOutcome } from '../judge/verdict/outcome.ts';
import { type Recording, countLeaderChanges, endedAtStall } from '../facts/recording.ts';
import {
  countOperations,
  describeCluster,
  describeRepeat,
  identifyRun,
  measureConsistency,
  measureDurations,
  readCounters,
} from './run-description.ts';
import { collectNotes } from '../judge/verdict/run-remarks.ts';
import { withReleases } from '../facts/timeline.ts';
import { adviseMoreTime, withLostNode, withoutTimingAdvice } from '../judge/verdict/timing-advice.ts';
import { reportVersions } from '../judge/coverage/upgrades.ts';
import { discloseNotices } from '../judge/excuses/notices.ts';
import { neverFailsOver } from '../plan/timing.ts';
import { currentFormat } from '../../core/file-format.ts';
import { loadOf } from '../plan/load.ts';
import { listObservations } from '../judge/evidence.ts';

/** The minimum checking time per operation, in milliseconds. This raises the time limit for long runs. */
const timePerOperation = 0.02;

/** The maximum number of counterexamples stored per model. Further ones usually show the same problem on other keys. */
const maxCounterexamples = 10;

/** A finding of one of these kinds means that a node's process died unexpectedly or failed to restart. */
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
  const { test } = recording;
  const checkStart = performance.now();
  const facts = await establishFacts(recording, readLogs);
  const { operations, marks, faults, timeline } = facts;
  const limits = { ...given, milliseconds: Math.max(given.milliseconds, operations.length * timePerOperation) };
  const judgment = await judgeRun(recording, facts, limits, readLogs);
  const { findings, errors, shrunk, missed, ...explained } = await explainRun(
    recording,
    facts,
    judgment,
    limits,
    readLogs,
  );

  const { injected, models, replicas, setAside, checks } = judgment;
  const { outages, failedRestarts, ...impact } = measureImpact(recording, facts, findings, limits);
  const served = countServed(faults, operations);
  const reports = faultReports(faults, served.byFault, operations, test.plan.nodes);
  const { notes: notices, ...disclosed } = disclose(test, judgment, limits);
  const notes = [
    ...judgment.notes,
    ...assumptionNotes(test, facts, explained.incidents, setAside.excused),
    ...(endedAtStall(test.plan, findings) ? [] : collectNotes(recording, injected, judgment.ending)),
    ...notices,
  ];
  const highlights = { ...describeWorst(explained.incidents), failedRestarts, openOutage: findOpenOutage(outages) };
  const verdict = reportVerdict({ ...judgment, findings, notes }, highlights, recording);
  const cluster = describeCluster(test, facts, marks);
  return {
    schema: currentFormat,
    ...identifyRun(recording),
    ...describeRepeat(recording),
    ...verdict,
    ...identifyFailures({ ...verdict, ...explained, ...cluster, ...judgment.figures, models, findings }),
    ...disclosed,
    ...(checks.length > 0 && { checks }),
    ...explained,
    roles: nameRoles(timeline.roles, test.system.vocabulary),
    disruptions: timeline.disruptions,
    ...(outages && { outages }),
    operationErrors: errors,
    ...cluster,
    ...(shrunk === undefined ? {} : { shrunk }),
    models: models.map((model) => ({ ...model, counterexamples: model.counterexamples.slice(0, maxCounterexamples) })),
    ...reportDataType(test.workload),
    ...(limits.onlyClaims === true ? {} : measureConsistency(recording, models, operations, limits)),
    ...(replicas === null ? {} : { convergence: replicas.report }),
    ...readCounters(recording, marks, operations),
    ...reportTiming(test, marks),
    ...judgment.figures,
    ...countOperations(operations, served.total),
    served: served.total,
    faults: withImpacts(labelFaults(reports, test.system.vocabulary), { ...impact, marks, missed }, limits),
    findings,
    ...(setAside.refusedToStart.length > 0 && { refusedToStart: setAside.refusedToStart }),
    ...reportVersions({ marks, faults }, recording.versions),
    durations: measureDurations(recording, checkStart),
    leaderChanges: countLeaderChanges(marks),
    trace: facts.end?.trace ?? null,
    files: [],
  };
}

/** Returns the field of the report that identifies the failures, or else the unexplained observations. */
function identifyFailures(report: Parameters<typeof listFailures>[0] & Parameters<typeof listObservations>[0]) {
  const { exitCode } = report.outcome;
  const symptoms = exitCode === 0 ? [] : exitCode === 1 ? listFailures(report) : listObservations(report);
  return symptoms.length === 0 ? {} : { symptoms };
}

/** Returns the notes and the fields of the report that say what the verdict leaves out. */
function disclose(test: Test, judgment: Judgment, { onlyClaims }: CheckLimits) {
  const {
    injected,
    models,
    findings,
    checks,
    isScript,
    bug,
    setAside: { evidence },
  } = judgment;
  const hasPassed = judge(judgment).exitCode === 0;
  const { caveats = [], ...settings } = hasPassed && onlyClaims !== true ? describePass(test, injected) : {};
  const hasJudgedReplicas =
    evidence.hasJudgedReplicas === true ||
    findings.some(({ kind }) => kind === 'divergence') ||
    models.some(({ model, judged }) => model === 'eventual' && judged);
  const isPlainPass = hasPassed && isScript !== true && bug === null;
  const [difference] = ofKind(evidence.observations, 'differing-replicas');
  const [asserted] = ofKind(evidence.observations, 'properties');
  return {
    ...settings,
    ...(asserted && { properties: asserted.properties }),
    ...discloseNotices(test, { ...evidence, hasJudgedReplicas, checks, isPlainPass, caveats }),
    ...(difference && { differingReplicas: { keys: difference.keys, nodes: difference.nodes } }),
  };
}

/**
 * Measures the outages, and finds the nodes that failed to restart. Also returns the faults, with each `endedAt` set to
 * the time at which the fault stopped affecting its last node.
 */
function measureImpact(
  { test, events }: Recording,
  facts: RunFacts,
  findings: RunReport['findings'],
  { onlyClaims }: CheckLimits,
) {
  const { nodes, operations, marks, timeline } = facts;
  const { system } = test;
  const faults = withReleases(facts.faults, timeline);
  const shards = new GroupHistory(marks);
  const end = events.at(-1)?.time ?? 0;
  const isMeasured = onlyClaims !== true && loadOf(test).callsDuringFaults;
  const services = !isMeasured ? [] : measureServices(operations, shards.divide(operations), marks, end);
  const roleOf = (node: NodeId): string | undefined => system.roleOf?.(node);
  const cluster = {
    ...timeline,
    nodes,
    operations,
    marks,
    faults,
    shards,
    roleOf,
    neverFailsOver: neverFailsOver(test),
  };
  const outages =
    services.length === 0
      ? undefined
      : reportOutages(services, events, (one, until) => withMajority(one, until, cluster));
  const failedRestarts = system.kind === 'store' ? findFailedRestarts(findings, cluster) : [];
  return { faults, services, outages, failedRestarts };
}

function withImpacts(reports: RunReport['faults'], run: ImpactInput, { onlyClaims }: CheckLimits): RunReport['faults'] {
  if (onlyClaims === true || reports.length === 0) return reports;
  const impacts = measureImpacts(run);
  return reports.map((report, index) => ({ ...report, impact: impacts[index] as FaultImpact }));
}

/** Returns the fields of the report that state the verdict and the coverage, with their reasons turned into text. */
function reportVerdict(
  judgment: Judgment,
  highlights: Highlights,
  recording: Recording,
): Pick<RunReport, 'outcome' | 'reasonData' | 'coverage'> {
  const { coverage, findings, refusedToStart = [], unserving = null } = judgment;
  const { operations, marks } = judgment.injected;
  const hasDeadNode = refusedToStart.length > 0 || findings.some(({ kind }) => deathKinds.has(kind));
  const advised = adviseMoreTime(judge(judgment, highlights), {
    ...recording,
    coverage,
    operations,
    marks,
    hasDeadNode,
  });
  const hasLostNode = recording.test.system.kind === 'store' && (hasDeadNode || unserving !== null);
  const verdict = hasLostNode ? withLostNode(advised) : advised;
  return {
    outcome: toOutcome(verdict),
    reasonData: verdict.reasons,
    coverage: (hasLostNode ? coverage.map(withoutTimingAdvice) : coverage).map(toCoverageItem),
  };
}
