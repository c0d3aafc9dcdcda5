/**
 * Finds the first impossible operation of a register that is known to have a violation. The history is linearizable
 * until that operation returns, but not afterward. The search checks prefixes of the history with the chain-zone
 * engine. If repeated values keep the engine from deciding a prefix, the general search checks that prefix.
 */
import type { DataType } from '../../data-types/data-type.ts';
import { explainFirst, searchEarlier } from '../../explain/explain.ts';
import { firstViolated, type Violated } from '../../explain/first-violated.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { noValue } from '../../intake/value-codes.ts';
import type { Counterexample } from '../../verdict.ts';
import type { GreedySearch } from '../greedy/greedy-search.ts';
import type { Violation } from '../judgement.ts';
import { buildCertificate, type Certificate } from './certificate.ts';
import type { RegisterViolation, ChainZone } from './chain-zone.ts';
import { explainCertificate } from './explanation.ts';
import { operationAt, memoizeOperations, type RegisterSlice, attemptOf } from './register-slice.ts';
import { Kind } from './register-columns.ts';
import { absent, never, type RegisterLog } from './register-log.ts';
import { placeAbsences, buildWitness } from './witness.ts';

export class FirstViolation implements Violation {
  readonly kind = 'violated';
  readonly anomaly: RegisterViolation['kind'];
  readonly #slice: RegisterSlice;
  readonly #zone: ChainZone;
  readonly #greedy: GreedySearch;
  readonly #prefixes: LogPrefixes;
  /** The proof of the earliest violation found so far. */
  #proof: Certificate;
  /** The longest prefix that the engine left undecided, identified by its end (see `LogPrefixes.endOf`). */
  #undecidedEnd: number | undefined;
  /** The counterexample, if it came from the fallback search instead of the engine. */
  #searched: Counterexample | undefined;

  /** `zone` must have just found the violation. This object reuses `zone` and `greedy` to check prefixes. */
  constructor(slice: RegisterSlice, zone: ChainZone, greedy: GreedySearch, violation: RegisterViolation) {
    this.anomaly = violation.kind;
    this.#slice = memoizeOperations(slice);
    this.#zone = zone;
    this.#greedy = greedy;
    this.#proof = buildCertificate(zone, violation);
    this.#prefixes = new LogPrefixes(zone.log, this.#slice);
  }

