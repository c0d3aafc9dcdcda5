/**
 * Enumerates the successors of a configuration at one return event, most likely first. In each successor, the returning
 * operation is linearized. Any sequence of other pending mutators and indeterminate operations may precede it (rule R2
 * in moves.ts), and sequences with fewer indeterminate operations are tried first. The search never branches on
 * read-only operations: they are linearized as soon as the state allows (rule R1).
 */
import type { Moves } from './moves.ts';

/**
 * The work limit for one call of `next`. With thousands of pending operations, expanding a configuration in a single
 * call would take too long.
 */
const workPerPiece = 2_000;

/** Special results of `next`: `none` if the expansion is exhausted, and `later` if it must be called again. */
export const none = 0;
export const later = -1;

/**
 * Flags for `#marks`. Each records that the search has already tried an operation with a given effect. The flag is
 * `owed` if that operation must be linearized, and `free` if it may be skipped (rule R6 in moves.ts).
 */
const owed = 1;
const free = 2;

export class Expansion {
  readonly #moves: Moves;
  readonly #event: number;
  /**
   * The level under which intermediate configurations are stored. Only configurations with the same level are compared.
   */
  readonly #level: number;
  readonly #returning: number;
  readonly #readOnly: boolean;
  /** The `owed` and `free` flags of each effect. Used only while a configuration is being expanded. */
  readonly #marks: Uint8Array;
  /** The configurations to expand now. */
  #queue: number[] = [];
  /**
   * The configurations to expand after `#queue`. They have used one more indeterminate operation than the
   * configurations in `#queue`.
   */
  #later: number[] = [];
  readonly #found: number[] = [];
  #at = 0;
  /**
   * Whether the search has already tried to linearize the returning operation directly from the current configuration.
   */
  #tried = false;
  /**
   * The next alternative to try. The pending mutators are numbered first, then the classes of indeterminate operations.
   */
  #option = 0;

