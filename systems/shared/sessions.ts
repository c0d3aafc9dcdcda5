/**
 * Client sessions, which deduplicate retries (Ongaro's dissertation, 6.3). A session stores its client's latest sequence
 * number and response. When the table is full, the least recently used session is evicted. Replicas that use their
 * sessions in the same order therefore have the same table.
 */
import type { ResponseBody } from '../../src/protocol/wire.ts';

export interface Session {
  readonly sequence: number;
  /** Null until the session's first operation. */
  readonly response: ResponseBody | null;
}

/** A session as part of a snapshot. */
export interface SessionItem extends Session {
  readonly kind: 'session';
  readonly session: number;
}

/**
 * Writes are guaranteed to make progress only with at least this many sessions. With fewer, clients can keep evicting
 * each other's sessions forever.
 */
export const minSessions = 24;

export class SessionTable {
  /** The sessions by ID, least recently used first. This relies on a Map iterating in insertion order. */
  readonly #sessions = new Map<number, Session>();
  readonly #maxSessions: number;

  constructor(maxSessions: number) {
    this.#maxSessions = maxSessions;
  }

  get(id: number): Session | undefined {
    return this.#sessions.get(id);
  }

  /** Stores the session as the most recently used one. */
  use(id: number, session: Session = { sequence: 0, response: null }): void {
    this.#sessions.delete(id);
    this.#sessions.set(id, session);
    if (this.#sessions.size <= this.#maxSessions) return;
    const [oldest] = this.#sessions.keys();
    if (oldest !== undefined) this.#sessions.delete(oldest);
  }

  /** Returns the sessions for a snapshot. They keep their order, which determines eviction. */
  items(): readonly SessionItem[] {
    return Array.from(this.#sessions, ([session, { sequence, response }]) => ({
      kind: 'session',
      session,
      sequence,
      response,
    }));
  }

  /** Replaces all sessions with the session items of a snapshot. */
  restore(items: readonly { readonly kind: string }[]): void {
    this.#sessions.clear();
    for (const { session, sequence, response } of items.filter(isSessionItem))
      this.#sessions.set(session, { sequence, response });
  }
}

const isSessionItem = (item: { readonly kind: string }): item is SessionItem => item.kind === 'session';
