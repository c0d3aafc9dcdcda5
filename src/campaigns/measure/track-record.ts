/**
 * Scores how well harness finds each planted bug, and writes the scores to systems/track-record.md. Each system has its
 * own section there, with a hash of the code that was measured. A new measurement replaces only the sections of the
 * systems that it covered. A change to one system therefore does not require hours of measuring all the others.
 */
import { formatPercentFloor, pluralize } from '../../core/format.ts';
import { markdownTable } from './markdown-table.ts';
import { type Entry, type Detection, detections } from './scoreboard.ts';

export interface Score {
  readonly system: string;
  readonly bug: string;
  readonly found: number;
  readonly campaigns: number;
  /** The number of campaigns that detected the bug, by kind of detection. */
  readonly kinds: { readonly [kind in Detection]: number };
  /**
   * The median number of runs that a campaign needed to find the bug. A campaign that missed the bug counts as
   * infinite. Null if the median is infinite.
   */
  readonly medianRuns: number | null;
  readonly medianSeconds: number | null;
  /** The results with the system's assertions disabled. */
  readonly blind: { readonly found: number; readonly medianSeconds: number | null };
  /** The number of campaigns whose control runs finished. */
  readonly twins: number;
  readonly twinRuns: number;
  /** The seeds whose control run failed, that is, the false positives. */
  readonly accused: readonly number[];
  readonly conclusiveShare: number;
}

/** How much work a scoreboard does per bug. */
export interface Effort {
  readonly campaigns: number;
  /** The minimum number of control runs over all campaigns. */
  readonly twinRuns: number;
  /** The time limit of a campaign, in seconds of real time. */
  readonly campaignSeconds: number;
}

export const defaultEffort: Effort = { campaigns: 5, twinRuns: 300, campaignSeconds: 120 };

/**
 * The minimum fraction of control runs that must be conclusive. Below it, the absence of false positives means little.
 */
const minConclusiveFraction = 0.8;

export function computeScore({ system, bug, campaigns, blind, twins }: Entry): Score {
  const found = campaigns.flatMap((campaign) => campaign.found ?? []);
  const twinRuns = twins.reduce((sum, { runs }) => sum + runs, 0);
  const conclusive = twins.reduce((sum, { runs, conclusiveShare }) => sum + runs * conclusiveShare, 0);
  const median = (what: 'runs' | 'seconds', all = campaigns): number | null =>
    finiteMedian(all.map((campaign) => (campaign.found === null ? Infinity : campaign[what])));
  return {
    system,
    bug,
    found: found.length,
    campaigns: campaigns.length,
    kinds: {
      violation: found.filter(({ kind }) => kind === 'violation').length,
      finding: found.filter(({ kind }) => kind === 'finding').length,
      liveness: found.filter(({ kind }) => kind === 'liveness').length,
    },
    medianRuns: median('runs'),
    medianSeconds: median('seconds'),
    blind: {
      found: blind.filter((campaign) => campaign.found !== null).length,
      medianSeconds: median('seconds', blind),
    },
    twins: twins.length,
    twinRuns,
    accused: twins.flatMap(({ accused }) => accused),
    conclusiveShare: twinRuns === 0 ? 0 : conclusive / twinRuns,
  };
}

/** Describes why a score does not pass. Returns null if it passes. */
export function describeProblem(score: Score, wanted: Pick<Effort, 'campaigns' | 'twinRuns'>): string | null {
  const { system, bug, found, campaigns, twins, twinRuns, accused, conclusiveShare } = score;
  const name = `${system} ${bug}`;
  if (accused.length > 0)
    return `${name}: ${pluralize(accused.length, 'false positive')} in ${pluralize(twinRuns, 'control run')} (${accused.length === 1 ? 'seed' : 'seeds'} ${accused.join(', ')}).`;
  if (found < campaigns) return `${name}: not found in ${campaigns - found} of ${campaigns} campaigns.`;
  if (campaigns < wanted.campaigns) return `${name}: only ${campaigns} of ${wanted.campaigns} campaigns were run.`;
  if (twins < wanted.campaigns)
    return `${name}: control runs finished in only ${twins} of ${wanted.campaigns} campaigns.`;
  if (twinRuns < wanted.twinRuns) return `${name}: only ${twinRuns} of ${wanted.twinRuns} control runs were made.`;
  if (conclusiveShare < minConclusiveFraction)
    return `${name}: only ${formatPercentFloor(conclusiveShare)} of the control runs were conclusive.`;
  return null;
}

/** Returns 1 for a missed bug or a false positive, 2 for too few or inconclusive runs, and 0 otherwise. */
export function scoreboardExitCode(
  scores: readonly Score[],
  wanted: Pick<Effort, 'campaigns' | 'twinRuns'>,
): 0 | 1 | 2 {
  if (scores.some(({ found, campaigns, accused }) => found < campaigns || accused.length > 0)) return 1;
  return scores.some((score) => describeProblem(score, wanted) !== null) ? 2 : 0;
}

/**
 * Whether the scores may replace a system's section of the track record. The scoreboard must have covered all planted
 * bugs of the system, used each bug's own nemeses, and run with at least the default effort.
 */
