/** Decides whether to resume a stored scoreboard. Results from different code or settings are never mixed. */
import { UsageError } from '../core/errors.ts';
import type { FoundScoreboard, ScoreboardSettings, StoredScoreboard } from './scoreboard-file.ts';
import type { BugTarget, Entry } from './scoreboard.ts';
import { shortCode } from './track-record.ts';

export interface ResumeRequest extends Omit<ScoreboardSettings, 'seed'> {
  /** Defaults to the seed of the resumed scoreboard, or else a new seed. */
  readonly seed: number | undefined;
  readonly newSeed: () => number;
  /** Whether to discard the stored results of the selected bugs. Results of other bugs are kept. */
  readonly fresh: boolean;
  readonly contenders: readonly Pick<BugTarget, 'system' | 'bug'>[];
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
  const { seed, newSeed, fresh, contenders, path, ...rest } = request;
  const board = found.kind === 'ours' ? found.board : null;
  const entries = (board?.entries ?? []).filter((entry) => !fresh || !contenders.some(matches(entry)));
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
  { path, code, contenders }: ResumeRequest,
  entries: readonly Entry[],
): string | null {
  if (found.kind === 'foreign') {
    const theirs = found.code === null ? 'unknown' : shortCode(found.code);
    return `${path} was made by different code (${theirs}; this is ${shortCode(code)}). Starting over.`;
  }
  const mine = entries.filter((entry) => contenders.some(matches(entry)));
  const done = mine.reduce((sum, { campaigns }) => sum + campaigns.length, 0);
  return done === 0
    ? null
    : `Resuming ${path} after ${done === 1 ? 'one campaign' : `${done} campaigns`}. Use --fresh to start over.`;
}

function requireSameSettings({ settings }: StoredScoreboard, wanted: ScoreboardSettings, path: string): void {
  for (const name of ['seed', 'campaignSeconds', 'twinRuns', 'nemesis'] as const) {
    if (settings[name] === wanted[name]) continue;
    throw new UsageError(
      `${path} has different settings: its ${name} is ${settings[name]}, not ${wanted[name]}. ` +
        'Start over with --fresh for all bugs, or choose another --store.',
    );
  }
}
