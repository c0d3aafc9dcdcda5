/**
 * Decides one verdict for a batch of seeds. A single seed may test too little, so these requirements apply to the batch
 * as a whole:
 *
 * - Each nemesis has a confirmed fault in some seed.
 * - Each other coverage goal, such as a successful read, is met by some seed.
 * - No seed has an unexplained observation, and at most 20% have tested too little (see run/judge/evidence.ts).
 * - Each kind of command that the store has accepted in several races is judged in some seed.
 * - If the store declares a guarantee such as `converges`, at least half of the seeds that start its check finish it.
 */
import { findUnjudgedKinds } from '../../core/command-tally.ts';
import { capitalize, formatCount, formatPercentFloor, pluralize, withPeriod } from '../../core/format.ts';
import { groupBy } from '../../core/group-by.ts';
import { declarations, explainSkip } from '../../report/checks.ts';
import { coverageLabel } from '../../report/labels.ts';
import { adviseOn, nameExcuse } from '../../report/notices.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import { withKnown } from '../known-verdict.ts';
import { type SeedResult, areRunaways, isFailing } from '../seed-result.ts';
import { type SeedTotals, type UnexplainedCount, listExamples } from './seed-totals.ts';
import { maxTooLittle } from '../../run/judge/evidence.ts';

export interface BatchReport {
  readonly schema: 1;
  readonly first: number;
  readonly last: number;
  /** The number of seeds by kind of outcome. */
  readonly kinds: { readonly [kind in RunOutcome['kind']]: number };
  readonly conclusiveShare: number;
  readonly counts: SeedResult['counts'];
  readonly leaderChanges: number;
  readonly proven: { readonly [nemesis: string]: number };
  /** The number of simulated steps, summed over all seeds. */
  readonly events: number;
  /**
   * The assertions of a store or a node program, with the number of seeds that reached each. Missing if it has none.
   */
  readonly properties?: SeedTotals['properties'];
  readonly outcome: RunOutcome;
  readonly unexplained: SeedTotals['unexplained'];
  /** The first seed with a violation or a finding that matches no known failure. The batch stops there. */
  readonly failing: SeedResult | null;
}

/**
 * Returns the seed that best explains the outcome: a failed seed, else an unexplained or inconclusive one, else the
 * first.
 */
export const representativeSeed = (
  { failing, outcome }: BatchReport,
  { unexplained, doubts, first, alike }: SeedTotals,
): number =>
  failing?.seed ??
  (outcome.exitCode === 2 ? (unexplained[0] ?? doubts[0])?.first : undefined) ??
  listExamples({ alike })[0]?.seed ??
  first;

const minConclusiveFraction = 1 - maxTooLittle;

/** Returns the message to report if too few runs were conclusive. `share` is the fraction that were. */
export const explainLowShare = (share: number, units: 'seeds' | 'cases'): string | undefined =>
  share >= minConclusiveFraction
    ? undefined
    : `Only ${formatPercentFloor(share)} of the ${units} were conclusive; the minimum is ${formatPercentFloor(minConclusiveFraction)}.`;

/** The coverage goals that a batch need not meet. Instead, each nemesis must have a confirmed fault in some seed. */
const faultGoals = new Set(['faults happened', 'faults proven', 'faults healed']);

/**
 * Judges a batch. `requested` is the requested number of seeds; an interrupted batch has fewer. `nemeses` lists the
 * nemeses that must be confirmed.
 */
export function batchReport(totals: SeedTotals, requested: number, nemeses: readonly string[]): BatchReport {
  const { count, first, last, kinds, conclusive, counts, leaderChanges, events, failures } = totals;
  const proven = { ...Object.fromEntries(nemeses.map((nemesis) => [nemesis, 0])), ...totals.proven };
  const conclusiveShare = count === 0 ? 0 : conclusive / count;
  const outcome = withLimits(decideOutcome(totals, { requested, proven, conclusiveShare }), totals);
  const { alike = [], untested = 0 } = totals;
  const entries = alike.map(({ like, seeds }) => ({ ...like, count: seeds }));
  return {
    schema: 1,
    first,
    last,
    kinds,
    conclusiveShare,
    counts,
    leaderChanges,
    proven,
    events,
    ...(totals.properties && { properties: totals.properties }),
    outcome: withKnown(outcome, {
      entries,
      total: count,
      unit: 'seed',
      kind: alike[0]?.example.kind ?? 'finding',
      undecided: count - conclusive,
      untested,
    }),
    unexplained: totals.unexplained,
    failing: failures[0] ?? null,
  };
}

interface CoverageGate {
  readonly requested: number;
  readonly proven: BatchReport['proven'];
  readonly conclusiveShare: number;
}

