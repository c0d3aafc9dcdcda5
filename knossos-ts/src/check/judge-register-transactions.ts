/**
 * Checks register transactions for linearizability and explains violations. Written values must be unique. The general
 * search would take too long for such histories.
 */
import { readTxn, keysOf } from '../data-types/cells.ts';
import type { DataType } from '../data-types/data-type.ts';
import type { Part } from '../data-types/parts.ts';
import { isPlainWrite } from '../data-types/register.ts';
import type { Judgement, Violation } from '../engines/judgement.ts';
import { refuteByKey } from '../engines/projection/judge.ts';
import { narrowedToAll } from '../engines/projection/projections.ts';
import { explainFirst } from '../explain/explain.ts';
import { firstImpossible } from '../explain/first-impossible.ts';
import type { Operation, Value } from '../history/operation.ts';
import { until, knownAt } from '../history/prefix.ts';
import { valueKey } from '../history/value.ts';
import type { EventColumns } from '../intake/event-columns.ts';
import type { Anomaly } from '../transactions/anomalies.ts';
import { missing } from '../transactions/graph/dependency-graph.ts';
import { strictestRules } from '../transactions/isolation/judge-levels.ts';
import { knownHistory } from '../transactions/isolation/known-history.ts';
import { topologicalOrder } from '../transactions/isolation/legal-order.ts';
import { registerIsolation } from '../transactions/isolation/registers/check-register-transactions.ts';
import {
  isLegalOrder,
  RegisterOrders,
  smallestContradiction,
} from '../transactions/isolation/registers/register-orders.ts';
import { RegisterSources } from '../transactions/isolation/registers/register-sources.ts';
import {
  buildRegisterHistory,
  type RegisterHistory,
  streamedRegisters,
  type RegisterTransactions,
} from '../transactions/isolation/registers/register-transactions.ts';
import { splitOrder, groupByKeys, type KeyGroup, Outcome } from '../transactions/isolation/transaction-columns.ts';
import type { Counterexample } from '../verdict.ts';
import { toCounterexample } from './anomaly-counterexample.ts';
import { interpretOperations, type Interpretation } from './interpret-operations.ts';

/**
 * The result of searching for an order: either a legal order, or the state of the failed search. After a failure,
 * `tried.sources.findings` lists the direct anomalies, that is, the anomalies that were found without a search.
 */
export type Ordered = { readonly order: readonly number[] } | { readonly tried: RegisterOrders };

/**
 * Searches for a strictly serializable order. If `last` is given, only the history up to the return of that transaction
 * is considered. Returns undefined if the search cannot decide, for example because of duplicate values.
 */
function* orderRegisters(
  history: RegisterHistory,
  isLate: () => boolean,
  last?: number,
): Generator<void, Ordered | undefined> {
  const { registers, positions } = history;
  if (registers.unsupported !== undefined || registers.isIncomplete) return undefined;
  const known = knownHistory(registers.columns, positions, last);
  yield;
  const sources = new RegisterSources(registers, known);
  yield;
  if (sources.isAmbiguous.includes(1)) return undefined;
  const orders = new RegisterOrders(sources, known, isLate);
  yield;
  if (sources.findings.all.length > 0) return { tried: orders };
  const verdict = orders.hasOrder(strictestRules(known));
  yield;
  if (verdict === 'unknown') return undefined;
  if (!verdict) return { tried: orders };
  const order = topologicalOrder(orders.graph);
  return isLegalOrder(history, known, order) ? { order } : undefined;
}

/** Whether the initial value is a single value for all keys, rather than a map of values per key. */
export const isForAllKeys = (initial: Value): boolean => typeof initial !== 'object' || initial === null;

/**
 * Checks one group of keys. The result is undecided if an operation is uninterpretable, or if a rejected write reported
 * the current value.
 */
