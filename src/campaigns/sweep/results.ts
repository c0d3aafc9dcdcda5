/** The outcome of each case of a sweep, and the verdict on all of them. It is plain data, so that shards can save it. */
import type { CallProblem, CallSite } from '../../core/disk-calls.ts';
import { formatCount, formatPercentFloor, pluralize } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { minConclusiveFraction } from '../seeds/batch.ts';
import { type SeedResult, isConclusive, isFailing } from '../seeds/seed-result.ts';
import type { Scope, SweepCase } from './cases.ts';

/**
 * Worst first. After `crashed`, `refused` and `exited`, which are reactions to an error, no data was lost. `missed` means
 * that the node did not repeat the call.
 */
export const caseOutcomes = ['failed', 'crashed', 'refused', 'undecided', 'missed', 'exited', 'passed'] as const;

export type CaseOutcome = (typeof caseOutcomes)[number];

export interface CaseResult extends Pick<CallProblem, 'effect' | 'persists' | 'atStart'> {
  readonly siteId: string;
  readonly site: Pick<CallSite, 'call' | 'file' | 'functions'>;
  readonly scope: Scope;
  readonly outcome: CaseOutcome;
  /** The verdict of the run, if the case failed. */
  readonly kind: RunOutcome['kind'];
  /** What the fault did, such as ``n2's write to `1.cpd` failed with ENOSPC``. Null if it was missed. */
  readonly fault: string | null;
  /** The headline of a failure, or the reason for another outcome. */
  readonly text: string;
}

export interface SweepResults {
  /** In the order of the cases. */
  readonly cases: readonly CaseResult[];
  /** The number of cases that were to run. */
  readonly planned: number;
  /** Whether `--for` has ended the sweep. */
  readonly isOutOfTime: boolean;
}

export function toCaseResult({ siteId, problem, scope }: SweepCase, result: SeedResult): CaseResult {
  const { site, effect, persists, atStart } = problem;
  const { call, file, functions } = site;
  const { kind, headline, reasons, affectedCall } = result;
  const { evidence: fault = null, reaction = '', effects = [] } = affectedCall ?? {};
  const [outcome, text] = ((): readonly [CaseOutcome, string] => {
    if (isFailing(result)) return ['failed', headline];
    if (result.refusedToStart === true) return ['refused', result.excusedError ?? headline];
    if (fault === null) return ['missed', reasons[0] ?? ''];
    if (!isConclusive(result)) return ['undecided', reasons[0] ?? headline];
    const ending = (['crashed', 'exited'] as const).find((one) => effects.some((found) => found.kind === one));
    return [ending ?? 'passed', reaction];
  })();
  const options = { effect, ...(persists && { persists }), ...(atStart && { atStart }) };
  return { siteId, site: { call, file, functions }, ...options, scope, outcome, kind, fault, text };
}

/** Returns the failed cases by site, in the order of each site's first failure. */
export const groupFailedCases = (cases: readonly CaseResult[]): readonly (readonly [CaseResult, ...CaseResult[]])[] => [
  ...groupBy(
    cases.filter(({ outcome }) => outcome === 'failed'),
    ({ siteId }) => siteId,
  ).values(),
];

export const countSites = (cases: readonly Pick<CaseResult, 'siteId'>[]): number =>
  new Set(cases.map(({ siteId }) => siteId)).size;

/** `gap` explains why some cases were not run, if the time of `--for` is not the reason. */
export function judgeSweep({ cases, planned, isOutOfTime }: SweepResults, gap?: string): RunOutcome {
  const ran = `${cases.length === planned ? '' : `${formatCount(cases.length)} of `}${pluralize(planned, 'case')}`;
  const sites = pluralize(countSites(cases), 'call site');
  const groups = groupFailedCases(cases);
  const failed = groups.flat();
  if (failed.length > 0) {
    const kind = failed.some((one) => one.kind === 'violated') ? 'violated' : 'finding';
    const headline = `${pluralize(failed.length, 'case')} failed, at ${groups.length} of ${sites}.`;
    return { kind, exitCode: 1, headline, reasons: groups.map(([{ fault, text }]) => `${fault ?? ''}. ${text}`) };
  }
  const open = cases.filter(({ outcome }) => outcome === 'undecided' || outcome === 'missed');
  // A first start that is not completed has no data to check. It counts neither for nor against the store.
  const unstarted = cases.filter(({ outcome, atStart }) => outcome === 'refused' && atStart === true);
  const decided = 1 - open.length / Math.max(1, cases.length - unstarted.length);
  const why = gap ?? (cases.length < planned && !isOutOfTime ? `Only ${ran} were run.` : undefined);
  const reasons = why === undefined ? [] : [why];
  if (cases.length > 0 && unstarted.length === cases.length)
    reasons.push('In every case, a node refused to start after a fault at its first start, so no data was checked.');
  if (decided < minConclusiveFraction)
    reasons.push(
      `Only ${formatPercentFloor(decided)} of the cases were conclusive; the minimum is ${formatPercentFloor(minConclusiveFraction)}.`,
      `Site ${open[0]?.siteId}: ${open[0]?.text}`,
    );
  if (reasons.length + cases.length === 0) reasons.push('No case was run. Check --site, --skip-site and --shard.');
  if (reasons.length > 0)
    return { kind: 'inconclusive', exitCode: 2, headline: 'The sweep was inconclusive.', reasons };
  const unjudged = open.length + unstarted.length;
  const rest = unjudged === 0 ? '' : `; ${formatCount(unjudged)} of them had no verdict`;
  return { kind: 'valid', exitCode: 0, headline: `No failure in ${ran} at ${sites}${rest}.`, reasons };
}

/** `neverWorked` is the outcome of a shard that did not get as far as its cases, which are then missing from `planned`. */
export function mergeSweeps(
  shards: readonly { readonly sweep?: SweepResults | undefined; readonly neverWorked?: RunOutcome | undefined }[],
  gap?: string,
): { readonly results: SweepResults; readonly outcome: RunOutcome } {
  const sweeps = shards.flatMap(({ sweep }) => sweep ?? []);
  const results = {
    cases: sweeps.flatMap(({ cases }) => cases),
    planned: sweeps.reduce((sum, { planned }) => sum + planned, 0),
    isOutOfTime: sweeps.some(({ isOutOfTime }) => isOutOfTime),
  };
  const judged = judgeSweep(results, gap);
  const [unstarted = judged] = shards.flatMap(({ neverWorked }) => neverWorked ?? []);
  return { results, outcome: judged.exitCode === 1 ? judged : unstarted };
}
