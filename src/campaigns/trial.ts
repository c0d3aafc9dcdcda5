/**
 * A trial runs a plan in an environment, and says whether a given failure recurred. Every run of every command is a trial.
 * Running a seed is a trial with no expected failure.
 */
import { type Depth, type FailureId, matches } from '../report/failure-id.ts';
import type { RunReport } from '../report/run-report.ts';
import type { FinishedRun } from '../run/finish.ts';
import { finalReadsItem } from '../run/judge/coverage/coverage-item.ts';
import { weigh } from '../run/judge/evidence.ts';
import { run } from '../run/run.ts';
import type { RunSettings } from '../run/settings.ts';
import { type CheckLimits, defaultCheckLimits } from '../run/judge/models/model-reports.ts';

/**
 * - `recurred`: the run has the expected failure.
 * - `other-failure`: it has failed, but not in that way.
 * - `passed`: it could have shown the failure, and did not.
 * - `undecided`: it is no evidence either way, for example because a fault did not take effect.
 */
export type TrialVerdict = 'recurred' | 'other-failure' | 'passed' | 'undecided';

export interface Trial extends FinishedRun {
  readonly verdict: TrialVerdict;
  /** The matching failure as this run reported it. It may have more detail than the expected one. */
  readonly found?: FailureId;
}

export interface Expectation {
  readonly expects?: FailureId | null | undefined;
  /** How closely the run's failure must match. Default: `harm`. */
  readonly depth?: Depth;
}

/** By default, a trial saves nothing, checks only the claims, and cannot be interrupted. */
export type TrialSettings = Pick<RunSettings, 'test' | 'environment'> & Partial<RunSettings> & Expectation;

export const unsavedLimits: CheckLimits = { ...defaultCheckLimits, workers: 0, onlyClaims: true };

export async function runTrial(settings: TrialSettings): Promise<Trial> {
  const { signal } = new AbortController();
  const finished = await run({
    resultsFolder: null,
    version: '',
    program: '',
    limits: unsavedLimits,
    signal,
    ...settings,
  });
  return { ...finished, ...judgeTrial(finished.report, settings) };
}

/** The coverage goals without which a run cannot rule out a failure. Short runs often miss the other goals. */
const requiredCoverage = ['every phase', 'whole run', 'schedule followed', 'faults proven', finalReadsItem];

export function judgeTrial(
  { outcome, symptoms, models, coverage }: Pick<RunReport, 'outcome' | 'symptoms' | 'models' | 'coverage'>,
  { expects, depth = 'harm' }: Expectation,
): Pick<Trial, 'verdict' | 'found'> {
  const evidence = weigh({ kind: outcome.kind, symptoms });
  if (evidence === 'failed') {
    const found = expects ? listCandidates(symptoms, expects).find((one) => matches(one, expects, depth)) : undefined;
    return found === undefined ? { verdict: 'other-failure' } : { verdict: 'recurred', found };
  }
  if (!expects || evidence === 'unexplained') return { verdict: evidence === 'passed' ? 'passed' : 'undecided' };
  const isChecked =
    expects.kind !== 'violation' ||
    models.some(({ model, judged, valid }) => model === expects.claim && judged && valid === true);
  const isWhole = coverage.every(({ name, met }) => met || !requiredCoverage.includes(name));
  return { verdict: isChecked && isWhole ? 'passed' : 'undecided' };
}

/** Only the claim's worst violation is compared, because that is the one that the report shows. */
const listCandidates = (ids: readonly FailureId[] = [], expected: FailureId): readonly FailureId[] =>
  expected.kind === 'violation' ? ids.filter((one) => matches(one, expected, 'kind')).slice(0, 1) : ids;
