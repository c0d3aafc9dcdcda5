/**
 * Sorts a file that is larger than memory by key, and judges it part by part. One pass is enough, unless some operation
 * uses several keys: then the first pass finds the keys that belong together, and a second one sorts.
 */
import { StreamCheck } from '../check/check.ts';
import { count } from '../explain/words.ts';
import { marksNoRealTime } from '../history/no-real-time.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { dataTypeNamed } from '../data-types/catalogue.ts';
import type { KeyVerdict } from '../verdict.ts';
import { EvidenceSeen } from './evidence-seen.ts';
import { withTime, type FileOptions } from './file-options.ts';
import { KeyGroups, type Group } from './key-groups.ts';
import { take, type Pace, type Taken } from './paced-reading.ts';
import { Spill } from './spill.ts';

/** Keys that are judged together: some or all keys of one temporary file. */
export interface FilePart {
  readonly bucket: number;
  readonly groups: readonly Group[];
  readonly isWhole: boolean;
}

export interface SortedFile extends Disposable {
  readonly taken: Taken;
  readonly seen: EvidenceSeen;
  readonly parts: readonly FilePart[];
  /** The events of a part. Apart from the mark of a history without real time, a nemesis event says that time went back. */
  readonly events: (part: FilePart) => Iterable<HistoryEvent>;
  /** Number of events that share their time with another. */
  readonly tied: number;
}

interface Sorting {
  /** Every event passes through this function first; see `ModelChoice.watcher`. */
  readonly watch: (event: HistoryEvent) => HistoryEvent;
  readonly options: FileOptions;
  readonly pace: Pace;
  /** `limit`: maximum number of bytes in memory. `size`: size of the file in bytes. */
  readonly limit: number;
  readonly size: number;
}

const mostBuckets = 128;

export async function sortByKey(
  first: Iterable<HistoryEvent>,
  open: () => Iterable<HistoryEvent>,
  { watch, options, pace, limit, size }: Sorting,
): Promise<SortedFile> {
  // Twice as many as necessary, to leave room for groups of different sizes.
  const buckets = Math.min(Math.ceil((2 * size) / limit), mostBuckets);
  const groups = new KeyGroups(dataTypeNamed(options.model, options.initial ?? null), buckets);
  let spill = new Spill(buckets, options.temporaryFolder);
  try {
    let sorter = new Sorter(groups, spill, buckets);
    const seen = new EvidenceSeen(options.model);
    let taken = await take(first, pace, (recorded) => {
      const event = watch(recorded);
      seen.add(event);
      groups.tie(event);
      if (!groups.hasTies) sorter.add(event);
    });
    if (groups.hasTies && taken.stopped === undefined) {
      spill[Symbol.dispose]();
      groups.clear();
      spill = new Spill(buckets, options.temporaryFolder);
      sorter = new Sorter(groups, spill, buckets);
      taken = await take(open(), pace, (event) => sorter.add(watch(event)));
    }
    spill.finish();
    const kept = spill;
    return {
      taken,
      seen,
      parts: partsOf(groups.all, limit),
      events: (part) => eventsOf(part, kept, groups),
      tied: sorter.tied,
      [Symbol.dispose]: () => kept[Symbol.dispose](),
    };
  } catch (error) {
    spill[Symbol.dispose]();
    throw error;
  }
}

/**
 * Writes each event to the temporary file of its key. Two events of one key with the same time are a tie in the whole
 * history as well, unless time went back between them. Each temporary file therefore gets a marker before the first
 * event that follows such a step back.
 */
class Sorter {
  readonly #groups: KeyGroups;
  readonly #spill: Spill;
  readonly #open = new Map<number, Group>();
  #lastTime = Number.NaN;
  #isTie = false;
  /** How often time went back in total, and how often when each bucket got its last marker. */
  #setbacks = 0;
  readonly #markedSetbacks: Uint32Array;
  tied = 0;

  constructor(groups: KeyGroups, spill: Spill, buckets: number) {
    this.#groups = groups;
    this.#spill = spill;
    this.#markedSetbacks = new Uint32Array(buckets);
  }

