/** Lets a director be written as a sequence of steps in virtual time: a generator function that yields how long to wait. */
import { type Duration, milliseconds, nanoseconds } from '../../../core/time.ts';
import type { RunControls } from '../../../run/drive/director.ts';

export type Steps<Result = void> = Generator<Duration, Result, void>;

const pollInterval = milliseconds(20);

/**
 * The steps start this much later than the health checks, whose times are multiples of 100 ms. If a call coincided with a
 * health check, the unread messages of both would get the call as their cause.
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
