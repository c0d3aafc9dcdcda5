/**
 * Judges many seeds of one plan together. The coverage gate applies to the batch: every nemesis proven, everything else met
 * by some seed, and at least 80% of the seeds conclusive. A proven violation wins over an unknown.
 */
import { formatPercentFloor } from '../core/format.ts';
import type { RunOutcome } from '../report/run-report.ts';
import type { SeedResult } from './seed-result.ts';
import type { SeedTotals } from './seed-totals.ts';

export interface BatchReport {
  readonly schema: 1;
  readonly first: number;
  readonly last: number;
  /** The number of seeds by kind of outcome. */
  readonly kinds: { readonly [kind in RunOutcome['kind']]: number };
  readonly conclusiveShare: number;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  readonly leaderChanges: number;
  readonly proven: { readonly [nemesis: string]: number };
  /** Simulated steps of all machines. */
  readonly events: number;
  readonly outcome: RunOutcome;
  /** The first seed with a violation or a finding. The batch stops there. */
  readonly failing: SeedResult | null;
}

/** The seed that the outcome is about: one that failed, else one that is undecided or proved too little, else the first. */
export const notableSeed = ({ failing, outcome }: BatchReport, { undecided, doubts, first }: SeedTotals): number =>
  failing?.seed ?? (outcome.exitCode === 0 ? undefined : (undecided[0]?.seed ?? doubts[0]?.first)) ?? first;

const leastConclusive = 0.8;

/** `wanted`: the requested number of seeds; an interrupted batch has fewer. `nemeses`: those that inject faults. */
export function batchReport(totals: SeedTotals, wanted: number, nemeses: readonly string[]): BatchReport {
  const { count, first, last, kinds, conclusive, counts, leaderChanges, events, failures } = totals;
  const proven = { ...Object.fromEntries(nemeses.map((nemesis) => [nemesis, 0])), ...totals.proven };
  const conclusiveShare = count === 0 ? 0 : conclusive / count;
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
    outcome: outcomeOf(totals, { wanted, proven, conclusiveShare }),
    failing: failures[0] ?? null,
  };
}

interface Gate {
  readonly wanted: number;
  readonly proven: BatchReport['proven'];
  readonly conclusiveShare: number;
}

function outcomeOf(totals: SeedTotals, gate: Gate): RunOutcome {
  const { count, kinds, undecided, undecidable, failures } = totals;
  const [failing] = failures;
  if (failing !== undefined) {
    const { kind, headline, reasons, seed } = failing;
    return { kind, exitCode: 1, headline: `Seed ${seed}: ${headline}`, reasons };
  }
  if (kinds.unknown > 0) {
    const headline = `${kinds.unknown} of ${count} seeds could not be decided.`;
    const reasons = undecided.map(({ seed, reason }) => `Seed ${seed}: ${reason}`);
    return { kind: 'unknown', exitCode: 2, headline, reasons };
  }
  const gaps = gapsOf(totals, gate);
  if (undecidable.length > 0) {
    const models = undecidable.join(', ');
    const text = `No checker can decide ${models} on this workload: only crashes, liveness and determinism were judged.`;
    const headline = `Nothing went wrong in ${count} seeds, but whether ${models} holds was not decided.`;
    return { kind: 'inconclusive', exitCode: 2, headline, reasons: [text, ...gaps] };
  }
  if (gaps.length > 0)
    return { kind: 'inconclusive', exitCode: 2, headline: 'The batch proved too little.', reasons: gaps };
  const headline =
    kinds.valid === count
      ? `All ${count} seeds kept the promise.`
      : `${kinds.valid} of ${count} seeds kept the promise, and the others proved too little.`;
  return { kind: 'valid', exitCode: 0, headline, reasons: [] };
}

function gapsOf({ count, coverage, doubts }: SeedTotals, { wanted, proven, conclusiveShare }: Gate): string[] {
  const gaps: string[] = [];
  if (count < wanted) gaps.push(`Only ${count} of ${wanted} seeds were run.`);
  for (const [nemesis, faults] of Object.entries(proven))
    if (faults === 0) gaps.push(`No fault of ${nemesis} was proven in any seed.`);
  for (const [name, met] of Object.entries(coverage))
    if (!met && !name.startsWith('faults ')) gaps.push(`No seed met: ${name}.`);
  if (conclusiveShare < leastConclusive) {
    gaps.push(
      `Only ${formatPercentFloor(conclusiveShare)} of the seeds were conclusive; at least ${formatPercentFloor(leastConclusive)} must be.`,
    );
    const [doubt] = doubts;
    if (doubt !== undefined) gaps.push(`Seed ${doubt.first}: ${doubt.reason}`);
  }
  return gaps;
}

/** Adds a finding if a seed took different steps when it was run again. */
export function checkedAgain(report: BatchReport, one: SeedResult, again: SeedResult): BatchReport {
  if (one.trace?.hash === again.trace?.hash || report.outcome.kind === 'violated') return report;
  const headline = `Seed ${one.seed} gave two different runs: trace ${one.trace?.hash}, then ${again.trace?.hash}.`;
  const reasons = [
    'Something in the system or in the harness does not depend on the seed alone.',
    report.outcome.headline,
  ];
  return { ...report, outcome: { kind: 'finding', exitCode: 1, headline, reasons } };
}
