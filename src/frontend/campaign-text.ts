/** Formats the results of batches and explorations. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printable } from 'knossos-ts';
import {
  type Row,
  bugReportFile,
  listOutcomes,
  statusMark,
  formatVersion,
  shrinkageRow,
  explanationRows,
} from '../../reports/index.ts';
import type { Exploration } from '../campaigns/explore/exploration.ts';
import { type BatchReport, describeUnexplained } from '../campaigns/seeds/batch.ts';
import type { SavedSeed } from '../campaigns/seeds/save-run.ts';
import { findMainWarning, groupFailures } from '../campaigns/seeds/failure-groups.ts';
import { type SeedResult, isFailing, isNewFailure, isRepeatedBy } from '../campaigns/seed-result.ts';
import { formatCount, formatPercentFloor, pluralize } from '../core/format.ts';
import { formatDuration } from '../core/time-format.ts';
import { describeKnown, hasNewFailure } from '../report/known-failures.ts';
import type { RunReport } from '../report/run-report.ts';
import type { ShrunkSummary } from '../report/run-summary.ts';
import type { FinishedRun } from '../run/finish.ts';
import { withoutDrawnAdvice } from '../campaigns/explore/drawn-advice.ts';
import { listReachRows } from './reach-text.ts';
import type { UnexplainedCount } from '../campaigns/seeds/seed-totals.ts';
import { hasSeen } from '../run/judge/evidence.ts';

const maxReasons = 5;
const maxSymptoms = 20;
const maxSimilarSeeds = 10;
const maxInconclusiveReasons = 3;
const maxRareInputs = 5;
const maxUnseenInputs = 12;

/** Without a failure, all reasons are printed, because each one limits the verdict. */
const selectReasons = (outcome: BatchReport['outcome']): readonly string[] =>
  hasNewFailure(outcome)
    ? [...outcome.reasons.slice(0, maxReasons), ...describeKnown(outcome.known)]
    : [...describeKnown(outcome.known), ...outcome.reasons];

/** Returns the lines that say why a failure is new, and how to add it to the folder of failures. */
export const formatKeep = ({ unlike }: Pick<SeedResult, 'unlike'>, command: string | undefined): readonly string[] => [
  ...(unlike === undefined ? [] : [field('new', unlike)]),
  ...(command === undefined ? [] : [field('keep', command)]),
];

export function formatBatch(report: BatchReport, seconds: number, nemesis: string, saved: FinishedRun | null): string {
  const { proven, outcome } = report;
  const faults = formatCounts(Object.entries(proven));
  const tested = saved === null ? '' : formatVersion({ ...saved.report.plan, version: saved.report.versions.store });
  return [
    '',
    `${statusMark(outcome)} ${outcome.headline}`,
    ...selectReasons(outcome).map(indent),
    '',
    ...(tested === '' ? [] : [field('tested', tested)]),
    ...formatStatistics(report, seconds, {
      seeds: [],
      faults: [
        field('faults', faults.length === 0 ? `none (--nemesis ${nemesis})` : `confirmed: ${faults.join(', ')}`),
      ],
    }),
    ...formatReach(report, false),
    ...(saved?.folder == null ? [] : [field('saved', `seed ${saved.report.plan.seed}: ${saved.folder.path}`)]),
  ].join('\n');
}

const formatReach = ({ properties = [] }: BatchReport, verbose: boolean): readonly string[] =>
  listReachRows(properties, verbose).map(([label, lines]) => field(label, lines.join('\n')));

/** The first lines of an exploration's result. They do not depend on saved runs, so they can be printed at once. */
export function formatVerdict({ outcome, failures }: Pick<Exploration, 'outcome' | 'failures'>): string {
  const reasons = failures.length === 0 ? selectReasons(outcome) : [];
  return [`${statusMark(outcome)} ${outcome.headline}`, ...reasons.map(indent)].join('\n');
}

