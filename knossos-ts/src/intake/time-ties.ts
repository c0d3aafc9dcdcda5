/**
 * Handles events with the same time. Their order is unknown, so they count as concurrent. A tie is a run of consecutive
 * events with the same time, ignoring nemesis events. An operation counts as returning at the end of the tie that
 * contains its completion. Within a tie, all calls therefore come before all returns, as in Porcupine. If timestamps go
 * backward, the events keep the order in which they are listed.
 */
import { cellsOf, IntColumn } from './columns.ts';

/**
 * How to order events with the same time. `concurrent` treats their order as unknown; `ordered` uses the listed order.
 */
export type TieRule = 'concurrent' | 'ordered';

export class TimeTies {
  /** The first and last position of each tie, stored as consecutive pairs. */
  readonly #bounds = new IntColumn(16);
  /** Number of events that share their time with another. */
  events = 0;

  /** Records that the event at `position` has the same time as the preceding client event, at `previous`. */
  add(previous: number, position: number): void {
    const { cells, length } = this.#bounds;
    if (length > 0 && cells[length - 1] === previous) {
      cells[length - 1] = position;
      this.events++;
      return;
    }
    this.#bounds.push(previous);
    this.#bounds.push(position);
    this.events += 2;
  }

  /** Moves each return position to the end of its tie. `events` is the total number of events. */
  widened(returned: Int32Array, events: number): Int32Array {
    const bounds = this.#bounds.all;
    if (bounds.length === 0) return returned;
    const ends = cellsOf(events);
    for (let tie = 0; tie < bounds.length; tie += 2) {
      ends.fill(bounds[tie + 1] as number, bounds[tie], (bounds[tie + 1] as number) + 1);
    }
    const widened = cellsOf(returned.length);
    for (let operation = 0; operation < returned.length; operation++) {
      const position = returned[operation] as number;
      // An entry of 0 in `ends` means that the event is not in a tie. This is unambiguous, because no tie can end at
      // position 0.
      widened[operation] = position < 0 ? position : (ends[position] as number) || position;
    }
    return widened;
  }
}
