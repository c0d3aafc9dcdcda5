/** Checks the models and the coverage of a run, and sets aside the failures that do not count against the system. */
import type { PropertyResult } from '../../generators/workload.ts';
import type { Operation } from 'knossos-ts';
import { anyConsistencyModels } from '../../protocol/guarantees.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { CheckAccount } from '../../report/checks.ts';
import type { NoticeFacts } from '../../report/notices.ts';
import type { RunReport } from '../../report/run-report.ts';
import { corruptedIn, faultLog } from '../facts/fault-log.ts';
import { type Completeness, type Recording, missedDeadlines, systemTitle } from '../facts/recording.ts';
import { type HistoryFacts, type RunFacts, readHistoryFacts } from '../facts/run-facts.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import { honestNodes } from '../plan/byzantine.ts';
import { findDecider, hasTraceableReads, keyType, unclaimedFunctions } from '../plan/checkable-claims.ts';
import {
  type Test,
  claimsNothing,
  faultNemesisNames,
  keepsKeys,
  progressClaimsOf,
  requiredNemesisNames,
  scheduleIn,
  scriptIn,
} from '../plan/plan.ts';
import { excuseFindings } from './assumptions.ts';
import { checkAvailability, excuseRelayOutages } from './availability-target.ts';
import { accountForChecks } from './coverage/check-accounts.ts';
import type { Coverage } from './coverage/coverage-item.ts';
import { type InjectedRun, listUnreturned } from './coverage/fault-coverage.ts';
import { findCoverage } from './coverage/run-coverage.ts';
import { describeRefusal, listLeftBehind } from './coverage/upgrades.ts';
import { judgeAssertions } from './excuses/assertions.ts';
import { excuseClockDelays, isMissedDeadline, needsClockControl } from './excuses/clock-delays.ts';
import { judgeCorruption } from './excuses/corruption.ts';
import { type JudgedExits, judgeExits } from './excuses/exits.ts';
import { excuseFailedRestarts } from './excuses/failed-restarts.ts';
import { failOnNotices, gatherEvidence } from './excuses/notices.ts';
import { type AfterRefusals, excuseAfterRefusals } from './excuses/refusals.ts';
import { excuseRefusedStarts } from './excuses/refused-starts.ts';
import { describeWait, excuseShortWait } from './models/convergence-time.ts';
import { type CheckLimits, claimedProperty, modelReports } from './models/model-reports.ts';
import { checkProperty, checkSettlement } from './models/property.ts';
import { checkConvergence, checkReplicaCoverage } from './models/replicas.ts';
import { describeRun } from './models/run-context.ts';
import type { OutcomeInput } from './verdict/outcome.ts';
import { findUnservingNodes } from './verdict/unserving-nodes.ts';

/** Everything that decides the verdict. `verdict/outcome.ts` turns it into an outcome. */
export interface Judgment extends OutcomeInput {
  readonly injected: InjectedRun;
  readonly ending: Completeness;
  readonly replicas: ReturnType<typeof checkConvergence>;
  readonly figures: Omit<ReturnType<typeof checkProperty>, 'property'>;
  /** The findings that do not count against the system, grouped by why they were excused. */
  readonly setAside: Omit<ReturnType<typeof extractFindings>, 'findings'>;
  readonly checks: readonly CheckAccount[];
}

