/** Counts the moves of the shifts, and notices when the cluster does not write between them. */
import type { Duration, Instant } from '../core/time.ts';
import type { Position } from './shift-moves.ts';
import { patience } from './shift-tempo.ts';

/** Without a write for so many times the pace, or for so many moves, the cluster is left time to recover. */
const stuck = { times: 8, moves: 6 };

export class ShiftProgress {
  readonly #pace: Duration;
  #made = 0;
  #movedAt: Instant;
  /** When the last write succeeded, and after how many moves. */
  #written: { readonly at: Instant; readonly made: number };

  constructor(now: Instant, pace: Duration) {
    this.#pace = pace;
    this.#movedAt = now;
    this.#written = { at: now, made: 0 };
  }

  /** The number of moves so far. */
  get made(): number {
    return this.#made;
  }

  noteMove(now: Instant): void {
    this.#made++;
    this.#movedAt = now;
  }

  noteWrite(now: Instant): void {
    this.#written = { at: now, made: this.#made };
  }

  at(now: Instant): Position['progress'] {
    const idleMoves = this.#made - this.#written.made;
    if (now - this.#written.at > stuck.times * this.#pace || idleMoves > stuck.moves) return 'stuck';
    return idleMoves > 0 && now - this.#movedAt >= patience * this.#pace ? 'fruitless' : 'fine';
  }
}
