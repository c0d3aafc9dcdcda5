/**
 * Preprocesses a history for the search. Sorts the return events, groups the calls between them, and groups
 * indeterminate operations into classes. Also assigns each operation a slot: the bit that represents the operation in a
 * configuration's bit sets while it is pending. The work is incremental, because sorting a million operations takes too
 * long for one time slice.
 */
import type { Operation } from '../../history/operation.ts';
import { valueKey } from '../../history/value.ts';
import type { DataType, Lookahead } from '../../data-types/data-type.ts';

export interface Plan {
  /**
   * The operations to order. `fail` operations and read-only `info` operations are left out, because they impose no
   * constraint.
   */
  readonly operations: readonly Operation[];
  /** The data type's pruning hints, which it derives from the whole history. */
  readonly lookahead: Lookahead<unknown> | undefined;
  readonly readOnly: Uint8Array;
  /**
   * For each operation, the id of its effect. Two operations have the same effect if they behave the same in every
   * state, or if no operation in the history can tell them apart.
   */
  readonly effectOf: Int32Array;
  /** A representative operation for each effect. */
  readonly effects: readonly Operation[];
  /** For each effect, 1 if it is legal in every state (see `DataType.total`). */
  readonly total: Uint8Array;
  /** For each effect, 1 if its outcome does not depend on the previous state (see `DataType.blind`). */
  readonly blind: Uint8Array;
  /** The operations in invocation order. */
  readonly calls: Int32Array;
  /** The operation that returns at each event. */
  readonly returns: Int32Array;
  /** The return event of each operation. Operations that never return get a number beyond the last event. */
  readonly returnOf: Int32Array;
  /**
   * Offsets into `calls`. The calls between return events e - 1 and e have the indices from `callsBefore[e]` up to, but
   * excluding, `callsBefore[e + 1]`.
   */
  readonly callsBefore: Int32Array;
  /**
   * For each operation that returns, its slot (its bit in a configuration's bit sets). Read-only operations and
   * mutators are numbered separately.
   */
  readonly slotOf: Int32Array;
  /** The number of slots for read-only operations, and for mutators. */
  readonly widths: { readonly readers: number; readonly mutators: number };
  /** The class of each `info` operation, with one class per effect. Other operations have -1. */
  readonly classOf: Int32Array;
  /** The members of each class, in invocation order. */
  readonly classes: readonly (readonly number[])[];
}

/**
 * Builds the plan, yielding the amount of work done after each step. It uses plain loops to keep the overhead low,
 * because one check may build plans for hundreds of small histories.
 */
export function* buildPlan(history: readonly Operation[], dataType: DataType<unknown>): Generator<number, Plan> {
  const isReadOnly = (operation: Operation): boolean => dataType.readOnly?.(operation) ?? false;
  const bound = history.filter(
    (operation) => operation.type !== 'fail' && !(operation.type === 'info' && isReadOnly(operation)),
  );
  yield history.length;
  const operations = dataType.relevant?.(bound) ?? bound;
  const size = operations.length;
  const work = size * 2;
  yield history.length;
  const readOnly = new Uint8Array(size);
  const called = new Float64Array(size);
  const returned = new Float64Array(size);
  const [calls, ends] = [new Int32Array(size), new Int32Array(size)];
  let ok = 0;
  for (let index = 0; index < size; index++) {
    const operation = operations[index] as Operation;
    readOnly[index] = Number(isReadOnly(operation));
    called[index] = operation.called;
    returned[index] = operation.returned;
    calls[index] = index;
    if (operation.type === 'ok') ends[ok++] = index;
  }
  yield work;
  sort(calls, called);
  yield work;
  const returns = ends.subarray(0, ok);
  sort(returns, returned);
  yield work;
  const lookahead = dataType.outlook?.(operations);
  yield work;
  const { effectOf, effects } = effectsOf(operations, dataType, lookahead);
  yield work;
  const { classOf, classes } = classify(operations, calls, effectOf);
  const callsBefore = mergeCalls(calls, called, returns, returned);
  yield work;
  const { slotOf, widths } = assignSlots(returns, calls, callsBefore, classOf, readOnly);
  const returnOf = new Int32Array(size).fill(ok);
  for (let event = 0; event < ok; event++) returnOf[returns[event] as number] = event;
  const total = new Uint8Array(effects.length);
  const blind = new Uint8Array(effects.length);
  for (let effect = 0; effect < effects.length; effect++) {
    total[effect] = Number(dataType.total?.(effects[effect] as Operation) ?? false);
    blind[effect] = Number(dataType.blind?.(effects[effect] as Operation) ?? false);
  }
  return {
    operations,
    lookahead,
    readOnly,
    effectOf,
    effects,
    total,
    blind,
    calls,
    returns,
    returnOf,
    callsBefore,
    slotOf,
    widths,
    classOf,
    classes,
  };
}