export async function judgeRun(
  recording: Recording,
  facts: RunFacts,
  limits: CheckLimits,
  readLogs: ReadLogs,
): Promise<Judgment> {
  const { test, events } = recording;
  const { plan } = recording.test;
  const { operations, marks, faults, end, isComplete, finalFrom } = facts;
  const { findings: recorded, ...setAside } = extractFindings(test, facts);
  const { stopsRemovedNodes, advice } = capabilitiesOf(test.system);
  const unreturned = stopsRemovedNodes ? listUnreturned(faults) : [];
  const damaged = [...corruptedIn(faults), ...setAside.refusedToStart, ...unreturned];
  const ending = { isComplete, finalFrom, refusal: await describeRefusal(faults, readLogs) };

  const { replicas, ...eventual } = checkEventual(test, operations, marks, damaged, ending);
  const judgedFrom = isComplete && finalFrom < Infinity ? finalFrom : null;
  const claimed = { property: claimedProperty(test) };
  const { property, ...figures } = checkProperty(
    claimed,
    operations,
    judgedFrom,
    end?.fellBehind === true,
    describeRun(test, faults, recorded),
  );
  // Drop the convergence result if the script stops after its last call, because the replicas had no time to converge.
  const checked = (await modelReports({ test, events, ...facts, limits, property, ...eventual })).filter(
    ({ model }) => model !== 'eventual' || scriptIn(plan)?.ending.kind !== 'stop',
  );

  const nemeses = requiredNemesisNames(test);
  const mayFailAdminCalls = faultNemesisNames(test).includes('admin') && !nemeses.includes('admin');
  const mayRefuseMembership =
    stopsRemovedNodes && (scriptIn(plan) !== undefined || plan.optionalNemeses?.includes('membership') === true);
  const requested = { nemeses, mayFailAdminCalls, mayRefuseMembership, schedule: scheduleIn(plan) };
  const injected = { ...requested, operations, faults, marks, damaged, advice };
  const clock = excuseClockDelays(test, marks, { models: checked, findings: recorded });
  const counted = countFailures(test, injected, clock, isComplete);
  const { models, findings } = counted;

  const wait = recording.imported
    ? []
    : describeWait(test, marks, { models, findings }, replicas === null ? 'final' : 'converge');
  const compared = checkReplicaCoverage(replicas, models, plan.nodes.length);
  const coverage = [...counted.coverage, ...findCoverage(recording, injected, end, finalFrom, counted), ...compared];
  return {
    ...describeTest(test, operations, replicas !== null, isComplete || findings.length > 0),
    models,
    findings,
    coverage,
    checks: accountForChecks(test, injected, finalFrom),
    notes: [
      ...clock.notes,
      ...wait,
      ...new Set(models.flatMap(({ note }) => note ?? [])),
      ...counted.notes,
      ...setAside.notes,
      ...setAside.exitNotes,
    ],
    refusedCalls: counted.refusedCalls,
    clockControl: clock.control,
    refusedToStart: setAside.refusedToStart,
    hasFailedFirstStart: setAside.hasFailedFirstStart,
    unserving: await findUnservingNodes(recording, injected, { coverage, finalFrom }, readLogs),
    injected,
    ending,
    replicas,
    figures,
    hasUnexplained: figures.commandTally?.unexplained !== undefined,
    setAside: { ...setAside, evidence: { ...setAside.evidence, ...clock.evidence } },
  };
}

/**
 * Whether the history so far shows a failure of one of the `kinds`, such as a stall or a crash, that counts against the
 * system. Only such a failure may end a run early. For example, the crash of a node whose files harness has corrupted
 * does not count.
 *
 * Stalls and differing replicas do not count yet if harness will repeat the run without its clock faults. That second
 * run shows whether the clock was the cause.
 */
export function hasUnexcusedFinding(
  recording: Pick<Recording, 'test' | 'events'>,
  ...kinds: readonly string[]
): boolean {
  const { test } = recording;
  const facts = readHistoryFacts(recording);
  if (kinds.some((kind) => isMissedDeadline({ kind })) && needsClockControl(test, facts.marks)) return false;
  const { findings } = judgeCorruption(test, facts, { models: [], findings: extractFindings(test, facts).findings });
  return excuseAfterRefusals(facts.marks, [], findings).findings.some(({ kind }) => kinds.includes(kind));
}

/** Checks the workload's property on the operations of a run in progress. */
export function checkPropertySoFar(test: Test, events: Recording['events']): PropertyResult | undefined {
  const facts = readHistoryFacts({ test, events });
  const run = describeRun(test, facts.faults, extractFindings(test, facts).findings);
  return claimedProperty(test)?.check(facts.operations, null, run);
}

/**
 * Whether the history so far definitely violates the workload's property. A violation does not count if later events
 * may cancel it. For example, an unexpected change of the data may turn out to come from a background job.
 */
export function hasViolatedProperty(test: Test, events: Recording['events']): boolean {
  const result = checkPropertySoFar(test, events);
  return result?.valid === false && result.violation.isProvisional !== true;
}

