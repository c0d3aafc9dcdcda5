/**
 * Interns the states of a data type as small integers and memoizes its transitions. The data type is consulted once per
 * state and effect, and the search handles only numbers.
 */
import type { Operation } from '../../history/operation.ts';
import type { ValueKey } from '../../history/value.ts';
import { Rejection, type DataType, type Lookahead } from '../../data-types/data-type.ts';
import type { Meter } from './configurations.ts';
import { PairMap } from './pair-map.ts';

export class States {
  readonly #dataType: DataType<unknown>;
  /** A representative operation for each effect. */
  readonly #examples: readonly Operation[];
  readonly #lookahead: Lookahead<unknown> | undefined;
  /** Counts the work of calls to the data type. The caller sets this field. */
  meter: Meter = { work: 0 };
  readonly #states: unknown[] = [];
  /** The cost of inspecting each state. */
  readonly #sizes: number[] = [];
  readonly #numbers = new Map<ValueKey, number>();
  readonly #after = new PairMap();
  /**
   * The state that each effect produces, for data types whose mutators overwrite the state. -1 until it is computed.
   */
  readonly #left: Int32Array;
  readonly initial: number;

  /**
   * `examples` holds a representative operation for each effect. If `lookahead` is given, states that cannot lead to a
   * legal order are pruned, and equivalent states are merged.
   */
  constructor(dataType: DataType<unknown>, examples: readonly Operation[], lookahead?: Lookahead<unknown>) {
    this.#lookahead = lookahead;
    this.#dataType = dataType;
    this.#examples = examples;
    this.#left = new Int32Array(examples.length).fill(-1);
    this.initial = this.#number(dataType.init);
  }

  /** The memory use, estimated from the number of states and cached transitions. */
  get bytes(): number {
    return this.#states.length * 200 + this.#after.bytes;
  }

  /** Returns the state after the effect, or -1 if the effect is illegal in this state. */
  after(state: number, effect: number): number {
    const known = this.#after.get(state, effect);
    if (known !== undefined) return known;
    // Charge more work for larger states.
    this.meter.work += this.#sizes[state] as number;
    const before = this.#states[state];
    const operation = this.#examples[effect] as Operation;
    const next = this.#lookahead?.after?.(before, operation) ?? this.#dataType.step(before, operation);
    const number = next instanceof Rejection ? -1 : this.#viableNumber(next);
    this.#after.set(state, effect, number);
    return number;
  }

  /** Visits the transitions that have been computed. `next` is -1 if the effect is illegal in the state. */
  forEachTransition(visit: (state: number, effect: number, next: number) => void): void {
    this.#after.forEach(visit);
  }

  allows(state: number, effect: number): boolean {
    return this.after(state, effect) >= 0;
  }

  /** Whether no operation can read this state, or any later state until the next blind operation. */
  isUnread(state: number): boolean {
    return this.#lookahead?.isUnread?.(this.#states[state]) === true;
  }

  /** Whether `effect` is legal directly after `mutator`. Returns true if the state after `mutator` is unknown. */
  canFollow(mutator: number, effect: number): boolean {
    const left = this.leftBy(mutator);
    return left === undefined || this.allows(left, effect);
  }

  /**
   * Returns the state that the mutator produces from any previous state. Returns undefined unless the data type's
   * mutators overwrite the state and it defines `leaves`.
   */
  leftBy(mutator: number): number | undefined {
    if (this.#dataType.overwrites !== true || this.#dataType.leaves === undefined) return undefined;
    const known = this.#left[mutator] as number;
    if (known >= 0) return known;
    const left = this.#number(this.#dataType.leaves(this.#examples[mutator] as Operation));
    this.#left[mutator] = left;
    return left;
  }

  #viableNumber(state: unknown): number {
    const key = this.#dataType.key(state);
    const known = this.#numbers.get(key);
    if (known !== undefined) return known;
    if (this.#lookahead?.isViable?.(state) === false) return -1;
    const simplest = this.#lookahead?.simplest?.(state) ?? state;
    return simplest === state ? this.#add(state, key) : this.#number(simplest);
  }

  #number(state: unknown): number {
    const key = this.#dataType.key(state);
    return this.#numbers.get(key) ?? this.#add(state, key);
  }

  #add(state: unknown, key: ValueKey): number {
    this.#numbers.set(key, this.#states.length);
    this.#sizes.push(typeof key === 'string' ? key.length >>> 2 : 0);
    return this.#states.push(state) - 1;
  }
}
