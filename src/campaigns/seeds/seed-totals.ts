/**
 * Totals over a range of seeds. They are plain data of bounded size, and the totals of consecutive ranges can be
 * merged, so several machines can share a campaign.
 */
import type { CommandCounts, RaceKinds } from '../../core/command-tally.ts';
import { type Property, addProperties } from '../../core/observed/assertions.ts';
import type { CheckAccount } from '../../report/checks.ts';
import { combineFigures } from '../../report/figures.ts';
import type { Likeness } from '../../report/known-failures.ts';
import type { Excuse } from '../../report/notices.ts';
import type { VerdictReason } from '../../report/reasons.ts';
import type { RunOutcome } from '../../report/run-report.ts';
import type { Figures } from '../../report/run-summary.ts';
import { type SeedResult, isConclusive, isFailing, isNewFailure } from '../seed-result.ts';
import { weigh } from '../../run/judge/evidence.ts';

export interface Counts {
  readonly [name: string]: number;
}

/** A reason why seeds were inconclusive. */
export interface InconclusiveReason {
  /** The reason as worded for the first affected seed. Its details may differ for other seeds. */
  readonly reason: string;
  /** The structured form of `reason`. */
  readonly cause?: VerdictReason | undefined;
  readonly seeds: number;
  readonly first: number;
}

/** Counts the seeds that had one kind of unexplained observation. `kind` and `reason` are those of the seed `first`. */
export interface UnexplainedCount extends Pick<SeedResult, 'kind' | 'identity'> {
  readonly reason: string;
  readonly seeds: number;
  readonly first: number;
}

/**
 * Counts the seeds that had one kind of suspicious event that does not fail a run, such as a node's warning. `excuse`
 * is the event as it occurred in the seed `first`.
 */
export interface ExcuseCount {
  readonly excuse: Excuse;
  readonly seeds: number;
  readonly first: number;
}

/**
 * Counts the seeds in which one check ended in the same way: completed, partly done, or skipped. For example, 12 seeds
 * may have had incomplete final reads. `account` names the check, and says how it ended in the seed `first`.
 */
export interface CheckCount {
  readonly account: CheckAccount;
  readonly seeds: number;
  readonly first: number;
}

/** Counts the seeds that matched one known failure (see `--failures`). `example` is the first of those seeds. */
export interface AlikeSeeds {
  readonly like: Likeness;
  readonly example: SeedResult;
  readonly seeds: number;
}

/** Numbers of seeds that had a change of leader, a stalled thread, and a successful admin call. */
export type Reached = { readonly [state in 'leaderChange' | 'stall' | 'adminCall']: number };

export interface SeedTotals {
  readonly count: number;
  /** The first seed, or 0 if there are none. */
  readonly first: number;
  readonly last: number;
  /** The number of seeds by kind of outcome. */
  readonly kinds: { readonly [kind in RunOutcome['kind']]: number };
  readonly conclusive: number;
  readonly counts: SeedResult['counts'];
  readonly figures: Figures;
  readonly leaderChanges: number;
  /**
   * Three counts of runs: with a leader change, with a stalled thread, and with a successful admin call. Missing if
   * some of the merged totals lack these counts.
   */
  readonly reached?: Reached | undefined;
  /**
   * The numbers of commands and comparisons, summed over the seeds of the workload `commands`. Missing if there are
   * none.
   */
  readonly commandCounts?: CommandCounts | undefined;
  /** The assertions of a store or a node program, if it has any. */
  readonly properties?: readonly Property[] | undefined;
  /** The number of simulated steps, summed over all seeds. */
  readonly events: number;
  /** The number of seeds that were run twice. */
  readonly compared: number;
  readonly nemeses: readonly string[];
  readonly proven: Counts;
  readonly provenVariants: Counts;
  readonly inputs: Counts;
  /** For each coverage goal, whether any seed met it. */
  readonly coverage: { readonly [name: string]: boolean };
  readonly undecidable: readonly string[];
  /** The unexplained observations, in order of first occurrence. */
  readonly unexplained: readonly UnexplainedCount[];
  /** The reasons why seeds were inconclusive, in order of first occurrence. */
  readonly doubts: readonly InconclusiveReason[];
  /**
   * Counts the suspicious events that did not fail a run, such as a node's warning, in order of first occurrence.
   * Events in failed runs are not counted.
   */
  readonly excuses?: readonly ExcuseCount[] | undefined;
  /**
   * For each check, such as the final reads, how many seeds completed, abandoned or skipped it. Failed seeds are not
   * included.
   */
  readonly checks?: readonly CheckCount[] | undefined;
  /** The failed seeds that match a known failure, grouped by that failure. `failures` omits them. */
  readonly alike?: readonly AlikeSeeds[] | undefined;
  /**
   * How many of the seeds in `alike` could not have shown a second bug, for example because a crash ended them before
   * the final reads.
   */
  readonly untested?: number | undefined;
  /** The seeds that had not finished when the time was up. No other total includes them. */
  readonly dropped?: readonly number[] | undefined;
  /** The first failures, up to `maxFailures`. */
  readonly failures: readonly SeedResult[];
}