/** A failed run in the results folder. */
export interface SavedFailure {
  readonly path: string;
  /** The description of its first incident, or null. */
  readonly cause: string | null;
  /** The warnings about a stall, or the reasons why it has no verdict. */
  readonly details?: readonly string[];
  /** What happened and why, from the report of the shrunk run if there is one. Missing for merged shards. */
  readonly explanation?: readonly Row[] | undefined;
  readonly shrunk?: SavedShrunkRun | undefined;
  /** Set if the folder has the plan of the run, but no report. */
  readonly isUnfinished?: true;
}

/** A shrunk run in the results folder. */
export interface SavedShrunkRun extends ShrunkSummary {
  /** Absolute or relative to the working directory. */
  readonly path: string;
}

export const locateShrunkRun = (store: string, shrunk: ShrunkSummary | undefined): SavedShrunkRun | undefined =>
  shrunk && { ...shrunk, path: join(store, shrunk.folder) };

type RunCommandFormat = (command: string, path: string) => string;

export interface ExplorationDetails {
  readonly exploration: Exploration;
  /** The number of seeds that were requested. */
  readonly requested: number;
  readonly seconds: number;
  readonly checksDeterminism: boolean;
  /** The CPU time of harness and of supervised processes. Unknown for merged shards. */
  readonly cpuSeconds?: { readonly own: number; readonly supervised: number };
  /** Whether to add statistics and full commands. */
  readonly verbose: boolean;
  /**
   * The console summary of the first failed run, or of its shrunk run if there is one. The summary of a failed run
   * includes its full command. Empty if there is no summary.
   */
  readonly summary: string;
  /** Formats the command line that runs a subcommand, such as `replay`, on a run folder. */
  readonly runCommand: RunCommandFormat;
  readonly keepCommand?: (path: string) => string | undefined;
  /** The saved runs, by seed. */
  readonly saved: ReadonlyMap<number, SavedFailure>;
  /** Returns the `explore` command that runs only this seed. */
  readonly shortCommand: (seed: number) => string;
  /** Returns the `test` command that spells out every option drawn for this seed. */
  readonly fullCommand: (seed: number) => string;
}

/** The lines after `formatVerdict`: the first failure with each symptom, then the totals. */
export function formatDetails(details: ExplorationDetails): string {
  const { exploration, requested, seconds, verbose, summary } = details;
  const { failures } = exploration;
  const groups = groupFailures(failures);
  const hidden = groups.slice(maxSymptoms).flat().length;
  const ran = countSeeds(exploration);
  const seeds = `${ran === requested ? '' : `${formatCount(ran)} of `}${pluralize(requested, 'seed')}`;
  const outcomes = ran === 0 ? '' : `: ${formatOutcomes(exploration)}; ${formatSuccessRate(exploration)}`;
  // The totals say little if the search ended at its only failure, and the shrunk run needs their line.
  const isShrunkOnly =
    failures.length === 1 && ran < requested && [...details.saved.values()].some(({ shrunk }) => shrunk);
  const keepCommandOf = (saved?: SavedFailure) => saved && details.keepCommand?.((saved.shrunk ?? saved).path);
  return [
    ...groups.slice(0, maxSymptoms).flatMap(([failure, ...similar], index) => [
      // The headline of the first failure was already printed as the verdict.
      ...(index === 0 ? [] : ['', `${statusMark({ exitCode: 1 })} Seed ${failure.seed}: ${failure.headline}`]),
      ...formatFailure(failure, details, index === 0 && summary !== ''),
      ...formatKeep(failure, keepCommandOf(details.saved.get(failure.seed))),
      ...(similar.length === 0 ? [] : [field('similar', formatSimilarSeeds(similar))]),
    ]),
    ...exploration.unexplained.flatMap((one) => formatUnexplained(one, details)),
    ...(failures.length > 0 ? [] : [...details.saved]).flatMap(([seed, { path, details: lines }]) =>
      lines === undefined || exploration.unexplained.some(({ first }) => first === seed)
        ? []
        : field(`seed ${seed}`, [...lines, `The logs and files are in ${path}`].join('\n')),
    ),
    ...(hidden > 0 ? ['', `${pluralize(hidden, 'more seed')} failed. Add --json to list all failures.`] : []),
    ...(failures.length === 0 ? [] : describeKnown(exploration.outcome.known)),
    ...(verbose || failures.length > 1 ? [''] : []),
    // A search that has ended at its only failure had little chance to reach anything.
    ...(verbose || failures.length !== 1 || (ran === requested && ran > 1) ? formatReach(exploration, verbose) : []),
    ...(verbose
      ? formatExplorationStatistics(details)
      : isShrunkOnly
        ? []
        : [`Ran ${seeds} in ${formatDuration(seconds * 1e9)}${outcomes}. Add --verbose for statistics.`]),
    ...(summary === '' ? [] : [summary]),
  ].join('\n');
}

