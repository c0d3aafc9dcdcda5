/**
 * Makes a synchronous state machine safe to call reentrantly. An effect may complete immediately, and so deliver a new
 * input while a step is still running. That input is queued until the running step has returned, so a step never sees
 * half-updated state.
 */
import type { Instant } from './time.ts';

export class Serial<Input, Effects> {
  readonly #handle: (now: Instant, input: Input, effects: Effects) => void;
  readonly #waiting: (readonly [Instant, Input, Effects])[] = [];
  #isStepping = false;

  constructor(handle: (now: Instant, input: Input, effects: Effects) => void) {
    this.#handle = handle;
  }

  step(now: Instant, input: Input, effects: Effects): void {
    if (this.#isStepping) {
      this.#waiting.push([now, input, effects]);
      return;
    }
    this.#isStepping = true;
    try {
      this.#handle(now, input, effects);
      // The queue is no longer than the number of operations in flight, so shift() is cheap.
      for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) this.#handle(...next);
    } finally {
      if (this.#waiting.length > 0) this.#waiting.length = 0;
      this.#isStepping = false;
    }
  }
}
