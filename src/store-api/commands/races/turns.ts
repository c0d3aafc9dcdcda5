/**
 * Makes the sessions of a race send their statements in a fixed order, so that an interleaving of transactions is
 * repeatable.
 */

/** The next step is sent if a step has no reply after this time. It is probably waiting for another session's lock. */
const stepTimeoutMs = 50;

export class Turns {
  /** Whether any session has asked for a turn. */
  isUsed = false;
  readonly #running: Set<number>;
  readonly #waiting: { readonly session: number; readonly position: number; readonly resume: () => void }[] = [];
  #timer: NodeJS.Timeout | undefined;

  constructor(sessions: Iterable<number>) {
    this.#running = new Set(sessions);
  }

  wait(session: number, position: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    this.isUsed = true;
    this.#waiting.push({ session, position, resume: resolve });
    this.#waiting.sort((one, other) => one.position - other.position);
    this.leave(session);
    return promise;
  }

  /** Notes that the session has no step in flight. */
  leave(session: number): void {
    this.#running.delete(session);
    this.#advance();
  }

  #advance(): void {
    if (this.#running.size === 0) {
      clearTimeout(this.#timer);
      this.#timer = undefined;
      const next = this.#waiting.shift();
      if (next === undefined) return;
      this.#running.add(next.session);
      next.resume();
    }
    if (this.#waiting.length === 0) return;
    this.#timer ??= setTimeout(() => {
      this.#running.clear();
      this.#advance();
    }, stepTimeoutMs);
  }
}
