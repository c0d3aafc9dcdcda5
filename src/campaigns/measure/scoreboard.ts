/**
 * Measures how well the harness finds planted bugs. A campaign is one search for a bug, with its own seeds and a
 * real-time limit, and every campaign must find its bug. Control runs use the same options, nemeses and seeds without
 * the bug, and must never fail. A bug's score is the median effort over several campaigns, because single campaigns
 * vary widely (Klees et al., "Evaluating Fuzz Testing", CCS 2018). Results are saved after each step, so an interrupted
 * scoreboard can be resumed.
 */
import { pluralize } from '../../core/format.ts';
import { type RunSeed, runSeeds } from '../seeds/run-seeds.ts';
import type { SeedResult } from '../seed-result.ts';
import { judgeExploration } from '../explore/exploration.ts';

/** A planted bug and the functions that run seeds for it. */
export interface BugTarget {
  readonly system: string;
  readonly bug: string;
  /** Runs the system with the bug. */
  readonly buggy: readonly RunSeed[];
  /**
   * Runs the system with the bug, but with its assertions disabled. This shows what the harness would find in a
   * third-party store, which has no such assertions.
   */
  readonly blind: readonly RunSeed[];
  /** Runs the system without the bug. Each seed draws the same options as it does with the bug. */
  readonly correct: readonly RunSeed[];
  /** Bugs with the same key have identical control runs (runs without the bug), so they share one set of them. */
  readonly controlKey?: string;
  /** Returns the command that repeats a seed. */
  readonly repeat: Readonly<Record<'buggy' | 'correct', (seed: number) => string>>;
}

/**
 * How a bug was detected. `violation`: a checker found a violated claim. `finding`: usually a failed assertion in the
 * system. `liveness`: the healthy nodes made no progress.
 */
export const detections = ['violation', 'finding', 'liveness'] as const;
export type Detection = (typeof detections)[number];

export interface BugSearch {
  readonly first: number;
  /** The number of runs, up to and including the first that failed. */
  readonly runs: number;
  /** Real time, in seconds. */
  readonly seconds: number;
  /** The seed that found the bug, and how; null if none did. */
  readonly found: { readonly seed: number; readonly kind: Detection; readonly headline: string } | null;
}

export interface ControlRuns {
  readonly first: number;
  readonly runs: number;
  /** The seeds whose control run failed, that is, the false positives. */
  readonly accused: readonly number[];
  readonly conclusiveShare: number;
}

export interface Entry {
  readonly system: string;
  readonly bug: string;
  readonly campaigns: readonly BugSearch[];
  /** The same campaigns, run with the system's assertions disabled. */
  readonly blind: readonly BugSearch[];
  /** The control runs of each campaign. */
  readonly twins: readonly ControlRuns[];
}

export interface ScoreboardPlan {
  readonly targets: readonly BugTarget[];
  readonly campaigns: number;
  readonly seed: number;
  /** The time limit of a campaign, in seconds of real time. */
  readonly campaignSeconds: number;
  /** The minimum number of control runs over all campaigns, even if the bug is found at once. */
  readonly twinRuns: number;
  /** The earlier results, when resuming. */
  readonly entries: readonly Entry[];
  readonly save: (entries: readonly Entry[]) => void;
  readonly note: (text: string) => void;
  /** Reads a monotonic clock, in seconds. */
  readonly clock: () => number;
  /** Returns a signal that aborts after this many seconds of real time. */
  readonly after: (seconds: number) => AbortSignal;
  readonly signal: AbortSignal;
}

/** The distance between the first seeds of two campaigns. No campaign runs this many seeds, so none overlap. */
export const seedsPerCampaign = 1_000_000;

/** Resolves to all entries. The entries of the selected bugs are complete unless the signal aborted. */
export async function runScoreboard(plan: ScoreboardPlan): Promise<readonly Entry[]> {
  let entries = plan.entries;
  for (const target of plan.targets) {
    for (let number = 0; number < plan.campaigns && !plan.signal.aborted; number++) {
      const entry = findEntry(entries, target);
      const known = plan.targets
        .filter(({ controlKey }) => controlKey !== undefined && controlKey === target.controlKey)
        .flatMap((other) => findEntry(entries, other).twins[number] ?? []);
      const next = await completeCampaign(plan, target, entry, number, known);
      if (next === entry) continue;
      entries = [...entries.filter((one) => one !== entry), next];
      plan.save(entries);
    }
  }
  return entries;
}

export const findEntry = (entries: readonly Entry[], { system, bug }: Pick<BugTarget, 'system' | 'bug'>): Entry =>
  entries.find((entry) => entry.system === system && entry.bug === bug) ?? {
    system,
    bug,
    campaigns: [],
    blind: [],
    twins: [],
  };

