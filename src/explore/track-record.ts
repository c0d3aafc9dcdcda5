/** The verdict of the scoreboard of planted bugs, and its table. */
import { formatPercentFloor } from '../core/format.ts';
import { type Entry, type Detection, detections } from './scoreboard.ts';
import { table } from './table.ts';

export interface Standing {
  readonly system: string;
  readonly bug: string;
  readonly found: number;
  readonly campaigns: number;
  /** The number of campaigns that detected the bug in this way. */
  readonly kinds: { readonly [kind in Detection]: number };
  /** The median over all campaigns, where one that did not find the bug counts as infinite. Null: infinite. */
  readonly medianRuns: number | null;
  readonly medianSeconds: number | null;
  /** The same without the assertions of the system. */
  readonly blind: { readonly found: number; readonly medianSeconds: number | null };
  /** The number of complete campaigns of the correct twin. */
  readonly twins: number;
  readonly twinRuns: number;
  /** The seeds under which the correct twin was accused. */
  readonly accused: readonly number[];
  readonly conclusiveShare: number;
}

/** The size of a scoreboard. */
export interface Strength {
  readonly campaigns: number;
  /** The minimum number of runs of the twin, over all campaigns. */
  readonly twinRuns: number;
  /** The time limit of a campaign, in seconds of real time. */
  readonly campaignSeconds: number;
}

export const ordinaryStrength: Strength = { campaigns: 5, twinRuns: 300, campaignSeconds: 120 };

/** With a smaller share of conclusive seeds, it proves too little that a twin was not accused. */
const leastConclusive = 0.8;

export function standingOf({ system, bug, campaigns, blind, twins }: Entry): Standing {
  const found = campaigns.flatMap((campaign) => campaign.found ?? []);
  const twinRuns = twins.reduce((sum, { runs }) => sum + runs, 0);
  const conclusive = twins.reduce((sum, { runs, conclusiveShare }) => sum + runs * conclusiveShare, 0);
  const median = (what: 'runs' | 'seconds', all = campaigns): number | null =>
    medianOf(all.map((campaign) => (campaign.found === null ? Infinity : campaign[what])));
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

/** The problem of a standing, for people; null if the bug was always found and its twin never accused. */
export function complaintOf(standing: Standing, wanted: Pick<Strength, 'campaigns' | 'twinRuns'>): string | null {
  const { system, bug, found, campaigns, twins, twinRuns, accused, conclusiveShare } = standing;
  const name = `${system} ${bug}`;
  if (accused.length > 0)
    return `${name}: its correct twin was accused ${times(accused.length)} in ${twinRuns} runs: seeds ${accused.join(', ')}.`;
  if (found < campaigns) return `${name}: not found in ${campaigns - found} of ${campaigns} campaigns.`;
  if (campaigns < wanted.campaigns) return `${name}: only ${campaigns} of ${wanted.campaigns} campaigns were run.`;
  if (twins < wanted.campaigns)
    return `${name}: its correct twin was run in only ${twins} of ${wanted.campaigns} campaigns.`;
  if (twinRuns < wanted.twinRuns)
    return `${name}: its correct twin was run only ${times(twinRuns)} of ${wanted.twinRuns}.`;
  if (conclusiveShare < leastConclusive)
    return `${name}: only ${formatPercentFloor(conclusiveShare)} of the runs of its twin were conclusive.`;
  return null;
}

/** 0: all bugs found in all campaigns, no twin accused. 1: a bug missed or a twin accused. 2: too few or inconclusive runs. */
export function exitCodeOf(
  standings: readonly Standing[],
  wanted: Pick<Strength, 'campaigns' | 'twinRuns'>,
): 0 | 1 | 2 {
  if (standings.some(({ found, campaigns, accused }) => found < campaigns || accused.length > 0)) return 1;
  return standings.some((standing) => complaintOf(standing, wanted) !== null) ? 2 : 0;
}

/**
 * Whether the standings may replace the section of a system: they cover all its planted bugs, with the nemeses that the bugs
 * name, and have at least the ordinary strength.
 */
export const isRepresentative = (
  standings: readonly Standing[],
  planted: number,
  { campaignSeconds, nemesis }: { readonly campaignSeconds: number; readonly nemesis: string | null },
): boolean =>
  nemesis === null &&
  campaignSeconds >= ordinaryStrength.campaignSeconds &&
  standings.length === planted &&
  standings.every(
    ({ campaigns, twins, twinRuns }) =>
      campaigns >= ordinaryStrength.campaigns && twins >= campaigns && twinRuns >= ordinaryStrength.twinRuns,
  );

/** The beginning of the hash, which is enough to distinguish builds. */
export const shortCode = (code: string): string => code.slice(0, 12);

export function standingTable(
  standings: readonly Standing[],
  nameOf: (bug: string) => string = (bug) => bug,
): readonly string[] {
  const header = [
    'system',
    'bug',
    'found',
    'as',
    'median runs',
    'median seconds',
    'without assertions',
    'twin accused',
    'twin conclusive',
  ];
  const rows = standings.map((one) => [
    one.system,
    nameOf(one.bug),
    `${one.found} of ${one.campaigns}`,
    kindsText(one),
    one.medianRuns === null ? '-' : String(one.medianRuns),
    one.medianSeconds === null ? '-' : one.medianSeconds.toFixed(1),
    `${one.blind.found} of ${one.campaigns}${one.blind.medianSeconds === null ? '' : `, ${one.blind.medianSeconds.toFixed(1)} s`}`,
    `${one.accused.length} in ${one.twinRuns} runs`,
    formatPercentFloor(one.conclusiveShare),
  ]);
  return table([header, ...rows]);
}

/** `violation`, or `4 violation, 1 finding`. */
function kindsText({ kinds, found }: Standing): string {
  const shown = detections.filter((kind) => kinds[kind] > 0);
  if (shown.length === 0) return '-';
  return shown.map((kind) => (kinds[kind] === found ? kind : `${kinds[kind]} ${kind}`)).join(', ');
}

const times = (count: number): string => (count === 1 ? 'once' : `${count} times`);

/** Null for no numbers, and for an infinite median. */
function medianOf(numbers: readonly number[]): number | null {
  const sorted = numbers.toSorted((one, other) => one - other);
  const middle = Math.floor(sorted.length / 2);
  const [low, high] = [sorted[sorted.length % 2 === 0 ? middle - 1 : middle], sorted[middle]];
  if (low === undefined || high === undefined || high === Infinity) return null;
  return (low + high) / 2;
}
