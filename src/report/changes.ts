/** Compares each run with earlier runs of the same plan, and reports changed verdicts and unusual metrics. */
import { type Drift, findDrifts } from './drift.ts';
import { keyOf } from './failure-id.ts';
import { type LostReach, findLostReach } from './lost-reach.ts';
import type { CommandRecord, RunSummary } from './run-summary.ts';
import { type Surge, findSurges } from './surges.ts';

export interface Change {
  /** The name of the series that the row belongs to. A row is compared only with earlier rows of its series. */
  readonly line: string;
  readonly verdict: VerdictChange;
  /** The metrics that left their usual range. Empty until there are enough earlier runs to compare with. */
  readonly drifts: readonly Drift[];
  /** The entries whose failures have become much more frequent. */
  readonly surges: readonly Surge[];
  /** The properties that the seeds no longer reach. */
  readonly lostReach?: readonly LostReach[];
}

export type VerdictChange =
  /** Passed, and there are no earlier runs. */
  | { readonly kind: 'first' }
  /** Passed, as did the previous run. */
  | { readonly kind: 'same' }
  /** Did not fail, but the failure may persist: the run had fewer seeds than the failing ones, or a script still fails. */
  | { readonly kind: 'partial' }
  /** Had only tolerated failures, or is an open entry that still fails. */
  | { readonly kind: 'tolerated' }
  /** Failed with a symptom, or was undecided, for the first time since the plan last passed. */
  | { readonly kind: 'new' }
  /**
   * Failed or was undecided again. `times` includes this run. `since` is the start of the first such run, in ISO 8601
   * format.
   */
  | { readonly kind: 'still'; readonly times: number; readonly since: string }
  /** Passed after an earlier run failed or was undecided. */
  | { readonly kind: 'recovered'; readonly from: 'failed' | 'undecided' };

/** The number of earlier runs that form the baseline. */
const baselineRuns = 20;

interface Series {
  /** The ongoing streaks of bad results, one per key. Empty once the plan has recovered. */
  readonly streaks: readonly Streak[];
  /** The most recent runs, oldest first. */
  readonly recent: readonly RunSummary[];
}

interface Streak {
  /** Identifies the recurring result. See `ownKeys` and `entryKeys`. */
  readonly key: string;
  readonly times: number;
  readonly since: string;
  /** The largest number of seeds that any run in the streak tried. */
  readonly seeds: number;
}

/** Compares every row with the rows of earlier records. `records` must be sorted by time, oldest first. */
export function findChanges(records: readonly CommandRecord[]): ReadonlyMap<RunSummary, Change> {
  const lines = new Map<string, Series>();
  const known = new Map<string, Change>();
  const changes = new Map<RunSummary, Change>();
  const seriesFor = assignSeries(records);
  for (const record of records) {
    for (const [row, name] of seriesFor(record)) {
      // A resumed or merged command repeats rows from earlier records. Count them only once.
      const id = JSON.stringify([row.plan, row.seeds.first, row.startedAt]);
      const line = lines.get(name);
      const change = known.get(id) ?? compareRow(row, name, line);
      changes.set(row, change);
      if (!known.has(id)) lines.set(name, appendRun(line, row));
      known.set(id, change);
    }
  }
  return changes;
}

type SeriesAssignments = readonly (readonly [row: RunSummary, line: string])[];

/**
 * Returns a function that assigns each row of a record to a series. A run of `harness test` joins the series of a
 * matrix cell or an exploration that has the same plan or the same repeat command.
 */
function assignSeries(records: readonly CommandRecord[]): (record: CommandRecord) => SeriesAssignments {
  const known = new Map<string, string>();
  for (const record of records.filter(({ command }) => command !== 'test'))
    for (const [{ plan, repeat }, line] of ownSeries(record)) known.set(plan, line).set(repeat, line);
  return (record) =>
    record.command === 'test'
      ? record.rows.map((row) => [row, known.get(row.plan) ?? known.get(row.repeat) ?? row.plan])
      : ownSeries(record);
}

/**
 * Assigns the rows of a matrix or an exploration to series. The series of a matrix cell ignores `--bug`, so that
 * planting a bug shows as a new failure and removing it as a recovery. Cells that differ only in `--bug` keep separate
 * series.
 */
