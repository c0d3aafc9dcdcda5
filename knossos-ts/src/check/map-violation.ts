/**
 * Checks register transactions directly from columns, without materializing all of them. A legal order of the whole
 * history is also legal for any subset of its keys, so a violation is explained using only the keys involved.
 */
import type { DataType } from '../data-types/data-type.ts';
import { readTxn } from '../data-types/cells.ts';
import type { Part } from '../data-types/parts.ts';
import type { Violation } from '../engines/judgement.ts';
import { refuteByKey } from '../engines/projection/judge.ts';
import { narrowedToAll } from '../engines/projection/projections.ts';
import type { Value } from '../history/operation.ts';
import { until } from '../history/prefix.ts';
import { valueKey } from '../history/value.ts';
import type { EventColumns } from '../intake/event-columns.ts';
import { strictestOf } from '../transactions/isolation/judge-levels.ts';
import { streamedRegisters } from '../transactions/isolation/registers/register-history.ts';
import type { RegisterOrders } from '../transactions/isolation/registers/register-orders.ts';
import { smallestContradiction } from '../transactions/isolation/registers/register-shrink.ts';
import type { RegisterTransactions } from '../transactions/isolation/registers/register-transactions.ts';
import { missing } from '../transactions/isolation/dependency-graph.ts';
import { Outcome } from '../transactions/isolation/transaction-columns.ts';
import type { Counterexample } from '../verdict.ts';
import { firstReaders, judgeRegisterTransactions, orderRegisters } from './judge-register-transactions.ts';
import { unexplained } from './register-violation.ts';

/** The maximum number of searches for an earlier violation. Each takes as long as the original check. */
const mostRounds = 4;

export interface Maps {
  readonly dataType: DataType<unknown>;
  readonly initial: Value;
  readonly registers: RegisterTransactions;
  readonly columns: EventColumns;
}

/** Evidence that some transactions have no legal order. */
interface Proof {
  /** The transactions that contradict each other. */
  readonly transactions: readonly number[];
  /** The last to return among these transactions and the readers that show that they committed. */
  readonly last: number;
  /** The indices of the keys involved. */
  readonly keys: ReadonlySet<number>;
}

/**
 * Builds the violation for a failed search. Returns undefined if a direct anomaly cannot be reproduced on its key
 * alone.
 */
export function* violationOf(maps: Maps, tried: RegisterOrders): Generator<void, Violation | undefined> {
  const proof = proofIn(maps, tried);
  const found = tried.sources.findings.all.length > 0 ? yield* explained(maps, proof) : undefined;
  return found === undefined && tried.sources.findings.all.length > 0
    ? undefined
    : new MapViolation(maps, proof, found);
}

class MapViolation implements Violation {
  readonly kind = 'violated';
  readonly flaw = 'order';
  readonly #maps: Maps;
  #proof: Proof;
  #found: Counterexample | undefined;

  constructor(maps: Maps, proof: Proof, found: Counterexample | undefined) {
    this.#maps = maps;
    this.#proof = proof;
    this.#found = found;
  }

  /** Looks for earlier violations, maybe on other keys, and explains the first one. */
  *search(): Generator<void> {
    const { registers, columns } = this.#maps;
    let isEarlier = false;
    for (let round = 0; round < mostRounds; round++) {
      const before = lastBefore(this.#maps, this.#proof.last);
      const earlier = before < 0 ? undefined : yield* orderRegisters(streamedRegisters(registers, columns), before);
      if (earlier === undefined || 'order' in earlier) break;
      this.#proof = proofIn(this.#maps, earlier.tried);
      isEarlier = true;
    }
    if (this.#found === undefined || isEarlier)
      this.#found = (yield* explained(this.#maps, this.#proof)) ?? this.#found;
  }

  explain(): Counterexample {
    const { columns } = this.#maps;
    const { transactions, keys } = this.#proof;
    return (
      this.#found ??
      unexplained(
        keyOf(this.#maps, keys),
        transactions.map((one) => columns.operation(one)),
      )
    );
  }
}

/** Explains a proof by checking only its keys, up to the return of its last transaction. */
function* explained(maps: Maps, { keys, last }: Proof): Generator<void, Counterexample | undefined> {
  const { dataType, initial, columns } = maps;
  const { key, operations } = partOn(keys, maps);
  const part = { key, operations: until(columns.operation(last), operations) };
  const refutation = yield* refuteByKey(dataType, initial, part);
  const violation = refutation ?? (yield* judgeRegisterTransactions(dataType, initial, part));
  if (violation.kind !== 'violated') return undefined;
  yield* violation.search();
  return violation.explain();
}

function proofIn({ registers, columns }: Maps, tried: RegisterOrders): Proof {
  const { returned } = columns;
  const { outcome, begin, key } = registers.columns;
  const lastOf = (all: readonly number[]): number =>
    all
      .filter((one) => outcome.cells[one] === Outcome.ok)
      .reduce((last, one) => (returned[one]! > returned[last]! ? one : last));
  const { findings } = tried.sources;
  if (findings.all.length > 0) {
    const ends = findings.all.map(({ transactions }) => lastOf(transactions));
    const first = ends.reduce((best, one, place) => (returned[one]! < returned[ends[best]!]! ? place : best), 0);
    const { transactions } = findings.all[first]!;
    return { transactions, last: ends[first]!, keys: new Set([findings.all[first]!.key]) };
  }
  const transactions =
    smallestContradiction(tried, tried.contradiction, strictestOf(tried.known)) ?? tried.contradiction;
  const keys = new Set<number>();
  for (const one of transactions)
    for (let part = begin.cells[one]!; part < registers.columns.endOf(one); part++) keys.add(key.cells[part]!);
  return { transactions, last: lastOf([...transactions, ...firstReaders(tried.sources, transactions)]), keys };
}

const keyOf = ({ registers }: Maps, keys: ReadonlySet<number>): Value => {
  const values = Array.from(keys, (number) => registers.columns.keys[number] as Value);
  return values.length === 1 ? (values[0] as Value) : values;
};

/** Returns the transactions on these keys, without their parts on other keys. */
function partOn(keys: ReadonlySet<number>, maps: Maps): Part {
  const { registers, columns } = maps;
  const { key, owner, keys: names } = registers.columns;
  const transactions = new Set<number>();
  for (let part = 0; part < key.length; part++) if (keys.has(key.cells[part]!)) transactions.add(owner.cells[part]!);
  const wanted = new Set(Array.from(keys, (number) => valueKey(names[number] as Value)));
  return {
    key: keyOf(maps, keys),
    operations: Array.from(transactions, (one) => narrowedToAll(wanted, readTxn(columns.operation(one)))),
  };
}

/** Returns the acknowledged transaction that returned last before `end`, or `missing`. */
function lastBefore({ registers, columns }: Maps, end: number): number {
  const { returned, size } = columns;
  const { outcome } = registers.columns;
  const isBefore = (one: number, other: number): boolean =>
    returned[one]! < returned[other]! || (returned[one] === returned[other] && one < other);
  let last = missing;
  for (let one = 0; one < size; one++)
    if (outcome.cells[one] === Outcome.ok && isBefore(one, end) && (last < 0 || isBefore(last, one))) last = one;
  return last;
}