/** Returns the links of an unexplained observation. Its reason is printed here too if the verdict is about a failure. */
function formatUnexplained(observation: UnexplainedCount, details: ExplorationDetails): readonly string[] {
  const { exploration, runCommand, keepCommand, fullCommand } = details;
  const { first: seed } = observation;
  const saved = details.saved.get(seed);
  const reason = describeUnexplained(observation);
  return [
    ...(exploration.failures.length > 0 ? ['', `${statusMark({ exitCode: 2 })} ${reason}`] : []),
    ...(exploration.failures.length === 0 && exploration.unexplained.length > 1 ? [`Seed ${seed}:`] : []),
    ...(saved?.details?.length ? [field('output', saved.details.join('\n'))] : []),
    ...(saved === undefined || saved.isUnfinished ? [field('repeat', fullCommand(seed))] : []),
    ...(saved === undefined ? [] : formatLinks(saved.path, runCommand, saved.isUnfinished)),
    ...(saved === undefined || saved.isUnfinished ? [] : formatKeep({}, keepCommand?.(saved.path))),
  ];
}

function formatSimilarSeeds(similar: readonly SeedResult[]): string {
  const seeds = similar.slice(0, maxSimilarSeeds).map(({ seed }) => seed);
  const rest = similar.length > seeds.length ? ', ... (--json lists every failure)' : '';
  return `${pluralize(similar.length, 'more seed')}: ${seeds.join(', ')}${rest}`;
}

function formatFailure(failure: SeedResult, details: ExplorationDetails, hasSummary: boolean): readonly string[] {
  const { seed, kind, reasons } = failure;
  const { verbose, runCommand, fullCommand } = details;
  const shortCommand = failure.needsFullCommand === true ? fullCommand : details.shortCommand;
  const saved = details.saved.get(seed);
  const output = hasSummary || !saved?.details?.length ? [] : [field('output', saved.details.join('\n'))];
  const explanation = saved?.explanation?.map(([label, lines]) => field(label, lines.join('\n')));
  if (saved?.shrunk !== undefined)
    return [
      ...formatSavedFailure(saved, runCommand),
      ...output,
      ...(verbose ? [...formatPagePath(saved.path, 'original'), field('repeat', fullCommand(seed))] : []),
    ];
  // `reasons` lists only findings, so take the explanation of a violation from the saved run.
  const violation = kind === 'violated' && saved?.cause != null ? [printable(saved.cause)] : [];
  const causes = [...new Set([...violation, ...reasons])].slice(0, verbose ? maxReasons : 2);
  // The warning may be all that distinguishes this failure from the first.
  const isExplainedFirst = explanation !== undefined && seed === details.exploration.failing?.seed;
  const warning = printable(findMainWarning(failure)?.text ?? '');
  const showsWarning = warning !== '' && !isExplainedFirst && !explanation?.some((line) => line.includes(warning));
  return [
    ...(explanation ?? (causes.length === 0 ? [] : [field('incident', causes.join('\n'))])),
    ...(showsWarning ? [field('warning', warning)] : []),
    ...output,
    ...(saved === undefined ? [] : formatLinks(saved.path, runCommand, saved.isUnfinished)),
    ...(verbose && !hasSummary ? [field('repeat', fullCommand(seed))] : []),
    ...(!verbose && saved === undefined ? [field('repeat', shortCommand(seed))] : []),
  ];
}

