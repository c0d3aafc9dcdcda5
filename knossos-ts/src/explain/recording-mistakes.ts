/**
 * Three recording errors look like a store that invents values: a client that returns the string "4" where the number 4
 * was written, an object that was not empty initially, and a write without a response that is recorded as failed. All
 * three can be detected from the value that nobody wrote.
 */
import type { Operation, Value } from '../history/operation.ts';
import { initialOf } from '../data-types/key-value.ts';
import { isList, sameValue, showValue } from '../history/value.ts';
import { elementsOf, seenBy, writtenBy, type Touch } from '../data-types/touches.ts';
import type { Counterexample } from '../verdict.ts';
import { FirstWrites } from './first-writes.ts';

/**
 * `initial`: the initial value that the check assumed. `history`: all operations on a key; only read if the accused
 * operation saw a value that nobody wrote.
 */
export function withRecordingHint(
  found: Counterexample,
  initial: Value,
  history: (key: Value) => Iterable<Operation>,
): Counterexample {
  const accused = found.operations.find(({ id }) => id === found.impossible);
  if (accused !== undefined && returnsPreviousCount(accused)) {
    const hint = '; if an add returns the previous count, record the new count instead.';
    return { ...found, sentence: found.sentence.replace(/\.$/, hint) };
  }
  const suspect =
    accused && seenBy(accused).find((seen) => elementsOf(seen.value).length > 0 && !isInitial(seen, initial));
  if (suspect === undefined) return found;
  const before = found.operations.filter(({ called }) => called <= (accused?.returned ?? 0));
  if (isExplained(suspect, before)) return found;
  const inquiry = new Inquiry(suspect, accused as Operation);
  for (const operation of history(suspect.key)) inquiry.add(operation);
  const { twin, failed, isFromTheBeginning } = inquiry;
  if (failed !== undefined) return { ...found, failed };
  if (twin !== undefined) {
    const sentence = found.sentence.replace(/\.$/, `; the written value is the ${kindOf(twin)} ${showValue(twin)}.`);
    return { ...found, sentence };
  }
  if (!isFromTheBeginning) return found;
  return { ...found, initial: accused?.f === 'dequeue' ? [suspect.value] : suspect.value };
}

/** Whether the assumed initial value is the one that was seen, or a list with all its elements. */
const isInitial = ({ key, value }: Touch, initial: Value): boolean =>
  sameValue(value, initial) ||
  sameValue(value, initialOf(initial)(key)) ||
  (isList(initial) && elementsOf(value).every((element) => initial.some((one) => sameValue(one, element))));

/**
 * A counter that starts at 0 and only grows cannot be less than an amount that was already added. So this result is the
 * count before the add.
 */
const returnsPreviousCount = ({ f, type, input, output }: Operation): boolean =>
  f === 'add' && type === 'ok' && isNumber(output) && output >= 0 && output < (isNumber(input) ? input : 1);

const isNumber = (value: Value): value is number | bigint => typeof value === 'number' || typeof value === 'bigint';

class Inquiry {
  readonly #suspect: Touch;
  readonly #accused: Operation;
  readonly #writes = new FirstWrites();
  /** Whether an operation that completed before the accused one saw another value. */
  #isContradicted = false;
  /** A written value that looks like the suspicious one. */
  twin: Value | undefined;
  /** The id of an operation that tried to write the value in time, but is recorded as failed. */
  failed: number | undefined;

  constructor(suspect: Touch, accused: Operation) {
    this.#suspect = suspect;
    this.#accused = accused;
  }

  add(operation: Operation): void {
    const { called, returned, type } = operation;
    const { key, value } = this.#suspect;
    if (returned < this.#accused.called)
      this.#isContradicted ||= seenBy(operation).some(
        (seen) => sameValue(seen.key, key) && !sameValue(seen.value, value),
      );
    for (const written of writtenBy(operation)) {
      if (!sameValue(written.key, key)) continue;
      this.#writes.add(operation, written);
      for (const element of elementsOf(value)) {
        if (type === 'fail' && called <= this.#accused.returned && sameValue(element, written.value))
          this.failed ??= operation.id;
        if (looksLike(element, written.value)) this.twin = written.value;
      }
    }
  }

  get isFromTheBeginning(): boolean {
    return !this.#isContradicted && this.#writes.isInitialRead(this.#accused, this.#suspect);
  }
}

const isExplained = (suspect: Touch, operations: readonly Operation[]): boolean =>
  operations.some(
    (operation) =>
      operation.type !== 'fail' &&
      writtenBy(operation).some(({ value }) => elementsOf(suspect.value).some((element) => sameValue(element, value))),
  );

const looksLike = (one: Value, other: Value): boolean =>
  typeof one !== 'object' && typeof other !== 'object' && typeof one !== typeof other && String(one) === String(other);

const kindOf = (value: Value): string =>
  typeof value === 'string' ? 'string' : typeof value === 'boolean' ? 'boolean' : 'number';
