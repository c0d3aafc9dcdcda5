/** Analyses a plan and a history, and makes the report of the run. Used by `test` and `analyze`. */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { capitalize } from '../../core/format.ts';
import { inSeconds, nanoseconds } from '../../core/time.ts';
import { anyConsistencyModels } from '../../protocol/system.ts';
import type { Violation } from '../../protocol/violation.ts';
import type { Counts, FindingReport, FunctionReport, RunPlanSummary, RunReport } from '../../report/run-report.ts';
import { repeatCommand } from '../plan/command.ts';
import {
  type RunPlan,
  type Test,
  faultNemesisNames,
  systemOptionsOf,
  primaryTargets,
  randomPrimaryRemarks,
} from '../plan/plan.ts';
import { type MarkEvent, type MarkOf, mainPhaseStart, marksOf } from '../results/marks.ts';
import type { ReadLogs } from '../results/node-logs.ts';
import { extremes, isObservant, keyType } from './consistency.ts';
import { coverageOf } from './coverage.ts';
import { failoverRemark } from './failover.ts';
import { type FaultCoverageInput, unservedRemarks } from './fault-coverage.ts';
import { type LoggedFault, faultLog, withinSome } from './fault-log.ts';
import { faultReports } from './fault-reports.ts';
import { incidentsOf } from './incidents/incidents.ts';
import { deciderOf } from './isolation.ts';
import { type Found, noKeys, undecided } from './model-finding.ts';
import { type CheckLimits, modelReports, unclaimed } from './model-reports.ts';
import { operationErrors } from './operation-errors.ts';
import { type Evidence, judge } from './outcome.ts';
import { replicasOf, stalenessReport } from './replicas.ts';

export interface Recording {
  readonly test: Test;
  /** `raft-register-partition/20261120T134502.123Z` */
  readonly name: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly versions: RunReport['versions'];
  /** How the user calls the harness, for the command that repeats the run: `./bin/harness`. */
  readonly program: string;
  readonly namedStore?: string | undefined;
  /** Seconds. */
  readonly setup: number;
  readonly events: readonly HistoryEvent[];
  /** Whether the last line of the history was incomplete and ignored. */
  readonly torn: boolean;
}

/** The least time for the models, in milliseconds: a long run takes longer. */
const timePerOperation = 0.02;

/** The other counterexamples say the same about other keys. */
const mostCounterexamples = 10;

/** @throws HistoryError when the history breaks the rules of histories. */
export async function analyse(
  recording: Recording,
  given: CheckLimits,
  readLogs: ReadLogs = async () => {},
): Promise<RunReport> {
  const { test, events } = recording;
  const { plan } = test;
  const checkStart = performance.now();
  const operations = operationsIn(events);
  const limits = { ...given, milliseconds: Math.max(given.milliseconds, operations.length * timePerOperation) };
  const marks = marksOf(events);
  const faults = faultLog(marks);
  const end = marks.findLast(({ mark }) => isEnd(mark))?.mark as MarkOf<'phase'> | undefined;
  const isWhole = end !== undefined && end.interrupted !== true;
  const finalFrom = marks.find(({ mark }) => mark.mark === 'phase' && mark.phase === 'final')?.index ?? Infinity;
  const onlyCompare = !isObservant(keyType(test.workload) ?? '');
  const replicas = replicasOf(operations, marks, plan.nodes, { isWhole, onlyCompare });
  const eventual =
    replicas === null ? settled(test.workload, operations, isWhole, finalFrom) : { eventual: replicas.found };
  const models = await modelReports({ test, events, faults, limits, ...eventual });
  const findings = findingsOf(marks);
  const injected = { nemeses: faultNemesisNames(test), operations, faults, marks, schedule: plan.schedule };
  const coverage = coverageOf({
    ...injected,
    primaryTargets: test.system.kind === 'service' && test.system.leadership === undefined ? primaryTargets(test) : [],
    clients: plan,
    functions: test.workload.functions(plan.workloadOptions),
    ended: end !== undefined,
    interrupted: end?.interrupted === true,
    shortcomings: marks.flatMap(({ mark }) => (mark.mark === 'note' ? [mark.text] : [])),
    finalFrom,
    shiftedUntil: plan.shifts === undefined ? undefined : (mainPhase(marks)?.to ?? Infinity),
  });
  const notes = notesOf(recording, injected, finalFrom);
  const decidable = anyConsistencyModels.filter(
    (model) => deciderOf(test.workload, model) !== undefined || (model === 'eventual' && replicas !== null),
  );
  const found = { models, findings, faults, operations, marks, nodes: plan.nodes, peeks: replicas?.apart ?? [] };
  const likelyCause = (violation: Violation) => test.system.likelyCause?.(violation, systemOptionsOf(plan));
  return {
    schema: 1,
    name: recording.name,
    startedAt: recording.startedAt,
    versions: recording.versions,
    plan: summaryOf(plan),
    command: repeatCommand(test, recording.program, recording.namedStore),
    outcome: judge({ ...subjectOf(test), models, findings, coverage, notes, decidable, unclaimed: unclaimed(test) }),
    ...(await incidentsOf({ ...found, readLogs, likelyCause, dataType: keyType(test.workload) })),
    models: models.map((model) => ({ ...model, counterexamples: model.counterexamples.slice(0, mostCounterexamples) })),
    ...(limits.onlyClaims === true ? {} : beyondClaims(recording, models, operations, limits)),
    ...(replicas === null ? {} : { convergence: replicas.report }),
    ...countersOf(test, marks),
    ...countsOf(operations, faults),
    operationErrors: operationErrors(events, plan.nodes),
    coverage,
    faults: faultReports(faults, operations, plan.nodes),
    findings,
    durations: {
      setup: recording.setup,
      run: inSeconds(nanoseconds((events.at(-1)?.time ?? 0) - (events[0]?.time ?? 0))),
      check: (performance.now() - checkStart) / 1000,
    },
    leaderChanges: leaderChangesIn(marks),
    trace: end?.trace ?? null,
    files: [],
  };
}

