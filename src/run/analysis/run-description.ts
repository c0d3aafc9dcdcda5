/** The fields of a report that describe and measure a run, and take no part in its verdict. */
import type { Operation } from 'knossos-ts';
import { inSeconds, nanoseconds } from '../../core/time.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { findRejection, runCommand, withoutRepeats } from '../../core/store-commands.ts';
import type { Counts, FunctionReport, RunPlanSummary, RunReport, ServedOperations } from '../../report/run-report.ts';
import type { RunConditions } from '../facts/run-facts.ts';
import { byzantineNodes } from '../plan/byzantine.ts';
import { hasTraceableReads } from '../plan/checkable-claims.ts';
import { bugDefaults, identifyPlan, repeatCommand, replayCommand } from '../plan/command.ts';
import type { RunPlan, Test } from '../plan/plan.ts';
import { maskedOptions } from '../plan/secret-options.ts';
import { type MarkEvent, warningsIn } from '../history/marks.ts';
import { okFraction } from '../judge/availability-target.ts';
import { findBoundaryModels } from '../judge/models/consistency.ts';
import { GroupHistory } from '../facts/group-history.ts';
import { countMessages } from '../facts/message-counts.ts';
import type { CheckLimits } from '../judge/models/model-reports.ts';
import { type Recording, findCounters } from '../facts/recording.ts';
import { stalenessReport } from '../judge/models/replicas.ts';

export const measureDurations = ({ setup, events }: Recording, checkStart: number): RunReport['durations'] => ({
  setup,
  run: inSeconds(nanoseconds((events.at(-1)?.time ?? 0) - (events[0]?.time ?? 0))),
  check: (performance.now() - checkStart) / 1000,
});

export const identifyRun = ({
  test,
  name,
  startedAt,
  versions,
}: Recording): Pick<RunReport, 'name' | 'startedAt' | 'versions' | 'plan' | 'identity'> => ({
  name,
  startedAt,
  versions,
  plan: summarizePlan(test.plan, bugDefaults(test)),
  identity: identifyPlan(test),
});

export function describeRepeat({
  test,
  name,
  program,
  customResultsFolder,
}: Recording): Pick<RunReport, 'command' | 'planCommand'> {
  const command = repeatCommand(test, program, customResultsFolder);
  if (test.plan.pattern.kind !== 'script') return { command };
  return { command: replayCommand(name, program, customResultsFolder), planCommand: command };
}

export function readCounters(
  { test: { system, plan }, messages: hosted }: Recording,
  marks: readonly MarkEvent[],
  operations: readonly Operation[],
): Pick<RunReport, 'counters' | 'figures' | 'messages' | 'availability'> {
  const last = findCounters(marks);
  const messages = countMessages(hosted ?? last?.counters ?? {}, operations.length);
  const required = plan.availability ?? null;
  return {
    ...(last === undefined ? {} : { counters: last.counters, figures: system.figures?.(last.counters) ?? [] }),
    ...(messages === undefined ? {} : { messages }),
    ...((messages === undefined || hosted !== undefined) && required === null
      ? {}
      : { availability: { okFraction: okFraction(operations), required } }),
  };
}

/** Computing Delta-atomicity gets its own time limit: one sixth of the limit for checking the models. */
const deltaDivisor = 6;

/** Computes the measurements that do not depend on the claims. */
export function measureConsistency(
  { test }: Recording,
  models: RunReport['models'],
  operations: readonly Operation[],
  { milliseconds, bytes }: CheckLimits,
): Pick<RunReport, 'consistency' | 'staleness'> {
  if (test.workload.decides.length === 0 && test.workload.property !== undefined) return {};
  const isOfRegisters = test.workload.decides.some(({ dataModel }) => hasTraceableReads(dataModel));
  const isLinearizable = models.some(({ model, valid }) => model === 'linearizable' && valid === true);
  const budget = { isLinearizable, milliseconds: milliseconds / deltaDivisor, bytes };
  const staleness = isOfRegisters ? stalenessReport(operations, budget) : undefined;
  return { consistency: findBoundaryModels(models), ...(staleness === undefined ? {} : { staleness }) };
}

/** Returns the fields of the report that only some kinds of systems have. */
export function describeCluster(
  test: Test,
  { falseSuspicions, clockError, faults }: RunConditions,
  marks: readonly MarkEvent[],
): Pick<
  RunReport,
  'falseSuspicions' | 'clockError' | 'byzantine' | 'brokenRing' | 'groups' | 'fixedRoles' | 'services' | 'warnings'
> {
  const { system, plan } = test;
  const groups = new GroupHistory(marks).report(plan.nodes, faults);
  const fixedRoles = (system.roles ?? []).map((name) => ({
    name,
    nodes: plan.nodes.filter((node) => system.roleOf?.(node) === name),
  }));
  const services = membersOf(system).flatMap(({ node, name }) => (node === null ? [] : [[node, name] as const]));
  const warnings = warningsIn(marks);
  const [first] = falseSuspicions;
  const byzantine = byzantineNodes(test);
  const [brokenRing] = marks.flatMap(({ at, mark }) =>
    mark.mark === 'broken-ring' ? [{ at, summary: mark.summary, nodes: mark.nodes }] : [],
  );
  return {
    ...(first === undefined ? {} : { falseSuspicions: { count: falseSuspicions.length, first } }),
    ...(clockError === undefined ? {} : { clockError }),
    ...(byzantine.length === 0 ? {} : { byzantine }),
    ...(brokenRing === undefined ? {} : { brokenRing }),
    ...(groups.length === 0 ? {} : { groups }),
    ...(system.roleOf === undefined ? {} : { fixedRoles }),
    ...(services.length === 0 ? {} : { services: Object.fromEntries(services) }),
    ...(warnings.length === 0 ? {} : { warnings }),
  };
}

type Tally = Record<'operations' | Operation['type'], number> & { rejected?: number };

export function countOperations(
  operations: readonly Operation[],
  { reads, writes }: ServedOperations,
): { readonly counts: Counts; readonly functions: readonly FunctionReport[] } {
  const none: Tally = { operations: 0, ok: 0, fail: 0, info: 0 };
  const counts = { ...none, okDuringFaults: reads.ok + writes.ok };
  const functions = new Map<string, Tally>();
  for (const { f, type } of operations) {
    let own = functions.get(f);
    if (own === undefined) functions.set(f, (own = { ...none }));
    own.operations++;
    own[type]++;
    counts.operations++;
    counts[type]++;
  }
  const commands = withoutRepeats(operations.filter(({ f }) => f === runCommand));
  const rejected = commands.filter((command) => findRejection(command) !== undefined).length;
  if (rejected > 0) for (const tally of [counts, functions.get(runCommand) as Tally]) tally.rejected = rejected;
  const names = [...functions.keys()].toSorted();
  return { counts, functions: names.map((f) => ({ f, ...(functions.get(f) ?? none) })) };
}

const summarizePlan = (plan: RunPlan, setByBug: readonly string[]): RunPlanSummary => ({
  system: plan.system,
  bug: plan.bug,
  ...(setByBug.length === 0 ? {} : { bugDefaults: setByBug }),
  workload: plan.workload,
  systemOptions: maskedOptions(plan),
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
  ...(plan.claim === undefined ? {} : { claim: plan.claim }),
});
