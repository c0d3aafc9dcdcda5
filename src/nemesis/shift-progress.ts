/** Counts the moves of the shifts, and notices when the cluster does not write between them. */
import type { Duration, Instant } from '../core/time.ts';
import type { ChurnState } from './churn/transitions.ts';
import { recoveryTime } from './shift-tempo.ts';

/** Without a write for so many times the pace, or for so many moves, the cluster is left time to recover. */
const stuckAfter = { paces: 8, transitions: 6 };

export class ProgressMonitor {
  readonly #pace: Duration;
  #transitionCount = 0;
  #lastTransitionAt: Instant;
  /** When the last write succeeded, and after how many moves. */
  #lastWrite: { readonly at: Instant; readonly transitionCount: number };

  constructor(now: Instant, pace: Duration) {
    this.#pace = pace;
    this.#lastTransitionAt = now;
    this.#lastWrite = { at: now, transitionCount: 0 };
  }

  /** The number of moves so far. */
  get transitionCount(): number {
    return this.#transitionCount;
  }

  recordTransition(now: Instant): void {
    this.#transitionCount++;
    this.#lastTransitionAt = now;
  }

  recordWrite(now: Instant): void {
    this.#lastWrite = { at: now, transitionCount: this.#transitionCount };
  }

  at(now: Instant): ChurnState['progress'] {
    const idleTransitions = this.#transitionCount - this.#lastWrite.transitionCount;
    if (now - this.#lastWrite.at > stuckAfter.paces * this.#pace || idleTransitions > stuckAfter.transitions)
      return 'stuck';
    return idleTransitions > 0 && now - this.#lastTransitionAt >= recoveryTime * this.#pace ? 'noWrites' : 'ok';
  }
}