/** Returns the explanation of a saved failure, its links, and the path of its bug report, if it has one. */
export function formatSavedFailure(saved: SavedFailure, runCommand: RunCommandFormat): readonly string[] {
  const explanation = saved.explanation?.map(([label, lines]) => field(label, lines.join('\n')));
  const lines =
    saved.shrunk === undefined
      ? [...(explanation ?? []), ...formatLinks(saved.path, runCommand, saved.isUnfinished)]
      : formatShrunkRun(saved.shrunk, explanation, runCommand);
  return [...lines, ...formatBugReportPath(saved.shrunk?.path, saved.path)];
}

/**
 * Returns a line with the path of the bug report for the store's maintainers, from the first of `runFolders` that
 * contains a report. Returns no line if none does.
 */
export function formatBugReportPath(...runFolders: readonly (string | undefined)[]): readonly string[] {
  const path = runFolders
    .flatMap((folder) => (folder === undefined ? [] : join(folder, bugReportFile)))
    .find(existsSync);
  return path === undefined ? [] : [field('bug report', path)];
}

const formatShrunkRun = (
  shrunk: SavedShrunkRun,
  explanation: readonly string[] | undefined,
  runCommand: RunCommandFormat,
): readonly string[] => [
  ...(explanation ?? [
    ...(shrunk.sentence === null ? [] : [field('incident', printable(shrunk.sentence))]),
    ...(shrunk.cause === undefined ? [] : [field('cause', printable(shrunk.cause))]),
  ]),
  field(...shrinkageRow(shrunk)),
  ...(shrunk.isComplete ? [] : [field('continue', runCommand('shrink', shrunk.path))]),
  ...formatLinks(shrunk.path, runCommand),
];

const formatLinks = (path: string, runCommand: RunCommandFormat, isUnfinished = false): readonly string[] => [
  field('replay', runCommand('replay', path)),
  ...(isUnfinished ? [field('report', 'not written; the replay writes one')] : formatPagePath(path)),
];

/** Returns a line with the path of a run's page. Returns none if the page was not written, as on a full disk. */
export function formatPagePath(runFolder: string | undefined, label = 'report'): readonly string[] {
  const path = `${runFolder}/index.html`;
  return runFolder !== undefined && existsSync(path) ? [field(label, path)] : [];
}

function formatExplorationStatistics({
  exploration,
  seconds,
  cpuSeconds,
  checksDeterminism,
}: ExplorationDetails): readonly string[] {
  const { provenVariants, inputs, doubts, neverMet, compared } = exploration;
  const faults = formatCounts(Object.entries(provenVariants));
  const pairs = Object.entries(inputs).toSorted(([, one], [, other]) => one - other);
  const rarest = formatCounts(pairs.slice(0, maxRareInputs));
  const hidden = neverMet.length - maxUnseenInputs;
  const unseen = [...neverMet.slice(0, maxUnseenInputs), ...(hidden > 0 ? [`and ${hidden} more (see --json)`] : [])];
  const lines = formatStatistics(exploration, seconds, {
    seeds: [
      ...doubts
        .slice(0, maxInconclusiveReasons)
        .map(({ reason, seeds, first }) =>
          field('', `${formatCount(seeds)} inconclusive, such as seed ${first}: ${reason}`),
        ),
      ...(checksDeterminism ? [field('run twice', `${pluralize(compared, 'seed')}, to check determinism`)] : []),
    ],
    faults: [
      field('', formatSuccessRate(exploration)),
      field('faults', faults.length === 0 ? 'none confirmed' : `confirmed: ${wrapList(faults)}`),
      ...(pairs.length === 0
        ? []
        : [field('inputs', `${pluralize(pairs.length, '(input > role) pair')} seen; rarest: ${wrapList(rarest)}`)]),
      ...(unseen.length === 0 ? [] : [field('not seen', `${pluralize(neverMet.length, 'pair')}: ${wrapList(unseen)}`)]),
    ],
  });
  return cpuSeconds === undefined
    ? lines
    : [...lines, field('CPU', formatCpuTime(cpuSeconds, countSeeds(exploration) + compared))];
}

