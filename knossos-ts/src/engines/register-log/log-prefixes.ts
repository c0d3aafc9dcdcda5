/**
 * Restricts a log to a prefix of its history. An operation that returns after the end of the prefix becomes
 * indeterminate. The log is modified in place and restored, which is cheap because few operations are pending at any
 * time.
 */
import { noValue } from '../../intake/value-codes.ts';
import { Kind } from './register-columns.ts';
import { absent, never, type Absence, type RegisterLog } from './register-log.ts';
import { attemptOf, operationAt, type RegisterSlice } from './register-slice.ts';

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
  readonly #absences: readonly Absence[];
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
   * Returns the `end` of the prefix that stops at the return of `operation`. An `end` encodes a return position, with
   * the operation's number to break ties, so longer prefixes have larger ends.
   */
  endOf(operation: number): number {
    const { operations, from } = this.#slice;
    return (operations.returned[from + operation] as number) * this.#size + operation;
  }

  /**
   * Returns the end of a prefix that certainly contains the violation by `offender`. The proof may rely on the fact
   * that a concurrent operation had no effect. This is known only when that operation returns, so the prefix extends to
   * the returns of all such operations.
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
    log.absences = this.#absences.filter(({ operation }) => this.endOf(operation) <= end);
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
    let low = 0;
    let high = this.#size;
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