export function* judgeRegisterTransactions(
  dataType: DataType<unknown>,
  initial: Value,
  { key, operations: recorded }: Part,
  isLate: () => boolean,
): Generator<void, Judgement> {
  const { operations, doubt } = interpretOperations(dataType, recorded);
  if (doubt !== undefined || !operations.every(isSupported) || !isForAllKeys(initial)) return { kind: 'undecided' };
  const found = yield* orderRegisters(buildRegisterHistory(operations, initial), isLate);
  if (found === undefined) return { kind: 'undecided' };
  if ('order' in found) return { kind: 'legal', witness: () => found.order };
  const { tried } = found;
  // Leave anomalies on a single key to the other engines, which explain them better.
  if (tried.sources.findings.all.length > 0) return { kind: 'undecided' };
  const some = smallestContradiction(tried, tried.contradiction, strictestRules(tried.known));
  const operationsAt = (all: readonly number[]): readonly Operation[] => all.map((one) => operations[one] as Operation);
  const contradiction = operationsAt(some ?? tried.contradiction);
  const completedBy = some === undefined ? operations : operationsAt([...some, ...firstReaders(tried.sources, some)]);
  return new RegisterViolation(dataType, { key, operations }, { operations: contradiction, completedBy });
}

/**
 * Whether the register checker supports the operation. The checker does not support a rejected write that reports the
 * current value, because such a write also acts as a read.
 */
const isSupported = (one: Operation): boolean => one.f !== 'write' || one.type === 'fail' || isPlainWrite(one);

/**
 * Returns the first reader of each value that an indeterminate transaction wrote. These readers prove that the
 * transaction committed.
 */
const firstReaders = (sources: RegisterSources, transactions: readonly number[]): readonly number[] =>
  transactions.flatMap((one) =>
    sources.isOk(one) ? [] : sources.writesOf(one).flatMap((write) => sources.readersOf(write).slice(0, 1)),
  );

export interface Contradiction {
  /** Operations that have no legal order. */
  readonly operations: readonly Operation[];
  /** The operations that bound the violation: once they have all returned, the history is already illegal. */
  readonly completedBy: readonly Operation[];
}

export class RegisterViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly = 'order';
  readonly #dataType: DataType<unknown>;
  readonly #part: Part;
  readonly #contradiction: Contradiction;
  #found: Counterexample | undefined;

  constructor(dataType: DataType<unknown>, part: Part, contradiction: Contradiction) {
    this.#dataType = dataType;
    this.#part = part;
    this.#contradiction = contradiction;
  }

  *search(): Generator<void> {
    const { key, operations } = this.#part;
    const last = yield* firstImpossible(this.#dataType, operations, {
      to: lastToReturn(this.#contradiction.completedBy),
    });
    if (last !== undefined) this.#found = yield* explainFirst(this.#dataType, key, operations, last);
  }

  explain(): Counterexample {
    return this.#found ?? genericCounterexample(this.#part.key, this.#contradiction.operations);
  }
}

/** Returns a generic counterexample for operations that have no legal order. */
function genericCounterexample(key: Value, operations: readonly Operation[]): Counterexample {
  const { id, process } = lastToReturn(operations);
  return {
    key,
    kind: 'no-order',
    sentence: `No order of these ${operations.length} transactions, the last of which is process ${process}'s transaction #${id}, explains their reads.`,
    operations,
    impossible: id,
    order: [],
    rejected: { operation: id, why: 'every version order contradicts a read' },
    forced: [],
    alternatives: [],
    verified: false,
  };
}

/** Returns the acknowledged operation that returned last. */
const lastToReturn = (operations: readonly Operation[]): Operation =>
  operations.filter(({ type }) => type === 'ok').reduce((last, one) => (one.returned > last.returned ? one : last));

export interface JudgedGroups {
  /** The groups of connected transactions. No two groups share a key. */
  readonly parts: readonly KeyGroup[];
  readonly judgementOf: (part: number) => Judgement;
}

/**
 * Checks all register transactions at once, without creating operation objects. Returns undefined if the check cannot
 * decide, or if it finds a violation in a history with several groups of keys.
 */
export function* judgeRegisterColumns(input: RegisterInput): Generator<void, JudgedGroups | undefined> {
  const { registers, columns } = input;
  const found = yield* orderRegisters(streamedRegisters(registers, columns), input.isLate);
  if (found === undefined) return undefined;
  const parts = groupByKeys(registers.columns);
  if ('order' in found) {
    let orders: readonly (readonly number[])[] | undefined;
    const witnessOf = (part: number): readonly number[] => (orders ??= splitOrder(found.order, parts))[part] ?? [];
    return { parts, judgementOf: (part) => ({ kind: 'legal', witness: () => witnessOf(part) }) };
  }
  const violation = parts.length > 1 ? undefined : yield* buildViolation(input, found.tried);
  return violation && { parts, judgementOf: () => violation };
}

