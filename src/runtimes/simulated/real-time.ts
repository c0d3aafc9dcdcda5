/**
 * Runs a timeline at the pace of the real clock, so that processes on real time can use the simulated network and its
 * faults. Events keep their scheduled times and their order.
 */
import { type Duration, type Instant, instant, microseconds, milliseconds } from '../../core/time.ts';
import type { Timeline } from './timeline.ts';

/** Node's timers have a resolution of 1 ms, so events may run this much too early. The error averages out. */
const lead = microseconds(500);
/**
 * The timeline stands still while it is further behind than this. Otherwise, after a stall of the harness, timeouts
 * would expire before the programs had received their requests.
 */
const maxLag = milliseconds(100);

export class RealTime {
  readonly #timeline: Timeline;
  #originMs = performance.now();
  #wake: (() => void) | null = null;

  constructor(timeline: Timeline) {
    this.#timeline = timeline;
  }

  /** Schedules an event for the present moment. Must be used for everything that comes from outside the timeline. */
  post(fire: () => void): void {
    this.#timeline.after((this.#now() - this.#timeline.now()) as Duration, fire);
    this.#wake?.();
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    while (!isDone()) {
      const until = instant(this.#now() + lead);
      while (!isDone() && this.#timeline.advance(until));
      if (!isDone()) await this.#wait();
    }
  }

  #now(): Instant {
    const now = Math.floor((performance.now() - this.#originMs) * 1e6);
    const excess = Math.max(0, now - this.#timeline.nextAt - maxLag);
    this.#originMs += excess / 1e6;
    return instant(now - excess);
  }

  /** Waits until the next event is due or one is posted. It always lets Node read the pipes first. */
  async #wait(): Promise<void> {
    const delayMs = (this.#timeline.nextAt - this.#now()) / 1e6;
    if (delayMs > lead / 1e6)
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, Math.round(Math.min(delayMs, 100)));
        this.#wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    this.#wake = null;
    await new Promise((resolve) => setImmediate(resolve));
  }
}
