/**
 * The linearization under construction: the operations ordered so far, and the pending operations. An undo log supports
 * backtracking without copying. Three pruning rules of the general search (../../search/moves.ts) apply here too:
 * - R1: a read is linearized as early as possible.
 * - R3: equivalent indeterminate operations form a class, and only the number of used members is tracked.
 * - R6: a write may be hidden, that is, placed directly before a blind write that overwrites it.
 */
import { cellsOf } from '../../intake/columns.ts';
import { absent, before } from '../register-log/register-log.ts';
import { hashPair } from '../../search/pair-map.ts';
import { InfoClasses } from './info-classes.ts';
import { absenceOf, type Lookahead } from './lookahead.ts';

/** The kinds of undo log entry. The kind occupies the low two bits, and the operation or class the rest. */
const called = 0;
const settled = 1;
const known = 2;
const used = 3;

export class Linearization {
  readonly log: Lookahead;
  readonly pending: PendingList = new PendingList();
  readonly classes: InfoClasses = new InfoClasses();
  value = 0;
  /** The order so far. Only the first `length` entries are valid. */
  order: Int32Array = new Int32Array(0);
  length = 0;
  /** The position of the last blind write in `order`, or `before` if there is none. */
  blind: number = before;
  /** The length of the undo log. */
  steps = 0;
  /** The number of operations inspected, which counts as work. */
  inspected = 0;
  /** A hash of the usage counts: how many operations from each class of indeterminate operations are in the order. */
  usage = 0;
  /** For each called operation, 1 if it is in the order or hidden. */
  isSettled: Uint8Array = new Uint8Array(0);
  /** For each operation, the length of the order when it was called. */
  #called: Int32Array = new Int32Array(0);
  /** For each hidden operation, the position in `order` of the write that overwrites it. */
  #hidden: Int32Array = new Int32Array(0);
  #steps: Int32Array = new Int32Array(0);

  constructor(log: Lookahead) {
    this.log = log;
  }

  /** Resets to the empty order. Returns false if there are too many classes of indeterminate operations. */
  reset(initial: number): Generator<void, boolean> {
    const { size } = this.log;
    if (this.order.length < size) {
      this.order = cellsOf(size);
      this.#called = cellsOf(size);
      this.#hidden = cellsOf(size);
      this.#steps = cellsOf(size * 2);
      this.isSettled = new Uint8Array(size);
    }
    this.#hidden.fill(absent, 0, size);
    this.pending.clear(size);
    this.value = initial;
    this.length = 0;
    this.blind = before;
    this.steps = 0;
    this.usage = 0;
    return this.classes.classify(this.log);
  }

  call(operation: number): void {
    this.#called[operation] = this.length;
    this.isSettled[operation] = 0;
    if (this.#isSatisfied(operation)) {
      this.isSettled[operation] = 1;
      this.order[this.length++] = operation;
      return;
    }
    this.pending.append(operation);
    this.#pushUndo(operation, called);
  }

  /** Records the call of an indeterminate operation, which makes one more member of its class available. */
  callClassMember(kind: number): void {
    const { classes } = this;
    classes.called[kind] = (classes.called[kind] as number) + 1;
    this.#pushUndo(kind, known);
  }

