/**
 * Decides whether snapshot isolation explains a race. The accepted commands commit in some order. Each starts from the data
 * after some of the earlier commits, and must reply as it does when it runs alone on that data. Its changes are merged into
 * the latest data, and must not touch a value that has been changed since its snapshot.
 */
import {
  type DataChange,
  type Precedence,
  isRefusal,
  isSameReply,
  listChanges,
  listNext,
  sortByReply,
} from './orders.ts';
import type { RaceData, RaceRun, Serial, SerialRun } from '../race.ts';

/** Returns the recorded result of a serial run, or undefined if it has not been made. */
export type FindRun = (serial: Serial) => SerialRun | undefined;

/**
 * Whether a race's result is allowed. `needs` means that the caller must make another serial run and ask again.
 * `undecidable` means that the store refused to load a snapshot, or rejected a command when it ran on that snapshot.
 * `refused` means that the result is allowed except for a refusal or an error, which only the race gives.
 */
export type Explanation =
  | { readonly kind: 'explained' | 'refused' | 'unexplained' | 'undecidable' }
  | { readonly kind: 'needs'; readonly serial: Serial };

interface Commit {
  readonly command: number;
  readonly changes: readonly DataChange[];
  /** The data after this commit and all earlier ones. */
  readonly data: RaceData;
}

/** Changes to different facets of one object do not conflict, because some engines track conflicts by column. */
const conflicts = (one: DataChange, other: DataChange): boolean =>
  one.object === other.object && (one.facet === undefined || other.facet === undefined || one.facet === other.facet);

/** Applies `changes` to `latest`. `written` has their new values. */
function merge(latest: RaceData, changes: readonly DataChange[], written: RaceData): RaceData {
  const merged = new Map(Object.entries(latest));
  for (const { object, facet } of changes)
    if (!Object.hasOwn(written, object)) merged.delete(object);
    else if (facet === undefined) merged.set(object, written[object]!);
    else merged.set(object, { ...merged.get(object), [facet]: written[object]![facet]! });
  return Object.fromEntries([...merged].toSorted(([one], [other]) => (one < other ? -1 : 1)));
}

/** Each of the `required` commands was refused in the race, and must also be refused on one of the snapshots. */
export function explainBySnapshots(
  run: RaceRun,
  precedes: Precedence,
  findRun: FindRun,
  required: readonly number[],
): Explanation {
  const initial = findRun({ order: [] })?.data;
  if (initial === undefined || initial === null) return { kind: 'needs', serial: { order: [] } };
  let isUndecidable = false;

  /** Tries to commit `command` from the snapshot after the first `seen` commits. Returns undefined if that is a dead end. */
  const commit = (commits: readonly Commit[], left: readonly number[], command: number, seen: number) => {
    const snapshot = commits[seen - 1]?.data ?? initial;
    const serial = { order: [command], ...(seen > 0 && { start: snapshot }) };
    const alone = findRun(serial);
    if (alone === undefined) return { kind: 'needs', serial } as const;
    // A constraint is checked against the latest data, so a command may succeed although it fails on its snapshot.
    if (alone.data === null || isRefusal(alone.replies[0]!)) return void (isUndecidable = true);
    if (!isSameReply(alone.replies[0]!, run.replies[command]!)) return undefined;
    const changes = listChanges(snapshot, alone.data);
    const concurrent = commits.slice(seen).flatMap((one) => one.changes);
    if (changes.some((one) => concurrent.some((other) => conflicts(one, other)))) return undefined;
    const data = merge(commits.at(-1)?.data ?? initial, changes, alone.data);
    return extend([...commits, { command, changes, data }], left.toSpliced(left.indexOf(command), 1));
  };

  const explainRefusals = (commits: readonly Commit[]): Explanation | undefined => {
    for (const command of required) {
      const serials = [{ order: [command] }, ...commits.map(({ data }) => ({ order: [command], start: data }))];
      const runs = serials.map(findRun);
      if (runs.some((alone) => alone?.replies.some(isRefusal))) continue;
      if (runs.includes(undefined)) return { kind: 'needs', serial: serials[runs.indexOf(undefined)]! };
      isUndecidable ||= runs.some((alone) => alone?.data === null);
      return undefined;
    }
    return { kind: 'explained' };
  };

  const extend = (commits: readonly Commit[], left: readonly number[]): Explanation | undefined => {
    if (left.length === 0)
      return run.data === undefined || listChanges(commits.at(-1)?.data ?? initial, run.data).length === 0
        ? explainRefusals(commits)
        : undefined;
    for (const command of listNext(left, precedes)) {
      const fewest = commits.findLastIndex((one) => precedes(one.command, command)) + 1;
      for (let seen = fewest; seen <= commits.length; seen++) {
        const found = commit(commits, left, command, seen);
        if (found !== undefined) return found;
      }
    }
    return undefined;
  };

  const accepted = sortByReply(run).filter((command) => !isRefusal(run.replies[command]!));
  return extend([], accepted) ?? { kind: isUndecidable ? 'undecidable' : 'unexplained' };
}