  /**
   * The configuration `start` must be loaded into `moves`. It must be at `event`, and the returning operation must not
   * be linearized yet. The timeline must also be at `event`, both now and whenever `next` is called. `marks` must be
   * all zero.
   */
  constructor(moves: Moves, event: number, level: number, start: number, marks: Uint8Array) {
    const { returns, readOnly } = moves.timeline.plan;
    this.#moves = moves;
    this.#event = event;
    this.#level = level;
    this.#returning = returns[event] as number;
    this.#readOnly = readOnly[this.#returning] === 1;
    this.#marks = marks;
    // A free operation may be skipped. The search also tries to linearize it, because another operation may need the
    // state that it produces.
    if (!this.#readOnly && moves.isFree(this.#returning)) this.#find(moves.pass(start, event, this.#returning));
    if (this.#canBeEnabled()) this.#queue = [start];
    else if (!this.#readOnly) this.#return(start);
  }

  /** Returns a configuration at the next event, `none` or `later`. */
  next(): number {
    if (this.#found.length === 0) this.#work();
    return this.#found.pop() ?? (this.#at < this.#queue.length || this.#later.length > 0 ? later : none);
  }

  #work(): void {
    if (this.#at === this.#queue.length) {
      if (this.#later.length === 0) return;
      this.#queue = this.#later;
      this.#later = [];
      this.#at = 0;
    }
    const current = this.#queue[this.#at] as number;
    this.#moves.load(current);
    if (!this.#tried) {
      this.#tried = true;
      if (!this.#readOnly && this.#return(current)) return;
    }
    if (!this.#branch(current)) return;
    this.#tried = false;
    this.#option = 0;
    this.#at++;
  }

  /**
   * Whether any remaining mutator may produce a state in which the returning operation is legal. Sequences of mutators
   * need no check: if mutators overwrite the state, only the last one determines the result. Without this test, a stale
   * read would make the search try every subset of the pending operations.
   */
  #canBeEnabled(): boolean {
    const { timeline, states, meter, used, from } = this.#moves;
    const { effectOf, classes } = timeline.plan;
    const { mutators, available } = timeline;
    const wanted = effectOf[this.#returning] as number;
    meter.work += timeline.pending + available.length;
    for (let at = 0; at < timeline.pending; at++) {
      const operation = mutators[at] as number;
      if (operation === this.#returning || this.#moves.isDone(operation)) continue;
      if (states.canFollow(effectOf[operation] as number, wanted)) return true;
    }
    for (let kind = 0; kind < available.length; kind++) {
      if ((available[kind] as number) <= used.times(from.used, kind)) continue;
      if (states.canFollow(effectOf[classes[kind]?.[0] as number] as number, wanted)) return true;
    }
    return false;
  }

  /** Linearizes the returning mutator. */
  #return(current: number): boolean {
    return this.#moves.tryMove(this.#returning) && this.#find(this.#moves.leave(current, this.#event, this.#returning));
  }

  #find(configuration: number): boolean {
    if (configuration < 0) return false;
    this.#found.push(configuration);
    return true;
  }

  /**
   * Tries the other mutators as the next operation. Returns false if the work limit was reached before all were tried.
   */
  #branch(current: number): boolean {
    const { timeline, meter } = this.#moves;
    const { effectOf } = timeline.plan;
    const { mutators, pending } = timeline;
    const options = pending + timeline.available.length;
    for (let at = 0; at < Math.min(this.#option, pending); at++) this.#isRedundant(mutators[at] as number);
    const until = meter.work + workPerPiece;
    while (this.#option < options && meter.work < until) {
      meter.work++;
      const option = this.#option++;
      if (option >= pending) this.#tryClass(current, option - pending);
      else {
        const operation = mutators[option] as number;
        if (!this.#isRedundant(operation) && operation !== this.#returning) this.#reach(current, operation);
      }
    }
    for (let at = 0; at < pending; at++) this.#marks[effectOf[mutators[at] as number] as number] = 0;
    return this.#option >= options;
  }

  /**
   * Whether the search need not try the operation, because it is already linearized or an equivalent operation has been
   * tried. Pending operations with the same effect are interchangeable, so only the first to return is tried (rule R7
   * in moves.ts). There is one exception: an operation that must be linearized is still tried after an equivalent free
   * (optional) operation. Updates `#marks`.
   */
  #isRedundant(operation: number): boolean {
    if (this.#moves.isDone(operation)) return true;
    const effect = this.#moves.timeline.plan.effectOf[operation] as number;
    const mark = this.#moves.isFree(operation) ? free : owed;
    const known = this.#marks[effect] as number;
    if ((known & owed) !== 0 || (known !== 0 && mark === free)) return true;
    this.#marks[effect] = known | mark;
    return false;
  }

  #tryClass(current: number, kind: number): void {
    const { timeline, used, meter, from } = this.#moves;
    const { effectOf, classes } = timeline.plan;
    // Skip this class of indeterminate operations if a pending operation has the same effect. It is better to use the
    // pending operation, because it is available only until it returns, whereas an indeterminate operation stays
    // available.
    if (this.#marks[effectOf[classes[kind]?.[0] as number] as number] !== 0) return;
    meter.work += used.length(from.used) >>> 3;
    if ((timeline.available[kind] as number) > used.times(from.used, kind)) this.#reach(current, -1 - kind);
  }

  #reach(current: number, via: number): void {
    const moves = this.#moves;
    // If no operation reads the resulting state, postpone the move until the moved operation returns or a blind
    // operation hides its effect (rule R8 in moves.ts).
    if (!moves.tryMove(via) || moves.isUnread) return;
    const reached = moves.keep(current, this.#level);
    if (reached < 0) return;
    if (this.#readOnly && moves.wasSeen(this.#returning)) {
      moves.load(reached);
      this.#find(moves.pass(reached, this.#event, this.#returning));
      moves.load(current);
    } else (via < 0 ? this.#later : this.#queue).push(reached);
  }
}
