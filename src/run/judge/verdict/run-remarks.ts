/** The remarks on a run. They do not affect the verdict. */
import { repeatableReadNote } from 'knossos-ts';
import { traitsOf } from '../../../core/environment-traits.ts';
import { capitalize } from '../../../core/format.ts';
import { ofKind } from '../../../core/observed/observations.ts';
import { inSeconds, nanoseconds } from '../../../core/time.ts';
import { type Statement, runLonger } from '../../../report/reasons.ts';
import { optionsWithByzantine } from '../../plan/byzantine.ts';
import { estimatePace } from '../../plan/fault-pattern.ts';
import {
  type RunPlan,
  type Test,
  claimsOf,
  primaryTargets,
  randomPrimaryRemarks,
  hasFixedFaults,
  paceIn,
} from '../../plan/plan.ts';
import { type MarkEvent, mainPhaseStart, observationsIn } from '../../history/marks.ts';
import { callsAdmin } from '../../schedule/selection.ts';
import { adminRemarks } from '../coverage/admin-coverage.ts';
import { finalReadRemarks, idleGroupRemarks } from '../coverage/coverage.ts';
import {
  type FaultCoverageInput,
  failoverRemark,
  leaderlessRemarks,
  membershipRemarks,
  unreachedRemarks,
  unservedRemarks,
} from '../coverage/fault-coverage.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import type { Note } from './outcome.ts';
import {
  type Completeness,
  type Recording,
  countLeaderChanges,
  missedDeadlines,
  namedTargets,
  servingNodes,
  systemTitle,
  reachedTimeLimit,
} from '../../facts/recording.ts';
import { neverFailsOver } from '../../plan/timing.ts';
import { scriptRemarks } from '../coverage/script-coverage.ts';
import { upgradeRemarks } from '../coverage/upgrades.ts';
import { loadOf } from '../../plan/load.ts';

const noFailover = 'Failover was not tested, because no node takes over from the leader (failover=none).';

const adminVariants = ({ plan, selections }: Test): readonly string[] =>
  hasFixedFaults(plan) ? [] : (selections.find(callsAdmin)?.variants.map(({ name }) => name) ?? []);

function describeMissingVariants(test: Test, faults: FaultCoverageInput['faults']): readonly Statement[] {
  const missing = findMissingVariants(test.plan, faults).filter((name) => !namedTargets(test).includes(name));
  const text = `No ${missing.join(' or ')} fault was injected.`;
  return missing.length === 0 ? [] : [{ text, advice: [runLonger('select fewer nemeses')] }];
}

const adaptAdvice = (test: Test, remarks: readonly Statement[]): readonly Note[] =>
  remarks.map((remark) => loadOf(test).adaptAdvice(remark));

