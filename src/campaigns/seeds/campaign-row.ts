/** Summarizes a campaign in one row. */
import { formatCount, pluralize } from '../../core/format.ts';
import {
  type Identity,
  missedText,
  outcomeLabels,
  rowExitCode,
  summarizeRun,
  withKnownRow,
} from '../../../reports/rows/summary.ts';
import { distinctSymptoms } from '../../report/failure-id.ts';
import { hasNewFailure } from '../../report/known-failures.ts';
import type { BatchReport } from './batch.ts';
import type { SeedTotals } from './seed-totals.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { combineFigures } from '../../report/figures.ts';
import type { RunSummary } from '../../report/run-summary.ts';

export interface CampaignRowInput {
  readonly identity: Identity;
  readonly startedAt: string;
  /** The wall-clock duration. */
  readonly seconds: number;
  readonly report: BatchReport;
  readonly totals: SeedTotals;
  /** The row of the saved run, if any. */
  readonly kept: RunSummary | null;
  /** The result of shrinking the saved run, if any. */
  readonly shrunk?: RunSummary['shrunk'];
  /** The names of all saved run folders. */
  readonly folders: readonly string[];
  /** The seeds that were not run; null if all were. */
  readonly left: RemainingSeeds | null;
}

export interface RemainingSeeds {
  readonly count: number;
  /** Why these seeds were not run, in full sentences. May be empty. */
  readonly why: string;
  /** The command that runs them. */
  readonly repeat: string;
}

export const savedRunRow = (stored: Pick<FinishedRun, 'report' | 'folder'> | null): RunSummary | null =>
  stored === null ? null : summarizeRun(stored.report, stored.folder?.name ?? null);

export function campaignRow({
  identity,
  startedAt,
  seconds,
  report,
  totals,
  kept,
  shrunk,
  folders,
  left,
}: CampaignRowInput): RunSummary {
  const { outcome } = report;
  const exitCode = rowExitCode(outcome, identity.bug);
  const alike = (totals.alike ?? []).filter(({ like }) => like.isTolerated || hasNewFailure(outcome));
  const failed = alike.reduce((rest, { seeds }) => rest - seeds, totals.kinds.violated + totals.kinds.finding);
  const symptoms =
    totals.failures.length === 0
      ? kept?.symptoms
      : distinctSymptoms(totals.failures.flatMap((one) => one.symptoms ?? []));
  const others = folders.filter((folder) => folder !== kept?.folder);
  // After a failure, the remaining seeds cannot change the verdict.
  const rest = exitCode === 1 ? null : left;
  const unrun = left === null ? {} : rest === null ? { wanted: totals.count + left.count } : { left: left.count };
  const { brief, sentence, cause, failures, during } = describeVerdict({
    identity,
    report,
    kept,
    exitCode,
    rest,
    totals,
  });
  const row: RunSummary = {
    ...identity,
    ...(kept?.version === undefined ? {} : { version: kept.version }),
    seeds: { first: totals.first, count: totals.count, failed, ...unrun },
    startedAt,
    seconds,
    kind: outcome.kind,
    exitCode,
    brief,
    sentence,
    ...(cause === undefined ? {} : { cause }),
    notes: outcome.exitCode === 0 ? listNotes(outcome.reasons, kept, totals) : undefined,
    symptoms: exitCode === 1 && symptoms?.length !== 0 ? symptoms : undefined,
    failures: failed > 1 ? failed : (failures ?? failed),
    during,
    repeat: rest?.repeat ?? identity.repeat,
    folder: kept?.folder ?? null,
    ...(others.length === 0 ? {} : { others }),
    ...(shrunk === undefined ? {} : { shrunk }),
    ...(totals.properties && { properties: totals.properties }),
    holds: kept?.holds ?? [],
    figures: withWriteOutage(totals, kept),
  };
  return withKnownRow(row, outcome);
}

/** Returns the batch's reasons and the saved run's caveats, so that the row shows every warning of the linked page. */
function listNotes(reasons: readonly string[], kept: RunSummary | null, { count }: SeedTotals): RunSummary['notes'] {
  const caveats = (kept?.notes ?? []).map((text) => (count === 1 ? text : `Seed ${kept?.seeds.first}: ${text}`));
  const notes = [...new Set([...reasons, ...caveats])];
  return notes.length === 0 ? undefined : notes;
}

/** Adds the saved run's write outage if the row has only that seed. Unsaved simulated seeds measure no outages. */
function withWriteOutage({ count, figures }: SeedTotals, kept: RunSummary | null): RunSummary['figures'] {
  const writeOutage = kept?.figures.writeOutage;
  return count === 1 && writeOutage !== undefined ? { ...figures, writeOutage } : figures;
}

type VerdictInput = Pick<CampaignRowInput, 'identity' | 'report' | 'kept' | 'totals'> & {
  readonly exitCode: RunSummary['exitCode'];
  readonly rest: RemainingSeeds | null;
};

function describeVerdict({ identity: { bug }, report: { outcome }, kept, exitCode, rest, totals }: VerdictInput) {
  const brief = outcomeLabels[outcome.kind];
  const none = { cause: undefined, failures: undefined, during: null };
  if (rest !== null) {
    const wanted = totals.count + rest.count;
    const sentence = `Only ${formatCount(totals.count)} of ${pluralize(wanted, 'seed')} were run.${rest.why === '' ? '' : ` ${rest.why}`}`;
    return { ...none, brief, sentence };
  }
  if (outcome.exitCode === 0 && bug !== null) return { ...none, brief: 'bug not found', sentence: missedText(bug) };
  // Reuse the explanation of the saved run if it has the same verdict.
  if (kept?.exitCode === exitCode && (kept.kind === 'valid') === (outcome.kind === 'valid')) return kept;
  return { ...none, brief, sentence: exitCode === 0 ? null : (outcome.reasons[0] ?? outcome.headline) };
}

/** Returns the row for a plan that could not be run. Its verdict is unknown, because the system was not tested. */
export const errorRow = (
  { identity, startedAt }: Pick<CampaignRowInput, 'identity' | 'startedAt'>,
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
  figures: combineFigures([]),
});