  add(event: HistoryEvent): void {
    const { process, type } = event;
    if (process === 'nemesis') {
      if (marksNoRealTime(event)) for (const bucket of this.#markedSetbacks.keys()) this.#spill.write(bucket, event);
      return;
    }
    this.#countTies(event.time);
    const group = type === 'invoke' ? this.#groups.of(event) : this.#open.get(process);
    if (group === undefined) return;
    if (type === 'invoke') {
      this.#open.set(process, group);
      group.operations++;
    } else this.#open.delete(process);
    if (this.#markedSetbacks[group.bucket] !== this.#setbacks) {
      this.#markedSetbacks[group.bucket] = this.#setbacks;
      this.#spill.write(group.bucket, { ...event, process: 'nemesis', value: null });
    }
    group.length += this.#spill.write(group.bucket, event);
  }

  #countTies(time: number): void {
    if (time < this.#lastTime) this.#setbacks++;
    if (time !== this.#lastTime) this.#isTie = false;
    else {
      this.tied += this.#isTie ? 1 : 2;
      this.#isTie = true;
    }
    this.#lastTime = time;
  }
}

/** Divides the keys of each temporary file into parts that fit into memory. */
function partsOf(groups: readonly Group[], limit: number): FilePart[] {
  const byBucket = new Map<number, Group[]>();
  for (const group of groups) {
    const same = byBucket.get(group.bucket);
    if (same === undefined) byBucket.set(group.bucket, [group]);
    else same.push(group);
  }
  return [...byBucket].flatMap(([bucket, all]) => {
    const batches: Group[][] = [];
    let length = Infinity;
    for (const group of all) {
      if (length + group.length > limit) {
        batches.push([]);
        length = 0;
      }
      batches.at(-1)?.push(group);
      length += group.length;
    }
    return batches.map((some) => ({ bucket, groups: some, isWhole: some.length === all.length }));
  });
}

function* eventsOf(
  { bucket, groups: wanted, isWhole }: FilePart,
  spill: Spill,
  groups: KeyGroups,
): Generator<HistoryEvent> {
  if (isWhole) {
    yield* spill.read(bucket);
    return;
  }
  const among = new Set(wanted);
  const open = new Set<number>();
  for (const event of spill.read(bucket)) {
    const { process } = event;
    if (process !== 'nemesis' && event.type === 'invoke') {
      if (!among.has(groups.of(event))) continue;
      open.add(process);
    } else if (process !== 'nemesis' && !open.delete(process)) continue;
    yield event;
  }
}

interface Judging {
  readonly options: FileOptions;
  readonly pace: Pace;
  readonly limit: number;
}

/** Maximum size of a single key, as a multiple of the memory limit. That is half of Node's memory. */
const largestKey = 4;

/**
 * Returns the verdicts in the order of the keys' first events. An explicit time budget is shared: each part gets an
 * equal share of the time that is left. Otherwise each part has the default time of a separate check.
 */
export async function judgeParts(sorted: SortedFile, { options, pace, limit }: Judging): Promise<KeyVerdict[]> {
  const judged: { readonly first: number; readonly verdict: KeyVerdict }[] = [];
  for (const [number, part] of sorted.parts.entries()) {
    const now = performance.now();
    const deadline = now + (pace.deadline - now) / (sorted.parts.length - number);
    const verdicts = isTooLarge(part, limit)
      ? part.groups.map(tooLarge)
      : await judge(part, sorted, options, { ...pace, deadline });
    for (const [place, verdict] of verdicts.entries()) {
      judged.push({ first: part.groups[place]?.first ?? Infinity, verdict });
    }
  }
  return judged.toSorted((one, other) => one.first - other.first).map(({ verdict }) => verdict);
}

const isTooLarge = ({ groups }: FilePart, limit: number): boolean =>
  groups.length === 1 && (groups[0]?.length ?? 0) > largestKey * limit;

const tooLarge = ({ key, operations }: Group): KeyVerdict => ({
  key,
  operations,
  verdict: {
    valid: 'unknown',
    reason: 'memory',
    detail: `its ${count(operations)} operations do not fit in memory; raise the heap limit (node --max-old-space-size=8192)`,
  },
});

async function judge(
  part: FilePart,
  sorted: SortedFile,
  options: FileOptions,
  pace: Pace,
): Promise<readonly KeyVerdict[]> {
  const setbacks: number[] = [];
  const check = new StreamCheck(options, setbacks);
  let events = 0;
  const { stopped } = await take(sorted.events(part), pace, (event) => {
    if (event.process === 'nemesis' && !marksNoRealTime(event)) setbacks.push(events);
    else {
      check.add(event);
      events++;
    }
  });
  if (stopped === undefined) {
    const { keys } = await check.judge(withTime(options, pace.deadline - performance.now()));
    if (keys.length > 0) return keys;
  }
  // The time ran out before the part was read.
  const verdict = { valid: 'unknown', reason: stopped ?? 'time', detail: 'not started' } as const;
  return part.groups.map(({ key, operations }) => ({ key, operations, verdict }));
}
