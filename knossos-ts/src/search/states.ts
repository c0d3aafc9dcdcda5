/**
 * Interns the states of a data type as small integers and caches its transitions, so that the search handles only
 * numbers.
 */
import type { Operation } from '../history/operation.ts';
import type { ValueKey } from '../history/value.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import type { Meter } from './configurations.ts';
import { Hint, type Plan } from './plan.ts';

/** If a function has more state changes per no-op than this, `isNoOp` tests only a sample of its operations. */
const changesPerNoOp = 16;
/** The entries of `#tested`. */
const undecided = 0;
const yes = 1;
const no = 2;

const { readOnly } = Hint;

/** A data type that is notified when a search treats two states as one, because they have the same `key`. */
export interface AuditedDataType extends DataType<unknown> {
  readonly onMerge?: ((kept: unknown, dropped: unknown) => void) | undefined;
}

export class States {
  readonly #dataType: AuditedDataType;
  readonly #plan: Plan;
  readonly #meter: Meter;
  readonly #states: unknown[] = [];
  /** The cost of inspecting each state. */
  readonly #sizes: number[] = [];
  readonly #numbers = new Map<ValueKey, number>();
  /** A direct-mapped cache of transitions. An entry consists of the state plus 1, the operation and the next state. */
  readonly #cache: Int32Array;
  readonly #shift: number;
  /** The cached results of `leftBy`, by operation. An entry is the state plus 1, so 0 means not yet computed. */
  #left: Int32Array | undefined;
  /**
   * Each function's remaining budget for no-op tests. A test that finds a state change costs 1, and a test that finds a
   * no-op adds to the budget. At 0, only a sample of the function's operations is tested.
   */
  readonly #tests = new Map<string, number>();
  /** For each operation, whether it is tested for being a no-op. */
  readonly #tested: Uint8Array;
  readonly initial: number;
  /** The memory use, estimated from the keys of the states. */
  bytes = 0;

  /**
   * With the plan's lookahead, states that cannot lead to a legal order are pruned, and equivalent states are merged.
   */
  constructor(dataType: AuditedDataType, plan: Plan, meter: Meter) {
    this.#dataType = dataType;
    this.#plan = plan;
    this.#meter = meter;
    this.#shift = Math.max(19, Math.clz32(plan.operations.length + 1) - 3);
    this.#cache = new Int32Array(3 << (32 - this.#shift));
    this.#tested = new Uint8Array(plan.operations.length);
    this.initial = this.#number(dataType.init);
  }

  /** Returns the state after the operation, or -1 if the operation is illegal in this state. */
  after(state: number, operation: number): number {
    const cache = this.#cache;
    const at = 3 * (Math.imul(Math.imul(state, 0x85ebca6b) + operation, 0x9e3779b1) >>> this.#shift);
    if (cache[at] !== state + 1 || cache[at + 1] !== operation) {
      cache[at + 2] = this.#step(state, operation);
      cache[at] = state + 1;
      cache[at + 1] = operation;
    }
    return cache[at + 2] as number;
  }

  #step(state: number, index: number): number {
    const before = this.#states[state];
    const operation = this.#plan.effects.examples[index] as Operation;
    this.#meter.work += this.#sizes[state] as number;
    const next = this.#plan.lookahead?.after?.(before, operation) ?? this.#dataType.step(before, operation);
    if (next instanceof Rejection) return -1;
    return this.#plan.hints[index] === readOnly || next === before ? state : this.#viableNumber(next);
  }

  /**
   * Whether the operation is legal in the state and leaves the state unchanged. The result is exact for operations with
   * the `readOnly` hint. For other operations, this may save a step by returning false without a test. That happens in
   * two cases:
   * - The operation has changed a state before.
   * - The operation's function usually changes the state.
   */
  isNoOp(state: number, operation: number): boolean {
    const tested = this.#tested;
    if (tested[operation] === no) return false;
    const { f } = this.#plan.operations[operation] as Operation;
    if (tested[operation] === undecided && this.#plan.hints[operation] !== readOnly) {
      // Keep testing a few operations, in case the function starts to produce no-ops later.
      tested[operation] = this.#tests.get(f) !== 0 || operation % changesPerNoOp === 0 ? yes : no;
      if (tested[operation] === no) return false;
    }
    const next = this.after(state, operation);
    if (next < 0 || tested[operation] === undecided) return next >= 0;
    const tests = this.#tests.get(f) ?? changesPerNoOp;
    this.#tests.set(f, next === state ? Math.min(tests + changesPerNoOp, 1_000) : Math.max(0, tests - 1));
    if (next !== state) tested[operation] = no;
    return next === state;
  }

  /** Whether the operation has been tested, and has never changed the state. */
  isProbablyReadOnly(operation: number): boolean {
    return this.#tested[operation] === yes;
  }

  /** Visits the cached transitions. `next` is -1 if the operation is illegal in the state. */
  forEachTransition(visit: (state: number, operation: number, next: number) => void): void {
    const cache = this.#cache;
    for (let at = 0; at < cache.length; at += 3) {
      if (cache[at] !== 0) visit((cache[at] as number) - 1, cache[at + 1] as number, cache[at + 2] as number);
    }
  }

  /** Whether all read-only operations are illegal in this state, and stay illegal until the next `blind` operation. */
  isUnread(state: number): boolean {
    return this.#plan.lookahead?.isUnread?.(this.#states[state]) === true;
  }

  /**
   * Returns the state after the mutator, regardless of the previous state. The data type must set `overwrites` and
   * define `leaves`. Otherwise, the result is undefined.
   */
  leftBy(mutator: number): number | undefined {
    if (this.#dataType.overwrites !== true || this.#dataType.leaves === undefined) return undefined;
    const { operations } = this.#plan;
    const left = (this.#left ??= new Int32Array(operations.length));
    left[mutator] ||= this.#number(this.#dataType.leaves(operations[mutator] as Operation)) + 1;
    return left[mutator] - 1;
  }

  #viableNumber(state: unknown): number {
    const key = this.#dataType.key(state);
    const known = this.#find(state, key);
    if (known !== undefined) return known;
    const { lookahead } = this.#plan;
    if (lookahead?.isViable?.(state) === false) return -1;
    const simplest = lookahead?.simplest?.(state) ?? state;
    return simplest === state ? this.#add(state, key) : this.#number(simplest);
  }

  #number(state: unknown): number {
    const key = this.#dataType.key(state);
    return this.#find(state, key) ?? this.#add(state, key);
  }

  #find(state: unknown, key: ValueKey): number | undefined {
    const known = this.#numbers.get(key);
    if (known !== undefined && this.#states[known] !== state) this.#dataType.onMerge?.(this.#states[known], state);
    return known;
  }

  #add(state: unknown, key: ValueKey): number {
    const length = typeof key === 'string' ? key.length : 0;
    this.#numbers.set(key, this.#states.length);
    this.#sizes.push(length >>> 2);
    this.bytes += 200 + length;
    return this.#states.push(state) - 1;
  }
}
