/**
 * Preprocesses a history for the search. Sorts the return events, groups the calls between them, and groups
 * indeterminate operations into classes. Also assigns each operation a slot: the bit that represents the operation in a
 * configuration's bit sets while it is pending. The work is incremental, because sorting a million operations takes too
 * long for one time slice.
 */
import type { Operation } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import type { DataType, Lookahead } from '../data-types/data-type.ts';
import type { Reached } from './resumable-search.ts';

/** The bits of `Plan.hints`. Each stands for the member of `DataType` with the same name. */
export const Hint = { readOnly: 1, total: 2, blind: 4 } as const;

export interface Plan {
  /**
   * The operations to order, by invocation. `fail` operations and read-only `info` operations are left out, because
   * they impose no constraint.
   */
  readonly operations: readonly Operation[];
  /** The data type's pruning hints, which it derives from the whole history. */
  readonly lookahead: Lookahead<unknown> | undefined;
  readonly hints: Uint8Array;
  readonly effects: Effects;
  /** The operation that returns at each event. */
  readonly returns: readonly number[];
  /** The return event of each operation. Operations that never return get a number beyond the last event. */
  readonly returnOf: Int32Array;
  /**
   * Groups the calls by return event. The operations in the range [`callsBefore[e]`, `callsBefore[e + 1]`) are called
   * between return events e - 1 and e.
   */
  readonly callsBefore: Int32Array;
  /** The slot of each operation that returns, and -1 for the others. */
  readonly slotOf: Int32Array;
  /** The number of slots. */
  readonly width: number;
  /** The equivalence class of each `info` operation. Operations with the same effect share a class. */
  readonly classOf: Int32Array;
  /** For each `info` operation, the number of earlier members of its class. */
  readonly rankOf: Int32Array;
  /** The members of each class, in invocation order. */
  readonly classes: readonly (readonly number[])[];
}

/** The progress of a search that has found a legal order for the first `events` return events. */
export const reachedAt = ({ returns, operations }: Plan, events: number): Reached => ({
  events,
  of: returns.length,
  next: operations[returns[events] ?? -1],
});

/**
 * Builds the plan, yielding the amount of work done after each step. It makes few passes and uses plain loops, because
 * the first call runs before the code is optimized, and one check may build plans for hundreds of small histories.
 */
export function* buildPlan(history: readonly Operation[], dataType: DataType<unknown>): Generator<number, Plan> {
  const bound = history.filter(
    (operation) => operation.type === 'ok' || (operation.type === 'info' && dataType.readOnly?.(operation) !== true),
  );
  yield history.length;
  const operations = (dataType.relevant?.(bound) ?? bound).toSorted((one, other) => one.called - other.called);
  const work = operations.length * 2;
  yield work;
  const lookahead = dataType.outlook?.(operations);
  yield work;
  const effects = new Effects(operations, dataType, lookahead);
  const { returns, ...classes } = classify(operations, effects);
  yield work;
  returns.sort((one, other) => (operations[one] as Operation).returned - (operations[other] as Operation).returned);
  yield work;
  const events = mergeCalls(operations, returns);
  yield work;
  return { operations, lookahead, hints: hintsOf(operations, dataType), effects, returns, ...classes, ...events };
}

/**
 * Numbers the effects of operations, on demand. Two operations have the same effect if they behave the same in every
 * state, or if no operation in the history can tell them apart.
 */
class Effects {
  readonly #keyOf: (operation: number) => ValueKey;
  /** The effect of each operation, or 0 until it is needed. */
  readonly #known: Int32Array;
  readonly #numbers = new Map<ValueKey, number>();
  /**
   * The representative that the search applies in place of each operation. Operations with the same `Lookahead.alike`
   * key share a representative, so that they lead to the same state.
   */
  readonly examples: readonly Operation[];

