/**
 * Detects recording mistakes that make a store appear to invent values:
 * - A client returns a different type than it wrote, such as the string "4" for the number 4.
 * - The object was not initially empty.
 * - A write that got no response is recorded as failed.
 * - An add returns the previous count instead of the new count.
 *
 * Each mistake can be recognized from the unexplained value.
 */
import { initialOf } from '../data-types/key-value.ts';
import { elementsOf, strictEffectsOf, type KeyedValue } from '../data-types/effects.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import type { Counterexample } from '../verdict.ts';

/**
 * Adds a hint to the counterexample if a recording mistake would explain the violation. `initial` is the initial value
 * that the check assumed. `history` returns all operations on a key, and is called only if the offending operation saw
 * an unexplained value.
 */
export function withRecordingHint(
  found: Counterexample,
  initial: Value,
  history: (key: Value) => Iterable<Operation>,
): Counterexample {
  const offending = found.operations.find(({ id }) => id === found.impossible);
  if (offending !== undefined && returnsPreviousCount(offending)) {
    const hint = '; if an add returns the previous count, record the new count instead.';
    return { ...found, sentence: found.sentence.replace(/\.$/, hint) };
  }
  const suspect =
    offending &&
    strictEffectsOf(offending).reads.find((seen) => elementsOf(seen.value).length > 0 && !isInitial(seen, initial));
  if (suspect === undefined) return found;
  const before = found.operations.filter(({ called }) => called <= (offending?.returned ?? 0));
  if (isExplained(suspect, before)) return found;
  const scan = new SourceScan(suspect, offending as Operation);
  for (const operation of history(suspect.key)) scan.add(operation);
  const { lookalike, failed, isInitialValue: isFromTheBeginning } = scan;
  const value = offending?.f === 'dequeue' ? [suspect.value] : suspect.value;
  // A failed write of the value may be a coincidence, so it does not rule out the initial value. The aborted read of a
  // transaction has a unique value.
  if (failed !== undefined)
    return { ...found, failed, ...(isFromTheBeginning && offending?.f !== 'txn' && { initial: value }) };
  if (lookalike !== undefined) {
    const sentence = found.sentence.replace(
      /\.$/,
      `; the written value is the ${typeName(lookalike)} ${showValue(lookalike)}.`,
    );
    return { ...found, sentence };
  }
  if (!isFromTheBeginning) return found;
  return { ...found, initial: value };
}

/** Returns a value other than `initial` that a register seems to start with, judging by its first operations. */
export function findOtherInitial(operations: readonly Operation[], initial: Value): Value | undefined {
  const writes = new FirstWrites();
  for (const operation of operations)
    for (const written of strictEffectsOf(operation).attempts) writes.add(operation, written);
  const reads = operations.flatMap((one) =>
    strictEffectsOf(one).reads.filter((seen) => writes.isInitialRead(one, seen)),
  );
  const [first] = reads;
  return first === undefined || first.value === null || isInitial(first, initial) ? undefined : first.value;
}

/** Whether the assumed initial value equals the observed value, or is a list that contains all of its elements. */
const isInitial = ({ key, value }: KeyedValue, initial: Value): boolean =>
  sameValue(value, initial) ||
  sameValue(value, initialOf(initial)(key)) ||
  (isList(initial) && elementsOf(value).every((element) => initial.some((one) => sameValue(one, element))));

/**
 * Whether an add appears to have returned the count from before the add instead of the new count. If a counter starts
 * at 0 and only grows, the new count cannot be less than the amount that was just added.
 */
const returnsPreviousCount = ({ f, type, input, output }: Operation): boolean =>
  f === 'add' && type === 'ok' && isNumber(output) && output >= 0 && output < (isNumber(input) ? input : 1);

const isNumber = (value: Value): value is number | bigint => typeof value === 'number' || typeof value === 'bigint';

/** Scans the history of a key for possible sources of an unexplained value. */
class SourceScan {
  readonly #suspect: KeyedValue;
  readonly #offending: Operation;
  readonly #writes = new FirstWrites();
  /**
   * Whether an operation that completed before the offending operation saw a value other than the unexplained value.
   */
  #isContradicted = false;
  /** A written value that prints the same as the unexplained value but has a different type. */
  lookalike: Value | undefined;
  /** The id of a failed operation that tried to write the unexplained value, early enough to be its source. */
  failed: number | undefined;

