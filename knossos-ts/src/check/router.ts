/**
 * Selects the engine for each key. Registers go to the chain-zone engine and lists to the list-append engine; both take
 * little longer than reading the history. The search handles all other data types, and the keys that those engines
 * leave undecided because values are not unique or because an operation only observed that a value was absent. The
 * structural engines run in the calling thread, since sending the data to a worker would cost more than the check.
 */
import { grouped } from '../engines/chain-zone/grouped.ts';
import { RegisterJudge } from '../engines/chain-zone/judge.ts';
import { RegisterColumns, registerFunctions } from '../engines/chain-zone/register-columns.ts';
import type { Judgement, Violation } from '../engines/judgement.ts';
import { refuteByKey, type Refutation } from '../engines/projection/judge.ts';
import { judgeListAppend } from '../engines/list-append/judge.ts';
import { ListColumns } from '../engines/list-append/list-columns.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { Timing } from '../intake/event-columns.ts';
import { dataTypeNamed, type DataTypeName } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { partition, type Part } from '../data-types/parts.ts';
import { listsOf, streamedLists } from '../transactions/isolation/list-history.ts';
import { ListTransactions } from '../transactions/isolation/list-transactions.ts';
import { RegisterTransactions } from '../transactions/isolation/registers/register-transactions.ts';
import { partsOfTransactions } from '../transactions/isolation/transaction-parts.ts';
import type { EngineName, Verdict } from '../verdict.ts';
import { judgeListPart, judgeListTransactions } from './judge-list-transactions.ts';
import { judgeMaps } from './judge-maps.ts';
import { isForAllKeys, judgeRegisterTransactions } from './judge-register-transactions.ts';
import { finished } from './finished.ts';
import { inColumns, operationsOf, ready, type KeyHistory } from './key-history.ts';
import { Reading } from './reading.ts';
import { registerPlace } from './register-place.ts';
import { TransactionIntake } from './transaction-intake.ts';
import { interpretOperations, partsWithUnreadable, unreadableWithoutKey } from './interpret-operations.ts';

export interface Decision {
  readonly verdict: Verdict;
  /** Undefined if no engine had started. */
  readonly engine: EngineName | undefined;
}

export interface RouterOptions {
  readonly model: DataTypeName;
  readonly initial: Value;
  readonly wantsWitness: boolean;
  readonly timing: Timing;
}

/**
 * Whether a data type can be checked from columns, provided that its history has no transactions or repeated values.
 */
export const hasColumns = (model: DataTypeName): boolean =>
  model === 'list-append' || registerFunctions[model] !== undefined;

/** A key with at most this many operations takes under a millisecond, and is checked without yielding. */
const smallKey = 500;
/** The fixed overhead per key, and the work between two yields, both measured in operations. */
const workPerKey = 50;
const workPerYield = 2_000;

export class Router {
  readonly reading: Reading;
  readonly dataType: DataType<unknown>;
  /** The decision for each key. Undefined if the key still needs a search or was not reached. */
  readonly decisions: (Decision | undefined)[] = [];
  readonly #options: RouterOptions;
  readonly #registers: RegisterColumns | undefined;
  /** The readers of the data types that support transactions. */
  readonly #lists: TransactionIntake<ListColumns, ListTransactions> | undefined;
  readonly #maps: TransactionIntake<RegisterColumns, RegisterTransactions> | undefined;
  #keys: readonly KeyHistory[] | undefined;
  #most = Infinity;
  /** The work on small keys since the last yield, in operations. */
  #unseen = 0;

