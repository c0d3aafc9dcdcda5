/**
 * The transitions between the configurations of a search. A move linearizes one operation, and then passes all return
 * events whose operations are linearized. Moves do not allocate.
 *
 * A mutator is an operation that may change the state. It is total if it is legal in every state, and blind if its
 * outcome also does not depend on the previous state, as with a write (see `DataType`).
 *
 * Every move is a legal step, so any order that the search finds is legal. The pruning rules below never make it miss a
 * legal history: for every legal order, some configuration at each event can continue as that order does.
 *
 * - R1, eager no-ops. A pending operation that is legal in the current state and leaves it unchanged can be placed here
 *   without affecting any other. It becomes free: it may still be linearized later, but need not be. When a free
 *   operation returns, the search tries both skipping and linearizing it, unless it is known to be read-only.
 * - R2, lazy mutators. A mutator is linearized only when a return requires it, after any sequence of other pending
 *   mutators. Every legal order can be split into such sequences, each of which ends with a returning operation.
 * - R3, classes. Indeterminate operations never return, so those with the same effect are interchangeable once they are
 *   invoked. They form a class, and the search only counts how many members of each class it has used.
 * - R4, dominance. A configuration is dropped if another configuration allows all of its continuations (see
 *   configurations.ts).
 * - R5, no useless indeterminate operations. If mutators overwrite the state, an indeterminate operation is not used
 *   when no operation observes the state that it produces and the next mutator would produce the same state without it.
 *   It is still used if it freed other operations (R6).
 * - R6, hiding. A pending total operation may have taken effect directly before a blind operation, which then hid its
 *   effect. After a blind operation, all pending total operations are therefore free.
 * - R7, symmetry. Of two pending operations with the same effect, the first to return is linearized first. They can be
 *   swapped in any legal order, because each is pending at both positions.
 * - R8, unread states. An operation that leads to a state that no read can observe is delayed until it returns or a
 *   blind operation hides it. This is safe because the mutators around it are legal in every state.
 */
import type { DataType } from '../data-types/data-type.ts';
import { busy, Configurations, exhausted, Field, hiding, skip, type Meter } from './configurations.ts';
import { Hint, type Plan } from './plan.ts';
import { States } from './states.ts';
import { Timeline } from './timeline.ts';
import { UsedClasses } from './used-classes.ts';

/** The data that all searches of one plan share. */
export interface Shared {
  readonly plan: Plan;
  readonly overwrites: boolean;
  readonly meter: Meter;
  readonly states: States;
  readonly timeline: Timeline;
  readonly used: UsedClasses;
}

export function sharedFor(dataType: DataType<unknown>, plan: Plan): Shared {
  const meter = { work: 0 };
  const states = new States(dataType, plan, meter);
  const timeline = new Timeline(plan, meter);
  const used = new UsedClasses(plan.classes.length);
  return { plan, overwrites: dataType.overwrites ?? false, meter, states, timeline, used };
}

/**
 * Move penalties, in multiples of the concurrency. `read` applies to a move that only linearizes a probable read,
 * `indeterminate` to an indeterminate operation, and `age` to each doubling of that operation's age.
 */
const penalties = { read: 4, indeterminate: 0.5, age: 0.5 };

// Copy the offsets to local constants, which V8 can inline. It does not inline the properties of an imported object.
const { event: eventAt, state: stateAt, used: usedAt, idle: idleAt, parent: parentAt, via: viaAt } = Field;
const { move: moveAt, penalty: penaltyAt, done: doneAt } = Field;
const { readOnly, total, blind } = Hint;

export class Moves {
  readonly shared: Shared;
  readonly configurations: Configurations;
  /** The first configuration that reached the latest event so far. */
  furthest = 0;
  furthestEvent = -1;
  readonly #plan: Plan;
  readonly #isWindow: boolean;
  /** The offset of `free` in a record. */
  readonly #freeAt: number;

  /**
   * Set `isWindow` if the search starts in the middle of the history (see windows.ts). The search then does not know
   * which indeterminate operations were used earlier, so it lets each take effect any number of times. Such a search
   * can miss a violation, but reports no false positives.
   */
  constructor(shared: Shared, isWindow: boolean) {
    const { plan, timeline, used, meter } = shared;
    this.shared = shared;
    this.#plan = plan;
    this.#isWindow = isWindow;
    // In a window, every pending operation starts out free. Otherwise only a blind operation can free a mutator.
    const hides = !isWindow && plan.hints.includes(total | blind);
    const freeable = hides ? timeline.total : timeline.total.map(() => (isWindow ? -1 : 0));
    this.configurations = new Configurations(freeable, used, meter, isWindow ? 64 : 2 * plan.returns.length + 1);
    this.#freeAt = doneAt + this.configurations.words;
  }

