/**
 * The transitions between the configurations of a search. Each move reads `from` and writes `to`. Both are allocated
 * once, so moves do not allocate.
 *
 * A mutator is an operation that may change the state. It is total if it is legal in every state, and blind if its
 * outcome also does not depend on the previous state, as with a write (see `DataType`).
 *
 * Every move is a legal step, so any order that the search finds is legal. The pruning rules below never make it miss a
 * legal history: for every legal order, some configuration at each event can continue as that order does.
 *
 * - R1, eager reads. A read-only operation is linearized as soon as the state allows. This is safe because it changes
 *   no state, and moving it earlier within its interval respects real time.
 * - R2, lazy mutators. A mutator is linearized only when a return requires it, after any sequence of other pending
 *   mutators. Every legal order can be split into such sequences, each of which ends with a returning operation.
 * - R3, classes. Indeterminate operations never return, so those with the same effect are interchangeable once they are
 *   invoked. They form a class, and the search only counts how many members of each class it has used.
 * - R4, dominance. A configuration is dropped if another configuration allows all of its continuations (see
 *   configurations.ts).
 * - R5, no useless indeterminate operations. If mutators overwrite the state, an indeterminate operation is not used
 *   when no operation observes the state that it produces and the next mutator would be legal without it. It is still
 *   used if it freed other operations (R6).
 * - R6, hiding. A pending total operation may have taken effect directly before a blind operation, which then hid its
 *   effect. After a blind operation, all pending total operations are therefore free: they may still be linearized, but
 *   need not be. When a free operation returns, the search tries both linearizing and skipping it.
 * - R7, symmetry. Of two pending operations with the same effect, the first to return is linearized first. They can be
 *   swapped in any legal order, because each is pending at both positions.
 * - R8, unread states. An operation that leads to a state that no read can observe is delayed until it returns or a
 *   blind operation hides it. This is safe because the mutators around it are legal in every state.
 */
import type { DataType } from '../../data-types/data-type.ts';
import { busy, Configurations, hiding, noStep, type Candidate, type Meter } from './configurations.ts';
import type { Plan } from './plan.ts';
import type { States } from './states.ts';
import { Timeline } from './timeline.ts';
import type { UsedClasses } from './used-classes.ts';

export class Moves {
  readonly configurations: Configurations;
  readonly used: UsedClasses;
  readonly timeline: Timeline;
  readonly states: States;
  readonly meter: Meter = { work: 0 };
  readonly from: Candidate;
  readonly #to: Candidate;
  readonly #plan: Plan;
  readonly #overwrites: boolean;
  readonly #isWindow: boolean;

  /**
   * Set `isWindow` if the search starts in the middle of the history (see windows.ts). The search then does not know
   * which indeterminate operations were used earlier, so it lets each take effect any number of times. Such a search
   * can miss a violation, but reports no false positives.
   */
  constructor(dataType: DataType<unknown>, plan: Plan, states: States, used: UsedClasses, isWindow: boolean = false) {
    this.#plan = plan;
    this.#isWindow = isWindow;
    this.#overwrites = dataType.overwrites ?? false;
    this.states = states;
    this.used = used;
    this.timeline = new Timeline(plan);
    const { total } = this.timeline;
    // Determine which mutators can become free, that is, optional (rule R6). In a window, all of them can, because
    // every pending mutator starts out free. Otherwise only a blind operation can free a mutator.
    const freeable = isWindow ? total.map(() => -1) : plan.blind.includes(1) ? total : total.map(() => 0);
    this.configurations = new Configurations(plan.widths, freeable, used, this.meter);
    this.from = this.configurations.blank();
    this.#to = this.configurations.blank();
  }