  /** @throws Error when the initial value does not fit the data type. */
  constructor(history: Iterable<HistoryEvent> | undefined, options: RouterOptions) {
    this.#options = options;
    this.dataType = dataTypeNamed(options.model, options.initial);
    const functions = registerFunctions[options.model];
    const expected = Array.isArray(history) ? history.length / 2 : undefined;
    if (functions !== undefined) this.#registers = new RegisterColumns(functions, expected);
    if (this.#registers !== undefined && this.dataType.partsOf !== undefined)
      this.#maps = new TransactionIntake(this.#registers, () => new RegisterTransactions(options.initial));
    if (options.model === 'list-append')
      this.#lists = new TransactionIntake(new ListColumns(expected), () => new ListTransactions());
    this.reading = new Reading(history, options.timing, this.#lists ?? this.#maps ?? this.#registers);
  }

  /** The units that are judged separately: single keys, or groups of keys joined by transactions. */
  get keys(): readonly KeyHistory[] {
    return this.#keys ?? this.reading.keys;
  }

  get initial(): Value {
    return this.#options.initial;
  }

  /** Whether the check has to materialize every operation up front. Valid after the history was read. */
  get needsOperations(): boolean {
    const { keys } = this.reading;
    const hasKeyless = keys.length > 1 && keys.some(({ key }) => key === null);
    const isSingle = this.dataType.partsOf === undefined || !this.#hasTransactions();
    const columns = isSingle ? (this.#registers ?? this.#lists) : (this.#lists ?? this.#maps)?.transactions;
    return hasKeyless || columns === undefined;
  }

  /**
   * Runs the structural engines after the history was read, yielding regularly. `maxObjects` limits how many operations
   * may be materialized.
   */
  *judge(most: number = Infinity): Generator<void> {
    this.#most = most;
    if (yield* this.#hasStrangers()) return;
    if (this.dataType.partsOf !== undefined && this.#hasTransactions()) {
      const isJudged =
        this.#lists === undefined ? yield* this.#judgeMaps() : yield* this.#judgeTransactions(this.#lists);
      if (!isJudged && this.reading.columns.size <= most) yield* this.#tie();
    } else if (this.#registers !== undefined) yield* this.#judgeRegisters(this.#registers);
    else if (this.#lists !== undefined) yield* this.#judgeLists(this.#lists.single);
  }

  /** Whether an uninterpretable keyless operation may have changed any key. If so, all keys are left to the search. */
  *#hasStrangers(): Generator<void, boolean> {
    const { keys, columns } = this.reading;
    const keyless = keys.length < 2 ? undefined : keys.find(({ key }) => key === null);
    if (keyless === undefined || unreadableWithoutKey(this.dataType, operationsOf(keyless)).length === 0) return false;
    yield;
    const operations = Array.from({ length: columns.size }, (_, number) => columns.operation(number));
    const parts = partsWithUnreadable(this.dataType, operations);
    this.#keys = parts.map((part) => ready(part.key, part.operations));
    return true;
  }

  #hasTransactions(): boolean {
    return this.reading.columns.has('txn');
  }

  /**
   * Checks list-append transactions, first all at once. Returns false if the history has unsupported operations. A
   * group that remains undecided may still be refuted on a single key, and is searched otherwise.
   */
  *#judgeTransactions({ transactions }: TransactionIntake<ListColumns, ListTransactions>): Generator<void, boolean> {
    const { initial, wantsWitness } = this.#options;
    if (isList(initial) && initial.length > 0) return false;
    const { columns } = this.reading;
    const history =
      transactions === undefined ? listsOf(yield* this.#operations()) : streamedLists(transactions, columns);
    if (history.lists.obstacle !== undefined) return false;
    const parts = partsOfTransactions(history.lists.columns);
    const [only] = parts;
    const largest = parts.reduce((most, { transactions: { length } }) => Math.max(most, length), 0);
    // Checking the whole history first pays off only if it can save much work on small groups.
    const isApart = parts.length > 1 && largest > 0.99 * columns.size;
    const whole = isApart ? undefined : yield* judgeListTransactions(this.dataType, only?.key ?? null, history);
    this.#keys = parts.map((part) => inColumns(columns, history.lists.columns, part));
    const shared = parts.length === 1 || (whole?.kind === 'legal' && !wantsWitness) ? whole : undefined;
    for (const [number, part] of parts.entries()) {
      yield* this.#decide(number, 'list-append', shared ?? judgeListPart(this.dataType, part, history));
      if (this.decisions[number] === undefined && part.transactions.length <= this.#most)
        yield* this.#refutePart(number, { key: part.key, operations: operationsOf(this.#keys[number] as KeyHistory) });
    }
    return true;
  }

  /** Checks all register transactions at once. Returns false if that does not decide them. */
  *#judgeMaps(): Generator<void, boolean> {
    const { columns } = this.reading;
    const { initial } = this.#options;
    const { transactions: registers, isMixed = true } = this.#maps ?? {};
    if (registers === undefined || isMixed || !isForAllKeys(initial)) return false;
    const judged = yield* judgeMaps({ dataType: this.dataType, initial, registers, columns });
    if (judged === undefined) return false;
    this.#keys = judged.parts.map((part) => inColumns(columns, registers.columns, part));
    for (const number of judged.parts.keys()) yield* this.#decide(number, 'chain-zone', judged.judgementOf(number));
    return true;
  }

  /**
   * Checks each group of keys that transactions connect. A group that cannot be decided or refuted on one key is
   * searched.
   */
  *#tie(): Generator<void> {
    const parts = partition(this.dataType, yield* this.#operations());
    this.#keys = parts.map((part) => ready(part.key, part.operations));
    for (const [number, part] of parts.entries()) {
      const judgement = yield* this.#judgeRegisterPart(part);
      if (judgement.kind === 'legal') yield* this.#decide(number, 'chain-zone', judgement);
      else yield* this.#refutePart(number, part);
      if (this.decisions[number] === undefined) yield* this.#decide(number, 'chain-zone', judgement);
    }
  }

  *#judgeRegisterPart(part: Part): Generator<void, Judgement> {
    if (this.dataType.name !== 'key-value') return { kind: 'undecided' };
    const judgement = yield* judgeRegisterTransactions(this.dataType, this.#options.initial, part);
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
    // If some operations are uninterpretable, the others may still refute a single key.
    const refutation = yield* this.#refute(doubt === undefined ? { ...part, operations: read } : part);
    if (refutation !== undefined) yield* this.#explain(number, refutation.engine, refutation);
  }

  *#refute(part: Part): Generator<void, Refutation | undefined> {
    try {
      return yield* refuteByKey(this.dataType, this.#options.initial, part);
    } catch {
      // The search reports malformed operations.
      return undefined;
    }
  }

  *#judgeRegisters(columns: RegisterColumns): Generator<void> {
    const { columns: events, partition: parts } = this.reading;
    const operations = grouped(columns, events, parts);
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
      const found = 'kind' in judgement ? judgement : size <= smallKey ? finished(judgement) : yield* judgement;
      if (found.kind === 'violated') yield* this.#explain(number, engine, found);
      else if (found.kind === 'legal') this.decisions[number] = { verdict: this.#legal(found), engine };
    } catch {
      // The search takes over, and reports malformed operations.
    }
    this.#unseen += size + workPerKey;
    if (this.#unseen < workPerYield) return;
    this.#unseen = 0;
    yield;
  }

  /**
   * Explains a violation. The key stays violated even if the search for the first offending operation is interrupted.
   */
  *#explain(number: number, engine: EngineName, violation: Violation): Generator<void> {
    try {
      yield* violation.search();
    } catch {
      // An uninterpretable operation can end the search early. Keep the result so far.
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
