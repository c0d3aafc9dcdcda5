/**
 * The entries that a Raft node must still have, judging by its messages. When in doubt, an entry is left out, so that a
 * correct node never seems to have lost one.
 */
import type { Json } from '../../core/json.ts';
import type { LogPart, LogPosition } from './raft-message.ts';

export interface HeldEntry extends LogPosition {
  /** The term in which the node acknowledged the entry, or sent it as leader. */
  readonly heldIn: number;
  readonly by: 'acknowledged' | 'replicated';
  /** Whether the node has restarted since. */
  hasRestarted?: true;
  /** The lowest end of an append that the node has accepted since it last confirmed the entry. */
  shorterAppend?: number;
}

interface Append {
  readonly id: Json | undefined;
  readonly log: LogPart;
}

/** Only the end of the log is tracked. */
const maxEntries = 200;
const maxUnanswered = 200;

export const lastIndexOf = ({ previousIndex, terms }: LogPart): number => previousIndex + terms.length;

/** Returns what may have removed an entry, as a clause that starts with a verb in -ing. */
export function describeRemoval({ hasRestarted, shorterAppend }: HeldEntry): string | undefined {
  if (shorterAppend === undefined) return hasRestarted && 'restarting';
  return `accepting an append that ended at entry ${shorterAppend}${hasRestarted ? ' and after a restart' : ''}`;
}

export class AcknowledgedLog {
  /** Sorted by index. */
  #entries: HeldEntry[] = [];
  /** The highest term of a leader that may have changed the log. */
  #term = 0;
  /** The unanswered appends of that term. */
  #unanswered: Append[] = [];

  get last(): HeldEntry | undefined {
    return this.#entries.at(-1);
  }

  at(index: number): HeldEntry | undefined {
    return this.#entries.findLast((entry) => entry.index === index);
  }

  /** A leader may send entries before they are durable, so only acknowledged entries must survive. */
  restarted(): void {
    this.#entries = this.#entries.filter(({ by }) => by === 'acknowledged');
    this.#unanswered = [];
    for (const entry of this.#entries) entry.hasRestarted = true;
  }

  /** A new leader may replace any uncommitted entry. */
  follow(term: number, isCommitted: (entry: LogPosition) => boolean): void {
    if (term <= this.#term) return;
    this.#term = term;
    this.#unanswered = [];
    this.#entries = this.#entries.filter(isCommitted);
  }

  received(term: number, append: Append): void {
    if (term === this.#term && this.#unanswered.length < maxUnanswered) this.#unanswered.push(append);
  }

  /** A reply without an id counts as accepting the shortest unanswered append, or as rejecting the longest. */
  replied(term: number, id: Json | undefined, accepts: boolean): void {
    if (term !== this.#term) return;
    const possible = this.#unanswered.filter((one) => !id || one.id === id);
    const append = possible
      .toSorted((one, other) => lastIndexOf(one.log) - lastIndexOf(other.log))
      .at(accepts ? 0 : -1);
    if (append === undefined) return;
    this.#unanswered.splice(this.#unanswered.indexOf(append), 1);
    if (!accepts) return;
    const end = lastIndexOf(append.log);
    for (const entry of this.#entries) {
      if (entry.index <= end) delete entry.shorterAppend;
      else entry.shorterAppend = Math.min(entry.shorterAppend ?? end, end);
    }
    this.add(term, append.log, 'acknowledged');
  }

  add(heldIn: number, { previousIndex, terms }: LogPart, by: HeldEntry['by']): void {
    if (heldIn < this.#term) return;
    for (const [offset, term] of terms.entries()) {
      const index = previousIndex + 1 + offset;
      if (term !== null && index > (this.last?.index ?? -1)) this.#entries.push({ index, term, heldIn, by });
    }
    this.#entries.splice(0, this.#entries.length - maxEntries);
  }
}
