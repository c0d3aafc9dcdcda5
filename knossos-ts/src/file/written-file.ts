/**
 * Reads a history in any format without interpreting its operations. It is meant for callers that know the workload and
 * interpret the operations themselves.
 */
import { isNoTime } from '../formats/exact-times.ts';
import { isNamedAsTime } from '../formats/events/field-clocks.ts';
import type { EventFields, FormatName } from '../formats/format.ts';
import { filePieces } from '../formats/history-file.ts';
import { readAsWritten } from '../formats/read-history.ts';
import { HistoryError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { ConcatenationDetector } from './ordered-file.ts';
import { withPlainFile } from './plain-file.ts';
import { withCopy } from './temporary-file.ts';

export interface WrittenEvent extends Pick<HistoryEvent, 'time' | 'process' | 'type'> {
  /** The line on which the event starts, from 1. */
  readonly line: number;
  /**
   * The event's fields as the file has them. Field names have no leading colon, but a keyword in a value becomes a
   * string that keeps its colon. If the file has one record per operation, each record becomes an invocation and a
   * completion, and the completion may have the field `result`.
   */
  readonly fields: { readonly [name: string]: Value };
}

export interface WrittenFile {
  /** The events, sorted by index. If the file has no indices, they are sorted by time, or failing that by line. */
  readonly events: readonly WrittenEvent[];
  /** The events in line order. Set only if that order contradicts the timestamps and could be the true order. */
  readonly byLine?: readonly WrittenEvent[];
  /** Whether the last line was dropped because it was incomplete. */
  readonly torn: boolean;
  /** The fields that may be timestamps, but were not used to sort the events. Absent if there are none. */
  readonly unclearFields?: readonly string[];
}

export interface WrittenFileOptions {
  /** The format of the file. Default: it is detected from the contents. */
  readonly format?: FormatName | undefined;
  /** Reads only this number of events. Default: all. */
  readonly maxEvents?: number;
  /** The fields that are declared to be irrelevant. They are never taken as the time of an event. */
  readonly ignoreFields?: readonly string[] | undefined;
}

/**
 * Reads a stream, a file, or the history file in a folder. It may be compressed with gzip.
 * @throws HistoryError with the number of the first malformed line, TemporaryFileError, and file system errors.
 */
export const readWrittenFile = (
  source: string | AsyncIterable<string | Uint8Array>,
  options: WrittenFileOptions = {},
): Promise<WrittenFile> =>
  typeof source === 'string'
    ? withPlainFile(source, (path) => readPlainFile(path, options))
    : withCopy(source, (path) => readWrittenFile(path, options));

/** Reads an uncompressed file. Returns undefined if the deadline, on the `performance.now` clock, passes first. */
export function readWrittenUntil(path: string, options: WrittenFileOptions, deadline: number): WrittenFile | undefined {
  const file = performance.now() < deadline ? readPlainFile(path, { ...options, deadline }) : undefined;
  return performance.now() < deadline ? file : undefined;
}

function readPlainFile(
  path: string,
  options: WrittenFileOptions & { readonly deadline?: number },
  timeField?: string,
): WrittenFile {
  const { format, deadline = Infinity, maxEvents = Infinity, ignoreFields = [] } = options;
  const common = { independent: false, allFields: true, ignoreFields, ...(timeField !== undefined && { timeField }) };
  const open = (name: FormatName | undefined) =>
    readAsWritten(filePieces(path), { ...(name && { format: name }), ...common });
  let reading = open(format);
  // A file of Jepsen's events may be detected as `jsonl` or as a Porcupine format, whose readers require certain
  // fields. Use the general JSON or EDN reader instead.
  const lenient = reading.format === 'jsonl' ? 'json' : reading.format.startsWith('porcupine') ? 'edn' : undefined;
  if (lenient !== undefined) {
    reading[Symbol.iterator]().return();
    reading = open(lenient);
  }
  if (reading.format === 'plume') throw new HistoryError('expected operations with names, found the format plume');
  const read = [] as (readonly [position: number, event: WrittenEvent])[];
  const logs = new ConcatenationDetector();
  for (const { index, time, process, type, value } of reading) {
    const all = value as EventFields;
    const { line } = all;
    // A loop is several times faster here than a rest pattern and `Object.fromEntries`.
    const fields: { [name: string]: Value } = {};
    for (const name in all)
      if (name !== 'line' && name !== timeField && name !== '__proto__' && all[name] !== undefined)
        fields[name] = all[name];
    const hasIndex = reading.order !== 'index' && reading.order?.by === 'index';
    // An event without a timestamp, as the nemesis may write, is sorted right after the event that precedes it.
    const position = hasIndex ? index : isNoTime(fields['time']) ? (read.at(-1)?.[0] ?? 0) : time;
    if (process !== 'nemesis') logs.add(process, time);
    if (read.push([position, { line, time, process, type, fields }]) >= maxEvents) break;
    if (read.length % 1024 === 0 && performance.now() >= deadline) break;
  }
  const { rival, unclear } = reading.clocks;
  if (timeField === undefined && rival !== undefined && isNamedAsTime(rival))
    return readPlainFile(path, options, rival);
  const events = read.toSorted(([one], [other]) => one - other).map(([, event]) => event);
  const isDoubtful = reading.disorder !== undefined && !logs.isConcatenated;
  return {
    events,
    torn: reading.torn !== undefined,
    ...(isDoubtful && { byLine: read.map(([, event]) => event) }),
    ...(unclear.length > 0 && { unclearFields: unclear }),
  };
}