/** What the final reads show about replicas that nobody asked for their contents. */
function settled(
  workload: Test['workload'],
  operations: readonly Operation[],
  isWhole: boolean,
  finalFrom: number,
): { readonly eventual?: Found } {
  if (workload.settlement === undefined) return {};
  if (!isWhole) return { eventual: undecided('the run ended before the final reads finished') };
  const { valid, summary } = workload.settlement(operations, finalFrom);
  if (valid !== false) return { eventual: { valid, summary, keys: noKeys, counterexamples: [] } };
  const refutation = { sentence: `${summary}.`, operations: [], cycle: [], verified: false };
  return { eventual: { valid, summary, keys: noKeys, counterexamples: [], refutation } };
}

function countersOf({ system }: Test, marks: readonly MarkEvent[]): Pick<RunReport, 'counters' | 'figures'> {
  const last = marks.findLast(({ mark }) => mark.mark === 'counters')?.mark as MarkOf<'counters'> | undefined;
  if (last === undefined) return {};
  return { counters: last.counters, figures: system.figures?.(last.counters) ?? [] };
}

/** Delta-atomicity may take an extra sixth of the time for the models. */
const deltaDivisor = 6;

/** The measurements of a run that do not depend on its claims. */
function beyondClaims(
  { test }: Recording,
  models: RunReport['models'],
  operations: readonly Operation[],
  { milliseconds, bytes }: CheckLimits,
): Pick<RunReport, 'consistency' | 'staleness'> {
  const isOfRegisters = test.workload.decides.some(({ dataModel }) => isObservant(dataModel));
  const isLinearizable = models.some(({ model, valid }) => model === 'linearizable' && valid === true);
  const share = { isLinearizable, milliseconds: milliseconds / deltaDivisor, bytes };
  const staleness = isOfRegisters ? stalenessReport(operations, share) : undefined;
  return { consistency: extremes(models), ...(staleness === undefined ? {} : { staleness }) };
}

/** Remarks that do not affect the verdict. */
function notesOf({ test, torn }: Recording, injected: FaultCoverageInput, finalFrom: number): readonly string[] {
  const { operations, marks, faults } = injected;
  const { system, workload, plan } = test;
  const failover = failoverRemark(faults, marks, plan.nodes);
  const missing = neverMet(plan, faults);
  // Also detects the protocols of users that do not declare it.
  const isLeaderless = system.kind === 'protocol' && faults.length > 0 && leaderChangesIn(marks) === null;
  const early = marks.find(({ mark }) => mark.mark === 'phase' && mark.violated === true);
  return [
    ...(early === undefined ? [] : [earlyEnd(early, marks, inSeconds(plan.timeLimit))]),
    ...(lacksMoves(plan, marks)
      ? [`The time limit ended quorum churn before all ${plan.shifts} moves were made. Raise --time-limit.`]
      : []),
    ...(failover === null ? [] : [failover]),
    ...unservedRemarks(injected),
    ...(isLeaderless ? randomPrimaryRemarks(system.name, primaryTargets(test)) : []),
    ...(missing.length === 0
      ? []
      : [`No ${missing.join(' or ')} fault was injected. Run longer, or select fewer nemeses.`]),
    ...(torn ? ['The last line of the history is incomplete and was ignored.'] : []),
    ...(plan.promise === undefined
      ? []
      : [`Checked against --claim ${plan.promise} instead of the claims of ${titleOf(system)}.`]),
    ...(system.remarks?.(systemOptionsOf(plan), plan.nodes) ?? []),
    ...(workload.remarks?.(operations, plan.workloadOptions, finalFrom) ?? []),
  ];
}

