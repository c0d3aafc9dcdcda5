/**
 * Describes what an operation reads and writes, for all data types. Explanations and reports call `effectsOf` instead
 * of testing function names, so supporting a new function takes only a row in `meanings`. Operations need not have been
 * validated: an operation whose result cannot be interpreted counts as reading nothing and as not refused.
 */
import type { Operation, Value } from '../history/operation.ts';
import { parseCasResult, parseInsertResult, partsIn, tookEffect } from '../history/results.ts';
import { fieldOf, isList, valueKey } from '../history/value.ts';
import { type Micro, microsOf, partFunction } from './cells.ts';
import { attemptedValue, expectedValue } from './register-values.ts';

export interface KeyedValue {
  readonly key: Value;
  readonly value: Value;
}

/** The fields of an operation that determine its effects. */
export type Call = Pick<Operation, 'f' | 'key' | 'input' | 'type' | 'output'>;

/**
 * The kind of object that a function applies to. `collection` means a set or a list. A plain read has the target `any`.
 */
export type Target = 'register' | 'collection' | 'transaction' | 'other' | 'any';

/**
 * What an operation reads and writes. Each field is computed on demand, so accessing one field is cheap even if the
 * operation returned a long list.
 */
export interface Effects {
  readonly target: Target;
  /** Whether the call cannot change the state, whatever its outcome. */
  readonly readOnly: boolean;
  /** Whether the operation completed without effect because of the current state, like a cas that did not swap. */
  readonly refused: boolean;
  /** The keys, without duplicates. Only a transaction has more than one. */
  readonly keys: readonly Value[];
  /** The values that a successful operation observed: the result of a read, or the value that a cas found. */
  readonly reads: readonly KeyedValue[];
  /** Like `reads`, but each list is replaced by its elements, so that the elements can be matched with `writes`. */
  readonly elementsRead: readonly KeyedValue[];
  /** The values that the operation tries to write, whatever its outcome. A delete writes null. */
  readonly attempts: readonly KeyedValue[];
  /**
   * The values that the operation wrote or may have written. Equal to `attempts`, or empty if the operation failed or
   * was refused.
   */
  readonly writes: readonly KeyedValue[];
}

export const effectsOf = (call: Call): Effects => new LazyEffects(call, parseParts);

/**
 * Like `effectsOf`, but for a history that has not been checked yet. Accessing a field of the result throws if a
 * transaction is malformed.
 */
export const strictEffectsOf = (operation: Operation): Effects => new LazyEffects(operation, () => microsOf(operation));

/** How a successful operation ended. `found` is the value that it observed, if any. */
interface Result {
  readonly refused: boolean;
  readonly found?: Value | undefined;
}

interface Meaning {
  readonly target: Target;
  readonly readOnly?: true;
  readonly attempt?: (call: Call) => Value | undefined;
  readonly result?: (call: Call) => Result;
}

const returnsValue = ({ output }: Call): Result => ({ refused: false, found: output });
const addsInput = ({ input }: Call): Value => input;
const refusedIfFalse = ({ output }: Call): Result => ({ refused: output === false });

/**
 * Builds the meaning of a register function that tries to write. `accepted` returns whether the operation took effect,
 * or undefined if its result does not reveal that.
 */
const onRegister = (accepted: (call: Call) => Value | undefined): Meaning => ({
  target: 'register',
  attempt: attemptedValue,
  result(call) {
    const isAccepted = accepted(call);
    if (isAccepted === false) return { refused: true, found: fieldOf(call.output, 'current') };
    return { refused: false, found: isAccepted === true ? expectedValue(call) : undefined };
  },
});

const meanings: ReadonlyMap<string, Meaning> = new Map<string, Meaning>([
  ['read', { target: 'any', readOnly: true, result: returnsValue }],
  ['write', onRegister(({ output }) => fieldOf(output, 'written'))],
  ['delete', onRegister(({ output }) => fieldOf(output, 'deleted'))],
  ['cas', onRegister(({ output, input }) => parseCasResult(output, input)?.swapped)],
  ['insert', onRegister(({ output, input }) => parseInsertResult(output, input)?.inserted)],
  ['add', { target: 'collection', attempt: addsInput }],
  ['append', { target: 'collection', attempt: addsInput }],
  ['broadcast', { target: 'collection', attempt: addsInput }],
  ['elements', { target: 'collection', readOnly: true, result: returnsValue }],
  ['count', { target: 'other', readOnly: true }],
  ['enqueue', { target: 'other', attempt: addsInput }],
  ['dequeue', { target: 'other', result: returnsValue }],
  ['drain', { target: 'other', result: returnsValue }],
  ['send', { target: 'other', attempt: addsInput }],
  ['poll', { target: 'other', readOnly: true }],
  ['acquire', { target: 'other', result: refusedIfFalse }],
  ['release', { target: 'other', result: refusedIfFalse }],
  ['readRevision', { target: 'other', readOnly: true }],
  ['watchKeys', { target: 'other', readOnly: true }],
  ['listDone', { target: 'other', readOnly: true }],
  ['readInvariant', { target: 'other', readOnly: true }],
  ['txn', { target: 'transaction', result: ({ output }) => ({ refused: tookEffect(output, 'committed') === false }) }],
]);

