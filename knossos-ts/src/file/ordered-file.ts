/**
 * Sorts a file whose lines are out of order. Events are sorted by index if they have one, and by time otherwise. They
 * are interpreted only after sorting, because the meaning of a completion depends on its invocation.
 */
import { formats } from '../formats/catalogue.ts';
import { isNoTime } from '../formats/exact-times.ts';
import type { EventFields, FormatName } from '../formats/format.ts';
import { filePieces } from '../formats/history-file.ts';
import { readJson, writeJson } from '../formats/text/json-text.ts';
import { readAsWritten, type HistoryReading, type ReadOptions } from '../formats/read-history.ts';
import { WellFormed } from '../formats/events/well-formed.ts';
import { HistoryError } from '../history/history-error.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { readEvents, type ReadLimits, type ReadCounts } from './read-events.ts';
import { Spill } from './spill.ts';

/** One pass over the events of a file. */
export interface Reading extends Iterable<HistoryEvent> {
  readonly format: FormatName;
  readonly independent: boolean;
  readonly torn: string | undefined;
}

export interface OrderedFile extends Disposable {
  readonly counts: ReadCounts;
  /** The sort key. Undefined if the file has neither indices nor timestamps. */
  readonly by: 'index' | 'time' | undefined;
  /** The first line that is out of timestamp order, if any. */
  readonly disorder: string | undefined;
  /** Whether the file consists of the concatenated logs of several clients. */
  readonly isConcatenated: boolean;
  readonly open: () => Reading;
}

export interface SortLimits {
  readonly pace: ReadLimits;
  /** Maximum number of characters in memory. */
  readonly limit: number;
  readonly temporaryFolder?: string | undefined;
}

/**
 * Reads and sorts the file. Disposing of the result deletes its temporary files.
 * @throws HistoryError with the line number if the history is malformed.
 */
export async function orderFile(path: string, options: ReadOptions, limits: SortLimits): Promise<OrderedFile> {
  const reading = readAsWritten(filePieces(path), options);
  const { order } = reading;
  const sorter = new EventSorter(limits.limit, limits.temporaryFolder);
  try {
    const logs = new ConcatenationDetector();
    let last = -Infinity;
    const counts = await readEvents(reading, limits.pace, (event) => {
      const fields = event.value as EventFields;
      const hasIndex = order === 'index' || order?.by === 'index';
      // A nemesis event without a timestamp sorts directly after the previous event.
      last = hasIndex ? event.index : isNoTime(fields['time']) ? last : event.time;
      const process = event.process === 'nemesis' ? -1 : event.process;
      if (process >= 0) logs.add(process, event.time);
      sorter.add({ position: last, process, isInvocation: event.type === 'invoke' }, fields);
    });
    sorter.finish();
    const by = chooseSortKey(reading);
    return {
      counts,
      by,
      disorder: reading.disorder,
      isConcatenated: logs.isConcatenated,
      open: () => interpretEntries(reading, by === 'time' ? orderTies(sorter) : sorter, options),
      [Symbol.dispose]: () => sorter[Symbol.dispose](),
    };
  } catch (error) {
    sorter[Symbol.dispose]();
    throw error;
  }
}

/**
 * Returns the sort key of a file.
 * @throws HistoryError if the lines are out of timestamp order and some event has no timestamp.
 */
function chooseSortKey({ order }: HistoryReading): 'index' | 'time' | undefined {
  if (order === undefined || order === 'index') return order;
  const { by, disorder, untimed: line } = order;
  if (by !== undefined || disorder === undefined || line === undefined) return by;
  throw new HistoryError(`${disorder.what}, and line ${line} has none; give all events a time or an index`, { line });
}

function interpretEntries(
  { format, independent, versioned, torn }: HistoryReading,
  entries: Iterable<Entry>,
  options: ReadOptions,
): Reading {
  return {
    format,
    independent,
    torn,
    *[Symbol.iterator]() {
      const interpret = formats[format].interpret({ ...options, independent, versioned });
      const rules = new WellFormed(format, options);
      for (const entry of entries) {
        const fields = parseFields(entry);
        yield rules.checked(interpret(fields), fields.line);
      }
    },
  };
}

/**
 * Reorders events with equal timestamps so that each invocation precedes its completion. The file may list such events
 * in any order.
 */
function* orderTies(entries: Iterable<Entry>): Generator<Entry> {
  const busy = new Set<number>();
  const fits = ({ process, isInvocation }: Entry): boolean => process < 0 || busy.has(process) !== isInvocation;
  const apply = ({ process, isInvocation }: Entry): unknown =>
    isInvocation ? busy.add(process) : busy.delete(process);
  let waiting: Entry[] = [];
  for (const entry of entries) {
    if (waiting.length > 0 && waiting[0]?.position !== entry.position) {
      // No order of the waiting events is well-formed. Yield them anyway, so that `WellFormed` reports the error.
      yield* waiting;
      waiting = [];
    }
    if (!fits(entry)) {
      waiting.push(entry);
      continue;
    }
    for (let next: Entry | undefined = entry; next !== undefined;) {
      apply(next);
      yield next;
      const at = waiting.findIndex((one) => one.process === entry.process && fits(one));
      next = at < 0 ? undefined : waiting.splice(at, 1)[0];
    }
  }
  yield* waiting;
}

