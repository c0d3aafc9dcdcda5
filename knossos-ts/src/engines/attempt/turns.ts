/**
 * The calls and returns of one register in order. Operations are already sorted by call, so only returns have to be
 * sorted, and only among the operations in progress.
 */
import { cellsOf } from '../../intake/columns.ts';
import { never, type RegisterLog } from '../chain-zone/register-log.ts';

/** The maximum number of concurrent operations. Comparing all of them pairwise still takes about a millisecond. */
const mostAtOnce = 500;
/** The work between two yields: about a millisecond. */
const perPiece = 2 ** 16;

export class Turns {
  /** Twice the number of the operation, plus one for its return. Valid for the first `length`. */
  turns: Int32Array = new Int32Array(0);
  length = 0;
  /** The operations in progress, ordered by return. */
  #open: Int32Array = new Int32Array(0);

  /** False if too many operations are concurrent. Yields after each piece of work. */
  *lay({ size, called, returned }: RegisterLog): Generator<void, boolean> {
    if (this.#open.length < size) {
      this.turns = cellsOf(size * 2);
      this.#open = cellsOf(size);
    }
    const { turns } = this;
    const open = this.#open;
    let [length, head, tail] = [0, 0, 0];
    let moves = 0;
    for (let operation = 0; operation < size; operation++) {
      const call = called[operation] as number;
      // At the same position calls come before returns, because equal positions are concurrent.
      while (head < tail && (returned[open[head] as number] as number) < call) {
        turns[length++] = (open[head++] as number) * 2 + 1;
      }
      turns[length++] = operation * 2;
      const end = returned[operation] as number;
      if (end === never) continue;
      let at = tail++;
      for (; at > head && (returned[open[at - 1] as number] as number) > end; at--) open[at] = open[at - 1] as number;
      open[at] = operation;
      if (tail - head > mostAtOnce) return false;
      moves += tail - at;
      if (moves < perPiece) continue;
      moves = 0;
      yield;
    }
    while (head < tail) turns[length++] = (open[head++] as number) * 2 + 1;
    this.length = length;
    return true;
  }
}
