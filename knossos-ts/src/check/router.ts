/**
 * Selects the engine for each key.
 *
 * Registers go to the chain-zone engine, and lists go to the list-append engine. These two structural engines need no
 * search and take little longer than reading the history. They run in the calling thread, since sending the data to a
 * worker would cost more than the check.
 *
 * The search handles all other data types, and any key that a structural engine cannot decide. That happens if written
 * values repeat, or if an operation observed only which value the register did not hold. A register first gets the
 * greedy search, which works on the columns too.
 */
import { dataTypeNamed, type DataTypeName } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { partition, type Part } from '../data-types/parts.ts';
import { RegisterJudge } from '../engines/chain-zone/judge.ts';
import { RegisterColumns, registerFunctions } from '../engines/register-log/register-columns.ts';
import { groupColumns, type GroupedColumns, type RegisterSlice } from '../engines/register-log/register-slice.ts';
import type { Judgement, Violation } from '../engines/judgement.ts';
import { judgeListAppend } from '../engines/list-append/judge.ts';
import { ListColumns } from '../engines/list-append/list-columns.ts';
import { refuteByKey, type Refutation } from '../engines/projection/judge.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { Timing, OperationReader, EventColumns } from '../intake/event-columns.ts';
import type { OperationValues } from '../intake/packed-operations.ts';
import {
  buildListHistory,
  streamedLists,
  ListTransactions,
} from '../transactions/isolation/lists/list-transactions.ts';
import { RegisterTransactions } from '../transactions/isolation/registers/register-transactions.ts';
import { groupByKeys } from '../transactions/isolation/transaction-columns.ts';
import type { TransactionReader } from '../transactions/isolation/transaction-reader.ts';
import type { EngineName, Verdict } from '../verdict.ts';
import { interpretOperations, partsWithUnreadable, unreadableWithoutKey } from './interpret-operations.ts';
import { judgeListGroup, judgeListTransactions } from './judge-list-transactions.ts';
import { judgeRegisterColumns, isForAllKeys, judgeRegisterTransactions } from './judge-register-transactions.ts';
import {
  keyHistoryFromColumns,
  operationsOf,
  keyHistoryFromArray,
  type KeyHistory,
  HistoryLoader,
} from './key-history.ts';
import { MalformedOperation } from '../data-types/malformed.ts';

export interface Decision {
  readonly verdict: Verdict;
  /** The engine that checked the key. Undefined if no engine had started. */
  readonly engine: EngineName | undefined;
}

export interface RouterOptions {
  readonly model: DataTypeName;
  readonly initial: Value;
  readonly wantsWitness: boolean;
  readonly timing: Timing;
}

/**
 * Whether the data type can be checked directly from columns (typed arrays), without operation objects. A history with
 * transactions or repeated values may still need the objects.
 */
export const hasColumns = (model: DataTypeName): boolean =>
  model === 'list-append' || registerFunctions[model] !== undefined;

/** A key with at most this many operations takes under a millisecond, and is checked without yielding. */
const maxSmallKey = 500;
/** The fixed cost of checking a key, measured in operations. */
const workPerKey = 50;
/** The amount of work between two yields, measured in operations. */
const workPerYield = 2_000;

export class Router {
  readonly reading: HistoryLoader;
  readonly dataType: DataType<unknown>;
  /** The decision for each key. Undefined if the key still needs a search or was not reached. */
  readonly decisions: (Decision | undefined)[] = [];
  readonly #options: RouterOptions;
  readonly #registers: RegisterColumns | undefined;
  /** Reads the history if the data type is list-append. */
  readonly #lists: TransactionIntake<ListColumns, ListTransactions> | undefined;
  /** Reads the history if the data type is a map of registers, which supports transactions. */
  readonly #registerIntake: TransactionIntake<RegisterColumns, RegisterTransactions> | undefined;
  #keys: readonly KeyHistory[] | undefined;
  #maxObjects = Infinity;
  /** Interrupts the searches among transactions, which cannot yield. */
  #isLate: () => boolean = () => false;
  /** The work on small keys since the last yield, in operations. */
  #workSinceYield = 0;

