/** Builds the input of the recovery policy. */
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type MarkEvent, withoutFalseLeaders } from '../history/marks.ts';
import { type Test, scriptIn } from '../plan/plan.ts';
import type { RecoveryFacts } from '../plan/recovery-policy.ts';
import { type LoggedFault, faultLog, listLastingFaults } from './fault-log.ts';
import { countLeaderChanges } from './recording.ts';

/** The facts that no mark records at the time of a ruling. */
export type ClusterState = Pick<
  RecoveryFacts,
  'isRealTime' | 'hasFindings' | 'hasNodeDown' | 'hasPendingRestart' | 'keys' | 'usualRecovery'
>;

export function readRecoveryFacts(test: Test, marks: readonly MarkEvent[], state: ClusterState): RecoveryFacts {
  const faults = faultLog(marks);
  const ending = scriptIn(test.plan)?.ending;
  const hadLiveness = marks.some(({ mark }) => mark.mark === 'phase' && mark.phase === 'liveness');
  return {
    ...state,
    faults: listLastingFaults(faults),
    hasProblem: marks.some(({ mark }) => isProblem(mark)),
    unhealed: classifyUnhealed(test, faults),
    isLossy: !hadLiveness && ending === undefined,
    hasChangedLeader: (countLeaderChanges(withoutFalseLeaders(marks)) ?? 0) > 0,
    ending,
  };
}

function isProblem(mark: MarkEvent['mark']): boolean {
  if (mark.mark === 'phase') return mark.violated === true;
  // Replicas without a bound need not agree.
  return mark.mark === 'unconverged' ? mark.bound !== null : mark.mark === 'finding' || mark.mark === 'note';
}

function classifyUnhealed({ system }: Test, faults: readonly LoggedFault[]): RecoveryFacts['unhealed'] {
  const unhealed = faults.filter(({ healed }) => !healed.held);
  if (unhealed.some(({ begin, endedAt }) => begin.fault.kind !== 'membership' || endedAt === null)) return 'other';
  // A store may refuse a change of its members. The checks then leave out the node instead.
  return unhealed.length === 0 || capabilitiesOf(system).stopsRemovedNodes ? null : 'membership';
}
