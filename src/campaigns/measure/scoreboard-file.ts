/**
 * Saves the scoreboard, and decides whether a saved one can be resumed. Results from different code or settings are
 * never mixed.
 */
import { existsSync, readFileSync } from 'node:fs';
import * as v from 'valibot';
import { UsageError, messageOf } from '../../core/errors.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { type Entry, detections, type BugTarget } from './scoreboard.ts';
import { shortCode } from './track-record.ts';

/** The settings of a scoreboard. It can be resumed only with the same settings. */
export interface ScoreboardSettings {
  /** The hash of the compiled code (code-hash.ts). */
  readonly code: string;
  readonly seed: number;
  readonly campaignSeconds: number;
  readonly twinRuns: number;
  /** Overrides the nemeses that each bug lists; null keeps them. */
  readonly nemesis: string | null;
}

export interface StoredScoreboard {
  readonly schema: 2;
  readonly settings: ScoreboardSettings;
  readonly entries: readonly Entry[];
}

const number = v.pipe(v.number(), v.finite());
const campaign = v.object({
  first: number,
  runs: number,
  seconds: number,
  found: v.nullable(v.object({ seed: number, kind: v.picklist(detections), headline: v.string() })),
});
const controlRuns = v.object({
  first: number,
  runs: number,
  accused: v.array(number),
  conclusiveShare: number,
});

const schema: v.GenericSchema<unknown, StoredScoreboard> = v.object({
  schema: v.literal(2),
  settings: v.object({
    code: v.string(),
    seed: number,
    campaignSeconds: number,
    twinRuns: number,
    nemesis: v.nullable(v.string()),
  }),
  entries: v.array(
    v.object({
      system: v.string(),
      bug: v.string(),
      campaigns: v.array(campaign),
      blind: v.optional(v.array(campaign), []),
      twins: v.array(controlRuns),
    }),
  ),
});

/**
 * The fields that are parsed first, to decide whether the rest can be used. Scoreboards with schema 1 have no `code`.
 */
const origin = v.object({ schema: number, settings: v.object({ code: v.optional(v.string()) }) });

export type FoundScoreboard =
  | { readonly kind: 'none' }
  /** The file was written by different code, possibly with a different schema. */
  | { readonly kind: 'foreign'; readonly code: string | null }
  | { readonly kind: 'ours'; readonly board: StoredScoreboard };

/** `code` is the hash of the running code. Throws a UsageError if the file exists but cannot be read. */
export function readScoreboard(path: string, code: string): FoundScoreboard {
  if (!existsSync(path)) return { kind: 'none' };
  try {
    const content: unknown = JSON.parse(readFileSync(path, 'utf8'));
    const { settings } = parse(origin, content);
    if (settings.code !== code) return { kind: 'foreign', code: settings.code ?? null };
    return { kind: 'ours', board: parse(schema, content) };
  } catch (error) {
    throw new UsageError(`Cannot resume ${path}: ${messageOf(error)}. Start over with --fresh.`);
  }
}

/** Throws an Error with one line per problem. */
function parse<T>(expected: v.GenericSchema<unknown, T>, content: unknown): T {
  const parsed = v.safeParse(expected, content);
  if (parsed.success) return parsed.output;
  const problems = parsed.issues.map((issue) => `  ${v.getDotPath(issue) ?? '(root)'}: ${issue.message}`);
  throw new Error(['it is not a valid scoreboard:', ...problems].join('\n'));
}

export function writeScoreboard(path: string, scoreboard: StoredScoreboard): void {
  writeAtomically(path, `${JSON.stringify(scoreboard, null, 2)}\n`);
}

export interface ResumeRequest extends Omit<ScoreboardSettings, 'seed'> {
  /** Defaults to the seed of the resumed scoreboard, or else a new seed. */
  readonly seed: number | undefined;
  readonly newSeed: () => number;
  /** Whether to discard the stored results of the selected bugs. Results of other bugs are kept. */
  readonly fresh: boolean;
  readonly targets: readonly Pick<BugTarget, 'system' | 'bug'>[];
  /** The path of the stored scoreboard, for messages. */
  readonly path: string;
}

export interface Resumption {
  readonly settings: ScoreboardSettings;
  readonly entries: readonly Entry[];
  /** A message for the user; null if there is none. */
  readonly note: string | null;
}

/**
 * Throws a UsageError if the stored scoreboard has different settings, since it can be neither resumed nor silently
 * replaced.
 */
export function resume(found: FoundScoreboard, request: ResumeRequest): Resumption {
  const { seed, newSeed, fresh, targets, path, ...rest } = request;
  const board = found.kind === 'ours' ? found.board : null;
  const entries = (board?.entries ?? []).filter((entry) => !fresh || !targets.some(matches(entry)));
  const isResumed = board !== null && (entries.length > 0 || !fresh);
  const settings = { ...rest, seed: seed ?? (isResumed ? board.settings.seed : newSeed()) };
  if (isResumed) requireSameSettings(board, settings, path);
  return { settings, entries, note: describeResumption(found, request, entries) };
}

const matches =
  (entry: Entry) =>
  ({ system, bug }: Pick<BugTarget, 'system' | 'bug'>): boolean =>
    entry.system === system && entry.bug === bug;

function describeResumption(
  found: FoundScoreboard,
  { path, code, targets }: ResumeRequest,
  entries: readonly Entry[],
): string | null {
  if (found.kind === 'foreign') {
    const theirs = found.code === null ? 'unknown' : shortCode(found.code);
    return `${path} was made by different code (${theirs}; this is ${shortCode(code)}). Starting over.`;
  }
  const mine = entries.filter((entry) => targets.some(matches(entry)));
  const done = mine.reduce((sum, { campaigns }) => sum + campaigns.length, 0);
  return done === 0
    ? null
    : `Resuming ${path} after ${done === 1 ? 'one campaign' : `${done} campaigns`}. Use --fresh to start over.`;
}

const settingFlags = [
  ['seed', '--seed'],
  ['campaignSeconds', '--campaign-seconds'],
  ['twinRuns', '--control-runs'],
  ['nemesis', '--nemesis'],
] as const;
function requireSameSettings({ settings }: StoredScoreboard, wanted: ScoreboardSettings, path: string): void {
  for (const [name, flag] of settingFlags) {
    if (settings[name] === wanted[name]) continue;
    throw new UsageError(
      `${path} has different settings: its ${flag} is ${settings[name] ?? 'unset'}, not ${wanted[name] ?? 'unset'}. ` +
        'Start over with --fresh for all bugs, or choose another --store.',
    );
  }
}
