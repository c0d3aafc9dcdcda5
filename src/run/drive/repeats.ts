/**
 * Tracks idempotent calls that a client sends more than once with the same id. A service remembers an id only for a
 * stated time, so an attempt that arrives later can take effect again. If an attempt may still be in flight when that
 * time expires, the history therefore records the call a second time, as indeterminate.
 */
import { type Cancel, type Duration, nanoseconds } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';

export class Repeats {
  readonly #world: Pick<World, 'now' | 'after'>;
  /** The expiry timers of the operations that may still have an attempt in flight. */
  readonly #timers = new Map<object, Cancel>();

  constructor(world: Pick<World, 'now' | 'after'>) {
    this.#world = world;
  }

  /** Calls `onExpiry` once the time `within` has passed since the invocation, unless `settle` is called first. */
  watch(operation: { readonly invokedAt: number }, within: Duration, onExpiry: () => void): void {
    if (this.#timers.has(operation)) return;
    const left = nanoseconds(Math.max(0, Math.min(maxWait, operation.invokedAt + within - this.#world.now())));
    this.#timers.set(operation, this.#world.after(left, onExpiry));
  }

  settle(operation: object): void {
    this.#timers.get(operation)?.();
    this.#timers.delete(operation);
  }

  /** Cancels all timers. Once the faults have healed and the clients are idle, no attempt is in flight any more. */
  settleAll(): void {
    for (const operation of this.#timers.keys()) this.settle(operation);
  }
}

/** The longest timer delay: seven days in nanoseconds. That is longer than any run, and within Node's limit. */
const maxWait = 7 * 86_400e9;
