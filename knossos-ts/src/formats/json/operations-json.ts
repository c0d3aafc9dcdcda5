/**
 * The format in which Porcupine's users save histories: one JSON object per operation, with its call and return times.
 */
import type { HistoryEvent } from '../../history/operation.ts';
import { cannotBeSorted, type EventReader, type Format, type FormatOptions } from '../format.ts';
import { JsonObjects } from './json-objects.ts';
import { writeJson } from '../text/json-text.ts';
import { OperationEvents } from '../events/operation-events.ts';
import { roleOf } from '../operation-fields.ts';
import { toRows } from '../events/operation-output.ts';
import type { Piece } from '../piece.ts';
import { cutOff } from '../text/whole-file.ts';
import { HistoryError } from '../../history/history-error.ts';

export const operationsJson: Format = {
  title: 'one JSON object per operation, with its call and return times',
  read: (options) => new OperationsReader(options),
  interpret: cannotBeSorted,
  write: function* (events) {
    for (const { call, return: returned, ...row } of toRows(events, 'operations-json'))
      yield `${writeJson(row).slice(0, -1)},"call":${call},"return":${returned}}`;
  },
};

/**
 * Whether the text holds records of whole operations: its first object has a call time or a return time, and it has no
 * invocation events.
 */
export function areOperations(head: string): boolean {
  if (/:\s*":?invoke"/i.test(head)) return false;
  try {
    for (const names of new JsonObjects((record) => Object.keys(record)).push(head))
      return names.map(roleOf).some((role) => role === 'call' || role === 'return');
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Ignore the error here; it is reported later, when the whole text is read.
  }
  return false;
}

class OperationsReader implements EventReader {
  readonly #operations: OperationEvents;
  readonly #objects: JsonObjects<void>;
  readonly torn = undefined;

  constructor(options: FormatOptions) {
    this.#operations = new OperationEvents(options);
    this.#objects = new JsonObjects((record, { line }) => this.#operations.add(record, line));
  }

  get line(): number {
    return this.#operations.line;
  }

  push(piece: Piece): Iterable<HistoryEvent> {
    for (const _ of this.#objects.push(piece));
    return [];
  }

  end(): Iterable<HistoryEvent> {
    for (const _ of this.#objects.end());
    if (this.#objects.torn !== undefined) throw cutOff(this.#objects.torn);
    return this.#operations.events();
  }
}
