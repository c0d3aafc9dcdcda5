/**
 * The rule of evidence, which every command applies to every run. A run is in one of four states:
 *
 * - `failed`: it has shown something that a slow machine cannot explain, such as a crash, a failed integrity check, or
 *   data that stayed lost for the whole wait. It fails at first sight. Repeating it only decides whether it can be shrunk
 *   and replayed.
 * - `unexplained`: it has seen something that may be a failure, but that harness can neither prove nor excuse. The run is
 *   saved and named, and its command cannot exit with 0 unless a known failure tolerates the observation.
 * - `too-little`: it has seen nothing wrong, but has not tested enough. A search can pass with a few such runs.
 * - `passed`.
 *
 * Only a control run that removes a cause, such as a clock fault, can clear what a run has seen. A rerun of the same plan
 * cannot.
 */
import { ofKind } from '../../core/observed/observations.ts';
import type { FailureId } from '../../report/failure-id.ts';
import type { RunOutcome, RunReport } from '../../report/run-report.ts';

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

/** The fraction of a passing command's runs that may have tested too little. */
export const maxTooLittle = 0.2;

/** Returns the identity of an unexplained observation that is not a suspected violation. */
export const toObservation = (finding: string, message?: string): FailureId => ({
  kind: 'finding',
  finding,
  ...(message !== undefined && { message }),
});

/**
 * Lists the unexplained observations of a run that has neither passed nor failed. A race that recurs too rarely gets the
 * identity of the violation that it may be, so that one known failure covers both.
 */
export function listObservations({
  outcome,
  reasonData = [],
  commandTally,
}: Pick<RunReport, 'outcome' | 'reasonData' | 'commandTally'>): readonly FailureId[] {
  const seen = commandTally?.unexplained;
  if (seen?.kind === 'race') return [{ kind: 'violation', claim: 'atomicity', anomaly: seen.anomaly }];
  if (seen !== undefined) return [toObservation(seen.kind, 'sessions' in seen ? seen.sessions : undefined)];
  for (const reason of reasonData) {
    // The system has failed, but only after the simulation had refused a system call.
    if (reason.kind === 'refused-calls') return [toObservation(reason.kind, reason.calls.join(', '))];
    if (reason.kind === 'coverage' && ofKind(reason.observations ?? [], 'spin').length > 0)
      return [toObservation('spin')];
  }
  // A checker or the simulation has run out of its budget, or a control run has failed.
  return outcome.kind === 'unknown' ? [toObservation('undecided')] : [];
}
