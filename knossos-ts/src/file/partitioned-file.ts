/**
 * Partitions a file that is larger than memory by key, and checks it part by part. One pass is enough unless an
 * operation uses several keys. In that case the first pass finds the groups of connected keys, and a second pass writes
 * the partitions.
 */
import { StreamCheck } from '../check/check.ts';
import { unreadableWithoutKey } from '../check/interpret-operations.ts';
import { dataTypeNamed } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { partsOf, Ties } from '../data-types/parts.ts';
import { count } from '../wording.ts';
import { marksNoRealTime } from '../history/markers.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import type { KeyVerdict } from '../verdict.ts';
import { ObservationTracker } from './observations.ts';
import type { FileOptions } from './file-options.ts';
import { withTimeLeft } from './file-pass.ts';
import { readEvents, type ReadLimits, type ReadCounts } from './read-events.ts';
import { Spill } from './spill.ts';

/** Keys that are checked together: some or all keys of one temporary file. */
export interface FilePart {
  readonly bucket: number;
  readonly groups: readonly Group[];
  readonly isWhole: boolean;
}

export interface PartitionedFile extends Disposable {
  readonly counts: ReadCounts;
  readonly seen: ObservationTracker;
  readonly parts: readonly FilePart[];
  /**
   * Returns the events of a part. The only nemesis events among them are markers, which declare that the history has no
   * real-time order or that the timestamps jumped backward at that point.
   */
  readonly events: (part: FilePart) => Iterable<HistoryEvent>;
  /** Number of events that share a timestamp with another. */
  readonly tied: number;
}

interface PartitionOptions {
  /** A function that is applied to every event before it is partitioned. See `ModelChoice.watcher`. */
  readonly watch: (event: HistoryEvent) => HistoryEvent;
  readonly options: FileOptions;
  readonly pace: ReadLimits;
  /** Maximum number of bytes in memory. */
  readonly limit: number;
  /** Size of the file in bytes. */
  readonly size: number;
}

const maxBuckets = 128;

export async function partitionByKey(
  first: Iterable<HistoryEvent>,
  open: () => Iterable<HistoryEvent>,
  { watch, options, pace, limit, size }: PartitionOptions,
): Promise<PartitionedFile> {
  // Use twice as many buckets (temporary files) as the total size requires, because key groups differ in size.
  const buckets = Math.min(Math.ceil((2 * size) / limit), maxBuckets);
  const groups = new KeyGroups(dataTypeNamed(options.model, options.initial ?? null), buckets);
  let spill = new Spill(buckets, options.temporaryFolder);
  try {
    let sorter = new Partitioner(groups, spill, buckets);
    const seen = new ObservationTracker(options.model);
    let counts = await readEvents(first, pace, (recorded) => {
      const event = watch(recorded);
      seen.add(event);
      groups.tie(event);
      if (!groups.hasTies) sorter.add(event);
    });
    if (groups.hasTies && counts.stopped === undefined) {
      spill[Symbol.dispose]();
      groups.clear();
      spill = new Spill(buckets, options.temporaryFolder);
      sorter = new Partitioner(groups, spill, buckets);
      counts = await readEvents(open(), pace, (event) => sorter.add(watch(event)));
    }
    spill.finish();
    const kept = spill;
    return {
      counts,
      seen,
      parts: splitIntoParts(groups.all, limit),
      events: (part) => readPart(part, kept, groups),
      tied: sorter.tied,
      [Symbol.dispose]: () => kept[Symbol.dispose](),
    };
  } catch (error) {
    spill[Symbol.dispose]();
    throw error;
  }
}

/**
 * Writes each event to the temporary file of its key.
 *
 * Two events with equal timestamps count as concurrent, unless the timestamps jumped backward somewhere between them.
 * The jump may have occurred on a key in another file. Each file therefore gets a marker before its first event after a
 * jump.
 */
