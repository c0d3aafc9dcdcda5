/**
 * Orders records of whole operations by their times, and splits each into two events. As in Porcupine, the times are
 * authoritative, and calls come before returns with the same time.
 */
import { lineError } from '../../history/history-error.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { overlappingCalls } from '../../history/markers.ts';
import { showValue, valueKey, type ValueKey } from '../../history/value.ts';
import { withWrittenTime, type WrittenTime } from '../exact-times.ts';
import type { ReaderOptions } from '../format.ts';
import { findNode, mayMatter, reportField } from './ignored-fields.ts';
import { JepsenEvents, jepsenFields, type JepsenMap } from './jepsen-events.ts';
import { readers } from './names.ts';
import { roleOf, type Unused, type Written } from '../operation-fields.ts';
import { OperationRecords, type RecordedOperation } from './operation-records.ts';
import { isTransaction } from './transaction-values.ts';
import { checkMemory } from '../text/whole-file.ts';

/** An operation and the process assigned to it. */
interface Call {
  operation: RecordedOperation;
  process: number;
  isOpen: boolean;
  /**
   * Whether the process number comes from the pool of spare numbers instead of a client's session. A spare number can
   * be reused after the call.
   */
  isSpare: boolean;
  /**
   * The record's fields that the operation does not use. They are kept only with the option `allFields`, or if the
   * record has no value, so that the error can name them.
   */
  readonly unused: Unused | undefined;
}

export class OperationEvents {
  readonly #records: OperationRecords;
  readonly #events: JepsenEvents;
  readonly #options: ReaderOptions;
  readonly #calls: Call[] = [];
  /** The last call in the session of each client. */
  readonly #sessions = new Map<ValueKey, Call>();
  readonly #clientNames = new Set<string>();
  /** The first process number of each named client, if the names contain numbers. */
  #numbers: ReadonlyMap<Value, number> = new Map();
  readonly #spare: number[] = [];
  /** The next unused process number. It is higher than the numbers of all clients. */
  #unused = 0;
  #hasOverlap = false;
  /** The names of the first few ignored fields that the reader does not recognize. One of them may hold the key. */
  readonly #unknown = new Set<string>();
  /** The line of the last event. */
  line = 0;

  constructor(options: ReaderOptions) {
    this.#options = options;
    this.#records = new OperationRecords(options.allFields === true);
    this.#events = new JepsenEvents({ ...options, independent: false }, (name) => `"${name}"`);
  }

