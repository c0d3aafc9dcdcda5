/**
 * Makes a synchronous state machine reentrant. An effect may complete immediately, which steps the machine from within
 * its own step. The inner input is queued until the outer step has returned, so a step never sees half-updated state.
 */
import type { Instant } from './time.ts';

export class Serial<Input, Effects> {
  readonly #take: (now: Instant, input: Input, effects: Effects) => void;
  readonly #waiting: (readonly [Instant, Input, Effects])[] = [];
  #inside = false;

  constructor(take: (now: Instant, input: Input, effects: Effects) => void) {
    this.#take = take;
  }

  step(now: Instant, input: Input, effects: Effects): void {
    if (this.#inside) {
      this.#waiting.push([now, input, effects]);
      return;
    }
    this.#inside = true;
    try {
      this.#take(now, input, effects);
      // The queue is no longer than the number of operations in flight, so shift() is cheap.
      for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) this.#take(...next);
    } finally {
      this.#waiting.length = 0;
      this.#inside = false;
    }
  }
}
