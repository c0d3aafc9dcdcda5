/** Decides the verdict of a command in which some failures were like known ones. */
import { formatCount, pluralize } from '../core/format.ts';
import type { FailureSymptom } from '../report/failure-symptom.ts';
import { type KnownFailures, type LikeCount, nameEntries } from '../report/known-failures.ts';
import type { RunOutcome, RunReport } from '../report/run-report.ts';
import { type SeedResult, hasTestedOthers } from './seed-result.ts';

/** What a command tests. An entry of the folder of failures applies only to the same system, workload and options. */
export interface Tested {
  readonly system: string;
  readonly workload: string;
  /** The options that differ from their defaults, such as `reads=lease`. Those that a search draws are not listed. */
  readonly options: string;
  /**
   * The folders of the files that options name. For `binary=/opt/db/server`, this holds `{ binary: '/opt/db' }`, and
   * `options` holds `binary=server`. If a known failure omits the folder, only the file names are compared.
   */
  readonly folders?: { readonly [option: string]: string } | undefined;
}

export interface Comparison {
  readonly tested: Tested;
  /** Set if an entry with a script tolerates failures, which means that its bug is still there. */
  readonly hasOpenBug: true | undefined;
  /** Sets `like` if an open entry has all of these symptoms. Otherwise sets `unlike`, unless no entry applies. */
  readonly compare: (symptoms: readonly FailureSymptom[], workload?: string) => Pick<SeedResult, 'like' | 'unlike'>;
}

/** Compares a failed seed or case with the open entries. */
export function withLikeness<Result extends Pick<SeedResult, 'symptoms' | 'workload' | 'like'>>(
  result: Result,
  comparison: Comparison | undefined,
): Result {
  return result.symptoms === undefined
    ? result
    : { ...result, ...comparison?.compare(result.symptoms, result.workload) };
}

interface Alike extends Omit<KnownFailures, 'hasOthers'> {
  /** The kind of the first of these failures. */
  readonly kind: RunOutcome['kind'];
  /** How many of these failures kept their run from testing anything else. */
  readonly untested: number;
  /** How many of the other runs had no verdict. Default: none. */
  readonly undecided?: number;
}

/** `outcome` is the verdict on everything except the failures that are like an entry. */
export function withKnown(outcome: RunOutcome, { kind, untested, undecided = 0, ...counts }: Alike): RunOutcome {
  const { entries, total, unit } = counts;
  if (entries.length === 0) return outcome;
  const known = { ...counts, hasOthers: outcome.exitCode === 1 };
  if (known.hasOthers) return { ...outcome, known };
  const describe = (some: readonly LikeCount[]): string =>
    `${pluralize(
      some.reduce((sum, { count }) => sum + count, 0),
      'failure',
    )} like ${nameEntries(some)}${total === 1 ? '' : ` in ${pluralize(total, unit)}`}`;
  const refused = entries.filter(({ isTolerated }) => !isTolerated);
  if (refused.length > 0)
    return {
      ...outcome,
      kind,
      exitCode: 1,
      headline: `Found ${describe(refused)}, and no new kind of failure.`,
      known,
    };
  if (untested > 0 && 2 * (untested + undecided) > total) {
    const which = total === 1 ? `The ${unit}` : `${formatCount(untested)} of ${pluralize(total, unit)}`;
    const reason = `${which} had a tolerated failure, and then lacked final reads or a checker's verdict. Leave out the ${unit === 'case' ? 'site with --skip-site' : 'fault that causes it'}.`;
    const headline = `Inconclusive: ${describe(entries)} left too little tested.`;
    return { kind: 'inconclusive', exitCode: 2, headline, reasons: [reason, ...outcome.reasons], known };
  }
  if (outcome.exitCode === 2) return { ...outcome, known };
  return { ...outcome, headline: `Tolerated ${describe(entries)}, which may hide another bug.`, known };
}

/** Returns the verdict of a command that has made only this run. */
export function judgeOnlyRun(
  report: Pick<RunReport, 'outcome' | 'symptoms' | 'coverage' | 'models'>,
  comparison: Comparison | undefined,
): RunOutcome {
  const { like, unlike } = (report.symptoms && comparison?.compare(report.symptoms)) ?? {};
  if (like === undefined) return { ...report.outcome, unlike };
  const entries = [{ ...like, count: 1 }];
  const untested = Number(!hasTestedOthers(report));
  const others = { kind: 'valid', exitCode: 0, headline: '', reasons: [] } as const;
  return withKnown(others, { entries, total: 1, unit: 'run', kind: report.outcome.kind, untested });
}