  /** Adds the record of one operation. @throws HistoryError with the line. */
  add(record: Written, line: number): void {
    const read = this.#records.read(record, line);
    if (read === undefined) return;
    const { client } = read;
    if (isProcess(client)) this.#unused = Math.max(this.#unused, client + 1);
    else if (typeof client === 'string') this.#clientNames.add(client);
    const { unused } = this.#records;
    const node = read.node === null ? findNode(unused, line, this.#options) : undefined;
    const operation = node === undefined ? read : { ...read, node };
    for (const [name, value] of unused) {
      if (value === undefined || value === null) continue;
      reportField(name, line, this.#options, value);
      if (
        this.#unknown.size < 10 &&
        !this.#unknown.has(name) &&
        roleOf(name) === undefined &&
        mayMatter(name, this.#options, value)
      )
        this.#unknown.add(name);
    }
    const lacksValue = (readers.has(operation.f) ? operation.result : operation.input) === undefined;
    const kept = this.#options.allFields === true || (lacksValue && unused.length > 0) ? unused : undefined;
    checkMemory(this.#calls.push({ operation, process: 0, isOpen: false, isSpare: false, unused: kept }), line);
  }

  /** Yields all events in time order. Call it after the last record. */
  *events(): Generator<HistoryEvent> {
    this.#checkReturns();
    this.#checkKeys();
    this.#numberClients();
    this.#resolveDoubts();
    const calls = this.#calls.splice(0).toSorted(byCall);
    const returns = calls.filter(({ operation }) => operation.returned < Infinity).toSorted(byReturn);
    const tied = findTiedCalls(calls);
    let next = 0;
    for (const call of calls) {
      const { called, client } = call.operation;
      for (let one = returns[next]; one !== undefined && one.operation.returned < called; one = returns[++next])
        if (one.isOpen) yield this.#completion(one);
      const previous = client === null ? undefined : this.#sessions.get(valueKey(client));
      if (previous?.isOpen === true && previous.operation.returned === called) yield this.#completion(previous);
      this.#assign(call, previous, tied.has(call));
      if (call.isSpare && !this.#hasOverlap) yield this.#overlap(call.operation);
      yield this.#invocation(call);
      // A failed operation without a return time completes right after its invocation. That is safe, because it had no
      // effect.
      if (call.operation.type === 'fail' && call.operation.returned === Infinity) yield this.#completion(call);
    }
    for (const one of returns.slice(next)) if (one.isOpen) yield this.#completion(one);
  }

  /** A field named `response` is not taken as the return time, because it more often holds the result. */
  #checkReturns(): void {
    const first = this.#calls[0]?.operation;
    if (first !== undefined && !this.#records.hasReturns)
      throw lineError(first.line, 'no record has an end time; rename the field that holds it to "end"');
  }

  /**
   * Rejects records that have unknown fields but no key. An unknown field might hold the key, and ignoring it would
   * make all operations seem to use one object.
   */
  #checkKeys(): void {
    // A caller that gets all fields decides by itself which one is the key.
    if (this.#options.allFields === true) return;
    const first = this.#calls.find(({ operation }) => operation.f !== 'txn')?.operation;
    if (this.#records.hasKeys || this.#unknown.size === 0 || first === undefined) return;
    throw lineError(
      first.line,
      `found no field "key", and unknown fields: ${showValue([...this.#unknown]).slice(1, -1)}; rename the one that holds the key to "key", or name them in --ignore-fields if there is only one object`,
    );
  }

  /** A client with a name such as `C3` becomes process 3, unless two clients would then share a number. */
  #numberClients(): void {
    const numbers = new Map<string, number>();
    for (const name of this.#clientNames) numbers.set(name, Number(/^\D*(\d{1,9})$/.exec(name)?.[1]));
    const distinct = new Set(numbers.values());
    if (this.#unused > 0 || distinct.size < numbers.size || distinct.has(Number.NaN)) return;
    this.#numbers = numbers;
    for (const number of distinct) this.#unused = Math.max(this.#unused, number + 1);
  }

  /**
   * Reports unclear records. In Porcupine's register test only a cas sets `Ok`, so if no other operation is ok, those
   * that are not unknown either have succeeded.
   */
  #resolveDoubts(): void {
    const isOkUsed = this.#calls.some(({ operation: { f, type } }) => f !== 'cas' && type === 'ok');
    for (const call of this.#calls) {
      const { doubt, line } = call.operation;
      if (doubt === undefined) continue;
      if (doubt === 'okOnlyForCas' && !isOkUsed) call.operation = { ...call.operation, type: 'ok' };
      this.#options.onInterpretation?.(doubt === 'okOnlyForCas' && isOkUsed ? 'unclearOutcome' : doubt, line);
    }
  }

  /**
   * Assigns a process to a call. After an indeterminate operation, the client continues as a new process, because that
   * operation may still be running. `isTied` means that the times do not order the call and another of its client.
   */
  #assign(call: Call, previous: Call | undefined, isTied: boolean): void {
    const { client, type, line } = call.operation;
    const isRetired = previous?.operation.type === 'info';
    if (isRetired) this.#options.onInterpretation?.('split-sessions', previous.operation.line);
    if (isTied) this.#options.onInterpretation?.('tied-calls', line);
    const { reversedGuess } = this.#options;
    if (reversedGuess === 'tied-calls' ? isTied : reversedGuess === 'split-sessions' && type === 'info') {
      call.process = this.#unused++;
      // An indeterminate operation still ends the session of its client.
      if (reversedGuess === 'tied-calls' && type === 'info') this.#sessions.set(valueKey(client), call);
      return;
    }
    call.isSpare = client === null || (previous?.isOpen === true && !isRetired);
    if (call.isSpare) {
      call.process = this.#spare.pop() ?? this.#unused++;
      return;
    }
    if (previous === undefined)
      call.process = isProcess(client) ? client : (this.#numbers.get(client) ?? this.#unused++);
    else call.process = isRetired ? this.#unused++ : previous.process;
    if (typeof client === 'string' && call.process !== previous?.process)
      this.#options.onInterpretation?.('clientNames', line, `${showValue(client)} is process ${call.process}`);
    this.#sessions.set(valueKey(client), call);
  }

  #overlap({ line, called, writtenCall }: RecordedOperation): HistoryEvent {
    this.#hasOverlap = true;
    return this.#event({ line, process: 'nemesis', type: 'info', f: overlappingCalls }, called, writtenCall);
  }

  #invocation(call: Call): HistoryEvent {
    const { line, f, key, input, isFinal, called, writtenCall } = call.operation;
    call.isOpen = true;
    const map = { line, process: call.process, type: 'invoke', f, key, value: input, final: isFinal || undefined };
    return this.#event(this.#withUnknownFields(map, call), called, writtenCall);
  }

  #completion(call: Call): HistoryEvent {
    const { operation, process } = call;
    const { line, type, f, key, input, result, error, node } = operation;
    call.isOpen = false;
    if (call.isSpare && type !== 'info') this.#spare.push(process);
    const isValue = readers.has(f) || (f === 'txn' && isTransaction(result ?? null));
    const value = isValue ? result : input;
    const known = {
      line,
      process,
      type,
      f,
      key,
      value,
      error,
      node,
      result: isValue || type !== 'ok' ? undefined : result,
    };
    const map = this.#withUnknownFields(known, call);
    return operation.returned === Infinity
      ? this.#event(map, operation.called, operation.writtenCall)
      : this.#event(map, operation.returned, operation.writtenReturn);
  }

  #withUnknownFields(map: JepsenMap, { unused }: Call): JepsenMap {
    if (unused === undefined) return map;
    const fields = unused.map(([name, value]) => [name.toLowerCase(), value] as const);
    return { ...Object.fromEntries(fields.filter(([name]) => !jepsenFields.has(name))), ...map };
  }

  #event(map: JepsenMap, time: number, written: WrittenTime): HistoryEvent {
    this.line = map.line;
    // Set the time after the conversion to an event. It has already been converted once, and a legitimate -1 would be
    // mistaken for a missing time.
    return withWrittenTime({ ...this.#events.event(map), time }, written);
  }
}

/**
 * Whether a client id can serve as a process number. Ids that are too large are renumbered, so that there is room above
 * the largest id for additional process numbers.
 */
const isProcess = (client: RecordedOperation['client']): client is number =>
  Number.isInteger(client) && (client as number) >= 0 && (client as number) < 2 ** 48;

/** Returns the calls that took no time, and share their time with another such call of their client. */
function findTiedCalls(sorted: readonly Call[]): ReadonlySet<Call> {
  const tied = new Set<Call>();
  const latest = new Map<ValueKey, Call>();
  for (const call of sorted) {
    const { client, called, returned, type } = call.operation;
    if (called !== returned || client === null || type === 'fail') continue;
    const other = latest.get(valueKey(client));
    if (other?.operation.called === called) tied.add(other).add(call);
    latest.set(valueKey(client), call);
  }
  return tied;
}

const compare = (one: number, other: number): number => (one < other ? -1 : one > other ? 1 : 0);

const byReturn = (one: Call, other: Call): number => compare(one.operation.returned, other.operation.returned);

const byCall = (one: Call, other: Call): number =>
  one.operation.called - other.operation.called || byReturn(one, other);