/** The maximum number of searches for an earlier violation. Each search takes as long as the original check. */
const maxRounds = 4;

export interface RegisterInput {
  readonly dataType: DataType<unknown>;
  readonly initial: Value;
  readonly registers: RegisterTransactions;
  readonly columns: EventColumns;
  readonly isLate: () => boolean;
}

/** Evidence that some transactions have no legal order. */
interface Proof {
  /** The transactions that contradict each other. */
  readonly transactions: readonly number[];
  /** The last transaction to return among `transactions` and their `firstReaders`. */
  readonly last: number;
  /** The indices of the keys involved. */
  readonly keys: ReadonlySet<number>;
}

/**
 * Builds the violation for a failed search. Returns undefined if an anomaly that was found without a search does not
 * recur when its key is checked alone.
 */
function* buildViolation(input: RegisterInput, tried: RegisterOrders): Generator<void, Violation | undefined> {
  const proof = extractProof(input, tried);
  const found = tried.sources.findings.all.length > 0 ? yield* explainProof(input, proof) : undefined;
  return found === undefined && tried.sources.findings.all.length > 0
    ? undefined
    : new ColumnViolation(input, proof, found);
}

/**
 * A violation that was found in the columns of a history. To explain it, operation objects are created only for the
 * keys involved. Ignoring the other keys is sound, because a legal order of the whole history would also be legal for
 * any subset of its keys.
 */
class ColumnViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly = 'order';
  readonly #input: RegisterInput;
  #proof: Proof;
  #found: Counterexample | undefined;

  constructor(input: RegisterInput, proof: Proof, found: Counterexample | undefined) {
    this.#input = input;
    this.#proof = proof;
    this.#found = found;
  }

  /** Looks for earlier violations on any key, and explains the earliest violation found. */
  *search(): Generator<void> {
    const { registers, columns } = this.#input;
    let isEarlier = false;
    for (let round = 0; round < maxRounds; round++) {
      const before = lastBefore(this.#input, this.#proof.last);
      const earlier =
        before < 0
          ? undefined
          : yield* orderRegisters(streamedRegisters(registers, columns), this.#input.isLate, before);
      if (earlier === undefined || 'order' in earlier) break;
      this.#proof = extractProof(this.#input, earlier.tried);
      isEarlier = true;
    }
    if (this.#found === undefined || isEarlier)
      this.#found = (yield* explainProof(this.#input, this.#proof)) ?? this.#found;
  }

  explain(): Counterexample {
    const { columns } = this.#input;
    const { transactions, keys } = this.#proof;
    return (
      this.#found ??
      genericCounterexample(
        nameKeys(this.#input, keys),
        transactions.map((one) => columns.operation(one)),
      )
    );
  }
}

/** Explains a proof by checking only its keys, up to the return of its last transaction. */
function* explainProof(input: RegisterInput, { keys, last }: Proof): Generator<void, Counterexample | undefined> {
  const { dataType, initial, columns } = input;
  const { key, operations } = projectOnto(keys, input);
  const part = { key, operations: until(columns.operation(last), operations) };
  const refutation = yield* refuteByKey(dataType, initial, part);
  const violation = refutation ?? (yield* judgeRegisterTransactions(dataType, initial, part, input.isLate));
  if (violation.kind !== 'violated') return undefined;
  yield* violation.search();
  return violation.explain();
}

function extractProof({ registers, columns }: RegisterInput, tried: RegisterOrders): Proof {
  const { returned } = columns;
  const { outcome, firstPart, key } = registers.columns;
  const findLast = (all: readonly number[]): number =>
    all
      .filter((one) => outcome.cells[one] === Outcome.ok)
      .reduce((last, one) => (returned[one]! > returned[last]! ? one : last));
  const { findings } = tried.sources;
  if (findings.all.length > 0) {
    const ends = findings.all.map(({ transactions }) => findLast(transactions));
    const first = ends.reduce((best, one, index) => (returned[one]! < returned[ends[best]!]! ? index : best), 0);
    const { transactions } = findings.all[first]!;
    return { transactions, last: ends[first]!, keys: new Set([findings.all[first]!.key]) };
  }
  const transactions =
    smallestContradiction(tried, tried.contradiction, strictestRules(tried.known)) ?? tried.contradiction;
  const keys = new Set<number>();
  for (const one of transactions)
    for (let part = firstPart.cells[one]!; part < registers.columns.endOf(one); part++) keys.add(key.cells[part]!);
  return { transactions, last: findLast([...transactions, ...firstReaders(tried.sources, transactions)]), keys };
}

const nameKeys = ({ registers }: RegisterInput, keys: ReadonlySet<number>): Value => {
  const values = Array.from(keys, (number) => registers.columns.keys[number] as Value);
  return values.length === 1 ? (values[0] as Value) : values;
};

/** Returns the transactions that use these keys, with their reads and writes of other keys removed. */
function projectOnto(keys: ReadonlySet<number>, input: RegisterInput): Part {
  const { registers, columns } = input;
  const { key, owner, keys: names } = registers.columns;
  const transactions = new Set<number>();
  for (let part = 0; part < key.length; part++) if (keys.has(key.cells[part]!)) transactions.add(owner.cells[part]!);
  const wanted = new Set(Array.from(keys, (number) => valueKey(names[number] as Value)));
  return {
    key: nameKeys(input, keys),
    operations: Array.from(transactions, (one) => narrowedToAll(wanted, readTxn(columns.operation(one)))),
  };
}

/**
 * Returns the last acknowledged transaction that returned before transaction `end` returned, or `missing` if there is
 * none.
 */
function lastBefore({ registers, columns }: RegisterInput, end: number): number {
  const { returned, size } = columns;
  const { outcome } = registers.columns;
  const isBefore = (one: number, other: number): boolean =>
    returned[one]! < returned[other]! || (returned[one] === returned[other] && one < other);
  let last = missing;
  for (let one = 0; one < size; one++)
    if (outcome.cells[one] === Outcome.ok && isBefore(one, end) && (last < 0 || isBefore(last, one))) last = one;
  return last;
}

/**
 * The maximum number of operations that `withAnomaly` checks. The limit is a count, so that the result is deterministic
 * unless the whole check runs out of time.
 */
const maxOperations = 20_000;

/**
 * The anomalies that a single-key explanation cannot show, because it ignores failed transactions and the individual
 * reads and writes within a transaction.
 */
const missedBySingleKey: ReadonlySet<Anomaly> = new Set(['G1a', 'G1b', 'internal', 'future-read']);

/**
 * Adds the name of the isolation anomaly to a counterexample, and uses the anomaly's explanation if that is clearer. To
 * find the anomaly, this function checks only the keys of the counterexample, up to the return of the offending
 * operation. An anomaly on those keys is also an anomaly of the whole history.
 *
 * `on` must return all operations on the given keys, and may return others too.
 */
export function withAnomaly(
  found: Counterexample,
  initial: Value,
  on: (keys: readonly Value[]) => Interpretation,
  isLate: () => boolean,
): Counterexample {
  if (!found.operations.some(({ f }) => f === 'txn') || !isForAllKeys(initial) || isLate()) return found;
  const keys = found.operations.flatMap((one) => keysOf(one));
  const wanted = new Set(keys.map((key) => valueKey(key)));
  const { operations: read, doubt } = on(keys);
  const related = read.filter((one) => keysOf(one).some((key) => wanted.has(valueKey(key))));
  const last = related.find(({ id }) => id === found.impossible);
  if (last === undefined || doubt !== undefined || related.length > maxOperations) return found;
  const operations = knownAt(last, related).map((one) => narrowedToAll(wanted, one));
  const narrowed = buildRegisterHistory(operations, initial);
  if (narrowed.registers.unsupported !== undefined || !related.every(isSupported)) return found;
  const { anomalies } = registerIsolation(narrowed, initial, (one) => operations[one] as Operation, {
    isLate,
  }).isolation;
  const [anomaly] = anomalies;
  if (anomaly === undefined) return found;
  const isClearer = wanted.size > 1 || missedBySingleKey.has(anomaly.anomaly);
  if (!isClearer || !anomaly.verified || !anomaly.operations.some(({ id }) => id === last.id))
    return { ...found, anomaly: { name: anomaly.anomaly, level: anomaly.level } };
  const recorded = new Map(related.map((one) => [one.id, one]));
  const shown = anomaly.operations.map((one) => narrowedToAll(wanted, recorded.get(one.id) ?? one));
  return toCounterexample(found.key, { ...anomaly, operations: shown }, last.id);
}
