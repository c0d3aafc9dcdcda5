/**
 * The rule for a store's client that blocks its event loop, as an endless loop or `execSync` does. All clients and their
 * timeouts share that loop, so the store would seem not to answer. The command therefore ends with an error, before any
 * timeout that could blame the store. `real/client-watch.ts` measures a block in real time. The simulation measures it in
 * virtual time.
 */
import { BlockedError } from '../../core/errors.ts';
import { withPosition } from '../../core/observed/stack-trace.ts';

/**
 * How long a client may block, in milliseconds. Blocks in quick succession add up. `start` applies while the nodes
 * start. It is longer, because libraries may still be loading, and no timeout can blame the store yet. `run` is below the
 * shortest fixed deadline: the 5 s for a race's data to settle. A run with shorter deadlines lowers it, but not below `min`.
 */
export const blockLimitsMs = { start: 10_000, run: 4_000, min: 1_000 } as const;

/** `position` is the place in the user's source that was running. */
export const blockingError = (limitMs: number, position: string | null = null): BlockedError =>
  new BlockedError(
    `${withPosition(`The store's client blocked the event loop for ${Number((limitMs / 1000).toPrecision(3))} s`, position)}, so the run has no verdict. Look for an endless loop in the definition, and replace synchronous calls such as execSync with asynchronous ones.`,
  );

export const sampleIntervalMs = 250;

export interface ThreadSample {
  /** A number that changes at least twice in each interval, unless the event loop stands still. */
  readonly beats: number;
  readonly isInClient: boolean;
  readonly isAsleep: boolean;
  /** The CPU time of the thread so far. */
  readonly cpuMs: number;
}

/**
 * Measures how long a client has blocked a thread. Only the time for which the thread sleeps or computes counts, so an
 * overloaded machine adds nothing. It counts samples and not elapsed time, so suspending the machine adds nothing either.
 */
export class BlockMeter {
  #previous: ThreadSample | undefined;
  #blockedMs = 0;

  /**
   * Must be called every `sampleIntervalMs`. Returns the accumulated blocked time. Each interval in which the loop runs
   * subtracts one interval from it.
   */
  add(sample: ThreadSample): number {
    const previous = this.#previous;
    this.#previous = sample;
    if (sample.beats !== previous?.beats) this.#blockedMs = Math.max(0, this.#blockedMs - sampleIntervalMs);
    else if (sample.isInClient && previous.isInClient)
      this.#blockedMs += sample.isAsleep ? sampleIntervalMs : sample.cpuMs - previous.cpuMs;
    return this.#blockedMs;
  }
}