  constructor(suspect: KeyedValue, offending: Operation) {
    this.#suspect = suspect;
    this.#offending = offending;
  }

  add(operation: Operation): void {
    const { called, returned, type } = operation;
    const { key, value } = this.#suspect;
    if (returned < this.#offending.called)
      this.#isContradicted ||= strictEffectsOf(operation).reads.some(
        (seen) => sameValue(seen.key, key) && !sameValue(seen.value, value),
      );
    for (const written of strictEffectsOf(operation).attempts) {
      if (!sameValue(written.key, key)) continue;
      if (type !== 'fail') this.#writes.add(operation, written);
      for (const element of elementsOf(value)) {
        if (type === 'fail' && called <= this.#offending.returned && sameValue(element, written.value))
          this.failed ??= operation.id;
        if (looksLike(element, written.value)) this.lookalike = written.value;
      }
    }
  }

  get isInitialValue(): boolean {
    return !this.#isContradicted && this.#writes.isInitialRead(this.#offending, this.#suspect);
  }
}

const isExplained = (suspect: KeyedValue, operations: readonly Operation[]): boolean =>
  operations.some(
    (operation) =>
      operation.type !== 'fail' &&
      strictEffectsOf(operation).attempts.some(({ value }) =>
        elementsOf(suspect.value).some((element) => sameValue(element, value)),
      ),
  );

const looksLike = (one: Value, other: Value): boolean =>
  typeof one !== 'object' && typeof other !== 'object' && typeof one !== typeof other && String(one) === String(other);

export const typeName = (value: Value): string =>
  typeof value === 'string' ? 'string' : typeof value === 'boolean' ? 'boolean' : 'number';

interface KeyWrites {
  /**
   * The position of the first write that may have changed the key. A read called before this position can still return
   * the initial value.
   */
  changed: number;
  /** For each value, the position at which the first attempt to write it was invoked. */
  readonly attempts: Map<ValueKey, number>;
}

/**
 * Tracks the first writes to each key, to decide whether a read must have returned the key's initial value. All hints
 * that suggest `--init` rely on this class.
 */
export class FirstWrites {
  readonly #keys = new Map<ValueKey, KeyWrites>();

  /**
   * Records a write by the operation. Operations may be added in any order. The same operation may be added while it is
   * pending and again after it has completed.
   */
  add({ f, type, called, returned }: Operation, written: KeyedValue): void {
    const key = valueKey(written.key);
    const value = valueKey(written.value);
    let writes = this.#keys.get(key);
    if (writes === undefined) this.#keys.set(key, (writes = { changed: Infinity, attempts: new Map() }));
    // An add counts as a change from the moment of its call, because a counter read may include a pending add. Any
    // other write counts only from its return, because until then a read can still return the initial value.
    if (type !== 'fail') writes.changed = Math.min(writes.changed, f === 'add' ? called : returned);
    writes.attempts.set(value, Math.min(writes.attempts.get(value) ?? Infinity, called));
  }

  /** Forgets the attempt of a pending operation that has since failed, if it was the first attempt to write the value. */
  retract({ called }: Operation, { key, value }: KeyedValue): void {
    const attempts = this.#keys.get(valueKey(key))?.attempts;
    if (attempts?.get(valueKey(value)) === called) attempts.delete(valueKey(value));
  }

  /** Whether the operation saw the value before any write could have produced or overwritten it. */
  isInitialRead({ f, called, returned }: Operation, { key, value }: KeyedValue): boolean {
    const writes = this.#keys.get(valueKey(key));
    if (writes === undefined) return true;
    // Be stricter for transactions, because a suggested `--init` would apply to every key: the value counts as initial
    // only if no operation writes it to this key, even after the read.
    const isUnwritten = [value, ...elementsOf(value)].every((one) => {
      const attempt = writes.attempts.get(valueKey(one));
      return attempt === undefined || (f !== 'txn' && returned < attempt);
    });
    return called < writes.changed && isUnwritten;
  }
}