  /**
   * Creates a start configuration with the given state, at an event in the middle of the history. Operations that were
   * already pending at the previous return may have been linearized earlier. Among these, mutators are therefore marked
   * as free (optional), and reads as already linearized.
   */
  startAt(event: number, state: number): number {
    const start = this.configurations.blank();
    start.state = state;
    const { timeline } = this;
    const fresh = new Set(timeline.callsAt(event));
    for (const operation of timeline.mutators.subarray(0, timeline.pending)) {
      if (!fresh.has(operation)) add(start.free, this.#plan.slotOf[operation] as number);
    }
    for (const operation of timeline.readers) {
      if (operation >= 0 && !fresh.has(operation)) add(start.seen, this.#plan.slotOf[operation] as number);
    }
    return this.configurations.add(start, levelOf(event));
  }

  /** Creates the initial configuration at the first event. */
  start(): number {
    const start = this.configurations.blank();
    start.state = this.states.initial;
    return this.configurations.add(start, levelOf(0));
  }

  load(configuration: number): void {
    this.configurations.load(configuration, this.from);
  }

  /**
   * Linearizes the newly called read-only operations that are legal in the current state. Call this right after the
   * configuration `from` has reached the event.
   */
  arrive(configuration: number, event: number): void {
    const { calls, callsBefore, readOnly, effectOf, slotOf } = this.#plan;
    const { from, states } = this;
    const end = callsBefore[event + 1] as number;
    let some = false;
    for (let call = callsBefore[event] as number; call < end; call++) {
      const operation = calls[call] as number;
      this.meter.work++;
      if (readOnly[operation] !== 1 || !states.allows(from.state, effectOf[operation] as number)) continue;
      add(from.seen, slotOf[operation] as number);
      some = true;
    }
    if (some) this.configurations.storeSeen(configuration, from.seen);
  }

  isDone(operation: number): boolean {
    return has(this.from.done, this.#plan.slotOf[operation] as number);
  }

  isFree(operation: number): boolean {
    return has(this.from.free, this.#plan.slotOf[operation] as number);
  }

  /** Whether the operation that returns at this event is already linearized. */
  hasReturned(event: number): boolean {
    const { returns, readOnly, slotOf } = this.#plan;
    const returning = returns[event] as number;
    return has(readOnly[returning] === 1 ? this.from.seen : this.from.done, slotOf[returning] as number);
  }

  /**
   * Builds `to` by linearizing a mutator. `via` is the index of the operation, or `-1 - c` for an indeterminate
   * operation of class c. Returns false if the move is illegal or pruned.
   *
   * A move is pruned if it would overwrite the effect of the previous operation before anything has depended on that
   * effect. There are two such cases: the previous operation is indeterminate and mutators overwrite the state (rule
   * R5), or the previous operation is total and this one is blind, so this move would have freed it anyway (rule R6).
   */
  tryMove(via: number): boolean {
    const { from, states, used } = this;
    const operation = via < 0 ? (this.#plan.classes[-1 - via]?.[0] as number) : via;
    const effect = this.#plan.effectOf[operation] as number;
    const isBlind = this.#plan.blind[effect] === 1;
    if (isBlind && from.idle !== busy) return false;
    if (from.idle >= 0 && this.#overwrites && from.via < 0 && states.allows(from.idle, effect)) return false;
    const state = states.after(from.state, effect);
    if (state < 0) return false;
    const to = this.#copy();
    to.state = state;
    to.via = via;
    if (via >= 0) {
      add(to.done, this.#plan.slotOf[via] as number);
      drop(to.free, this.#plan.slotOf[via] as number);
    } else if (!this.#isWindow) to.used = used.with(from.used, -1 - via);
    const frees = isBlind && this.#absorb();
    // Prune an indeterminate operation that neither changes the state nor frees other operations (rule R6), because it
    // can be left out.
    if (via < 0 && state === from.state && !frees) return false;
    const isNeeded = this.#linearizeReads();
    const isIdle = !isNeeded && (via < 0 || this.#plan.total[effect] === 1);
    to.idle = !isIdle ? busy : via < 0 && frees ? hiding : from.state;
    return true;
  }

  /** Whether no operation reads the state of `to` (see `Lookahead.isUnread`). */
  get isUnread(): boolean {
    return this.states.isUnread(this.#to.state);
  }

  /** Whether the read-only operation is linearized in `to`. */
  wasSeen(operation: number): boolean {
    return has(this.#to.seen, this.#plan.slotOf[operation] as number);
  }

  /** Stores the configuration `to` on the given level (see `levelOf`). Returns its number, or -1 if it is dominated. */
  keep(parent: number, level: number): number {
    this.#to.parent = parent;
    return this.configurations.add(this.#to, level);
  }

  /**
   * Moves `from` past the return event without linearizing anything. Returns the new configuration, or -1 if it is
   * dominated.
   */
  pass(parent: number, event: number, returning: number): number {
    this.#copy().via = noStep;
    return this.leave(parent, event, returning);
  }

  /** Moves `to` past the return event. Returns the new configuration, or -1 if it is dominated. */
  leave(parent: number, event: number, returning: number): number {
    const to = this.#to;
    const slot = this.#plan.slotOf[returning] as number;
    if (this.#plan.readOnly[returning] === 1) drop(to.seen, slot);
    else {
      drop(to.done, slot);
      drop(to.free, slot);
    }
    to.idle = busy;
    to.parent = parent;
    return this.configurations.add(to, levelOf(event + 1));
  }

  #copy(): Candidate {
    const { from } = this;
    const to = this.#to;
    to.state = from.state;
    to.used = from.used;
    for (let word = 0; word < to.done.length; word++) {
      to.done[word] = from.done[word] as number;
      to.free[word] = from.free[word] as number;
    }
    for (let word = 0; word < to.seen.length; word++) to.seen[word] = from.seen[word] as number;
    return to;
  }

  /**
   * Applies rule R6 after a blind operation. A pending operation that is legal in every state may have taken effect
   * directly before the blind operation, so it becomes free (optional). Returns true if any operation was freed.
   */
  #absorb(): boolean {
    const { total } = this.timeline;
    const { done, free } = this.#to;
    let some = false;
    for (let word = 0; word < total.length; word++) {
      const before = free[word] as number;
      const after = before | ((total[word] as number) & ~(done[word] as number));
      free[word] = after;
      some ||= after !== before;
    }
    return some;
  }

  /**
   * Rule R1: linearizes every pending read-only operation that is legal in the new state. Returns true if at least one
   * was linearized.
   */
  #linearizeReads(): boolean {
    const { states, meter } = this;
    const { readers } = this.timeline;
    const to = this.#to;
    meter.work += readers.length;
    let some = false;
    for (let slot = 0; slot < readers.length; slot++) {
      const operation = readers[slot] as number;
      if (operation < 0 || has(to.seen, slot)) continue;
      if (!states.allows(to.state, this.#plan.effectOf[operation] as number)) continue;
      add(to.seen, slot);
      some = true;
    }
    return some;
  }
}

/**
 * Returns the level of the configurations that arrive at an event. Only configurations with the same level are compared
 * for dominance.
 */
export const levelOf = (event: number): number => 2 * event;

const has = (set: Int32Array, slot: number): boolean => ((set[slot >>> 5] as number) & (1 << slot)) !== 0;

function add(set: Int32Array, slot: number): void {
  set[slot >>> 5] = (set[slot >>> 5] as number) | (1 << slot);
}

function drop(set: Int32Array, slot: number): void {
  set[slot >>> 5] = (set[slot >>> 5] as number) & ~(1 << slot);
}