export const isRepresentative = (
  scores: readonly Score[],
  planted: number,
  { campaignSeconds, nemesis }: { readonly campaignSeconds: number; readonly nemesis: string | null },
): boolean =>
  nemesis === null &&
  campaignSeconds >= defaultEffort.campaignSeconds &&
  scores.length === planted &&
  scores.every(
    ({ campaigns, twins, twinRuns }) =>
      campaigns >= defaultEffort.campaigns && twins >= campaigns && twinRuns >= defaultEffort.twinRuns,
  );

/** Abbreviates a code hash. Twelve digits are enough to tell builds apart. */
export const shortCode = (code: string): string => code.slice(0, 12);

export function scoreTable(
  scores: readonly Score[],
  formatBug: (bug: string) => string = (bug) => bug,
): readonly string[] {
  const header = [
    'system',
    'bug',
    'found',
    'detected as',
    'median runs',
    'median seconds',
    'without assertions',
    'false positives',
    'controls conclusive',
  ];
  const rows = scores.map((one) => [
    one.system,
    formatBug(one.bug),
    `${one.found} of ${one.campaigns}`,
    formatDetections(one),
    one.medianRuns === null ? '-' : String(one.medianRuns),
    one.medianSeconds === null ? '-' : one.medianSeconds.toFixed(1),
    `${one.blind.found} of ${one.campaigns}${one.blind.medianSeconds === null ? '' : `, ${one.blind.medianSeconds.toFixed(1)} s`}`,
    `${one.accused.length} in ${one.twinRuns} runs`,
    formatPercentFloor(one.conclusiveShare),
  ]);
  return markdownTable([header, ...rows]);
}

/** For example `violation`, or `4 violation, 1 finding`. */
function formatDetections({ kinds, found }: Score): string {
  const shown = detections.filter((kind) => kinds[kind] > 0);
  if (shown.length === 0) return '-';
  return shown.map((kind) => (kinds[kind] === found ? kind : `${kinds[kind]} ${kind}`)).join(', ');
}

/** Returns null if there are no numbers or the median is infinite. */
function finiteMedian(numbers: readonly number[]): number | null {
  const sorted = numbers.toSorted((one, other) => one - other);
  const middle = Math.floor(sorted.length / 2);
  const low = sorted[sorted.length % 2 === 0 ? middle - 1 : middle];
  const high = sorted[middle];
  if (low === undefined || high === undefined || high === Infinity) return null;
  return (low + high) / 2;
}

export interface Provenance {
  /** The command that reruns the scoreboard. */
  readonly command: string;
  readonly seed: number;
  readonly campaignSeconds: number;
  /** The hash of the measured code. */
  readonly code: string;
  /** For example `Node 26.1.0, 2 processors`. */
  readonly machine: string;
}

/** The section for one system. `text` excludes the heading. */
export interface RecordSection {
  readonly system: string;
  readonly text: string;
}

export function recordSection(
  system: string,
  scores: readonly Score[],
  { command, seed, campaignSeconds, code, machine }: Provenance,
): RecordSection {
  const lines = [
    ...scoreTable(scores, (bug) => `\`${bug}\``),
    '',
    `Time limit ${campaignSeconds} s per campaign, first seed ${seed}; code ${shortCode(code)}; ${machine}. To reproduce:`,
    '',
    `    ${command}`,
  ];
  return { system, text: lines.join('\n') };
}

/**
 * Returns the page, with sections in the order of `systems`. Sections that are not in `updated` are copied from the
 * previous page.
 */
export function recordPage(previous: string, updated: readonly RecordSection[], systems: readonly string[]): string {
  const known = [...updated, ...parseSections(previous)];
  const sections = [...systems, shrinkingSection].flatMap(
    (system) => known.find((section) => section.system === system) ?? [],
  );
  return [
    '# Track record',
    '',
    '<!-- Generated by `harness bugs` and `npm run bench:shrink`: do not edit. -->',
    '',
    'This page shows how quickly harness finds each planted bug. A _campaign_ simulates new seeds, each with random options,',
    'until a run fails or the time limit expires. A campaign that times out counts as infinite in the medians. _Control runs_',
    'use the same options, nemeses and seeds without the bug, so any failure among them is a false positive. Bugs that',
    'need the same options and nemeses share their control runs.',
    '',
    'A bug is detected as a _violation_ of a claimed model, as a _finding_ (usually a failed assertion in the system), or by',
    'the _liveness_ check. Third-party stores have no such assertions, so the column "without assertions" shows the same',
    'campaigns with assertions disabled.',
    '',
    ...sections.flatMap(({ system, text }) => [`${heading}${system}`, '', text, '']),
  ].join('\n');
}

const heading = '## ';

/** The heading of the last section, which `npm run bench:shrink` writes. */
export const shrinkingSection = 'Shrinking';

/** Ignores the introduction before the first heading, which is always regenerated. */
function parseSections(page: string): readonly RecordSection[] {
  return `\n${page}`
    .split(`\n${heading}`)
    .slice(1)
    .map((part) => {
      const [system = '', ...lines] = part.split('\n');
      return { system: system.trim(), text: lines.join('\n').trim() };
    });
}