class Partitioner {
  readonly #groups: KeyGroups;
  readonly #spill: Spill;
  readonly #open = new Map<number, Group>();
  #lastTime = Number.NaN;
  #isTie = false;
  /** The number of times that the timestamps have jumped backward so far. */
  #setbacks = 0;
  /** For each bucket, the value of `#setbacks` when the last marker was written to that bucket. */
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
function splitIntoParts(groups: readonly Group[], limit: number): FilePart[] {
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

function* readPart(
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

interface PartCheckOptions {
  readonly options: FileOptions;
  readonly pace: ReadLimits;
  readonly limit: number;
}

/**
 * The maximum size of a single key's events, as a multiple of the memory limit. With the default limit, this is half of
 * Node's heap.
 */
const maxKeySize = 4;

/**
 * Checks all parts, and returns the verdicts in the order of the keys' first events. With an explicit time budget, each
 * part gets an equal fraction of the remaining time. Otherwise each part gets the default budget.
 */
export async function checkParts(
  sorted: PartitionedFile,
  { options, pace, limit }: PartCheckOptions,
): Promise<KeyVerdict[]> {
  const judged: { readonly first: number; readonly verdict: KeyVerdict }[] = [];
  for (const [number, part] of sorted.parts.entries()) {
    const now = performance.now();
    const deadline = now + (pace.deadline - now) / (sorted.parts.length - number);
    const verdicts = isTooLarge(part, limit)
      ? part.groups.map(tooLarge)
      : await checkPart(part, sorted, options, { ...pace, deadline });
    for (const [index, verdict] of verdicts.entries()) {
      judged.push({ first: part.groups[index]?.first ?? Infinity, verdict });
    }
  }
  return judged.toSorted((one, other) => one.first - other.first).map(({ verdict }) => verdict);
}

const isTooLarge = ({ groups }: FilePart, limit: number): boolean =>
  groups.length === 1 && (groups[0]?.length ?? 0) > maxKeySize * limit;

const tooLarge = ({ key, operations }: Group): KeyVerdict => ({
  key,
  operations,
  verdict: {
    valid: 'unknown',
    reason: 'memory',
    detail: `its ${count(operations)} operations do not fit in memory; raise the heap limit (node --max-old-space-size=8192)`,
  },
});

async function checkPart(
  part: FilePart,
  sorted: PartitionedFile,
  options: FileOptions,
  pace: ReadLimits,
): Promise<readonly KeyVerdict[]> {
  const setbacks: number[] = [];
  const check = new StreamCheck(options, setbacks);
  let events = 0;
  const { stopped } = await readEvents(sorted.events(part), pace, (event) => {
    if (event.process === 'nemesis' && !marksNoRealTime(event)) setbacks.push(events);
    else {
      check.add(event);
      events++;
    }
  });
  if (stopped === undefined) {
    const { keys } = await check.judge(withTimeLeft(options, pace));
    if (keys.length > 0) return keys;
  }
  // The time ran out before the part was read.
  const verdict = { valid: 'unknown', reason: stopped ?? 'time', detail: 'not started' } as const;
  return part.groups.map(({ key, operations }) => ({ key, operations, verdict }));
}

export interface Group {
  /** Index of the temporary file that holds the group's events. */
  readonly bucket: number;
  /** The size of the group's events in bytes. */
  length: number;
  operations: number;
  /** The index of the group's first event. */
  readonly first: number;
  readonly key: Value;
}

/**
 * Groups keys that must be checked together, and tracks the size of each group. Keys belong together if one operation
 * uses them all.
 */
export class KeyGroups {
  readonly #dataType: DataType<unknown>;
  readonly #buckets: number;
  readonly #ties = new Ties();
  readonly #groups = new Map<ValueKey, Group>();
  /** Whether some operation uses several keys. */
  hasTies = false;
  /** Whether some operation may have changed any key. If so, all keys form a single group. */
  #isWhole = false;

  /** Groups are distributed round-robin over `buckets` files. */
  constructor(dataType: DataType<unknown>, buckets: number) {
    this.#dataType = dataType;
    this.#buckets = buckets;
  }

  /** All groups, ordered by first event. */
  get all(): readonly Group[] {
    return [...this.#groups.values()];
  }

  /** Returns the group that an invocation belongs to, creating the group if necessary. */
  of(event: HistoryEvent): Group {
    const name = this.#groupKey(event);
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    const bucket = this.#groups.size % this.#buckets;
    const group: Group = { bucket, length: 0, operations: 0, first: event.index, key: event.key };
    this.#groups.set(name, group);
    return group;
  }

  /** Records that the keys of this event belong together, without creating a group for them. */
  tie(event: HistoryEvent): void {
    if (event.type !== 'invoke' || event.process === 'nemesis' || this.#isWhole) return;
    if (event.key === null && unreadableWithoutKey(this.#dataType, [asOperation(event)]).length > 0) {
      this.#isWhole = true;
      this.hasTies = true;
    }
    if (this.#dataType.partsOf === undefined) return;
    const parts = partsOf(this.#dataType, asOperation(event));
    if (parts.length < 2) return;
    this.hasTies = true;
    this.#ties.tie(parts);
  }

  /** Removes all groups, but remembers which keys belong together. */
  clear(): void {
    this.#groups.clear();
  }

  #groupKey(event: HistoryEvent): ValueKey {
    if (this.#isWhole) return 'all';
    if (this.#dataType.partsOf === undefined) return valueKey(event.key);
    const [key = null] = partsOf(this.#dataType, asOperation(event));
    return this.hasTies ? this.#ties.rootOf(valueKey(key)) : valueKey(key);
  }
}

/** Returns the pending operation for an invocation. */
const asOperation = ({ index, time, process, f, key, value }: HistoryEvent): Operation => ({
  id: index,
  process: Number(process),
  f,
  key,
  input: value,
  type: 'info',
  output: null,
  called: index,
  returned: Infinity,
  invokedAt: time,
  completedAt: Infinity,
});
