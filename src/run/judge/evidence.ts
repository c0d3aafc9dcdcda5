/**
 * The rule of evidence, which every harness command applies to every run. A run is in one of four states:
 *
 * - `failed`: it has shown something that a slow machine cannot explain, such as a crash, a failed integrity check, or
 *   data that stayed lost for the whole wait. One occurrence is enough. Reruns only show whether the failure can be
 *   shrunk and replayed.
 * - `unexplained`: it has seen something that may be a failure, but that harness can neither prove nor excuse. The run is
 *   saved and named, and its command cannot exit with 0 unless a known failure tolerates the observation.
 * - `too-little`: it has seen nothing wrong, but has not tested enough. A search can pass with a few such runs.
 * - `passed`.
 *
 * A passing rerun dismisses nothing. Only a passing control run does, which is the same plan without a suspected cause, such
 * as a clock fault.
 */
import { ofKind } from '../../core/observed/observations.ts';
import { type FailureId, distinctSymptoms } from '../../report/failure-id.ts';
import type { RunOutcome, RunReport } from '../../report/run-report.ts';
import type { Unexplained } from '../../core/command-tally.ts';

export type Evidence = 'passed' | 'too-little' | 'unexplained' | 'failed';

export interface Judged extends Pick<RunOutcome, 'kind'> {
  readonly symptoms?: readonly FailureId[] | undefined;
}

export function weigh({ kind, symptoms }: Judged): Evidence {
  if (kind === 'violated' || kind === 'finding') return 'failed';
  if (kind === 'valid') return 'passed';
  return kind === 'unknown' || symptoms !== undefined ? 'unexplained' : 'too-little';
}

/** Whether the run has failed or has an unexplained observation, so that it must be saved and named. */
export const hasSeen = (run: Judged): boolean => ['failed', 'unexplained'].includes(weigh(run));

/** A search or a sweep can pass if at most this fraction of its runs has tested too little. */
export const maxTooLittle = 0.2;

/** Returns the identity of an unexplained observation, such as a silent node. */
export const toObservation = (finding: string, message?: string): FailureId => ({
  kind: 'finding',
  finding,
  ...(message !== undefined && { message }),
});

/** An unconfirmed race has the same identity as a confirmed one, so that one known failure matches both. */
function identifyUnexplained(seen: Unexplained): FailureId {
  if (seen.kind !== 'race') return toObservation(seen.kind, 'sessions' in seen ? seen.sessions : undefined);
  const { anomaly } = seen;
  return anomaly === undefined ? toObservation('rare-race') : { kind: 'violation', claim: 'atomicity', anomaly };
}

/** Lists the unexplained observations of a run that has neither passed nor failed. */
export function listObservations({
  outcome,
  reasonData = [],
  commandTally,
}: Pick<RunReport, 'outcome' | 'reasonData' | 'commandTally'>): readonly FailureId[] {
  if (commandTally?.unexplained !== undefined)
    return distinctSymptoms(commandTally.unexplained.map(identifyUnexplained));
  for (const reason of reasonData) {
    // The system has failed, but only after the simulation had refused a system call.
    if (reason.kind === 'refused-calls') return [toObservation(reason.kind, reason.calls.join(', '))];
    if (reason.kind === 'coverage' && ofKind(reason.observations ?? [], 'spin').length > 0)
      return [toObservation('spin')];
  }
  // A checker or the simulation has run out of its budget, or the system has failed in a control run.
  return outcome.kind === 'unknown' ? [toObservation('undecided', reasonData[0]?.kind)] : [];
}