  /** Whether the operation is a read or an absence that is legal in the current state. */
  #isSatisfied(operation: number): boolean {
    const seen = this.log.observed[operation] as number;
    return (
      this.log.produced[operation] === absent && (seen >= 0 ? seen === this.value : seen !== absenceOf(this.value))
    );
  }

  /** Linearizes a pending mutator, followed by the pending reads and absences that its value satisfies. */
  linearize(operation: number): void {
    this.#settle(operation);
    this.#append(operation);
  }

  /** Linearizes the next member of the class. */
  use(kind: number): void {
    const { classes } = this;
    const times = classes.used[kind] as number;
    classes.used[kind] = times + 1;
    this.usage = (this.usage + hashPair(kind, 0)) | 0;
    this.#pushUndo(kind, used);
    this.#append(classes.members[kind]?.[times] as number);
  }

  /**
   * Whether the operation is a blind write that can be hidden (treated as overwritten). That requires another blind
   * write to have been linearized after this operation's call.
   */
  isFree(operation: number): boolean {
    return this.blind >= (this.#called[operation] as number) && this.canHide(operation);
  }

  canHide(operation: number): boolean {
    const { log } = this;
    return log.observed[operation] === absent && !log.isRequired(log.produced[operation] as number);
  }

  /** Whether `operation` is the only pending operation and there are no indeterminate operations to consider. */
  isAlone(operation: number): boolean {
    const { pending, classes } = this;
    return (
      pending.next[pending.end] === operation &&
      pending.next[operation] === pending.end &&
      classes.withObservers.length === 0
    );
  }

  /** Marks the operation as hidden, that is, overwritten before anything observed it. `isFree` must be true for it. */
  hide(operation: number): void {
    this.#settle(operation);
    this.#hidden[operation] = this.blind;
  }

  /** Undoes all but the first `steps` steps. The caller must restore `value`, `length`, `blind` and `usage`. */
  undoTo(steps: number): void {
    const { classes, pending } = this;
    while (this.steps > steps) {
      const step = this.#steps[--this.steps] as number;
      const subject = step >> 2;
      if ((step & 3) === called) pending.remove(subject);
      else if ((step & 3) === settled) {
        pending.restore(subject);
        this.isSettled[subject] = 0;
      } else if ((step & 3) === known) classes.called[subject] = (classes.called[subject] as number) - 1;
      else classes.used[subject] = (classes.used[subject] as number) - 1;
    }
  }

  /** Hashes the configuration for memoization. Configurations that allow the same continuations get the same hash. */
  hash(event: number): number {
    const { pending } = this;
    let hash = hashPair(event, this.value) ^ this.usage;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      hash ^= hashPair(one, Number(this.isFree(one)));
      this.inspected++;
    }
    return hash;
  }

  /** Returns the complete order, with each hidden operation directly before the write that hides it. */
  toOrder(): number[] {
    const { order, length } = this;
    const hidden = this.#hidden.subarray(0, this.log.size);
    const ahead = new Map<number, number[]>();
    for (const [operation, index] of hidden.entries()) {
      if (index === absent) continue;
      const others = ahead.get(index);
      if (others === undefined) ahead.set(index, [operation]);
      else others.push(operation);
    }
    return Array.from(order.subarray(0, length)).flatMap((one, index) => [...(ahead.get(index) ?? []), one]);
  }

  #settle(operation: number): void {
    this.pending.remove(operation);
    this.isSettled[operation] = 1;
    this.#hidden[operation] = absent;
    this.#pushUndo(operation, settled);
  }

  #append(operation: number): void {
    const { log, pending } = this;
    if (log.observed[operation] === absent) this.blind = this.length;
    this.order[this.length++] = operation;
    this.value = log.produced[operation] as number;
    for (let one = pending.next[pending.end] as number; one !== pending.end; one = pending.next[one] as number) {
      this.inspected++;
      if (!this.#isSatisfied(one)) continue;
      this.#settle(one);
      this.order[this.length++] = one;
    }
  }

  #pushUndo(subject: number, kind: number): void {
    this.#steps[this.steps++] = subject * 4 + kind;
  }
}

// A doubly linked list of the operations that have been called but not linearized. Removed operations can be restored
// in reverse order (dancing links; Knuth, "The Art of Computer Programming" 4B, section 7.2.2.1).

export class PendingList {
  /** The successor of each operation. The last operation's successor is the sentinel, `end`. */
  next: Int32Array = new Int32Array(1);
  #previous: Int32Array = new Int32Array(1);
  /** The sentinel. Iteration starts here and ends when `next` leads back to it. */
  end = 0;

  clear(size: number): void {
    if (this.next.length <= size) {
      this.next = cellsOf(size + 1);
      this.#previous = cellsOf(size + 1);
    }
    this.end = size;
    this.next[size] = size;
    this.#previous[size] = size;
  }

  append(operation: number): void {
    const last = this.#previous[this.end] as number;
    this.next[last] = operation;
    this.#previous[operation] = last;
    this.next[operation] = this.end;
    this.#previous[this.end] = operation;
  }

  remove(operation: number): void {
    const previous = this.#previous[operation] as number;
    const next = this.next[operation] as number;
    this.next[previous] = next;
    this.#previous[next] = previous;
  }

  /**
   * Reinserts the operation at its previous position. All operations that were removed after it must have been
   * restored.
   */
  restore(operation: number): void {
    this.next[this.#previous[operation] as number] = operation;
    this.#previous[this.next[operation] as number] = operation;
  }
}
