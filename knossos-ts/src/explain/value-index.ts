/**
 * Indexes the history of a key by value. For each value, it records the operations that may have written it and the
 * operations that observed it.
 */
import type { Operation, Value } from '../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../history/value.ts';
import { attemptedValue, observedValue, producedValue } from '../data-types/register-values.ts';

/** The operations that may have produced a value before a given operation returned. */
interface Writes {
  readonly writers: readonly Operation[];
  readonly isUnique: boolean;
  /** The history position by which all of `writers` had definitely taken effect; Infinity if unknown. */
  readonly settled: number;
}

export class ValueIndex {
  readonly #initial: Value;
  readonly #writers = new Map<ValueKey, Operation[]>();
  readonly #witnesses = new Map<ValueKey, Operation[]>();
  readonly #all: readonly Operation[];
  /** Caches `#writesBefore` by operation and value. Recomputing it for each query would take quadratic time. */
  readonly #writes = new Map<Operation, Map<ValueKey, Writes>>();

  /** Only the values of the operations in `about` are indexed and can be queried. */
  constructor(initial: Value, history: readonly Operation[], about: readonly Operation[] = history) {
    this.#initial = initial;
    this.#all = history;
    for (const operation of about) {
      for (const value of [attemptedValue(operation), observedValue(operation)]) {
        if (value === undefined) continue;
        this.#writers.set(valueKey(value), []);
        this.#witnesses.set(valueKey(value), []);
      }
    }
    for (const operation of history) {
      if (operation.type === 'fail') continue;
      add(this.#writers, producedValue(operation), operation);
      if (operation.type === 'ok') add(this.#witnesses, observedValue(operation), operation);
    }
  }

  isInitial(value: Value): boolean {
    return sameValue(value, this.#initial);
  }

  /** Returns the operations that wrote the value or may have written it. */
  writers(value: Value): readonly Operation[] {
    return this.#writers.get(valueKey(value)) ?? [];
  }

  /** Returns the operations that tried to write the value but failed or were refused. */
  failedAttempts(value: Value): readonly Operation[] {
    return this.#all.filter((operation) => {
      const attempted = attemptedValue(operation);
      if (attempted === undefined || !sameValue(attempted, value)) return false;
      return operation.type === 'fail' || producedValue(operation) === undefined;
    });
  }

  /** Whether the value has exactly one source: a single write, or the initial value. */
  isUnique(value: Value): boolean {
    return this.writers(value).length + Number(this.isInitial(value)) === 1;
  }

  /** Like `isUnique`, but considers only writes called before `end` returned. */
  isUniqueFor(value: Value, end: Operation): boolean {
    return this.#writesBefore(value, end).isUnique;
  }

  /** Whether `operation` definitely overwrote the value, and nothing restored it before `end` returned. */
  replaces(operation: Operation, value: Value, end: Operation): boolean {
    const made = producedValue(operation);
    if (made === undefined || sameValue(made, value)) return false;
    const { isUnique, settled } = this.#writesBefore(value, end);
    const source = observedValue(operation);
    if (source !== undefined && sameValue(source, value) && isUnique) return true;
    return operation.called > settled;
  }

  /** Whether observing `seen` proves that `value` was overwritten and not restored before `end` returned. */
  isNewer(seen: Value, value: Value, end: Operation): boolean {
    if (sameValue(seen, value) || this.isInitial(seen)) return false;
    const { writers } = this.#writesBefore(seen, end);
    return writers.length > 0 && writers.every((writer) => this.replaces(writer, value, end));
  }

  /**
   * Whether the value was certainly not written between the return of `since` and the return of `end`, except by `end`
   * itself.
   */
  isAtRest(value: Value, since: Operation, end: Operation): boolean {
    return this.#writesBefore(value, end).writers.every(
      (writer) => writer === end || writer.returned <= since.returned,
    );
  }

  #writesBefore(value: Value, end: Operation): Writes {
    const known = this.#writes.get(end) ?? new Map<ValueKey, Writes>();
    this.#writes.set(end, known);
    const key = valueKey(value);
    const writes = known.get(key) ?? this.#findWrites(value, end);
    known.set(key, writes);
    return writes;
  }

  #findWrites(value: Value, end: Operation): Writes {
    const writers = this.writers(value).filter(({ called }) => called <= end.returned);
    const isUnique = writers.length + Number(this.isInitial(value)) === 1;
    if (writers.length === 0) return { writers, isUnique, settled: this.isInitial(value) ? -Infinity : Infinity };
    // If a value was written only once, any observation of it proves that the write had taken effect.
    const over = isUnique ? (this.#witnesses.get(valueKey(value)) ?? []) : [];
    const last = latest(writers);
    return { writers, isUnique, settled: over.reduce((first, { returned }) => Math.min(first, returned), last) };
  }

  /** Whether another operation tried to change the value between the returns of `writer` and `end`. */
  hasAttemptBetween(writer: Operation, end: Operation): boolean {
    return this.#all.some((other) => {
      if (attemptedValue(other) === undefined || other === writer || other === end) return false;
      return other.called > writer.returned && other.called <= end.returned;
    });
  }

  /** Whether no other operation can have changed the value between the call of `writer` and the return of `end`. */
  lastsFrom(writer: Operation, end: Operation): boolean {
    return this.#all.every((other) => {
      if (other === writer || other.type === 'fail' || producedValue(other) === undefined) return true;
      return other.returned < writer.called || other.called > end.returned;
    });
  }
}

const latest = (operations: readonly Operation[]): number =>
  operations.reduce((last, { returned }) => Math.max(last, returned), -Infinity);

function add(lists: ReadonlyMap<ValueKey, Operation[]>, value: Value | undefined, operation: Operation): void {
  if (value !== undefined) lists.get(valueKey(value))?.push(operation);
}