function effectsOf(
  operations: readonly Operation[],
  dataType: DataType<unknown>,
  lookahead: Lookahead<unknown> | undefined,
): { readonly effectOf: Int32Array; readonly effects: Operation[] } {
  const effectOf = new Int32Array(operations.length);
  const effects: Operation[] = [];
  const numbers = new Map<string | number, number>();
  for (let index = 0; index < operations.length; index++) {
    const operation = operations[index] as Operation;
    const name = lookahead?.alike?.(operation) ?? dataType.effect?.(operation) ?? defaultEffectKey(operation);
    let effect = numbers.get(name);
    if (effect === undefined) {
      effect = effects.push(operation) - 1;
      numbers.set(name, effect);
    }
    effectOf[index] = effect;
  }
  return { effectOf, effects };
}

const defaultEffectKey = ({ f, key, input, type, output }: Operation): string =>
  `${f} ${type} ${valueKey([key, input])} ${valueKey(output)}`;

/** Stable sort by position. A history is usually sorted by invocation already. */
function sort(indices: Int32Array, position: Float64Array): void {
  const at = (index: number): number => position[index] as number;
  let next = 1;
  while (next < indices.length && at(indices[next - 1] as number) <= at(indices[next] as number)) next++;
  if (next < indices.length) indices.sort((one, other) => at(one) - at(other));
}

/** Groups `info` operations by effect. The members of a class are interchangeable once they are invoked (rule R3). */
function classify(
  operations: readonly Operation[],
  calls: Int32Array,
  effectOf: Int32Array,
): Pick<Plan, 'classOf' | 'classes'> {
  const classOf = new Int32Array(operations.length).fill(-1);
  const classes: number[][] = [];
  const numbers = new Map<number, number>();
  for (let call = 0; call < calls.length; call++) {
    const index = calls[call] as number;
    if ((operations[index] as Operation).type !== 'info') continue;
    const effect = effectOf[index] as number;
    let kind = numbers.get(effect);
    if (kind === undefined) {
      kind = classes.push([]) - 1;
      numbers.set(effect, kind);
    }
    classOf[index] = kind;
    (classes[kind] as number[]).push(index);
  }
  return { classOf, classes };
}

/**
 * Merges the calls into the sequence of returns. A call and a return at the same position count as concurrent, so the
 * call is placed first.
 */
function mergeCalls(
  calls: Int32Array,
  called: Float64Array,
  returns: Int32Array,
  returned: Float64Array,
): Plan['callsBefore'] {
  const before = new Int32Array(returns.length + 2);
  let call = 0;
  for (let event = 0; event < returns.length; event++) {
    const end = returned[returns[event] as number] as number;
    while (call < calls.length && (called[calls[call] as number] as number) <= end) call++;
    before[event + 1] = call;
  }
  // Calls after the last return constrain nothing.
  before[returns.length + 1] = call;
  return before;
}

function assignSlots(
  returns: Int32Array,
  calls: Int32Array,
  callsBefore: Int32Array,
  classOf: Int32Array,
  readOnly: Uint8Array,
): Pick<Plan, 'slotOf' | 'widths'> {
  const slotOf = new Int32Array(calls.length).fill(-1);
  const free: readonly [number[], number[]] = [[], []];
  const widths: [number, number] = [0, 0];
  for (let event = 0; event < returns.length; event++) {
    const end = callsBefore[event + 1] as number;
    for (let call = callsBefore[event] as number; call < end; call++) {
      const operation = calls[call] as number;
      if (classOf[operation] !== -1) continue;
      const side = readOnly[operation] as 0 | 1;
      slotOf[operation] = free[side].pop() ?? widths[side]++;
    }
    const returning = returns[event] as number;
    free[readOnly[returning] as 0 | 1].push(slotOf[returning] as number);
  }
  return { slotOf, widths: { mutators: widths[0], readers: widths[1] } };
}