/** The maximum length of the list of failures. `kinds` still counts all of them. */
const maxFailures = 10_000;
/** The maximum number of different reasons or excuses that are counted. */
const maxKinds = 1_000;

export const emptyTotals: SeedTotals = {
  count: 0,
  first: 0,
  last: 0,
  kinds: { valid: 0, violated: 0, unknown: 0, inconclusive: 0, finding: 0 },
  conclusive: 0,
  counts: { ok: 0, fail: 0, info: 0 },
  figures: combineFigures([]),
  leaderChanges: 0,
  events: 0,
  compared: 0,
  nemeses: [],
  proven: {},
  provenVariants: {},
  inputs: {},
  coverage: {},
  undecidable: [],
  unexplained: [],
  doubts: [],
  failures: [],
};

export function toTotals({ properties, ...result }: SeedResult): SeedTotals {
  const { seed, kind, reasons, trace, coverage, counts, figures, leaderChanges } = result;
  const { nemeses, proven, provenVariants, inputs, undecidable, like } = result;
  const [reason] = reasons;
  const conclusive = isConclusive(result);
  const isUnexplained = weigh(result) === 'unexplained';
  return {
    count: 1,
    first: seed,
    last: seed,
    kinds: { ...emptyTotals.kinds, [kind]: 1 },
    conclusive: Number(conclusive),
    counts,
    figures: roundDuration(figures),
    leaderChanges,
    reached: {
      leaderChange: Number(leaderChanges > 0),
      stall: Number('pause:thread' in provenVariants),
      adminCall: Number('admin' in proven),
    },
    ...(result.commandTally && { commandCounts: result.commandTally.counts }),
    ...(properties && { properties }),
    events: trace?.events ?? 0,
    compared: Number(result.compared),
    nemeses,
    proven,
    provenVariants,
    inputs,
    coverage: Object.fromEntries(coverage.map(({ name, met }) => [name, met])),
    undecidable,
    unexplained: isUnexplained
      ? [{ kind, identity: result.identity, reason: reason ?? '', seeds: 1, first: seed }]
      : [],
    doubts:
      (conclusive && !isUnexplained) || reason === undefined
        ? []
        : [{ reason, cause: result.cause, seeds: 1, first: seed }],
    excuses: isFailing(result) ? [] : result.excuses?.map((excuse) => ({ excuse, seeds: 1, first: seed })),
    checks: isFailing(result) ? [] : result.checks?.map((account) => ({ account, seeds: 1, first: seed })),
    ...(like !== undefined &&
      !isNewFailure(result) && {
        alike: [{ like, example: result, seeds: 1 }],
        untested: Number(result.isUntested === true),
      }),
    failures: isNewFailure(result) ? [result] : [],
  };
}

/**
 * Merges two totals. Each seed in `later` must be higher than those in `earlier`, or be listed in `earlier.dropped`.
 */
export function mergeTotals(earlier: SeedTotals, later: SeedTotals): SeedTotals {
  if (earlier.count === 0) return later;
  if (later.count === 0) return earlier;
  const sum = (name: 'count' | 'conclusive' | 'leaderChanges' | 'events' | 'compared'): number =>
    earlier[name] + later[name];
  const properties = addProperties(earlier.properties ?? [], later.properties ?? []);
  return {
    count: sum('count'),
    first: Math.min(earlier.first, later.first),
    last: Math.max(earlier.last, later.last),
    kinds: addCounts(earlier.kinds, later.kinds),
    conclusive: sum('conclusive'),
    counts: addCounts(earlier.counts, later.counts),
    figures: roundDuration(combineFigures([earlier.figures, later.figures])),
    leaderChanges: sum('leaderChanges'),
    reached: earlier.reached && later.reached && addCounts(earlier.reached, later.reached),
    commandCounts: addCommandCounts(earlier.commandCounts, later.commandCounts),
    ...(properties.length > 0 && { properties }),
    events: sum('events'),
    compared: sum('compared'),
    nemeses: union(earlier.nemeses, later.nemeses),
    proven: addCounts(earlier.proven, later.proven),
    provenVariants: addCounts(earlier.provenVariants, later.provenVariants),
    inputs: addCounts(earlier.inputs, later.inputs),
    coverage: mergeCoverage(earlier.coverage, later.coverage),
    undecidable: union(earlier.undecidable, later.undecidable),
    unexplained: mergeCounts(earlier.unexplained, later.unexplained, ({ identity = '' }) => identity),
    doubts: mergeCounts(earlier.doubts, later.doubts, identifyReason),
    excuses: mergeCounts(earlier.excuses ?? [], later.excuses ?? [], identifyExcuse),
    checks: mergeCounts(earlier.checks ?? [], later.checks ?? [], identifyCheck),
    alike: mergeCounts(earlier.alike ?? [], later.alike ?? [], ({ like }) => `${like.isTolerated} ${like.name}`),
    untested: (earlier.untested ?? 0) + (later.untested ?? 0),
    ...((earlier.dropped ?? later.dropped) && { dropped: [...(earlier.dropped ?? []), ...(later.dropped ?? [])] }),
    failures: concatUpTo(earlier.failures, later.failures, maxFailures),
  };
}

