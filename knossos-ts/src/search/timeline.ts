/**
 * Lists the operations that can be linearized at one return event: first the pending operations, in order of return,
 * and then the latest member of each class of indeterminate operations, most recent first. Moving to another event
 * costs a constant per call and return in between, because a removed element of a doubly linked list can be restored in
 * place (dancing links; Knuth, "The Art of Computer Programming" 4B, section 7.2.2.1).
 */
import type { Meter } from './configurations.ts';
import { Hint, type Plan } from './plan.ts';

export class Timeline {
  readonly #plan: Plan;
  readonly #meter: Meter;
  /** The successor of each operation in the list. */
  readonly next: Int32Array;
  readonly #previous: Int32Array;
  /** The sentinel before the first element and after the last. */
  readonly end: number;
  /** The sentinel between the pending and the indeterminate operations. */
  readonly middle: number;
  /** A bit set of the slots whose operations are legal in every state. */
  readonly total: Int32Array;
  #event = 0;
  /** The number of operations whose place in the list is known. */
  #placed = 0;

  constructor(plan: Plan, meter: Meter) {
    this.#plan = plan;
    this.#meter = meter;
    this.end = plan.operations.length;
    this.middle = this.end + 1;
    this.next = new Int32Array(this.end + 2).fill(this.middle, this.end).fill(this.end, this.middle);
    this.#previous = this.next.slice();
    this.total = new Int32Array((plan.width >>> 5) + 1);
    this.#call();
  }

  seek(event: number): void {
    if (event !== this.#event) this.#travel(event);
  }

  #travel(event: number): void {
    const { returns } = this.#plan;
    this.#meter.work += Math.abs(event - this.#event) >>> 2;
    while (this.#event < event) {
      this.#unlink(returns[this.#event++] as number);
      this.#call();
    }
    while (this.#event > event) {
      this.#undoCalls();
      this.#link(returns[--this.#event] as number);
    }
  }

  #call(): void {
    const { callsBefore, rankOf } = this.#plan;
    const end = callsBefore[this.#event + 1] as number;
    for (let operation = callsBefore[this.#event] as number; operation < end; operation++) {
      if (rankOf[operation] !== 0) this.#unlink(this.#earlierMember(operation));
      if (operation === this.#placed) this.#place(this.#placed++);
      this.#link(operation);
    }
  }

  #undoCalls(): void {
    const { callsBefore, rankOf } = this.#plan;
    const first = callsBefore[this.#event] as number;
    for (let operation = (callsBefore[this.#event + 1] as number) - 1; operation >= first; operation--) {
      this.#unlink(operation);
      if (rankOf[operation] !== 0) this.#link(this.#earlierMember(operation));
    }
  }

  #earlierMember(operation: number): number {
    const { classes, classOf, rankOf } = this.#plan;
    return classes[classOf[operation] as number]?.[(rankOf[operation] as number) - 1] as number;
  }

  /** Finds an operation's position in the list, the first time that the timeline passes its invocation. */
  #place(operation: number): void {
    const { returnOf, slotOf } = this.#plan;
    let before = this.middle;
    if (slotOf[operation] !== -1) {
      do {
        before = this.#previous[before] as number;
        this.#meter.work++;
      } while (before !== this.end && (returnOf[before] as number) > (returnOf[operation] as number));
    }
    this.#previous[operation] = before;
    this.next[operation] = this.next[before] as number;
  }

  #link(operation: number): void {
    this.next[this.#previous[operation] as number] = operation;
    this.#previous[this.next[operation] as number] = operation;
    this.#toggle(operation);
  }

  #unlink(operation: number): void {
    const previous = this.#previous[operation] as number;
    const next = this.next[operation] as number;
    this.next[previous] = next;
    this.#previous[next] = previous;
    this.#toggle(operation);
  }

  #toggle(operation: number): void {
    const slot = this.#plan.slotOf[operation] as number;
    if (slot < 0 || ((this.#plan.hints[operation] as number) & Hint.total) === 0) return;
    this.total[slot >>> 5] = (this.total[slot >>> 5] as number) ^ (1 << slot);
  }
}