function decideOutcome(totals: SeedTotals, gate: CoverageGate): RunOutcome {
  const { count, kinds, unexplained, undecidable, failures, doubts } = totals;
  const [failing] = failures;
  if (failing !== undefined) {
    const { kind, headline, reasons, seed, unlike } = failing;
    return { kind, exitCode: 1, headline: `Seed ${seed}: ${headline}`, reasons, ...(unlike && { unlike }) };
  }
  if (unexplained[0] !== undefined) {
    const some = `${formatCount(unexplained.reduce((sum, { seeds }) => sum + seeds, 0))} of ${pluralize(count, 'seed')}`;
    const isUndecided = unexplained.every(({ kind }) => kind === 'unknown');
    const headline = `${some} ${isUndecided ? 'could not be decided' : 'showed something that may be a failure'}.`;
    return { kind: unexplained[0].kind, exitCode: 2, headline, reasons: unexplained.map(describeUnexplained) };
  }
  const unclaimed = doubts.find(({ cause, seeds }) => cause?.kind === 'no-claim' && seeds === count);
  if (unclaimed !== undefined) {
    const headline = `No crashes in ${pluralize(count, 'seed')}, but there was no claim to check.`;
    return { kind: 'inconclusive', exitCode: 2, headline, reasons: [unclaimed.reason] };
  }
  const gaps = findCoverageGaps(totals, gate);
  if (undecidable.length > 0) {
    const models = undecidable.join(', ');
    const text = `No checker can decide ${models} on this workload. Only crashes, liveness and determinism were checked.`;
    const headline = `No failures in ${pluralize(count, 'seed')}, but ${models} could not be checked.`;
    return { kind: 'inconclusive', exitCode: 2, headline, reasons: [text, ...gaps] };
  }
  if (gaps.length > 0)
    return {
      kind: 'inconclusive',
      exitCode: 2,
      headline: 'The batch was inconclusive.',
      reasons: gaps,
    };
  const headline =
    kinds.valid === count
      ? count === 1
        ? 'The seed passed.'
        : `All ${count} seeds passed.`
      : `${kinds.valid} of ${count} seeds passed; the rest were inconclusive.`;
  return {
    kind: 'valid',
    exitCode: 0,
    headline,
    reasons: describeInconclusive(totals),
  };
}

/** Returns the start of a sentence, such as `3 seeds had a warning, such as seed 7`. */
const countSeeds = ({ seeds, first }: { readonly seeds: number; readonly first: number }, predicate: string): string =>
  seeds === 1 ? `Seed ${first} ${predicate}` : `${pluralize(seeds, 'seed')} ${predicate}, such as seed ${first}`;

export const describeUnexplained = ({ first, seeds, reason }: UnexplainedCount): string =>
  `Seed ${first}${seeds === 1 ? '' : ` and ${pluralize(seeds - 1, 'other')}`}: ${reason}`;

/** The maximum number of reasons for inconclusive seeds that the report of a passing batch lists. */
const maxDoubts = 5;

/** Lists the reasons why the seeds of a passing batch were inconclusive, the most frequent first. */
function describeInconclusive({ doubts }: SeedTotals): readonly string[] {
  const sorted = doubts.toSorted((one, other) => other.seeds - one.seeds);
  const others = sorted.slice(maxDoubts).reduce((sum, { seeds }) => sum + seeds, 0);
  return [
    ...sorted
      .slice(0, maxDoubts)
      .map((doubt) => `${countSeeds(doubt, `${doubt.seeds === 1 ? 'was' : 'were'} inconclusive`)}: ${doubt.reason}`),
    ...(others === 0
      ? []
      : [`${pluralize(others, 'more seed was', 'more seeds were')} inconclusive for other reasons.`]),
  ];
}

const withLimits = (outcome: RunOutcome, totals: SeedTotals): RunOutcome =>
  outcome.exitCode === 1 ? outcome : { ...outcome, reasons: [...outcome.reasons, ...describeLimits(totals)] };

/** Returns, for each check, how many seeds completed it, and the seeds that left a gap or skipped it. */
const tallyChecks = ({ checks = [] }: SeedTotals) =>
  Array.from(
    groupBy(checks, ({ account }) => account.name),
    ([name, own]) => ({
      declaration: declarations[name],
      complete: own.find(({ account }) => account.gap === undefined && account.skipped === undefined)?.seeds ?? 0,
      incomplete: own.find(({ account }) => account.gap !== undefined),
      skipped: own.filter(({ account }) => account.skipped !== undefined),
    }),
  );

