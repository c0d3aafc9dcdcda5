/**
 * The operations that were called and are not in the order yet. Any of them can be removed from the linked list, and
 * reinserted in reverse order of removal (Knuth, "The Art of Computer Programming" 4B, section 7.2.2.1, dancing links).
 */
import { cellsOf } from '../../intake/columns.ts';

export class Waiting {
  /** By operation. The index after the last operation is the head of the list. */
  next: Int32Array = new Int32Array(1);
  #previous: Int32Array = new Int32Array(1);
  /** The head of the list: iteration starts here and ends when `next` returns to it. */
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
    const [previous, next] = [this.#previous[operation] as number, this.next[operation] as number];
    this.next[previous] = next;
    this.#previous[next] = previous;
  }

  /** Reinserts the operation at its previous position. Everything that was removed later must be back already. */
  restore(operation: number): void {
    this.next[this.#previous[operation] as number] = operation;
    this.#previous[this.next[operation] as number] = operation;
  }
}
