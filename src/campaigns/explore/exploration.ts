/** Combines the results of an exploration: the verdict, the failures and the coverage. */
import { printable } from 'knossos-ts';
import { formatCount } from '../../core/format.ts';
import { listUnreached } from '../../core/observed/assertions.ts';
import { type BatchReport, batchReport } from '../seeds/batch.ts';
import type { SeedResult } from '../seed-result.ts';
import type { Counts, InconclusiveReason, SeedTotals } from '../seeds/seed-totals.ts';
import { withoutDrawnAdvice } from './drawn-advice.ts';

export interface Exploration extends BatchReport {
  /** The first failures, in seed order. Without --keep-going there is at most one. */
  readonly failures: readonly SeedResult[];
  /** The number of confirmed faults, by variant such as `partition:ring`. */
  readonly provenVariants: { readonly [variant: string]: number };
  /** How often each kind of input reached a node in each role, as in `append > follower`. */
  readonly inputs: { readonly [pair: string]: number };
  /**
   * The pairs of input and role that never occurred, although both the input and the role occurred in other pairs. Some
   * of these pairs are impossible. An input that no node received appears neither here nor in `inputs`.
   */
  readonly neverMet: readonly string[];
  /** The number of seeds that were run twice to compare their traces. */
  readonly compared: number;
  /** Why seeds were inconclusive, most frequent reason first. */
  readonly doubts: readonly InconclusiveReason[];
}

/**
 * Judges an exploration of `requested` seeds. A nemesis needs a confirmed fault only if some seed used it, because a
 * small exploration may not draw every nemesis.
 */
export function judgeExploration(totals: SeedTotals, requested: number): Exploration {
  const { nemeses, failures, provenVariants, compared } = totals;
  const doubts = totals.doubts.map((doubt) =>
    doubt.cause?.kind === 'coverage' || doubt.cause?.kind === 'remark'
      ? { ...doubt, reason: withoutDrawnAdvice(doubt.cause) }
      : doubt,
  );
  const inputs = sorted(totals.inputs);
  return {
    ...batchReport({ ...totals, doubts }, requested, nemeses.toSorted()),
    failures,
    provenVariants: sorted(provenVariants),
    inputs,
    neverMet: findUnseenPairs(Object.keys(inputs)),
    compared,
    doubts: doubts.toSorted((one, other) => other.seeds - one.seeds),
  };
}

/** Sorts by name, so that the same seeds always produce the same output. */
const sorted = (counts: Counts): Counts =>
  Object.fromEntries(Object.entries(counts).toSorted(([one], [other]) => (one < other ? -1 : 1)));

/** Separates an input and a role, as in `append > follower`. */
const arrow = ' > ';

function findUnseenPairs(pairs: readonly string[]): readonly string[] {
  const split = pairs.map((pair) => ({ pair, at: pair.lastIndexOf(arrow) }));
  const inputs = new Set(split.map(({ pair, at }) => pair.slice(0, at)));
  const roles = [...new Set(split.map(({ pair, at }) => pair.slice(at + arrow.length)))].toSorted();
  const met = new Set(pairs);
  return [...inputs]
    .toSorted()
    .flatMap((input) => roles.map((role) => input + arrow + role).filter((pair) => !met.has(pair)));
}

/** The size of each machine's seed range if `--seeds` is not given. Running that many seeds would take months. */
export const seedsPerMachine = 1e9;

/**
 * Judges the seeds that were run. If part of the time budget was not used, `gap` explains why, and the search cannot
 * pass.
 */
export function judgeWithinBudget(totals: SeedTotals, gap: string | null): Exploration {
  return withGap(judgeExploration(totals, totals.count), gap);
}

/**
 * Applies `--fail-on unreached`: the search is inconclusive if the system has an assertion that no seed reached. Call
 * this only on the merged result of all shards, because one shard may reach an assertion that another missed.
 */
export function requireReach(exploration: Exploration): Exploration {
  if (exploration.properties === undefined)
    return withGap(exploration, '--fail-on unreached has tested nothing, because the system reported no assertions.');
  const [first, ...others] = listUnreached(exploration.properties);
  if (first === undefined) return exploration;
  const subject = others.length === 0 ? 'the assertion' : `${formatCount(others.length + 1)} assertions, such as`;
  return withGap(exploration, `No seed reached ${subject} "${printable(first.id)}".`);
}

/** Makes a search inconclusive, with `gap` as the reason. Does nothing if the search has failed or `gap` is null. */
function withGap(exploration: Exploration, gap: string | null): Exploration {
  const { outcome } = exploration;
  if (gap === null || outcome.exitCode === 1) return exploration;
  const headline = outcome.exitCode === 0 ? 'The search was inconclusive.' : outcome.headline;
  const kind = outcome.kind === 'valid' ? 'inconclusive' : outcome.kind;
  const reasons = outcome.reasons.toSpliced(exploration.unexplained.length, 0, gap);
  return { ...exploration, outcome: { ...outcome, kind, exitCode: 2, headline, reasons } };
}
