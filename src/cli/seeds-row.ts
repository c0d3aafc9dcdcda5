/** The row of many seeds of one plan. */
import { formatCount, pluralize } from '../core/format.ts';
import { type Identity, missedText, outcomeWords, rowCodeOf, summaryOf } from '../../reports/rows/summary.ts';
import type { BatchReport } from '../harness/batch.ts';
import type { SeedTotals } from '../harness/seed-totals.ts';
import type { FinishedRun } from '../harness/run.ts';
import { figuresOfAll } from '../report/figures.ts';
import type { RunSummary } from '../report/run-summary.ts';

export interface SeedsOfPlan {
  readonly identity: Identity;
  readonly startedAt: string;
  readonly report: BatchReport;
  readonly totals: SeedTotals;
  /** The run that was kept in the store. */
  readonly kept: RunSummary | null;
  /** Of all runs that are in the store. */
  readonly folders: readonly string[];
  /** The seeds that are still to be run; null if there are none. */
  readonly left: SeedsLeft | null;
}

export interface SeedsLeft {
  readonly count: number;
  /** Why, in whole sentences; empty if there is nothing to say. */
  readonly why: string;
  /** The command that runs them. */
  readonly repeat: string;
}

export const keptRow = (stored: Pick<FinishedRun, 'report' | 'folder'> | null): RunSummary | null =>
  stored === null ? null : summaryOf(stored.report, stored.folder?.name ?? null);

export function rowOfSeeds({ identity, startedAt, report, totals, kept, folders, left }: SeedsOfPlan): RunSummary {
  const { outcome } = report;
  const exitCode = rowCodeOf(outcome, identity.bug);
  const failed = totals.kinds.violated + totals.kinds.finding;
  const others = folders.filter((folder) => folder !== kept?.folder);
  // Other seeds would have changed nothing after a failure.
  const rest = exitCode === 1 ? null : left;
  const unrun = left === null ? {} : rest === null ? { wanted: totals.count + left.count } : { left: left.count };
  const { brief, sentence, failures, during } = explanation({ identity, report, kept, exitCode, rest, totals });
  return {
    ...identity,
    ...(kept?.version === undefined ? {} : { version: kept.version }),
    seeds: { first: totals.first, count: totals.count, failed, ...unrun },
    startedAt,
    seconds: totals.figures.worked,
    kind: outcome.kind,
    exitCode,
    brief,
    sentence,
    failures: failed > 1 ? failed : (failures ?? failed),
    during,
    repeat: rest?.repeat ?? identity.repeat,
    folder: kept?.folder ?? null,
    ...(others.length === 0 ? {} : { others }),
    holds: kept?.holds ?? [],
    figures: totals.figures,
  };
}

type Explained = Pick<SeedsOfPlan, 'identity' | 'report' | 'kept' | 'totals'> & {
  readonly exitCode: RunSummary['exitCode'];
  readonly rest: SeedsLeft | null;
};

function explanation({ identity: { bug }, report: { outcome }, kept, exitCode, rest, totals }: Explained) {
  const brief = outcomeWords[outcome.kind];
  const none = { failures: undefined, during: null };
  if (rest !== null) {
    const wanted = totals.count + rest.count;
    const sentence = `Only ${formatCount(totals.count)} of ${pluralize(wanted, 'seed')} were run.${rest.why === '' ? '' : ` ${rest.why}`}`;
    return { ...none, brief, sentence };
  }
  if (outcome.exitCode === 0 && bug !== null) return { ...none, brief: 'bug not found', sentence: missedText(bug) };
  // The kept run explains the verdict if it has the same.
  if (kept?.exitCode === exitCode && (kept.kind === 'valid') === (outcome.kind === 'valid')) return kept;
  return { ...none, brief, sentence: exitCode === 0 ? null : (outcome.reasons[0] ?? outcome.headline) };
}

/** The row of a plan that could not be run, which says nothing about the system. */
export const rowOfError = (
  { identity, startedAt }: Pick<SeedsOfPlan, 'identity' | 'startedAt'>,
  seed: number,
  message: string,
): RunSummary => ({
  ...identity,
  seeds: { first: seed, count: 0, failed: 0 },
  startedAt,
  seconds: 0,
  kind: 'unknown',
  exitCode: 2,
  brief: 'could not be run',
  sentence: message,
  failures: 1,
  during: null,
  folder: null,
  holds: [],
  figures: figuresOfAll([]),
});
