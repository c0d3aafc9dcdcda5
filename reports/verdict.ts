/** Derives the verdict that reports display, and the reasons for it. */
import type { RunOutcome, RunReport } from '../src/report/run-report.ts';

/** The fields of a run that determine its verdict. */
export interface Judged {
  readonly outcome: Pick<RunOutcome, 'kind'>;
  readonly plan: Pick<RunReport['plan'], 'bug'>;
  /** Set only for the run of a script. */
  readonly planCommand?: string | undefined;
}

/**
 * With a planted bug, a failure is the expected result (`found`), and a pass means that the harness `missed` the bug.
 * A script does not search for the bug, so its pass is `valid`.
 */
export type Verdict = RunOutcome['kind'] | 'found' | 'missed';

export function getVerdict({ outcome: { kind }, plan, planCommand }: Judged): Verdict {
  if (plan.bug === null || kind === 'unknown' || kind === 'inconclusive') return kind;
  if (kind !== 'valid') return 'found';
  return planCommand === undefined ? 'missed' : 'valid';
}

/**
 * Returns the outcome's reasons, except those that repeat a finding, since findings are shown as incidents. An
 * availability shortfall has no incident, so its reason is kept.
 */
export function getReasons({ outcome, findings }: Pick<RunReport, 'outcome' | 'findings'>): readonly string[] {
  const explained = findings.flatMap(({ kind, text }) => (kind === 'availability' ? [] : text.split('\n', 1)));
  return outcome.reasons.filter((reason) => !explained.some((text) => reason.includes(text)));
}
