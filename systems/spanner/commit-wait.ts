/**
 * Commit wait (paper, 4.1.2): a transaction stays invisible until its timestamp has certainly passed. Any transaction
 * that starts afterward then gets a higher timestamp, on any node whose clock is within the bound.
 */
import { type Instant, inMilliseconds, nanoseconds, since } from '../../src/core/time.ts';
import { type Timestamp, formatTimestamp } from './messages.ts';
import { type SpannerNode, trueTime } from './node.ts';

interface Wait {
  readonly timestamp: Timestamp;
  readonly startedAt: Instant;
  readonly done: () => void;
}

export class CommitWaits {
  readonly #node: SpannerNode;
  readonly #waits = new Set<Wait>();

  constructor(node: SpannerNode) {
    this.#node = node;
  }

  /** Calls `done` once the timestamp has passed or `maxCommitWait` has elapsed, whichever comes first. */
  start(timestamp: Timestamp, done: () => void): void {
    if (this.#node.settings.commitWait === 'off') return done();
    this.#waits.add({ timestamp, startedAt: this.#node.now.monotonic, done });
    this.check();
  }

  /** Ends the waits that are over, and sets the timer for the next one. */
  check(): void {
    const { now, settings, effects, counters } = this.#node;
    const { earliest } = trueTime(this.#node);
    let next = Infinity;
    for (const wait of this.#waits) {
      const waited = since(wait.startedAt, now.monotonic);
      const left = Math.min(wait.timestamp + 1 - earliest, settings.maxCommitWait - waited);
      if (left > 0) {
        next = Math.min(next, left);
        continue;
      }
      if (earliest <= wait.timestamp) {
        counters.cappedWaits++;
        effects.log?.(
          `commit wait for ${formatTimestamp(wait.timestamp)} reached its limit; clock reads ${formatTimestamp(now.wall)}`,
        );
      }
      counters.waits++;
      counters.waitedMs += Math.round(inMilliseconds(waited));
      this.#waits.delete(wait);
      wait.done();
    }
    if (next < Infinity) effects.setTimer('commit-wait', nanoseconds(Math.ceil(next)));
  }
}