export const describeDropped = ({ dropped = [] }: SeedTotals): readonly string[] =>
  dropped.length === 0
    ? []
    : [`${pluralize(dropped.length, 'seed was', 'seeds were')} dropped, because the time was up.`];

/**
 * Returns notes that qualify a batch's verdict: suspicious events that did not count as failures, how many seeds
 * completed each check, and how many were dropped because the time was up.
 */
function describeLimits(totals: SeedTotals): readonly string[] {
  const excuses = (totals.excuses ?? []).map(
    ({ excuse, ...seeds }) =>
      `${countSeeds(seeds, `had ${nameExcuse(excuse)}`)}: ${withPeriod(excuse.text)} ${adviseOn(excuse.kind)}`,
  );
  const checks = tallyChecks(totals).flatMap(({ declaration, complete, incomplete, skipped }) => {
    const describeGap = (predicate: string): readonly string[] =>
      incomplete === undefined ? [] : [`${countSeeds(incomplete, predicate)}: ${incomplete.account.gap}.`];
    const describeSkips = (check: string): readonly string[] =>
      skipped.map((one) => `${countSeeds(one, `skipped ${check}`)}${explainSkip(one.account)}.`);
    if (declaration === undefined)
      return [...describeGap('had incomplete final reads'), ...describeSkips('the check of progress')];
    return [
      `The check of ${declaration} was complete in ${formatCount(complete)} of ${pluralize(totals.count, 'seed')}.`,
      ...describeGap('abandoned it'),
      ...describeSkips('it'),
    ].join(' ');
  });
  return [...excuses, ...checks, ...describeDropped(totals)];
}

function findCoverageGaps(totals: SeedTotals, { requested: wanted, proven, conclusiveShare }: CoverageGate): string[] {
  const { count, coverage, doubts } = totals;
  const gaps: string[] = [];
  const unjudged = totals.commandCounts && findUnjudgedKinds(totals.commandCounts);
  if (unjudged !== undefined) gaps.push(`${capitalize(unjudged)}.`);
  if (count < wanted) gaps.push(`Only ${count} of ${wanted} seeds were run.`);
  if ((totals.dropped?.length ?? 0) > count) gaps.push('Most seeds did not finish in time. Raise --for.');
  for (const [nemesis, faults] of Object.entries(proven))
    if (faults === 0) gaps.push(`No ${nemesis} fault was confirmed in any seed.`);
  for (const [name, met] of Object.entries(coverage))
    if (!met && !faultGoals.has(name)) gaps.push(`No seed met the coverage goal "${coverageLabel(name)}".`);
  // A single abandoned check may be chance, so it does not make a small batch inconclusive.
  for (const { declaration, complete, incomplete } of tallyChecks(totals))
    if (declaration !== undefined && (incomplete?.seeds ?? 0) > Math.max(1, complete))
      gaps.push(`Most checks of ${declaration} were abandoned.`);
  const lowShare = count === 0 ? 'No seed has finished.' : explainLowShare(conclusiveShare, 'seeds');
  if (lowShare !== undefined) {
    gaps.push(lowShare);
    const [doubt] = doubts;
    if (doubt !== undefined) gaps.push(`Seed ${doubt.first}: ${doubt.reason}`);
  }
  return gaps;
}

/**
 * Compares the traces of two runs of a seed. If they differ, the batch's outcome becomes a finding, unless it is a
 * violation. `limit`, if set, describes a limitation of the harness that explains the difference. In that case, a
 * failure remains a failure, and any other outcome becomes unknown.
 */
export function checkRerun(
  report: BatchReport,
  one: SeedResult,
  again: SeedResult,
  limit: string | null = null,
): BatchReport {
  const { outcome } = report;
  if (one.trace?.hash === again.trace?.hash || areRunaways(one, again)) return report;
  const headline = `Seed ${one.seed} is not deterministic: two runs produced the traces ${one.trace?.hash} and ${again.trace?.hash}.`;
  if (limit !== null && outcome.exitCode === 1)
    return { ...report, outcome: { ...outcome, reasons: [`${headline} ${limit}`, ...outcome.reasons] } };
  if (limit !== null) {
    const failed = { kind: again.kind, exitCode: 1, headline: `Seed ${one.seed}: ${again.headline}` } as const;
    const undecided = { kind: 'unknown', exitCode: 2, headline } as const;
    return { ...report, outcome: { ...(isFailing(again) ? failed : undecided), reasons: [limit] } };
  }
  if (outcome.kind === 'violated') return report;
  const reasons = [
    'The system or the harness depends on something besides the seed, such as the real clock.',
    outcome.headline,
  ];
  return { ...report, outcome: { kind: 'finding', exitCode: 1, headline, reasons } };
}