function ownSeries({ command, rows }: CommandRecord): SeriesAssignments {
  if (command !== 'matrix') return rows.map((row) => [row, row.plan]);
  const cellIds = rows.map((row) => row.plan.replace(/ --bug \S+/, ''));
  return rows.map((row, index) => {
    const cellId = cellIds[index] ?? row.plan;
    return [row, cellIds.indexOf(cellId) === cellIds.lastIndexOf(cellId) ? cellId : row.plan];
  });
}

const compareRow = (row: RunSummary, name: string, line: Series | undefined): Change => ({
  line: name,
  verdict: compareVerdict(row, line),
  drifts: findDrifts(row, line?.recent ?? []),
  surges: findSurges(row, line?.recent ?? []),
  lostReach: findLostReach(row, line?.recent ?? []),
});

/** Returns the keys of the results that made the exit code nonzero. A failed row may lack symptoms. */
function ownKeys({ exitCode, symptoms = [] }: RunSummary): readonly string[] {
  if (exitCode !== 1) return exitCode === 0 ? [] : ['undecided'];
  return symptoms.length === 0 ? ['failed'] : symptoms.map((one) => keyOf(one, 'symptom'));
}

/** Returns a key for each entry that the row failed like. A tolerated failure has no symptoms in its row. */
const entryKeys = ({ known, entry }: RunSummary): readonly string[] =>
  entry?.stillFails === true ? ['still fails'] : (known?.entries.map(({ name }) => `like ${name}`) ?? []);

/** A streak of failures without symptoms continues with the next failure, whatever its symptoms are. */
const findStreak = (key: string, streaks: readonly Streak[]): Streak | undefined =>
  streaks.find((one) => one.key === key) ?? streaks.find((one) => one.key === 'failed' && key !== 'undecided');

/** Returns the shortest streak of these keys, or undefined if any key has no streak. */
function shortestStreak(keys: readonly string[], streaks: readonly Streak[]): Streak | undefined {
  const found = keys.flatMap((key) => findStreak(key, streaks) ?? []);
  return found.length < keys.length ? undefined : found.toSorted((one, other) => one.times - other.times)[0];
}

function compareVerdict(row: RunSummary, line: Series | undefined): VerdictChange {
  const streaks = line?.streaks ?? [];
  const entries = entryKeys(row);
  if (row.exitCode !== 0) {
    const isKnown = row.exitCode === 1 && row.known?.hasOthers === false;
    const [streak] = [ownKeys(row), isKnown ? entries : []]
      .flatMap((keys) => shortestStreak(keys, streaks) ?? [])
      .toSorted((one, other) => other.times - one.times);
    return streak === undefined ? { kind: 'new' } : { kind: 'still', times: streak.times + 1, since: streak.since };
  }
  const others = streaks.filter(({ key }) => !key.startsWith('like '));
  if (entries.length > 0) return { kind: outweighs(row, others) ? 'tolerated' : 'partial' };
  if (line === undefined) return { kind: 'first' };
  if (line.streaks.length === 0) return { kind: 'same' };
  if (row.hasOpenBug === true || !outweighs(row, line.streaks)) return { kind: 'partial' };
  return { kind: 'recovered', from: streaks.some(({ key }) => key !== 'undecided') ? 'failed' : 'undecided' };
}

/**
 * Whether a passing run tried at least as many seeds as the failing runs. If a failure occurs once in a hundred seeds,
 * one passing seed does not show that it is fixed.
 */
const outweighs = (row: RunSummary, streaks: readonly Streak[]): boolean =>
  streaks.every(({ seeds }) => seeds <= row.seeds.count);

function appendRun({ streaks, recent }: Series = { streaks: [], recent: [] }, row: RunSummary): Series {
  return { streaks: streaksAfter(row, streaks), recent: [...recent, row].slice(-baselineRuns) };
}

function streaksAfter(row: RunSummary, streaks: readonly Streak[]): readonly Streak[] {
  const { exitCode, startedAt, seeds } = row;
  const keys = [...ownKeys(row), ...entryKeys(row)];
  const continued = keys.map((key) => findStreak(key, streaks));
  const others = streaks.filter((streak) => !continued.includes(streak));
  const own = keys.map((key, index) => {
    const { times = 0, since = startedAt, seeds: tried = 0 } = continued[index] ?? {};
    return { key, times: times + 1, since, seeds: Math.max(tried, seeds.count) };
  });
  const isChance = row.hasOpenBug === true && own.length === 0;
  return exitCode === 0 && !isChance && outweighs(row, others) ? own : [...others, ...own];
}