function formatCpuTime({ own, supervised }: NonNullable<ExplorationDetails['cpuSeconds']>, runs: number): string {
  const perRun = (total: number): string => `${(total / Math.max(1, runs)).toPrecision(3)} s`;
  return `${perRun(own + supervised)} per seed${supervised === 0 ? '' : `, of which ${perRun(supervised)} in supervised processes`}`;
}

/** Formats the statistics of a campaign. `extra` holds additional lines about seeds and about faults. */
function formatStatistics(
  report: BatchReport,
  seconds: number,
  extra: { readonly seeds: readonly string[]; readonly faults: readonly string[] },
): readonly string[] {
  const { first, last, counts, conclusiveShare, leaderChanges, events } = report;
  const seeds = countSeeds(report);
  const eventRate = events === 0 ? '' : `, ${formatCount(Math.round(events / seconds))} events/s`;
  return [
    field('seeds', `${formatCount(seeds)} (${first} to ${last}): ${formatOutcomes(report)}`),
    field('conclusive', `${formatPercentFloor(conclusiveShare)} of the seeds`),
    ...extra.seeds,
    field('operations', listOutcomes(counts).join(', ')),
    ...extra.faults,
    field('leaders', pluralize(leaderChanges, 'change')),
    field('speed', `${formatSeedRate(seeds / seconds)}${eventRate}, ${formatDuration(seconds * 1e9)} in total`),
  ];
}

/** Formats an exploration for `--json`. Each failure gets the full command that repeats it. `shrunk` is the shrunk run of the first failure. */
export function formatJson(
  exploration: Exploration,
  seconds: number,
  fullCommand: (seed: number) => string,
  shrunk: SavedShrunkRun | null = null,
): string {
  const failures = exploration.failures.map((failure) => ({ ...failure, command: fullCommand(failure.seed) }));
  return JSON.stringify({ ...exploration, failures, failing: failures[0] ?? null, shrunk, seconds }, null, 2);
}

/** Returns warnings if a run could not be saved, or if the saved run differs from the one that was judged. */
export function formatSaveWarnings({
  result,
  run,
  error,
}: {
  readonly result: SeedResult;
  readonly run: { readonly report: Parameters<typeof isRepeatedBy>[1] } | null;
  readonly error: string | null;
}): readonly string[] {
  const { seed } = result;
  return [
    ...(error === null ? [] : [`The run of seed ${seed} could not be saved: ${error}`]),
    ...(run === null || isRepeatedBy(result, run.report)
      ? []
      : [
          `Seed ${seed} produced a different trace when it was rerun. Use --check-determinism to find the first difference.`,
        ]),
  ];
}

/** Formats seeds per second. A low rate gets an extra digit, because a seed of a node program takes seconds. */
export const formatSeedRate = (perSecond: number): string => `${perSecond.toFixed(perSecond < 1 ? 2 : 1)} seeds/s`;

const countSeeds = ({ kinds }: BatchReport): number => Object.values(kinds).reduce((sum, seeds) => sum + seeds, 0);

/** For example `97.1% of 5,852 operations succeeded`. A store that rejects a command has served it too. */
function formatSuccessRate({ counts }: BatchReport): string {
  const total = counts.ok + counts.fail + counts.info;
  if (total === 0) return 'no operations';
  const rate = `${formatPercentFloor(counts.ok / total)} of ${pluralize(total, 'operation')}`;
  const { rejected = 0 } = counts;
  return rejected === 0
    ? `${rate} succeeded`
    : `${rate} were answered, including ${pluralize(rejected, 'rejected command')}`;
}