/** Keeps the failures that count against the system, and explains the others. */
function countFailures(
  test: Test,
  run: InjectedRun,
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
  isComplete: boolean,
): AfterRefusals & { readonly coverage: readonly Coverage[] } {
  const corruption = judgeCorruption(test, run, { models, findings });
  // A damaged node, such as one with a corrupted file, need not be available. Ignore the calls that went to it.
  const { damaged } = run;
  const operations =
    damaged.length === 0 ? run.operations : run.operations.filter(({ node = '' }) => !damaged.includes(node));
  // A finding such as a crash may end the run early and abort the calls in progress, so availability is not checked
  // then. A failed assertion does not prevent the check.
  const isChecked = isComplete && corruption.findings.every(({ kind }) => kind === 'assertion');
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

/** Checks convergence from the nodes' final values if they were read, and otherwise from the final reads. */
function checkEventual(
  test: Test,
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  damaged: readonly string[],
  { isComplete, finalFrom, refusal }: Completeness,
): { readonly replicas: ReturnType<typeof checkConvergence> } & ReturnType<typeof checkSettlement> {
  const { workload, plan } = test;
  const isHalfUpgraded = listLeftBehind(faultLog(marks), plan.nodes).length > 0;
  const onlyCompare = !hasTraceableReads(keyType(workload) ?? '');
  // `keepsKeys` requires that every key with an acknowledged write still exists at the end. Drop that requirement if a
  // step of the run, such as the recovery, did not finish in time, because a missing key may still be in transit.
  // `missedDeadlines` lists only the delays that violate no guarantee of the system.
  const options = { isComplete, onlyCompare, keepsKeys: keepsKeys(test) && missedDeadlines(marks).length === 0 };
  const intact = honestNodes(test).filter((node) => !damaged.includes(node));
  const excuse = isHalfUpgraded
    ? `the run ended with two versions, and ${refusal ?? 'their replicas differ'}`
    : excuseShortWait(test, marks, 'converge');
  const replicas = checkConvergence(operations, marks, intact, { ...options, excuse });
  // Equal replicas prove nothing if no node returned a value for any key.
  const isVacuous =
    onlyCompare &&
    (replicas?.found.valid === true || (capabilitiesOf(test.system).mayHideShards && replicas?.report.keys === 0)) &&
    marks.every(({ mark }) => mark.mark !== 'peek' || Object.values(mark.values).every((value) => value === null));
  if (replicas !== null && !isVacuous) return { replicas, eventual: replicas.found };
  const shortWait = excuseShortWait(test, marks, 'final');
  return {
    replicas: null,
    ...checkSettlement(workload, operations, isComplete && !isHalfUpgraded, finalFrom, shortWait),
  };
}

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
  facts: HistoryFacts,
): ReturnType<typeof excuseFindings> &
  ReturnType<typeof excuseRefusedStarts> &
  JudgedExits & { readonly evidence: NoticeFacts } {
  const recorded = facts.marks.flatMap(({ mark }) => {
    if (mark.mark !== 'finding' || mark.kind === 'memory') return [];
    const { mark: _, ...finding } = mark;
    return [finding];
  });
  const functions = test.workload.functions(test.plan.workloadOptions);
  // Load the system's own guarantees of progress even if the run had no `--liveness`, because the user may add
  // `--claim` later, when checking the saved run.
  const claims = progressClaimsOf({ ...test, plan: { ...test.plan, liveness: true } });
  const { findings, excused } = excuseFindings(recorded, claims, functions, facts);
  const starts = excuseRefusedStarts(test, facts, findings);
  const exits = judgeExits(
    test,
    facts,
    starts,
    recorded.filter(({ kind }) => kind === 'no-restart'),
  );
  const assertions = judgeAssertions(test, facts);
  const evidence = gatherEvidence(test, facts, {
    assertions: assertions.excused,
    exits: exits.excusedExits,
    down: starts.down,
    untolerated: [...excused, ...starts.stalls],
  });
  // Sort by time. If a program fails an assertion and then exits, the assertion says more, and should be reported
  // first.
  const failures = [...assertions.findings, ...exits.findings].toSorted((one, other) => one.at - other.at);
  return { excused, ...starts, ...exits, evidence, findings: [...failures, ...failOnNotices(test, evidence)] };
}
