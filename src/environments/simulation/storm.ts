/**
 * Detects message storms, in which nodes respond to messages with ever more messages. Real machines would only slow
 * down, but a simulated run would never end, because virtual time stops advancing. TigerBeetle's VOPR bounds its ticks
 * for the same reason.
 */
import { type Instant, seconds } from '../../core/time.ts';
import type { Finding } from '../environment.ts';

/**
 * The default limit on steps per virtual second. It is a hundred times what a busy seven-node cluster takes. Reaching
 * it takes a few seconds of real time.
 */
export const defaultStormLimit = 1_000_000;

export class StormDetector {
  readonly #limit: number;
  #windowStart = 0;
  /** Number of steps before the current one-second window. */
  #before = 0;

  /** `limit` is the number of steps within one virtual second that counts as a storm. */
  constructor(limit: number) {
    this.#limit = limit;
  }

  /** Must be called after every event, with the total number of steps. Returns a finding when the limit is reached. */
  check(now: Instant, events: number): Finding | null {
    if (now - this.#windowStart >= seconds(1)) {
      this.#windowStart = now;
      this.#before = events;
    }
    if (events - this.#before < this.#limit) return null;
    const text =
      `the nodes took ${this.#limit.toLocaleString('en')} steps within one second of virtual time, so the run was ` +
      'aborted; they are probably stuck in an endless message loop';
    return { kind: 'storm', node: '', at: now, text };
  }
}