/** The variants that the user named and that never happened, although others did. */
const neverMet = ({ nemeses, strikes }: RunPlan, faults: readonly LoggedFault[]): readonly string[] =>
  faults.length === 0 || strikes !== undefined
    ? []
    : nemeses.filter(
        (name) => name.includes(':') && !faults.some(({ begin }) => `${begin.nemesis}:${begin.variant}` === name),
      );

/** Shifts that have made all their moves end the main phase before its time limit. */
function lacksMoves({ shifts, timeLimit }: RunPlan, marks: readonly MarkEvent[]): boolean {
  const main = mainPhase(marks);
  return shifts !== undefined && main !== null && main.to - main.from >= timeLimit;
}

/** Null if it has not begun, or not ended. */
function mainPhase(marks: readonly MarkEvent[]): { readonly from: number; readonly to: number } | null {
  const [main, next] = marks.filter(({ mark }) => mark.mark === 'phase');
  return main === undefined || next === undefined ? null : { from: main.at, to: next.at };
}

/** Why the main phase was shorter than planned. */
function earlyEnd({ at }: MarkEvent, marks: readonly MarkEvent[], planned: number): string {
  const begun = mainPhaseStart(marks) ?? 0;
  const took = inSeconds(nanoseconds(at - begun)).toFixed(1);
  return `The main phase stopped at the first violation, after ${took} of ${planned} s (--stop-early).`;
}

/** Null if nobody ever led. */
function leaderChangesIn(marks: readonly MarkEvent[]): number | null {
  const leaders = marks.filter(({ mark }) => mark.mark === 'leader').length;
  return leaders === 0 ? null : leaders - 1;
}

const isEnd = (mark: MarkEvent['mark']): boolean => mark.mark === 'phase' && mark.phase === 'end';

const titleOf = ({ name, title }: Test['system']): string => title ?? capitalize(name);

const subjectOf = ({ system, plan: { bug } }: Test): Pick<Evidence, 'subject' | 'bug'> => {
  const title = titleOf(system);
  return { subject: bug === null ? title : `${title} with the bug ${bug}`, bug };
};

const findingsOf = (marks: readonly MarkEvent[]): readonly FindingReport[] =>
  marks.flatMap(({ mark }) => {
    if (mark.mark !== 'finding') return [];
    const { kind, node, at, text } = mark;
    return [{ kind, node, at, text }];
  });

function countsOf(
  operations: readonly Operation[],
  faults: readonly LoggedFault[],
): { readonly counts: Counts; readonly functions: readonly FunctionReport[] } {
  const none = { operations: 0, ok: 0, fail: 0, info: 0 };
  const counts = { ...none, okDuringFaults: 0 };
  const functions = new Map<string, typeof none>();
  const isDuringFault = withinSome(faults);
  for (const operation of operations) {
    const { f, type } = operation;
    let own = functions.get(f);
    if (own === undefined) functions.set(f, (own = { ...none }));
    own.operations++;
    own[type]++;
    counts.operations++;
    counts[type]++;
    if (type === 'ok' && isDuringFault(operation)) counts.okDuringFaults++;
  }
  const names = [...functions.keys()].toSorted();
  return { counts, functions: names.map((f) => ({ f, ...(functions.get(f) ?? none) })) };
}

const summaryOf = (plan: RunPlan): RunPlanSummary => ({
  system: plan.system,
  bug: plan.bug,
  systemOptions: plan.systemOptions,
  workload: plan.workload,
  workloadOptions: plan.workloadOptions,
  nemeses: plan.nemeses,
  environment: plan.environment,
  environmentReason: plan.environmentReason,
  nodes: plan.nodes,
  concurrency: plan.concurrency,
  rate: plan.rate,
  timeLimit: inSeconds(plan.timeLimit),
  nemesisInterval: inSeconds(plan.nemesisInterval),
  seed: plan.seed,
  ...(plan.promise === undefined ? {} : { promise: plan.promise }),
});