/** Returns the remarks that are shown with a run's verdict, such as "Failover was not tested". */
export function collectNotes(
  { test, torn, imported }: Recording,
  injected: FaultCoverageInput,
  { finalFrom, refusal }: Completeness,
): readonly Note[] {
  const { operations, marks, faults } = injected;
  const { system, workload, plan } = test;
  const { pattern } = plan;
  const { callsDuringFaults } = loadOf(test);
  const timing =
    pattern.kind === 'rounds' ? { pattern: pattern.name, pace: pattern.pace ?? estimatePace(test) } : undefined;
  const lasting = traitsOf(plan.environment).restartsKilledNodes
    ? faults.filter(({ begin }) => begin.fault.kind !== 'kill')
    : faults;
  const failover = system.hasFixedLeader === true ? null : failoverRemark(lasting, marks, plan.nodes, timing);
  const isInjected = (name: string): boolean =>
    faults.some(({ begin }) => `${begin.nemesis}:${begin.variant}` === name);
  // Infer from the history whether the system is leaderless, because a user's protocol or store may not declare it.
  const isLeaderless = system.kind !== 'program' && faults.length > 0 && countLeaderChanges(marks) === null;
  const random = primaryTargets(test).filter((name) => system.kind === 'protocol' || isInjected(name));
  const early = marks.find(({ mark }) => mark.mark === 'phase' && mark.violated === true);
  return [
    ...(early === undefined ? [] : [describeEarlyStop(early, marks, inSeconds(plan.timeLimit))]),
    ...marks.flatMap(({ mark }) => (mark.mark === 'remark' ? mark.text : [])),
    ...ofKind(observationsIn(marks), 'assertion-after-stall')
      .slice(0, 1)
      .map((observation) => ({ kind: 'declarable', observation }) as const),
    ...(pattern.kind === 'churn' && reachedTimeLimit(plan, marks)
      ? [
          {
            text: `The time limit ended quorum churn before all ${pattern.changes} quorum changes were made.`,
            advice: [{ flag: 'time-limit', text: 'Raise --time-limit.' } as const],
          },
        ]
      : []),
    ...adaptAdvice(test, adminRemarks(faults, adminVariants(test), namedTargets(test))),
    ...idleGroupRemarks(injected, servingNodes(test)),
    ...unreachedRemarks(injected, plan.nodes),
    ...(refusal === null ? [] : [`${capitalize(refusal)}.`]),
    ...(plan.pattern.kind !== 'script' ? upgradeRemarks(injected, plan.nodes) : []),
    ...leaderlessRemarks(injected).concat(membershipRemarks(injected)),
    ...(failover === null || !callsDuringFaults ? [] : [neverFailsOver(test) ? noFailover : failover]),
    ...(plan.pattern.kind !== 'script' && callsDuringFaults ? unservedRemarks(injected) : []),
    ...(plan.pattern.kind !== 'script'
      ? finalReadRemarks({ operations, finalFrom, clients: plan, mayFailOften: workload.mayFailOften === true })
      : []),
    ...(isLeaderless ? randomPrimaryRemarks(system.name, random) : []),
    ...adaptAdvice(test, describeMissingVariants(test, faults)),
    ...(imported?.hasFinalFlags === false && finalFrom !== Infinity
      ? ['No operation is marked as final, so the final phase was inferred from the pause before it.']
      : []),
    ...(claimsOf(test).some(({ model }) => model === 'repeatable-read') ? [repeatableReadNote] : []),
    ...(torn ? ['The last line of the history is incomplete and was ignored.'] : []),
    ...(plan.claim === undefined || plan.source?.client !== undefined
      ? []
      : [`Checked against --claim ${plan.claim} instead of the claims of ${systemTitle(system)}.`]),
    ...(system.remarks?.(
      optionsWithByzantine(test),
      plan.nodes,
      faults.map(({ begin }) => begin.fault.kind),
    ) ?? []),
    // Omit the workload's remarks for a script. They assume that the workload's own generator made the calls.
    ...(plan.pattern.kind !== 'script'
      ? (workload.remarks?.(operations, plan.workloadOptions, finalFrom) ?? [])
      : scriptRemarks(
          test,
          missedDeadlines(marks).map(({ text }) => text),
        )),
  ];
}

/** Returns the requested fault variants that were never injected. Empty if the run injected no fault at all. */
const findMissingVariants = (plan: RunPlan, faults: readonly LoggedFault[]): readonly string[] =>
  faults.length === 0 || paceIn(plan) !== undefined
    ? []
    : plan.nemeses.filter(
        (name) => name.includes(':') && !faults.some(({ begin }) => `${begin.nemesis}:${begin.variant}` === name),
      );

/** Explains that `--stop-early` ended the main phase. */
function describeEarlyStop({ at }: MarkEvent, marks: readonly MarkEvent[], planned: number): string {
  const startedAt = mainPhaseStart(marks) ?? 0;
  const took = inSeconds(nanoseconds(at - startedAt)).toFixed(1);
  return `The main phase stopped at the first violation, after ${took} of ${planned} s (--stop-early).`;
}