  *search(): Generator<void> {
    const end = yield* firstViolated(this.#violated(), (one) => this.#judge(one));
    const offender = this.#prefixes.lastIn(end);
    if (this.#undecidedEnd !== undefined) this.#searched = yield* this.#searchUntil(this.#undecidedEnd);
    if (this.#searched !== undefined) return;
    if (this.#proof.operations.includes(offender)) this.#proof = { ...this.#proof, offender };
    // The proof does not contain the offending operation, so build a different explanation. This happens if the
    // offending operation is a failed cas, and another operation had already observed the value that the cas tried to
    // write.
    else this.#searched = yield* explainFirst(...this.#operations(), this.#object(offender));
  }

  explain(): Counterexample {
    return this.#searched ?? explainCertificate(this.#slice, this.#proof);
  }

  #violated(): Violated {
    const { offender } = this.#proof;
    const [to, next] = [this.#prefixes.endOfProof(offender), this.#prefixes.endOf(offender)];
    return to === next ? { to } : { to, next };
  }

  *#judge(end: number): Generator<void, Violated | undefined> {
    const zone = this.#zone;
    this.#prefixes.cut(end);
    const { violation, isComplete } = yield* zone.judge();
    if (violation !== undefined) {
      this.#proof = buildCertificate(zone, violation);
      return this.#violated();
    }
    if (!isComplete && !(yield* this.#hasOrder())) this.#undecidedEnd = Math.max(end, this.#undecidedEnd ?? end);
    return undefined;
  }

  /** Tries to find a legal order for the current prefix, including the operations that the engine had to ignore. */
  *#hasOrder(): Generator<void, boolean> {
    const { log, ambiguity } = this.#zone;
    if (ambiguity === undefined) {
      return placeAbsences(this.#zone, buildWitness(this.#zone), this.#slice.operations) !== undefined;
    }
    return log.absences.length === 0 && (yield* this.#greedy.find());
  }

  *#searchUntil(end: number): Generator<void, Counterexample | undefined> {
    const last = this.#prefixes.lastIn(end);
    return last === absent ? undefined : yield* searchEarlier(...this.#operations(), this.#object(last));
  }

  #operations(): [DataType<unknown>, Value, readonly Operation[]] {
    const { dataType, key, from, to } = this.#slice;
    return [dataType, key, Array.from({ length: to - from }, (_, operation) => this.#object(operation))];
  }

  #object(operation: number): Operation {
    return operationAt(this.#slice, this.#slice.from + operation);
  }
}

// Restricts a log to a prefix of its history. An operation that returns after the end of the prefix becomes
// indeterminate. The log is modified in place and restored, which is cheap because few operations are pending at any
// time.

interface Entry {
  readonly operation: number;
  readonly returned: number;
  readonly observed: number;
  readonly produced: number;
}

export class LogPrefixes {
  readonly #log: RegisterLog;
  readonly #slice: RegisterSlice;
  readonly #size: number;
  readonly #absences: readonly number[];
  #changed: Entry[] = [];
  /** The end of the current prefix. */
  #end = Infinity;

  /** `log` must hold the register's whole history. */
  constructor(log: RegisterLog, slice: RegisterSlice) {
    this.#log = log;
    this.#slice = slice;
    this.#size = log.size;
    this.#absences = log.absences;
  }

  /**
   * Returns the end of the prefix that stops at the return of `operation`. An end is a number that identifies a prefix;
   * longer prefixes have larger ends.
   */
  endOf(operation: number): number {
    const { operations, from } = this.#slice;
    return (operations.returned[from + operation] as number) * this.#size + operation;
  }

  /**
   * Returns the end of a prefix that is certain to contain the violation by `offender`. The prefix may extend past the
   * return of `offender`. That happens if the proof assumes that a concurrent operation had no effect, because this is
   * known only once that operation returns.
   */
  endOfProof(offender: number): number {
    const { operations, from } = this.#slice;
    const position = operations.returned[from + offender] as number;
    let end = this.endOf(offender);
    for (let operation = 0; operation < this.#log.size; operation++) {
      if ((this.#log.called[operation] as number) > position) break;
      const hadEffect = operations.kind[from + operation] === Kind.mutator;
      const isRead = operations.produced[from + operation] === noValue;
      if (hadEffect || isRead || !this.#hasReturned(operation) || this.endOf(operation) > this.#end) continue;
      end = Math.max(end, this.endOf(operation));
    }
    return end;
  }

  /** Returns the last completed operation in the prefix, or `absent`. */
  lastIn(end: number): number {
    let last = absent;
    for (let operation = 0; operation < this.#size; operation++) {
      if (!this.#hasReturned(operation) || this.endOf(operation) > end) continue;
      if (last === absent || this.endOf(operation) > this.endOf(last)) last = operation;
    }
    return last;
  }

  /** Whether the operation completed with a result, that is, neither as `fail` nor as `info`. */
  #hasReturned(operation: number): boolean {
    const kind = this.#slice.operations.kind[this.#slice.from + operation];
    return kind !== Kind.info && kind !== Kind.dropped;
  }

  cut(end: number): void {
    const { operations, from } = this.#slice;
    const log = this.#log;
    this.#restore();
    this.#end = end;
    log.size = this.#calledUntil(Math.floor(end / this.#size));
    log.contradiction = absent;
    log.absences = this.#absences.filter((index) => this.endOf(index - from) <= end);
    for (let operation = 0; operation < log.size; operation++) {
      if (!this.#hasReturned(operation)) continue;
      const kind = operations.kind[from + operation] as number;
      if (this.endOf(operation) > end) this.#makeIndeterminate(operation, kind);
      else if (kind === Kind.contradiction && log.contradiction === absent) log.contradiction = from + operation;
    }
  }

  /** Counts the operations that were called at or before `position`. */
  #calledUntil(position: number): number {
    const { called } = this.#log;
    let [low, high] = [0, this.#size];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((called[middle] as number) <= position) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #makeIndeterminate(operation: number, kind: number): void {
    const { returned, observed, produced } = this.#log;
    this.#changed.push({
      operation,
      returned: returned[operation] as number,
      observed: observed[operation] as number,
      produced: produced[operation] as number,
    });
    returned[operation] = never;
    if (kind === Kind.mutator) return;
    const [seen, left] = this.#attemptOf(operation);
    observed[operation] = seen;
    produced[operation] = left;
  }

  /** For an operation that had no effect, returns the value that it expected and the value that it tried to write. */
  #attemptOf(operation: number): readonly [expected: number, written: number] {
    const { from, codeOf } = this.#slice;
    const { expected, attempted } = attemptOf(operationAt(this.#slice, from + operation));
    if (attempted === undefined) return [absent, absent];
    const seen = expected === undefined ? absent : this.#log.numberOf(codeOf(expected));
    return [seen, this.#log.numberOf(codeOf(attempted))];
  }

  #restore(): void {
    const log = this.#log;
    for (const { operation, returned, observed, produced } of this.#changed) {
      log.returned[operation] = returned;
      log.observed[operation] = observed;
      log.produced[operation] = produced;
    }
    this.#changed = [];
    log.size = this.#size;
    log.mergeDuplicates();
  }
}