/** For example `11 valid, 1 violated`. */
const formatOutcomes = ({ kinds }: BatchReport): string =>
  Object.entries(kinds)
    .flatMap(([kind, seeds]) => (seeds === 0 ? [] : [`${formatCount(seeds)} ${kind}`]))
    .join(', ');

const formatCounts = (counts: readonly (readonly [string, number])[]): readonly string[] =>
  counts.map(([name, times]) => `${name} ${formatCount(times)}`);

const labelWidth = 12;

/** A labeled value. Further lines of the value are aligned with its first line. */
export const field = (label: string, value: string): string =>
  indent(`${label} `.padEnd(labelWidth) + value.replaceAll('\n', `\n${' '.repeat(labelWidth)}`));

const indent = (text: string): string => `  ${text.replaceAll('\n', '\n  ')}`;

const itemsPerLine = 6;

const wrapList = (items: readonly string[]): string =>
  items.map((item, index) => (index === 0 ? '' : index % itemsPerLine === 0 ? ',\n' : ', ') + item).join('');

/** `shown` is the shrunk run, or else `original`. Shrinking may remove the step that caused a warning. */
function explainFailure(original: RunReport, shown: RunReport): readonly Row[] {
  if (shown === original) return explanationRows(shown, 4);
  const warning = shown.warnings === undefined ? original.warnings?.[0] : undefined;
  if (warning === undefined) return explanationRows(shown, 3);
  return [...explanationRows(shown, 2), ['hint', [`In the original run: ${printable(warning.text)}`]]];
}

/** `shrunk` is the shrunk run of the first failure. */
export const savedFailures = (
  saved: readonly SavedSeed[],
  shrunk?: SavedShrunkRun,
  shrunkReport?: RunReport,
): ReadonlyMap<number, SavedFailure> =>
  new Map(
    saved.flatMap(({ result, run, unfinished, isFirstRun }, index): (readonly [number, SavedFailure])[] => {
      if (unfinished !== undefined) return [[result.seed, { path: unfinished.path, cause: null, isUnfinished: true }]];
      if (run?.folder == null) return [];
      const { report, warnings, folder } = run;
      const isStall = ['liveness', 'no-restart'].includes(report.findings[0]?.kind ?? '');
      if (!isFailing(result)) {
        // The verdict has already given one line for each kind of seed, so only the first undecided seed gets details.
        const isExplained = index === 0 && result.kind !== 'valid';
        const details = isExplained ? [...listProblems(report).slice(hasSeen(result) ? 1 : 0), ...warnings] : [];
        return [[result.seed, { path: folder.path, cause: null, details }]];
      }
      if (!isNewFailure(result))
        return [[result.seed, { path: folder.path, cause: null, details: [printable(result.headline)] }]];
      const details = isStall ? warnings : [];
      const shown = (index === 0 ? shrunkReport : undefined) ?? report;
      // A seed also fails if it does not repeat, and its saved run then does not show why.
      const showsFailure = shown.outcome.exitCode === 1 && result.isNondeterministic !== true;
      // If the saved run is a script, it is already the replay of a failure that first occurred on isolated processes.
      const isScript = report.planCommand !== undefined;
      const ranOnce = isFirstRun === true && !result.compared && !isScript && shown === report;
      const explanation = showsFailure
        ? [...explainFailure(report, shown), ...(ranOnce ? [unrepeatedRow] : [])]
        : undefined;
      return [[result.seed, { path: folder.path, cause: null, explanation, ...(index === 0 && { details, shrunk }) }]];
    }),
  );

const unrepeatedRow: Row = ['repeated', ['Not yet. Replay or shrink the run to see whether its failure repeats.']];

const listProblems = ({ reasonData = [] }: RunReport): readonly string[] =>
  reasonData
    .filter(({ kind }) => kind !== 'rerun')
    .slice(0, 2)
    .map(withoutDrawnAdvice);