/** Reads events in line order, and throws a BrokenRule at the first line that is out of order. */
export const inLineOrder = (reading: HistoryReading): Reading => ({
  format: reading.format,
  independent: reading.independent,
  get torn() {
    return reading.torn;
  },
  [Symbol.iterator]: () => reading.inOrder(),
});

export interface Entry {
  /** The index or the time of the event. */
  readonly position: number;
  /** The process number, or -1 for the nemesis. */
  readonly process: number;
  readonly isInvocation: boolean;
  /** The fields of the event as JSON, which takes less memory than objects. */
  readonly text: string;
}

const parseFields = ({ text }: Entry): EventFields => readJson(text)?.value as EventFields;

/**
 * An external merge sort for events. Sorted runs are written to temporary files and merged when they are read. The sort
 * is stable.
 */
export class EventSorter implements Disposable {
  readonly #limit: number;
  readonly #folder: string | undefined;
  readonly #runs: Spill[] = [];
  #run: Entry[] = [];
  #length = 0;

  /** `limit` is the maximum number of characters to keep in memory. Temporary files are created in `folder`. */
  constructor(limit: number, folder: string | undefined) {
    this.#limit = limit;
    this.#folder = folder;
  }

  add(entry: Omit<Entry, 'text'>, fields: EventFields): void {
    const text = writeJson(fields);
    this.#run.push({ ...entry, text });
    this.#length += text.length;
    if (this.#length > this.#limit) this.#spillRun();
  }

  /** Must be called after the last event has been added. */
  finish(): void {
    this.#run.sort(byPosition);
  }

  *[Symbol.iterator](): Generator<Entry> {
    const sources = [...this.#runs.map(readRun), this.#run.values()].map((source) => ({
      source,
      next: source.next(),
    }));
    for (;;) {
      let first: (typeof sources)[number] | undefined;
      for (const one of sources) {
        if (one.next.done === true) continue;
        if (first === undefined || one.next.value.position < (first.next.value as Entry).position) first = one;
      }
      if (first === undefined) return;
      yield first.next.value as Entry;
      first.next = first.source.next();
    }
  }

  [Symbol.dispose](): void {
    for (const run of this.#runs) run[Symbol.dispose]();
  }

  #spillRun(): void {
    const run = new Spill(1, this.#folder);
    this.#runs.push(run);
    for (const { position, process, isInvocation, text } of this.#run.toSorted(byPosition)) {
      run.writeLine(0, `${position} ${process} ${isInvocation ? 1 : 0} ${text}`);
    }
    run.finish();
    this.#run = [];
    this.#length = 0;
  }
}

const byPosition = (one: Entry, other: Entry): number => one.position - other.position;

function* readRun(run: Spill): Generator<Entry> {
  for (const line of run.lines(0)) {
    const [position = '', process, isInvocation] = line.split(' ', 3);
    const text = line.slice(line.indexOf('{'));
    yield { position: Number(position), process: Number(process), isInvocation: isInvocation === '1', text };
  }
}

/** The range of positions and times that the events of a process cover. */
interface Span {
  /** The position of the first event, counting from 0. */
  readonly first: number;
  /** The position of the last event. */
  last: number;
  /** The earliest timestamp. */
  from: number;
  /** The latest timestamp. */
  to: number;
}

/**
 * Detects a file that concatenates the logs of several clients. The line order of such a file does not reflect the
 * order of the events. It is recognized by two properties: the lines form blocks that have no process in common, and
 * some block has a timestamp earlier than the end of a previous block.
 */
export class ConcatenationDetector {
  readonly #spans = new Map<number, Span>();
  #events = 0;

  add(process: number, time: number): void {
    const number = this.#events++;
    const span = this.#spans.get(process);
    if (span === undefined) {
      this.#spans.set(process, { first: number, last: number, from: time, to: time });
      return;
    }
    span.last = number;
    if (time < span.from) span.from = time;
    if (time > span.to) span.to = time;
  }

  get isConcatenated(): boolean {
    // `#spans` is ordered by each process's first event. `last`, `from` and `to` describe the current block of lines,
    // and `before` is the latest timestamp in all earlier blocks.
    let last = -1;
    let from = Infinity;
    let to = -Infinity;
    let before = -Infinity;
    for (const span of this.#spans.values()) {
      if (span.first > last) {
        if (from < before) return true;
        before = Math.max(before, to);
        from = Infinity;
        to = -Infinity;
      }
      last = Math.max(last, span.last);
      from = Math.min(from, span.from);
      to = Math.max(to, span.to);
    }
    return from < before;
  }
}
