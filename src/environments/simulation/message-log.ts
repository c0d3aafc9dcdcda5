/** Reports each copy of a message once, as soon as it has been handled or dropped. */
import type { MessageObserver, Transit } from './runtime/message-observer.ts';
import { decodeFrame } from '../../protocol/wire.ts';
import type { ObservedMessage } from '../environment.ts';

type Envelope = Pick<ObservedMessage, 'from' | 'to' | 'frame' | 'sentAt'>;

/** The send times of at least this many frames are remembered, so that a replayed frame can be traced back. */
const minRemembered = 100_000;

/**
 * The maximum number of messages in flight that are reported at the end of a run. A message storm leaves millions,
 * which would take a minute to report.
 */
const maxPendingReports = 100_000;

const ignored: Transit = { delayed: () => {}, dropped: () => {}, handled: () => {} };

export class MessageLog implements MessageObserver {
  readonly #now: () => number;
  readonly #report: (message: ObservedMessage) => void;
  /** The messages for which no copy has been handled or dropped yet. */
  readonly #pending = new Set<Envelope>();
  readonly #stalled = new WeakSet<Envelope>();
  /**
   * The send time of each handled frame. The times are kept in two maps to bound memory: when `newer` is full, it
   * replaces `older`.
   */
  #sentAt = { newer: new Map<string, number>(), older: new Map<string, number>() };
  #remaining: number;

  constructor(now: () => number, report: (message: ObservedMessage) => void, limit: number = Infinity) {
    this.#remaining = limit;
    this.#now = now;
    this.#report = report;
  }

  sent(from: string, to: string, frame: string): Transit {
    if (this.#remaining-- <= 0) return ignored;
    const envelope = { from, to, frame, sentAt: this.#now() };
    this.#pending.add(envelope);
    return this.#follow(envelope);
  }

  replayed(to: string, frame: string): Transit {
    if (this.#remaining <= 0) return ignored;
    const { newer, older } = this.#sentAt;
    const sentAt = newer.get(frame) ?? older.get(frame) ?? this.#now();
    return this.#follow({ from: decodeFrame(frame).src, to, frame, sentAt });
  }

  /** Reports the messages that are still in flight. */
  close(): void {
    for (const envelope of [...this.#pending].slice(0, maxPendingReports))
      this.#report({ ...envelope, receivedAt: null, fate: this.#stalled.has(envelope) ? 'stalled' : 'pending' });
    this.#pending.clear();
  }

  #follow(envelope: Envelope): Transit {
    let isLate = false;
    return {
      delayed: () => {
        isLate = true;
      },
      stalled: () => void this.#stalled.add(envelope),
      dropped: (fate) => {
        this.#pending.delete(envelope);
        this.#report({ ...envelope, receivedAt: null, fate });
      },
      handled: () => {
        const isFirst = this.#pending.delete(envelope);
        if (isFirst) this.#remember(envelope);
        this.#report({
          ...envelope,
          receivedAt: this.#now(),
          fate: !isFirst ? 'duplicate' : this.#stalled.has(envelope) ? 'stalled' : isLate ? 'late' : 'delivered',
        });
      },
    };
  }

  #remember({ frame, sentAt }: Envelope): void {
    const { newer } = this.#sentAt;
    if (newer.set(frame, sentAt).size >= minRemembered) this.#sentAt = { newer: new Map(), older: newer };
  }
}
