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
  /** The last wait that ended or was skipped, with its length in nanoseconds. */
  lastFinished: { readonly timestamp: Timestamp; readonly waited: number } | null = null;
  readonly #node: SpannerNode;
  readonly #waits = new Set<Wait>();

  constructor(node: SpannerNode) {
    this.#node = node;
  }

  get waiting(): readonly Timestamp[] {
    return Array.from(this.#waits, ({ timestamp }) => timestamp);
  }

  /** Calls `done` once the timestamp has passed or `maxCommitWait` has elapsed, whichever comes first. */
  start(timestamp: Timestamp, done: () => void): void {
    if (this.#node.settings.commitWait === 'off') return this.#finish({ timestamp, done }, 0);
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
      this.#finish(wait, waited);
    }
    if (next < Infinity) effects.setTimer('commit-wait', nanoseconds(Math.ceil(next)));
  }

  #finish({ timestamp, done }: Omit<Wait, 'startedAt'>, waited: number): void {
    this.lastFinished = { timestamp, waited };
    done();
  }
}
