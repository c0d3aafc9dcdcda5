/** Joins events into records of whole operations, in the order of their completions. */
import { HistoryError } from '../../history/history-error.ts';
import { marksNoRealTime, marksOverlap } from '../../history/markers.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isNoTime, writtenTime, type WrittenTime } from '../exact-times.ts';
import type { FormatName } from '../format.ts';
import { readers } from './names.ts';

export interface OperationRow {
  /**
   * The process of the operation. Null after the `overlappingCalls` marker, because processes then do not correspond to
   * client sessions.
   */
  readonly client: number | null;
  readonly op: string;
  readonly key: Value;
  readonly value: Value;
  readonly result: Value;
  readonly status: string;
  readonly error: string | null;
  readonly node: string | null;
  readonly call: WrittenTime;
  /** Null if the operation never returned. */
  readonly return: WrittenTime | null;
}

/** @throws HistoryError if the times do not give the order of the events, since these formats have no indices. */
export function* toRows(events: Iterable<HistoryEvent>, format: FormatName): Generator<OperationRow> {
  const open = new Map<number, HistoryEvent>();
  let last = -Infinity;
  let hasSessions = true;
  const rowOf = (process: number, invocation: HistoryEvent, completion?: HistoryEvent): OperationRow => ({
    client: hasSessions ? process : null,
    op: invocation.f,
    key: invocation.key,
    value: readers.has(invocation.f) && invocation.f !== 'poll' ? null : invocation.value,
    result: completion?.type === 'ok' ? completion.value : null,
    status: completion?.type ?? 'info',
    error: completion?.type === 'ok' ? null : (completion?.error?.text ?? null),
    node: completion?.node ?? null,
    call: timeOf(invocation),
    return: completion === undefined ? null : timeOf(completion),
  });
  for (const event of events) {
    const { process, type, time, index } = event;
    if (marksNoRealTime(event)) throw needsTimes(format, 'this history has no real time');
    hasSessions &&= !marksOverlap(event);
    if (process === 'nemesis') continue;
    if (time < last)
      throw needsTimes(format, `the time of event ${index} is earlier than the time of the previous event`);
    last = time;
    const invocation = open.get(process);
    open.delete(process);
    if (type === 'invoke') open.set(process, event);
    else if (invocation !== undefined) yield rowOf(process, invocation, event);
  }
  for (const [process, invocation] of open) yield rowOf(process, invocation);

  function timeOf(event: HistoryEvent): WrittenTime {
    const written = writtenTime(event);
    if (isNoTime(written)) throw needsTimes(format, `event ${event.index} has no time`);
    return written;
  }
}

const needsTimes = (format: FormatName, why: string): HistoryError =>
  new HistoryError(`This format (${format}) orders operations by their times, and ${why}; choose another format`);