  /** @throws Error when the initial value does not fit the data type. */
  constructor(history: Iterable<HistoryEvent> | undefined, options: RouterOptions) {
    this.#options = options;
    this.dataType = dataTypeNamed(options.model, options.initial);
    const functions = registerFunctions[options.model];
    const expected = Array.isArray(history) ? history.length / 2 : undefined;
    if (functions !== undefined) this.#registers = new RegisterColumns(functions, expected);
    if (this.#registers !== undefined && this.dataType.partsOf !== undefined)
      this.#registerIntake = new TransactionIntake(this.#registers, () => new RegisterTransactions(options.initial));
    if (options.model === 'list-append')
      this.#lists = new TransactionIntake(new ListColumns(expected), () => new ListTransactions());
    this.reading = new HistoryLoader(history, options.timing, this.#lists ?? this.#registerIntake ?? this.#registers);
  }

  /** The units that are judged separately: single keys, or groups of keys joined by transactions. */
  get keys(): readonly KeyHistory[] {
    return this.#keys ?? this.reading.keys;
  }

  get initial(): Value {
    return this.#options.initial;
  }

  /**
   * Whether the check must create an object for every operation up front. Use this only after the history has been
   * read.
   */
  get needsOperations(): boolean {
    const { keys } = this.reading;
    const hasKeyless = keys.length > 1 && keys.some(({ key }) => key === null);
    const isSingle = this.dataType.partsOf === undefined || !this.#hasTransactions();
    const columns = isSingle ? (this.#registers ?? this.#lists) : (this.#lists ?? this.#registerIntake)?.transactions;
    return hasKeyless || columns === undefined;
  }

  /**
   * Runs the structural engines, yielding regularly. The history must have been read. `maxObjects` limits how many
   * operation objects may be created. The caller must stop at the first yield after `isLate` returns true.
   */
  *judge(isLate: () => boolean, maxObjects: number = Infinity): Generator<void> {
    this.#isLate = isLate;
    this.#maxObjects = maxObjects;
    if (yield* this.#hasUninterpretableKeyless()) return;
    if (this.dataType.partsOf !== undefined && this.#hasTransactions()) {
      const isJudged =
        this.#lists === undefined
          ? yield* this.#judgeRegisterTransactions()
          : yield* this.#judgeListTransactions(this.#lists);
      if (!isJudged && this.reading.columns.size <= maxObjects) yield* this.#judgeKeyGroups();
    } else if (this.#registers !== undefined) yield* this.#judgeRegisters(this.#registers);
    else if (this.#lists !== undefined) yield* this.#judgeLists(this.#lists.single);
  }

  /**
   * Returns true if the history has a keyless operation that the data type cannot interpret. Such an operation may have
   * changed any key, so this method also adds it to every key, and leaves all keys to the search.
   */
  *#hasUninterpretableKeyless(): Generator<void, boolean> {
    const { keys, columns } = this.reading;
    const keyless = keys.length < 2 ? undefined : keys.find(({ key }) => key === null);
    if (keyless === undefined || unreadableWithoutKey(this.dataType, operationsOf(keyless)).length === 0) return false;
    yield;
    const operations = Array.from({ length: columns.size }, (_, number) => columns.operation(number));
    const parts = partsWithUnreadable(this.dataType, operations);
    this.#keys = parts.map((part) => keyHistoryFromArray(part.key, part.operations));
    return true;
  }

  #hasTransactions(): boolean {
    return this.reading.columns.has('txn');
  }

  /**
   * Checks list-append transactions, starting with one check of the whole history. Returns false if the history has
   * unsupported operations. If a group of keys remains undecided, each of its keys is checked separately for a
   * violation. If none is found, the group is left to the search.
   */
  *#judgeListTransactions({
    transactions,
  }: TransactionIntake<ListColumns, ListTransactions>): Generator<void, boolean> {
    const { initial, wantsWitness } = this.#options;
    if (isList(initial) && initial.length > 0) return false;
    const { columns } = this.reading;
    const history =
      transactions === undefined ? buildListHistory(yield* this.#operations()) : streamedLists(transactions, columns);
    if (history.lists.unsupported !== undefined) return false;
    const parts = groupByKeys(history.lists.columns);
    const [only] = parts;
    const largest = parts.reduce((max, { transactions: { length } }) => Math.max(max, length), 0);
    // If one group holds nearly all transactions, check the groups separately: checking the whole history first would
    // save little work.
    const isApart = parts.length > 1 && largest > 0.99 * columns.size;
    const whole = isApart
      ? undefined
      : yield* judgeListTransactions(this.dataType, only?.key ?? null, history, this.#isLate);
    this.#keys = parts.map((part) => keyHistoryFromColumns(columns, history.lists.columns, part));
    const shared = parts.length === 1 || (whole?.kind === 'legal' && !wantsWitness) ? whole : undefined;
    for (const [number, part] of parts.entries()) {
      yield* this.#decide(number, 'list-append', shared ?? judgeListGroup(this.dataType, part, history, this.#isLate));
      if (this.decisions[number] === undefined && part.transactions.length <= this.#maxObjects)
        yield* this.#refutePart(number, { key: part.key, operations: operationsOf(this.#keys[number] as KeyHistory) });
    }
    return true;
  }

  /** Checks all register transactions at once. Returns false if that does not decide them. */
  *#judgeRegisterTransactions(): Generator<void, boolean> {
    const { columns } = this.reading;
    const { initial } = this.#options;
    const { transactions: registers, isMixed = true } = this.#registerIntake ?? {};
    if (registers === undefined || isMixed || !isForAllKeys(initial)) return false;
    const judged = yield* judgeRegisterColumns({
      dataType: this.dataType,
      initial,
      registers,
      columns,
      isLate: this.#isLate,
    });
    if (judged === undefined) return false;
    this.#keys = judged.parts.map((part) => keyHistoryFromColumns(columns, registers.columns, part));
    for (const number of judged.parts.keys()) yield* this.#decide(number, 'chain-zone', judged.judgementOf(number));
    return true;
  }

  /**
   * Checks each group of keys that are connected by transactions. A group is left to the search if the check of the
   * whole group is undecided and no single key shows a violation.
   */
  *#judgeKeyGroups(): Generator<void> {
    const parts = partition(this.dataType, yield* this.#operations());
    this.#keys = parts.map((part) => keyHistoryFromArray(part.key, part.operations));
    for (const [number, part] of parts.entries()) {
      const judgement = yield* this.#judgeRegisterPart(part);
      if (judgement.kind === 'legal') yield* this.#decide(number, 'chain-zone', judgement);
      else yield* this.#refutePart(number, part);
      if (this.decisions[number] === undefined) yield* this.#decide(number, 'chain-zone', judgement);
    }
  }

  *#judgeRegisterPart(part: Part): Generator<void, Judgement> {
    if (this.dataType.name !== 'key-value') return { kind: 'undecided' };
    const judgement = yield* judgeRegisterTransactions(this.dataType, this.#options.initial, part, this.#isLate);
    if (judgement.kind !== 'legal') return judgement;
    const { columns } = this.reading;
    return {
      kind: 'legal',
      witness: () => {
        const numbers = new Map(Array.from({ length: columns.size }, (_, number) => [columns.idOf(number), number]));
        return judgement.witness().map((one) => numbers.get((part.operations[one] as Operation).id) as number);
      },
    };
  }

  *#operations(): Generator<void, readonly Operation[]> {
    const { columns } = this.reading;
    const operations: Operation[] = [];
    for (let number = 0; number < columns.size; number++) {
      operations.push(columns.operation(number));
      if (number % 2_000 === 0) yield;
    }
    return operations;
  }

  *#refutePart(number: number, part: Part): Generator<void> {
    const { operations: read, doubt } = interpretOperations(this.dataType, part.operations);
    // Even if some operations are uninterpretable, the remaining operations may prove a violation on a single key.
    const refutation = yield* this.#refute(doubt === undefined ? { ...part, operations: read } : part);
    if (refutation !== undefined) yield* this.#explain(number, refutation.engine, refutation);
  }

  *#refute(part: Part): Generator<void, Refutation | undefined> {
    try {
      return yield* refuteByKey(this.dataType, this.#options.initial, part);
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      // Leave the key to the search, which reports the malformed operation.
      return undefined;
    }
  }

  *#judgeRegisters(columns: RegisterColumns): Generator<void> {
    const { columns: events, partition: parts } = this.reading;
    const operations = groupColumns(columns, events, parts);
    yield;
    const judge = new RegisterJudge();
    for (const [number, { key, size }] of this.keys.entries()) {
      const one = { from: parts.starts[number] as number, size, key };
      const place = registerPlace(this.dataType, events, columns, operations, one);
      if (place === undefined) continue;
      const judgement = judge.judge(place, columns.codes.codeOf(place.dataType.init));
      yield* this.#decide(number, 'chain-zone', judgement);
      if (this.decisions[number] === undefined) yield* this.#decide(number, 'search', judge.tryOrder(place));
    }
  }

  *#judgeLists(columns: ListColumns): Generator<void> {
    const { columns: events, partition: parts } = this.reading;
    const { called, returned } = events;
    const initial = (this.#options.initial ?? []) as readonly Value[];
    const codes = initial.map((value) => columns.codes.codeOf(value));
    const members = parts.members ?? Int32Array.from(called.keys());
    for (const [number, { key, size }] of this.keys.entries()) {
      const from = parts.starts[number] as number;
      const history = {
        columns,
        called,
        returned,
        members: members.subarray(from, from + size),
        initial: codes,
      };
      const operation = (one: number): Operation => events.operation(one);
      const judgement = judgeListAppend({ dataType: this.dataType, key, initial, history, operation });
      yield* this.#decide(number, 'list-append', judgement);
    }
  }

  *#decide(number: number, engine: EngineName, judgement: Judgement | Generator<void, Judgement>): Generator<void> {
    const { size } = this.keys[number] as KeyHistory;
    try {
      const found =
        'kind' in judgement ? judgement : size <= maxSmallKey ? runToCompletion(judgement) : yield* judgement;
      if (found.kind === 'violated') yield* this.#explain(number, engine, found);
      else if (found.kind === 'legal') this.decisions[number] = { verdict: this.#legal(found), engine };
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      // Leave the key to the search, which reports the malformed operation.
    }
    this.#workSinceYield += size + workPerKey;
    if (this.#workSinceYield < workPerYield) return;
    this.#workSinceYield = 0;
    yield;
  }

  /**
   * Explains a violation and records the verdict. The verdict is recorded even if the search for the first offending
   * operation is interrupted.
   */
  *#explain(number: number, engine: EngineName, violation: Violation): Generator<void> {
    try {
      yield* violation.search();
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      // An uninterpretable operation can end the search for the first offending operation early. Keep the
      // counterexample found so far.
    } finally {
      this.decisions[number] = { verdict: { valid: false, counterexample: violation.explain() }, engine };
    }
  }

  #legal({ witness }: Judgement & { readonly kind: 'legal' }): Verdict {
    if (!this.#options.wantsWitness) return { valid: true };
    const { columns } = this.reading;
    return { valid: true, witness: witness().map((number) => columns.idOf(number)) };
  }
}

/**
 * Chooses a reader based on the first operation of a history. If that operation is a transaction, the whole history
 * goes to `transactions`; otherwise it goes to `single`.
 */
class TransactionIntake<
  Single extends OperationReader,
  Transactions extends TransactionReader,
> implements OperationReader {
  readonly single: Single;
  /** Undefined unless the first operation was a transaction. */
  transactions: Transactions | undefined;
  /** Whether the history starts with a transaction but also has other operations. */
  isMixed = false;
  readonly #createReader: () => Transactions;
  #isEmpty = true;

  constructor(single: Single, createReader: () => Transactions) {
    this.single = single;
    this.#createReader = createReader;
  }

  invoked(f: string, input: Value, event: HistoryEvent): void {
    if (this.#isEmpty && f === 'txn') this.transactions = this.#createReader();
    this.#isEmpty = false;
    if (this.transactions === undefined) this.single.invoked(f, input, event);
    else {
      this.isMixed ||= f !== 'txn';
      this.transactions.invoked(f, input, event);
    }
  }

  completed(operation: number, f: string, type: Operation['type'], output: Value): void {
    (this.transactions ?? this.single).completed(operation, f, type, output);
  }

  holds(f: string): boolean {
    return this.transactions?.holds(f) === true;
  }

  valuesOf(operation: number): OperationValues | undefined {
    return this.transactions?.valuesOf(operation);
  }
}

export interface RegisterKey {
  readonly key: Value;
  /** The index of the key's first operation among the grouped operations. */
  readonly from: number;
  readonly size: number;
}

/** Gives the chain-zone engine access to the operations of one key. Returns undefined if the key is not a register. */
function registerPlace(
  ofHistory: DataType<unknown>,
  events: EventColumns,
  { codes }: RegisterColumns,
  operations: GroupedColumns,
  { from, size, key }: RegisterKey,
): RegisterSlice | undefined {
  const first = operations.source?.[from] ?? from;
  const dataType = ofHistory.isRegister === true ? ofHistory : ofHistory.narrowed?.([events.operation(first)]);
  if (dataType?.isRegister !== true) return undefined;
  // Create the reader with an empty history. For the functions that this engine supports, the reader does not need to
  // see other operations.
  const read = dataType.reader?.([]);
  const operation = (number: number): Operation => {
    const recorded = events.operation(number);
    return recorded.type === 'fail' ? recorded : (read?.(recorded) ?? recorded);
  };
  const codeOf = (value: Value): number => codes.codeOf(value);
  return { dataType: dataType as DataType<Value>, key, operations, from, to: from + size, operation, codeOf };
}

/** Runs a generator to completion, and returns its result. */
function runToCompletion<T>(pieces: Generator<void, T>): T {
  for (;;) {
    const step = pieces.next();
    if (step.done === true) return step.value;
  }
}
