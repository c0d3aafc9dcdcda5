/** Runs a generator function as a sequence of steps in virtual time. The function yields how long to wait each time. */
import { type Duration, milliseconds, nanoseconds } from '../../../core/time.ts';
import type { RunControls } from '../../../run/drive/director.ts';

export type Steps<Result = void> = Generator<Duration, Result, void>;

const pollInterval = milliseconds(20);

/**
 * The steps are offset by this much from the health checks, which run at multiples of 100 ms. harness attributes a
 * message that it cannot parse to the call or health check that caused it. If both happened at the same instant, it
 * would attribute all their messages to the call.
 */
const startDelay = milliseconds(7);

/** Waits until `isDone` returns true, or for `limit` nanoseconds. */
export function* until(isDone: () => boolean, limit: number): Steps {
  for (let left = limit; left > 0 && !isDone(); left -= pollInterval) yield nanoseconds(Math.min(left, pollInterval));
}

/** Performs the steps, and then ends the main phase. */
export function perform(steps: Steps, { world, isOver, endMain }: RunControls): void {
  const proceed = (): void => {
    if (isOver()) return;
    const step = steps.next();
    if (step.done === true) endMain();
    else world.after(step.value, proceed);
  };
  world.after(startDelay, proceed);
}