const unknownMeaning: Meaning = { target: 'other' };

/** A micro-operation of a transaction. The function `c` compares the version of a key with `value`. */
export interface Part extends Omit<Micro, 'f'> {
  readonly f: Micro['f'] | 'c';
  /** The version that a read returned with its value. */
  readonly version?: Value;
}

class LazyEffects implements Effects {
  readonly #call: Call;
  readonly #meaning: Meaning;
  readonly #partsOf: (call: Call) => readonly Part[];

  constructor(call: Call, partsOf: (call: Call) => readonly Part[]) {
    this.#call = call;
    this.#meaning = meanings.get(call.f) ?? unknownMeaning;
    this.#partsOf = partsOf;
  }

  get target(): Target {
    return this.#meaning.target;
  }

  get readOnly(): boolean {
    return this.target === 'transaction' ? this.attempts.length === 0 : this.#meaning.readOnly === true;
  }

  get refused(): boolean {
    return this.#result()?.refused === true;
  }

  get keys(): readonly Value[] {
    if (this.target !== 'transaction') return [this.#call.key];
    return [...new Map(this.#partsOf(this.#call).map(({ key }) => [valueKey(key), key])).values()];
  }

  get reads(): readonly KeyedValue[] {
    if (this.target !== 'transaction') return this.#onKey(this.#result()?.found);
    return this.#call.type === 'ok' ? this.#ofParts((f) => f === 'r') : [];
  }

  get elementsRead(): readonly KeyedValue[] {
    return this.reads.flatMap((read) =>
      isList(read.value) ? read.value.map((value) => ({ key: read.key, value })) : [read],
    );
  }

  get attempts(): readonly KeyedValue[] {
    if (this.target !== 'transaction') return this.#onKey(this.#meaning.attempt?.(this.#call));
    return this.#ofParts((f) => f === 'w' || f === 'append');
  }

  get writes(): readonly KeyedValue[] {
    return this.#call.type === 'fail' || this.refused ? [] : this.attempts;
  }

  #result(): Result | undefined {
    return this.#call.type === 'ok' ? this.#meaning.result?.(this.#call) : undefined;
  }

  #onKey(value: Value | undefined): readonly KeyedValue[] {
    return value === undefined ? [] : [{ key: this.#call.key, value }];
  }

  #ofParts(isWanted: (f: Part['f']) => boolean): readonly KeyedValue[] {
    const found: KeyedValue[] = [];
    for (const { f, key, value } of this.#partsOf(this.#call))
      if (value !== undefined && isWanted(f)) found.push({ key, value });
    return found;
  }
}

/** Returns the parts of a transaction, with the results of its reads if it has any. Skips malformed parts. */
export function parseParts({ input, output }: Pick<Call, 'input' | 'output'>): readonly Part[] {
  const reported = partsIn(output);
  const parts: Part[] = [];
  for (const part of reported ?? (isList(input) ? input : [])) {
    const [name = null, key = null, value = null] = isList(part) ? part : [];
    const f = name === 'c' ? name : partFunction(name);
    if (f === undefined) continue;
    const held = fieldOf(value, 'value');
    const version = fieldOf(value, 'version');
    if (f !== 'r') parts.push({ f, key, value });
    else if (reported === undefined) parts.push({ f, key, value: undefined });
    else parts.push(held === undefined || version === undefined ? { f, key, value } : { f, key, value: held, version });
  }
  return parts;
}

/**
 * Returns the individual values in a read's result: the elements of a list, nothing for null, and otherwise the value
 * itself.
 */
export const elementsOf = (value: Value): readonly Value[] => (isList(value) ? value : value === null ? [] : [value]);