/** Runs whichever parts of a campaign are missing: the search, the search without assertions, and the control runs. */
async function completeCampaign(
  plan: ScoreboardPlan,
  target: BugTarget,
  entry: Entry,
  number: number,
  knownControls: readonly ControlRuns[],
): Promise<Entry> {
  const first = plan.seed + number * seedsPerCampaign;
  const title = `${target.system} ${target.bug}, campaign ${number + 1} of ${plan.campaigns}`;
  const campaign = entry.campaigns[number] ?? (await search(plan, target.buggy, first));
  if (campaign === null) return entry;
  if (entry.campaigns[number] === undefined) plan.note(`${title}: ${formatCampaign(campaign, target)}`);
  const campaigns = entry.campaigns[number] === undefined ? [...entry.campaigns, campaign] : entry.campaigns;
  const blind = entry.blind[number] ?? (await searchWithoutAssertions(plan, target, campaign));
  if (blind === null) return { ...entry, campaigns };
  const both = { campaigns, blind: entry.blind[number] === undefined ? [...entry.blind, blind] : entry.blind };
  if (entry.twins[number] !== undefined) return { ...entry, ...both };
  const needed = campaign.found === null ? 0 : campaign.runs;
  const count = Math.max(needed, Math.ceil(plan.twinRuns / plan.campaigns));
  const control =
    knownControls.find(({ runs }) => runs >= count) ?? (await runControls(plan, target.correct, first, count));
  if (control === null) return { ...entry, ...both };
  plan.note(`${title}: ${formatControlRuns(control, target)}`);
  return { ...entry, ...both, twins: [...entry.twins, control] };
}

/**
 * Repeats a campaign with assertions disabled. That can change the result only if the campaign ended in a finding, so
 * any other campaign is returned as it is.
 */
const searchWithoutAssertions = async (
  plan: ScoreboardPlan,
  { blind }: BugTarget,
  campaign: BugSearch,
): Promise<BugSearch | null> =>
  campaign.found?.kind === 'finding' ? await search(plan, blind, campaign.first) : campaign;

async function search(plan: ScoreboardPlan, runners: readonly RunSeed[], first: number): Promise<BugSearch | null> {
  const start = plan.clock();
  const timeout = plan.after(plan.campaignSeconds);
  const signal = AbortSignal.any([plan.signal, timeout]);
  const totals = await runSeeds({ first, count: seedsPerCampaign }, runners, () => {}, signal);
  const [failing] = totals.failures;
  if (failing === undefined && plan.signal.aborted) return null;
  const seconds = Math.round((plan.clock() - start) * 10) / 10;
  return { first, runs: totals.count, seconds, found: failing === undefined ? null : classifyFailure(failing) };
}

function classifyFailure({ seed, kind, headline, findings }: SeedResult): BugSearch['found'] {
  if (kind === 'violated') return { seed, kind: 'violation', headline };
  const isStuck = findings.length > 0 && findings.every((finding) => finding === 'liveness' || finding === 'unsettled');
  return { seed, kind: isStuck ? 'liveness' : 'finding', headline };
}

async function runControls(
  plan: ScoreboardPlan,
  runners: readonly RunSeed[],
  first: number,
  count: number,
): Promise<ControlRuns | null> {
  const totals = await runSeeds({ first, count, keepGoing: true }, runners, () => {}, plan.signal);
  if (totals.count < count) return null;
  const { failures, conclusiveShare } = judgeExploration(totals, count);
  return { first, runs: count, accused: failures.map(({ seed }) => seed), conclusiveShare };
}

const maxCommands = 3;

/** Formats the commands that repeat the first few seeds, one per line. */
export const formatCommands = (seeds: readonly number[], repeat: (seed: number) => string): string =>
  seeds
    .slice(0, maxCommands)
    .map((seed) => `\n  ${repeat(seed)}`)
    .join('');

function formatCampaign({ runs, seconds, found }: BugSearch, { repeat }: BugTarget): string {
  if (found === null) return `NOT FOUND in ${pluralize(runs, 'run')}, ${seconds} s`;
  const { seed, kind } = found;
  const effort = `${pluralize(runs, 'run')}, ${seconds} s`;
  return `found by seed ${seed} after ${effort} (${kind})${formatCommands([seed], repeat.buggy)}`;
}

function formatControlRuns({ runs, accused }: ControlRuns, { repeat }: BugTarget): string {
  if (accused.length === 0) return `no false positives in ${pluralize(runs, 'control run')}`;
  const seeds = `${accused.length === 1 ? 'seed' : 'seeds'} ${accused.join(', ')}`;
  return `FALSE POSITIVES in ${accused.length} of ${pluralize(runs, 'control run')}: ${seeds}${formatCommands(accused, repeat.correct)}`;
}
