/**
 * The clocks of a real machine. Both count from the start of the run. The wall clock is the operating system's, with a
 * resolution of one millisecond. The monotonic clock is aligned with the wall clock when the process starts, so that
 * the log lines of all nodes can be compared.
 */
import { performance } from 'node:perf_hooks';
import { type Cancel, type Duration, type Instant, type Now, instant } from '../../core/time.ts';

export interface Clock {
  now(): Now;
  monotonic(): Instant;
  /** Fires once, never early on the monotonic clock, and never before the next turn of the event loop. */
  after(delay: Duration, fire: () => void): Cancel;
}

/**
 * The longest delay that setTimeout supports. With a longer one it would fire immediately, so longer delays are split
 * into several timeouts.
 */
const maxTimeoutMs = 2 ** 31 - 1;

/** Creates a clock. `epoch` is the start of the run in milliseconds since 1970. */
export function realClock(epoch: number): Clock {
  const offset = (Date.now() - epoch - performance.now()) * 1e6;
  const monotonic = (): Instant => instant(Math.round(performance.now() * 1e6 + offset));
  return {
    monotonic,
    now: () => ({ wall: instant(Math.round((Date.now() - epoch) * 1e6)), monotonic: monotonic() }),
    after: (delay, fire) => {
      const due = monotonic() + delay;
      let timeout: NodeJS.Timeout;
      const wait = (): void => {
        const left = Math.max(0, due - monotonic());
        timeout = setTimeout(
          () => (monotonic() >= due ? fire() : wait()),
          Math.min(maxTimeoutMs, Math.ceil(left / 1e6)),
        );
      };
      wait();
      return () => clearTimeout(timeout);
    },
  };
}
