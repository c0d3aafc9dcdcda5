/** Chooses the coverage checks that apply to a run. */
import { deadlinesOf } from '../../../protocol/store-timing.ts';
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { findTiming } from '../../facts/measured-timing.ts';
import { byzantineNodes } from '../../plan/byzantine.ts';
import { primaryTargets } from '../../plan/plan.ts';
import { type MarkOf, observationsIn } from '../../history/marks.ts';
import { type Coverage, finalReadsItem, memoryItem, servedItem } from './coverage-item.ts';
import { checkByzantineCoverage, checkCoverage, finalReadsServed } from './coverage.ts';
import { GroupHistory } from '../../facts/group-history.ts';
import { type InjectedRun, isMembershipChange, listEnvironmentGaps } from './fault-coverage.ts';
import { checkOutages } from './outage-coverage.ts';
import {
  type Recording,
  endedAtStall,
  findCounters,
  findMemoryStop,
  mainPhase,
  missedDeadlines,
  namedTargets,
  servingNodes,
  reachedTimeLimit,
} from '../../facts/recording.ts';
import { checkFixCoverage, checkScriptCoverage, checkSeedRepeated } from './script-coverage.ts';
import { loadOf } from '../../plan/load.ts';

export function findCoverage(
  { test, imported, events }: Recording,
  injected: InjectedRun,
  end: MarkOf<'phase'> | undefined,
  finalFrom: number,
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
): readonly Coverage[] {
  const { plan, system, workload } = test;
  const { operations, faults, marks, damaged } = injected;
  const ended = end !== undefined;
  const interrupted = end?.interrupted === true;
  // Skip the coverage checks if a failure ended the run early, because the run then had no chance to meet them. For
  // example, a node program's run ends at its first crash, and any run ends at an endless loop. A crash that harness
  // tolerates does not count as a failure here.
  const hasLostNode = findings.some(({ kind, node }) => node !== '' && kind !== 'assertion');
  if (capabilitiesOf(system).endsAtFinding && hasLostNode) return [];
  if (findings.some(({ kind }) => kind === 'runaway')) return [];
  if (endedAtStall(plan, findings)) return [];
  const outOfMemory = findMemoryStop(marks);
  if (outOfMemory !== undefined) return [{ name: memoryItem, met: false, text: outOfMemory }];
  const hasFailed = findings.length > 0 || models.some(({ judged, valid }) => judged && valid === false);
  const mayPass = ended && !interrupted && !hasFailed;
  const finalReads = {
    events,
    operations,
    finalFrom,
    clients: plan,
    corrupted: damaged,
    servers: servingNodes(test),
    mayFailOften: workload.mayFailOften === true,
  };
  if (plan.pattern.kind === 'script') {
    const { script } = plan.pattern;
    const fix = mayPass ? checkFixCoverage(script, plan, end) : [];
    const required = faults.filter((one) => injected.mayRefuseMembership !== true || !isMembershipChange(one));
    // A replayed script can normally pass without final reads. But if the system stalled and harness tolerated the
    // stall, the final reads must succeed, because nothing else shows that the system has recovered.
    const hasStalled = marks.some(({ mark }) => mark.mark === 'finding' && mark.kind === 'liveness');
    const served = mayPass && hasStalled ? [finalReadsServed(finalReads)] : [];
    // A short script often leaves coverage gaps, such as a volume that was never written to, so ignore them. The
    // exception is a run in which harness could not read a node's assertion output: then report all of the
    // environment's gaps.
    const unread = observationsIn(marks).some(({ kind }) => kind === 'unread-assertions')
      ? listEnvironmentGaps(marks)
      : [];
    return [...checkScriptCoverage(script, operations, required, end, events), ...unread, ...served, ...fix];
  }
  const probing = ['final', 'resume', ...(plan.stallTime === undefined ? [] : ['liveness'])];
  const common = checkCoverage({
    ...injected,
    ...finalReads,
    primaryTargets: system.kind === 'store' && system.leadership === undefined ? primaryTargets(test) : [],
    namedTargets: namedTargets(test),
    imported,
    functions: workload.functions(plan.workloadOptions),
    supportsWrites: imported === undefined && system.operations.includes('write'),
    hasProperty: workload.property !== undefined,
    ended,
    interrupted,
    missedDeadlines: missedDeadlines(marks),
    recoveryFrom: marks.find(({ mark }) => mark.mark === 'phase' && probing.includes(mark.phase))?.index,
    reachedTimeLimit: reachedTimeLimit(plan, marks),
    churnEnd: plan.pattern.kind !== 'churn' ? undefined : (mainPhase(marks)?.to ?? Infinity),
  });
  if (!loadOf(test).callsDuringFaults) return withoutServing(common).map((item) => loadOf(test).adaptAdvice(item));
  const main = imported === undefined ? mainPhase(marks) : null;
  // The fault pattern `churn` keeps changing which nodes are faulty, but always leaves a majority working. A store must
  // therefore keep serving even while those faults are active, unless a node is lost for good, for example to
  // corruption. A system that declares its own availability (`claimsLiveness`) is exempt, because it may need all of
  // its nodes. The liveness check tests such a system against its declaration instead.
  const keepsMajority = plan.pattern.kind === 'churn' && !capabilitiesOf(system).claimsLiveness && damaged.length === 0;
  const recovery = deadlinesOf(findTiming(test, marks)).outage;
  const calls = { events, operations, groups: new GroupHistory(marks).divide(operations) };
  const outages = main === null ? [] : [checkOutages({ ...calls, faults, main, keepsMajority, recovery })];
  const repeated = mayPass ? checkSeedRepeated(plan, end.trace?.hash) : [];
  return [
    ...repeated,
    ...common,
    ...outages,
    ...checkByzantineCoverage(byzantineNodes(test), findCounters(marks)?.counters),
  ];
}

/**
 * Waives two coverage requirements: that an operation succeeds during a fault, and that the final reads succeed. The
 * workloads `commands` and `races` may send nothing during a fault. They check recovery by dumping every node's data.
 */
const withoutServing = (items: readonly Coverage[]): readonly Coverage[] =>
  items.filter(({ name, met }) => met || (name !== finalReadsItem && name !== servedItem));
