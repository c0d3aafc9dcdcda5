/**
 * The zones of blocks (Gibbons & Korach 1997), between the earliest return in a block and the latest call. If the
 * earliest return comes first, the zone is forward: the block occupies the whole interval, and no other block can be
 * there. Otherwise the zone is backward: all operations of the block are in progress throughout the interval from the
 * latest call to the earliest return, and the block fits anywhere in it.
 */
import type { Break } from './break.ts';
import { cellsOf, floatsOf, nextCapacity, larger } from '../../intake/columns.ts';

const perPiece = 2 ** 16;
const nothing = new Int32Array(0);

export class Zones {
  /** The first value of each block. */
  heads: Int32Array = new Int32Array(64);
  first: Int32Array = new Int32Array(64);
  last: Int32Array = new Int32Array(64);
  size = 0;
  /** The forward zones, ordered by start. */
  forward: Int32Array = nothing;
  #order: Float64Array = new Float64Array(64);

  clear(): void {
    this.size = 0;
    this.forward = nothing;
  }

  /** Adds a block with its earliest return and its latest call. */
  add(head: number, firstReturn: number, latestCall: number): void {
    if (this.size === this.heads.length) {
      this.heads = larger(this.heads, nextCapacity(this.size));
      this.first = larger(this.first, nextCapacity(this.size));
      this.last = larger(this.last, nextCapacity(this.size));
    }
    this.heads[this.size] = head;
    this.first[this.size] = firstReturn;
    this.last[this.size++] = latestCall;
  }

  /** Finds two zones whose blocks would each have to precede the other. */
  *findConflict(): Generator<void, Break | undefined> {
    this.#sortForward();
    yield;
    const { forward, first, last, heads } = this;
    for (let place = 1; place < forward.length; place++) {
      const [one, other] = [forward[place - 1] as number, forward[place] as number];
      if ((first[other] as number) >= (last[one] as number)) continue;
      return { kind: 'two-forward', one: heads[one] as number, other: heads[other] as number };
    }
    for (let from = 0; from < this.size; from += perPiece) {
      const found = this.#findInside(from, Math.min(from + perPiece, this.size));
      if (found !== undefined) return found;
      yield;
    }
    return undefined;
  }

  /** The index in `forward` of the last forward zone that starts before the position; -1 if there is none. */
  forwardBefore(position: number): number {
    const { forward, first } = this;
    let [low, high] = [0, forward.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((first[forward[middle] as number] as number) < position) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  isForward(zone: number): boolean {
    return (this.first[zone] as number) < (this.last[zone] as number);
  }

  /** Finds a backward zone inside a forward one. */
  #findInside(from: number, to: number): Break | undefined {
    const { forward, first, last, heads } = this;
    for (let zone = from; zone < to; zone++) {
      if (this.isForward(zone)) continue;
      const place = this.forwardBefore(last[zone] as number);
      if (place < 0) continue;
      const around = forward[place] as number;
      if ((first[zone] as number) >= (last[around] as number)) continue;
      return { kind: 'backward-in-forward', one: heads[around] as number, other: heads[zone] as number };
    }
    return undefined;
  }

  /** Packs start and number into one float each, because plain numbers sort fastest. */
  #sortForward(): void {
    if (this.#order.length < this.size) this.#order = floatsOf(this.heads.length);
    let count = 0;
    for (let zone = 0; zone < this.size; zone++) {
      if (this.isForward(zone)) this.#order[count++] = ((this.first[zone] as number) + 1) * this.size + zone;
    }
    // oxlint-disable-next-line unicorn/no-array-sort -- a copy would not be in shared memory
    const sorted = this.#order.subarray(0, count).sort();
    this.forward = cellsOf(count);
    for (let place = 0; place < count; place++) this.forward[place] = (sorted[place] as number) % this.size;
  }
}