  constructor(operations: readonly Operation[], dataType: DataType<unknown>, lookahead?: Lookahead<unknown>) {
    const firsts = new Map<ValueKey | undefined, Operation>();
    const exampleOf = (operation: Operation): Operation => {
      const key = lookahead?.alike?.(operation);
      if (key !== undefined && !firsts.has(key)) firsts.set(key, operation);
      return firsts.get(key) ?? operation;
    };
    this.examples = lookahead?.alike === undefined ? operations : operations.map(exampleOf);
    this.#known = new Int32Array(operations.length);
    this.#keyOf = (index) => {
      const operation = operations[index] as Operation;
      return lookahead?.alike?.(operation) ?? dataType.effect?.(operation) ?? defaultEffectKey(operation);
    };
  }

  of(operation: number): number {
    if (this.#known[operation] === 0) {
      const key = this.#keyOf(operation);
      const effect = this.#numbers.get(key) ?? this.#numbers.size + 1;
      this.#numbers.set(key, effect);
      this.#known[operation] = effect;
    }
    return this.#known[operation] as number;
  }
}

const defaultEffectKey = ({ f, key, input, type, output }: Operation): string =>
  `${f} ${type} ${valueKey([key, input, output])}`;

function hintsOf(operations: readonly Operation[], dataType: DataType<unknown>): Uint8Array {
  const hints = new Uint8Array(operations.length);
  if (dataType.readOnly === undefined && dataType.total === undefined && dataType.blind === undefined) return hints;
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index] as Operation;
    if (dataType.readOnly?.(operation) === true) hints[index] = Hint.readOnly;
    else hints[index] = (dataType.total?.(operation) ? Hint.total : 0) | (dataType.blind?.(operation) ? Hint.blind : 0);
  }
  return hints;
}

/**
 * Lists the operations that return, and groups the others by effect. The members of a class are interchangeable once
 * they are invoked (rule R3).
 */
function classify(
  operations: readonly Operation[],
  effects: Effects,
): Pick<Plan, 'classOf' | 'rankOf' | 'classes'> & { readonly returns: number[] } {
  const classOf = new Int32Array(operations.length);
  const rankOf = new Int32Array(operations.length);
  const classes: number[][] = [];
  const returns: number[] = [];
  const open: number[] = [];
  operations.forEach(({ type }, index) => (type === 'ok' ? returns : open).push(index));
  for (const index of open) {
    // Derive the class index from the effect's number. Effects are numbered on demand, starting at 1. No effect has a
    // number before this loop, so the indexes have no gaps.
    const kind = effects.of(index) - 1;
    classOf[index] = kind;
    rankOf[index] = (classes[kind] ??= []).push(index) - 1;
  }
  return { returns, classOf, rankOf, classes };
}

/**
 * Merges the calls into the sequence of returns, and assigns the slots. A call and a return at the same position count
 * as concurrent, so the call is placed first.
 */
function mergeCalls(
  operations: readonly Operation[],
  returns: readonly number[],
): Pick<Plan, 'callsBefore' | 'returnOf' | 'slotOf' | 'width'> {
  const callsBefore = new Int32Array(returns.length + 2);
  const returnOf = new Int32Array(operations.length).fill(returns.length);
  const slotOf = new Int32Array(operations.length).fill(-1);
  const free: number[] = [];
  let width = 0;
  let call = 0;
  for (let event = 0; event < returns.length; event++) {
    const returning = returns[event] as number;
    const { returned } = operations[returning] as Operation;
    for (; call < operations.length && (operations[call] as Operation).called <= returned; call++) {
      if ((operations[call] as Operation).type === 'ok') slotOf[call] = free.pop() ?? width++;
    }
    callsBefore[event + 1] = call;
    returnOf[returning] = event;
    free.push(slotOf[returning] as number);
  }
  // Calls after the last return constrain nothing.
  callsBefore[returns.length + 1] = call;
  return { callsBefore, returnOf, slotOf, width };
}
