/**
 * Decides the verdict of a command whose failures match known bugs. Each known bug is an entry in the folder that
 * `--failures` names. An entry is open until the bug is fixed, and it may tolerate its failures, so that the command
 * still exits with 0.
 */
import { formatCount, pluralize } from '../core/format.ts';
import type { FailureId } from '../report/failure-id.ts';
import { type KnownFailures, type LikeCount, nameEntries } from '../report/known-failures.ts';
import type { RunOutcome, RunReport } from '../report/run-report.ts';
import { type SeedResult, hasTestedOthers, isFailing } from './seed-result.ts';

/**
 * The system, workload and options that a command tests, such as etcd with the workload `register`. A known failure
 * records these too, and is compared only with runs that test the same combination.
 */
export interface Tested {
  readonly system: string;
  readonly workload: string;
  /**
   * The options that differ from their defaults, such as `reads=lease`. Options that `explore` picks at random for each
   * seed are not listed.
   */
  readonly options: string;
  /**
   * The folders of the files that options name. For `binary=/opt/db/server`, this holds `{ binary: '/opt/db' }`, and
   * `options` holds `binary=server`. If a known failure omits the folder, only the file names are compared.
   */
  readonly folders?: { readonly [option: string]: string } | undefined;
}

export interface Comparison {
  readonly tested: Tested;
  /** Set if a tolerated known failure has a script that still fails, which shows that its bug is not fixed. */
  readonly hasOpenBug: true | undefined;
  /**
   * Compares a run's symptoms with the unfixed known failures. If one of them has all of these symptoms, `like` names
   * it. Otherwise `unlike` explains the mismatch. Both are missing if no known failure applies to this test.
   */
  readonly compare: (symptoms: readonly FailureId[], workload?: string) => Pick<SeedResult, 'like' | 'unlike'>;
}

type Compared = Pick<SeedResult, 'kind' | 'symptoms' | 'workload' | 'like' | 'unlike'>;

/** Compares a run or a case with the unfixed known failures, and adds `like` or `unlike` to its result. */
export const withLikeness = <Result extends Compared>(result: Result, comparison: Comparison | undefined): Result => ({
  ...result,
  ...(result.symptoms && comparison?.compare(result.symptoms, result.workload)),
});

/**
 * Like `withLikeness` for a failed run. A run with unexplained observations becomes a tolerated `finding` if a tolerated
 * entry covers each of them, and is otherwise returned unchanged.
 */
export function judgeByKnown<Result extends Compared>(result: Result, comparison: Comparison | undefined): Result {
  if (isFailing(result)) return withLikeness(result, comparison);
  const likes = result.symptoms?.map((one) => comparison?.compare([one], result.workload).like);
  return likes?.every((like) => like?.isTolerated) === true ? { ...result, kind: 'finding', like: likes[0] } : result;
}

interface Alike extends Omit<KnownFailures, 'hasOthers'> {
  /** The kind of outcome, such as `violated`, of the first run that matched a known failure. */
  readonly kind: RunOutcome['kind'];
  /**
   * How many of the matching runs could not have shown a second bug, for example because a crash ended them before the
   * final reads.
   */
  readonly untested: number;
  /** How many of the other runs had no verdict. Default: none. */
  readonly undecided?: number;
}

/**
 * Returns a command's final verdict, which accounts for the runs that matched a known failure. `outcome` is the verdict
 * on all other runs.
 */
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

/** Returns the verdict of a command that made a single run. The run's failure may be tolerated if it is a known one. */
export function judgeOnlyRun(
  report: Pick<RunReport, 'outcome' | 'symptoms' | 'coverage' | 'models' | 'commandTally'>,
  comparison: Comparison | undefined,
): RunOutcome {
  const own: Compared = { kind: report.outcome.kind, symptoms: report.symptoms };
  const { like, unlike } = judgeByKnown(own, comparison);
  if (like === undefined) return { ...report.outcome, unlike };
  const entries = [{ ...like, count: 1 }];
  const untested = Number(!hasTestedOthers(report));
  const others = { kind: 'valid', exitCode: 0, headline: '', reasons: [] } as const;
  return withKnown(others, { entries, total: 1, unit: 'run', kind: report.outcome.kind, untested });
}
