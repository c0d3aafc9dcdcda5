/**
 * Reads transactions that are recorded as completions only, which Elle accepts. This applies only to files without any
 * invocation; in other files a missing invocation is an error.
 */
import { HistoryError, lineError } from '../../history/history-error.ts';
import { noRealTime } from '../../history/markers.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { isNoTime } from '../exact-times.ts';
import type { EventFields, EventReader } from '../format.ts';
import { keywordName } from './names.ts';
import type { Piece } from '../piece.ts';
import { hasParts } from './transaction-names.ts';
import { withoutReadResults } from './transaction-values.ts';
import { uninvoked } from './well-formed.ts';
import { cutOff } from '../text/whole-file.ts';

/**
 * Whether the text holds only completions of transactions, without invocations. `open` must create a reader with the
 * option `asWritten`.
 */
export function areCompletions(head: string, open: () => EventReader): boolean {
  if (/[:"]invoke\b/.test(head)) return false;
  try {
    const reader = open();
    for (const event of reader.push(`${head}\n`)) if (isDecisive(event)) return hasParts(valueIn(event));
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Ignore the error here; it is reported later, when the whole text is read.
  }
  return false;
}

const valueIn = ({ value }: HistoryEvent): Value => (value as EventFields)['value'] ?? null;

/**
 * Whether the event shows if the history consists of transactions. A failed or indeterminate event without a value does
 * not, because an unsuccessful transaction may omit its value.
 */
const isDecisive = (event: HistoryEvent): boolean =>
  event.process !== 'nemesis' && (event.type === 'ok' || valueIn(event) !== null);

export class CompletionsReader implements EventReader {
  readonly #written: EventReader;
  readonly #transactions: UntimedTransactions;
  /** The index or time of the last transaction of each process. */
  readonly #lastPositions = new Map<number, number>();
  #first: { readonly process: number; readonly line: number } | undefined;
  readonly torn = undefined;

  /** `written` must be a reader with the option `asWritten`. */
  constructor(written: EventReader, interpret: (fields: EventFields) => HistoryEvent) {
    this.#written = written;
    this.#transactions = new UntimedTransactions(interpret);
  }

  get line(): number {
    return this.#written.line;
  }

  *push(piece: Piece): Generator<HistoryEvent> {
    for (const event of this.#written.push(piece)) yield* this.#read(event);
  }

  *end(): Generator<HistoryEvent> {
    for (const event of this.#written.end()) yield* this.#read(event);
    if (this.#written.torn !== undefined) throw cutOff(this.#written.torn);
  }

  *#read(event: HistoryEvent): Generator<HistoryEvent> {
    const { process, type } = event;
    if (process === 'nemesis') return;
    const fields = event.value as EventFields;
    const { line } = fields;
    this.#first ??= { process, line };
    if (type === 'invoke') throw uninvoked(this.#first.process, 'txn', this.#first.line);
    const value = valueIn(event);
    const f = keywordName(fields['f']) ?? 'txn';
    if (f !== 'txn' && !hasParts(value)) throw uninvoked(process, f, line);
    if (value === null && type !== 'fail') {
      throw lineError(line, `the transaction has no invocation, so its completion must list its reads and writes`);
    }
    this.#checkOrder(event, process, fields);
    yield* this.#transactions.eventsOf(fields);
  }

  /**
   * Checks that the lines of a process agree with its indices or times. This is required because line order defines the
   * order within each process.
   */
  #checkOrder(event: HistoryEvent, process: number, { line, index = -1, time }: EventFields): void {
    if (index === -1 && isNoTime(time)) return;
    const [name, position] = index === -1 ? ['time', event.time] : ['index', event.index];
    if (position < (this.#lastPositions.get(process) ?? -Infinity)) {
      throw lineError(line, `the ${name} of process ${process} decreases; sort the transactions by ${name}`);
    }
    this.#lastPositions.set(process, position);
  }
}

/** Creates the events of transactions that were recorded without invocations, and therefore without real time. */
export class UntimedTransactions {
  readonly #interpret: (fields: EventFields) => HistoryEvent;
  #count = 0;

  /** `interpret` converts a Jepsen map to an event. */
  constructor(interpret: (fields: EventFields) => HistoryEvent) {
    this.#interpret = interpret;
  }

  /**
   * Yields an invocation and the completion. The first transaction is preceded by the `noRealTime` marker. The nth
   * transaction is invoked at index 2n, and all events have the same time.
   */
  *eventsOf(completion: EventFields): Generator<HistoryEvent> {
    const { line, value = null } = completion;
    if (this.#count === 0)
      yield this.#interpret({ line, index: 0, time: 0, process: 'nemesis', type: 'info', f: noRealTime });
    const index = 2 * ++this.#count;
    const input = isList(value) ? withoutReadResults(value) : [];
    yield this.#interpret({ ...completion, index, time: 0, type: 'invoke', f: 'txn', value: input, error: null });
    yield this.#interpret({ ...completion, index: index + 1, time: 0, f: 'txn' });
  }
}