/** Adds counts by name. Key order is preserved, so the same seeds always produce the same output. */
function addCounts<T extends Counts>(one: T, later: T): T {
  const total: Record<string, number> = { ...one };
  for (const name in later) total[name] = (total[name] ?? 0) + (later[name] ?? 0);
  return total as T;
}

function addCommandCounts(one: CommandCounts | undefined, later: CommandCounts | undefined): CommandCounts | undefined {
  if (one === undefined || later === undefined) return one ?? later;
  const raceKinds = addRaceKinds(one.raceKinds, later.raceKinds);
  return {
    commands: one.commands + later.commands,
    accepted: addCounts(one.accepted, later.accepted),
    comparisons: addCounts(one.comparisons, later.comparisons),
    ...(one.races && later.races && { races: addCounts(one.races, later.races) }),
    ...(raceKinds && { raceKinds }),
  };
}

function addRaceKinds(one: RaceKinds | undefined, later: RaceKinds | undefined): RaceKinds | undefined {
  if (one === undefined || later === undefined) return one ?? later;
  return {
    compared: addCounts(one.compared, later.compared),
    discarded: addCounts(one.discarded, later.discarded),
    exempt: addCounts(one.exempt, later.exempt),
  };
}

/** Rounds the duration to microseconds, so that sums do not depend on the order of addition. */
const roundDuration = (figures: Figures): Figures => ({ ...figures, worked: Math.round(figures.worked * 1e6) / 1e6 });

const union = (one: readonly string[], later: readonly string[]): readonly string[] =>
  later.every((name) => one.includes(name)) ? one : [...new Set([...one, ...later])];

const concatUpTo = <T>(one: readonly T[], later: readonly T[], limit: number): readonly T[] =>
  later.length === 0 || one.length >= limit ? one : [...one, ...later].slice(0, limit);

function mergeCoverage(one: SeedTotals['coverage'], later: SeedTotals['coverage']): SeedTotals['coverage'] {
  const all: Record<string, boolean> = { ...one };
  for (const [name, met] of Object.entries(later)) all[name] = met || all[name] === true;
  return all;
}

/** Returns the key by which a reason is counted. Reasons with the same key are merged into one. */
function identifyReason({ cause, reason }: InconclusiveReason): string {
  if (cause === undefined) return reason;
  if (cause.kind === 'refused-calls') return [cause.kind, ...cause.calls].join();
  if (cause.kind !== 'coverage') return cause.kind;
  // Include the kinds of observations, because the verdict on a batch looks for some of them, such as `spin`. If
  // reasons with different observations were merged, those of only one reason would be kept.
  return [cause.kind, cause.name, ...new Set(cause.observations?.map(({ kind }) => kind))].join();
}

const identifyCheck = ({ account: { name, gap, skipped, because } }: CheckCount): string =>
  `${name} ${gap === undefined} ${skipped} ${because}`;

const identifyExcuse = ({ excuse }: ExcuseCount): string => `${excuse.kind} ${excuse.rule}`;

/**
 * Returns the keys under which the totals count this seed. `excuses` has one for each suspicious event that did not
 * fail the run. `doubts` has one for the reason why the seed had no verdict, if it had none.
 */
export function listKinds(result: SeedResult): { readonly [Name in 'excuses' | 'doubts']: readonly string[] } {
  const { excuses = [], doubts } = toTotals(result);
  return { excuses: excuses.map(identifyExcuse), doubts: doubts.map(identifyReason) };
}

/** Adds up the seeds of the entries that have the same key, and keeps the other fields of the first. */
function mergeCounts<Entry extends { readonly seeds: number }>(
  one: readonly Entry[],
  later: readonly Entry[],
  identify: (entry: Entry) => string,
): readonly Entry[] {
  if (later.length === 0) return one;
  const all = new Map(one.map((entry) => [identify(entry), entry]));
  for (const entry of later) {
    const key = identify(entry);
    const known = all.get(key);
    if (known !== undefined) all.set(key, { ...known, seeds: known.seeds + entry.seeds });
    else if (all.size < maxKinds) all.set(key, entry);
  }
  return [...all.values()];
}

/** Returns the seeds that a command names: those that failed, and the first with each unexplained observation. */
export const listSeenSeeds = ({ failures, unexplained }: SeedTotals): readonly number[] => [
  ...failures.map(({ seed }) => seed),
  ...unexplained.map(({ first }) => first),
];

/** Returns one example seed for each known failure that occurred. Tolerated failures come last. */
export const listExamples = ({ alike = [] }: Pick<SeedTotals, 'alike'>): readonly SeedResult[] =>
  alike
    .toSorted((one, other) => Number(one.like.isTolerated) - Number(other.like.isTolerated))
    .map(({ example }) => example);
