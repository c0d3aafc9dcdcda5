/** Derives the verdict that reports display, and the reasons for it. */
import type { RunOutcome, RunReport } from '../src/report/run-report.ts';

/** The fields of a run that determine its verdict. */
export interface Judged {
  readonly outcome: Pick<RunOutcome, 'kind'>;
  readonly plan: Pick<RunReport['plan'], 'bug'>;
  /** Set only if the run replayed a script. */
  readonly planCommand?: string | undefined;
}

/**
 * The verdict that reports display. With a planted bug, a failure is the expected result (`found`), and a pass means
 * that the harness `missed` the bug. A scripted run does not search for the bug, so it is `valid` if it passes.
 */
export type Verdict = RunOutcome['kind'] | 'found' | 'missed';

export function getVerdict({ outcome: { kind }, plan, planCommand }: Judged): Verdict {
  if (plan.bug === null || kind === 'unknown' || kind === 'inconclusive') return kind;
  if (kind !== 'valid') return 'found';
  return planCommand === undefined ? 'missed' : 'valid';
}

/**
 * Returns the outcome's reasons without those that repeat a finding, because findings are already shown as incidents.
 * The finding that availability was too low has no incident, so its reason is kept.
 */
export function getReasons({ outcome, reasonData = [] }: Pick<RunReport, 'outcome' | 'reasonData'>): readonly string[] {
  return outcome.reasons.filter((_, index) => {
    const reason = reasonData[index];
    return reason?.kind !== 'finding' || reason.finding === 'availability';
  });
}