  /**
   * Adds a start configuration with the given state. Operations that were pending at the previous return may already
   * have been linearized, so they are marked as `free`: linearizing them is optional.
   */
  startAt(event: number, state: number): void {
    const { timeline } = this.shared;
    const { callsBefore, slotOf } = this.#plan;
    const { cells, candidate: to, stride } = this.configurations;
    cells.fill(0, to, to + stride);
    cells[to + eventAt] = event;
    cells[to + stateAt] = state;
    cells[to + idleAt] = busy;
    timeline.seek(event);
    for (let one = timeline.next[timeline.end] as number; one !== timeline.middle; one = timeline.next[one] as number) {
      if (one < (callsBefore[event] as number)) toggle(cells, to + this.#freeAt, slotOf[one] as number);
    }
    this.#freeNoOps();
    this.#store(false);
  }

  /**
   * Returns the move to try first, which normally linearizes the next operation to return. If that operation is free
   * (it need not be linearized), the first move is `skip` instead.
   */
  first(from: number): number {
    const returning = this.#returning(from);
    return this.#isFree(from, returning) ? skip : returning;
  }

  /** Returns the move to try after `via`, or `exhausted`. The order is that of the timeline. */
  after(from: number, via: number): number {
    const returning = this.#returning(from);
    if (via === skip) return returning;
    this.shared.timeline.seek(this.configurations.cells[from + eventAt] as number);
    if (via === returning && this.shared.overwrites && !this.#canEnable(from, returning)) return exhausted;
    return this.#availableAfter(from, via);
  }

  #availableAfter(from: number, via: number): number {
    const { next, end, middle } = this.shared.timeline;
    for (let one = next[via] as number; one !== end; one = next[one] as number) {
      this.shared.meter.work++;
      if (one !== middle && this.isAvailable(from, one)) return one;
    }
    return exhausted;
  }

  /** Whether the operation is a mutator that can still be linearized. It must be in the timeline. */
  isAvailable(from: number, operation: number): boolean {
    const plan = this.#plan;
    const { cells } = this.configurations;
    const slot = plan.slotOf[operation] as number;
    if (slot >= 0) return plan.hints[operation] !== readOnly && !has(cells, from + doneAt, slot);
    const times = this.shared.used.times(cells[from + usedAt] as number, plan.classOf[operation] as number);
    return times <= (plan.rankOf[operation] as number);
  }

  /**
   * Returns the penalty of a move: roughly how many return events the search backtracks before it tries the move. Two
   * kinds of move are penalized, because they rarely help:
   * - The move linearizes an indeterminate operation. Older operations cost more.
   * - The move is not `skip`, although the next operation to return can be skipped and is probably read-only.
   */
  penaltyOf(from: number, via: number): number {
    if (via === skip) return 0;
    const { slotOf, callsBefore, width, lookahead } = this.#plan;
    const returning = this.#returning(from);
    const span = width + 4;
    const penalty =
      this.#isFree(from, returning) && this.shared.states.isProbablyReadOnly(returning) ? penalties.read * span : 0;
    if (slotOf[via] !== -1) return penalty;
    // Add no further penalty for repeating the previous move, because it may take many indeterminate dequeues in a
    // row to empty a queue. Data types without lookahead, such as counters, get no such discount: it slows them down.
    if (lookahead !== undefined && this.configurations.get(from, viaAt) === via) return penalty;
    const age = (callsBefore[this.configurations.get(from, eventAt) + 1] as number) - via;
    return penalty + Math.floor(span * (penalties.indeterminate + penalties.age * (32 - Math.clz32(age / span))));
  }

  /**
   * Applies the move `via` to the configuration `from`. The move is an available operation, or `skip` if the next
   * operation to return need not be linearized. Returns:
   * - the new configuration;
   * - `-c`, if an existing configuration `c` dominates the new one;
   * - 0, if the move is illegal or pruned.
   */
  make(from: number, via: number): number {
    const { configurations } = this;
    const { cells, candidate: to, stride } = configurations;
    const { meter, states } = this.shared;
    meter.work++;
    const before = cells[from + stateAt] as number;
    const state = via === skip ? before : this.#isUseless(from, via) ? -1 : states.after(before, via);
    if (state < 0) return 0;
    for (let field = 0; field < stride; field++) cells[to + field] = cells[from + field] as number;
    cells[to + stateAt] = state;
    cells[to + parentAt] = from;
    cells[to + viaAt] = via;
    const returning = this.#returning(from);
    if (via === skip) toggle(cells, to + doneAt, this.#plan.slotOf[returning] as number);
    else {
      this.shared.timeline.seek(cells[from + eventAt] as number);
      if (!this.#linearize(from, via)) return 0;
      // Look for a dominating configuration early, because that prunes most moves of an exhaustive search. This is safe
      // before `#freeNoOps`: a stored configuration with the same state has already freed the same no-ops.
      const rival = via === returning ? 0 : configurations.find();
      if (rival !== 0) return -rival;
      if (via !== returning && this.#isPostponed(from, via)) return 0;
      if (state !== before && this.#freeNoOps()) cells[to + idleAt] = busy;
      cells[to + penaltyAt] = (cells[to + penaltyAt] as number) + this.penaltyOf(from, via);
    }
    return this.#store(this.#isFree(from, returning));
  }

  /**
   * Whether the move `via` can be pruned. A read-only operation is always pruned. If nothing depends on the previous
   * operation yet, `via` is also pruned in either case:
   * - `via` is a blind write, and the previous operation is legal in every state. Linearizing only `via` would have
   *   made that operation optional (rule R6).
   * - The previous operation is indeterminate, and `via` produces the same state without it (rule R5). This case
   *   applies only to data types whose mutators overwrite the state.
   */
  #isUseless(from: number, via: number): boolean {
    const { cells } = this.configurations;
    const hints = this.#plan.hints[via] as number;
    const idle = cells[from + idleAt] as number;
    if (hints === readOnly || idle === busy) return hints === readOnly;
    if ((hints & blind) !== 0) return true;
    if (!this.shared.overwrites || idle === hiding) return false;
    if (this.#plan.slotOf[cells[from + viaAt] as number] !== -1) return false;
    // Compare the resulting states, not just legality. A data type may accept an indeterminate cas as a no-op when the
    // expected value does not match.
    const { states } = this.shared;
    return states.after(idle, via) === states.after(cells[from + stateAt] as number, via);
  }

  /**
   * Marks `via` as linearized in the candidate. Returns false if the move is pointless: the operation is optional,
   * leaves the state unchanged and frees no other operation.
   */
  #linearize(from: number, via: number): boolean {
    const { cells, candidate: to } = this.configurations;
    const before = cells[from + stateAt] as number;
    const hints = this.#plan.hints[via] as number;
    const slot = this.#plan.slotOf[via] as number;
    const isOptional = slot < 0 || has(cells, to + this.#freeAt, slot);
    if (slot >= 0) {
      toggle(cells, to + doneAt, slot);
      if (isOptional) toggle(cells, to + this.#freeAt, slot);
    }
    const frees = (hints & blind) !== 0 && this.#hide();
    if (isOptional && !frees && cells[to + stateAt] === before) return false;
    if (slot < 0 && !this.#isWindow)
      cells[to + usedAt] = this.shared.used.with(cells[to + usedAt] as number, this.#plan.classOf[via] as number);
    cells[to + idleAt] = slot < 0 ? (frees ? hiding : before) : (hints & total) === 0 ? busy : before;
    return true;
  }

  /**
   * Whether to postpone linearizing `via`. True in either case:
   * - `via` leads to a state that no read can observe (rule R8).
   * - A pending mutator with the same effect returns earlier (rule R7).
   *
   * A mandatory `via` never waits for an optional (free) mutator. An indeterminate `via` does wait, because it stays
   * available for longer.
   */
  #isPostponed(from: number, via: number): boolean {
    const { timeline, states, meter } = this.shared;
    const { effects, slotOf } = this.#plan;
    const { cells, candidate: to } = this.configurations;
    const state = cells[to + stateAt] as number;
    if (states.isUnread(state)) return true;
    const { next, middle } = timeline;
    for (let one = next[timeline.end] as number; one !== via && one !== middle; one = next[one] as number) {
      meter.work++;
      if (!this.isAvailable(from, one) || states.after(cells[from + stateAt] as number, one) !== state) continue;
      if (effects.of(one) !== effects.of(via)) continue;
      if (slotOf[via] === -1 || this.#isFree(from, via) || !this.#isFree(from, one)) return true;
    }
    return false;
  }

  /**
   * Whether any remaining mutator may produce a state in which the returning operation is legal. Sequences of mutators
   * need no check: if mutators overwrite the state, only the last one determines the result. Without this test, a stale
   * read would make the search try every subset of the pending operations.
   */
  #canEnable(from: number, returning: number): boolean {
    const { states } = this.shared;
    for (let one = this.#availableAfter(from, returning); one !== exhausted; one = this.#availableAfter(from, one)) {
      const left = states.leftBy(one);
      if (left === undefined || states.after(left, returning) >= 0) return true;
    }
    return false;
  }

  #returning(from: number): number {
    return this.#plan.returns[this.configurations.cells[from + eventAt] as number] as number;
  }

  #isFree(from: number, operation: number): boolean {
    return has(this.configurations.cells, from + this.#freeAt, this.#plan.slotOf[operation] as number);
  }

  /** Applies rule R6 to the candidate after a blind operation. Returns true if any operation was freed. */
  #hide(): boolean {
    const { cells, candidate: to, words } = this.configurations;
    let some = false;
    for (let word = 0; word < words; word++) {
      const before = cells[to + this.#freeAt + word] as number;
      const after = before | ((this.shared.timeline.total[word] as number) & ~(cells[to + doneAt + word] as number));
      cells[to + this.#freeAt + word] = after;
      some ||= after !== before;
    }
    return some;
  }

  /** Applies rule R1 to the candidate in a new state. Returns true if any operation was freed. */
  #freeNoOps(): boolean {
    const { timeline, states, meter } = this.shared;
    const { cells, candidate: to } = this.configurations;
    const { next, middle } = timeline;
    const { slotOf } = this.#plan;
    const free = to + this.#freeAt;
    let some = false;
    for (let one = next[timeline.end] as number; one !== middle; one = next[one] as number) {
      const slot = slotOf[one] as number;
      meter.work++;
      if (has(cells, free, slot) || has(cells, to + doneAt, slot)) continue;
      if (!states.isNoOp(cells[to + stateAt] as number, one)) continue;
      toggle(cells, free, slot);
      some = true;
    }
    return some;
  }

  /**
   * Advances the candidate past the return events that leave no choice. Then stores the candidate, unless another
   * configuration dominates it.
   *
   * Set `wasFree` if the parent configuration could already skip the returning operation. The candidate then does not
   * try that skip again (rule R2).
   */
  #store(wasFree: boolean): number {
    const { timeline, states, meter } = this.shared;
    const { returns, slotOf, hints, callsBefore } = this.#plan;
    const { configurations } = this;
    const { cells, candidate: to } = configurations;
    const free = to + this.#freeAt;
    const first = cells[to + eventAt] as number;
    let event = first;
    let move = exhausted;
    while (event < returns.length) {
      const returning = returns[event] as number;
      const slot = slotOf[returning] as number;
      const isFree = has(cells, free, slot);
      if (has(cells, to + doneAt, slot)) toggle(cells, to + doneAt, slot);
      else if (!isFree || hints[returning] !== readOnly) {
        move = isFree && !(wasFree && event === first) ? skip : returning;
        break;
      }
      if (isFree) toggle(cells, free, slot);
      cells[to + idleAt] = busy;
      const end = callsBefore[++event + 1] as number;
      for (let one = callsBefore[event] as number; one < end; one++) {
        meter.work++;
        if (slotOf[one] !== -1 && states.isNoOp(cells[to + stateAt] as number, one))
          toggle(cells, free, slotOf[one] as number);
      }
    }
    timeline.seek(event);
    cells[to + eventAt] = event;
    cells[to + moveAt] = move;
    const rival = configurations.find();
    if (rival !== 0) return -rival;
    if (event > this.furthestEvent) {
      cells[to + penaltyAt] = 0;
      this.furthest = to;
      this.furthestEvent = event;
    }
    // Replace dominated configurations only if the candidate has advanced to a new event. A candidate that stays at the
    // same event leaves some moves to the earlier configurations there, so those configurations must be kept.
    configurations.add(event > first);
    return to;
  }
}

/** These functions access the bit set that starts at offset `set`. */
const has = (cells: Int32Array, set: number, slot: number): boolean =>
  ((cells[set + (slot >>> 5)] as number) & (1 << slot)) !== 0;

function toggle(cells: Int32Array, set: number, slot: number): void {
  cells[set + (slot >>> 5)] = (cells[set + (slot >>> 5)] as number) ^ (1 << slot);
}
