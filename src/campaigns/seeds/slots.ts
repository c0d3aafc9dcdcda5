/**
 * A semaphore that limits how many runs are active at once. It serves requests strictly in queue order, so that a
 * request for all slots does not starve.
 */
export class Slots {
  readonly #waiting: { readonly count: number; readonly start: () => void }[] = [];
  readonly #taken = new Set<{ readonly count: number }>();
  #limit: number;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get limit(): number {
    return this.#limit;
  }

  /** Changes the number of slots. Lowering it does not stop runs that are already active. */
  set limit(limit: number) {
    this.#limit = limit;
    this.#serve();
  }

  /** The number of requests that are waiting or active. */
  get count(): number {
    return this.#waiting.length + this.#taken.size;
  }

  /** Whether all slots are in use. */
  get isFull(): boolean {
    return this.#taken.size >= this.#limit;
  }

  /** Waits for a slot, or for all of them. `place` is where the request joins the queue. */
  async take(amount: 'one' | 'all' = 'one', place: 'first' | 'last' = 'last'): Promise<Disposable> {
    const { promise, resolve: start } = Promise.withResolvers<void>();
    const request = { count: amount === 'all' ? Infinity : 1, start };
    this.#waiting.splice(place === 'first' ? 0 : Infinity, 0, request);
    this.#serve();
    await promise;
    return {
      [Symbol.dispose]: () => {
        this.#taken.delete(request);
        this.#serve();
      },
    };
  }

  #serve(): void {
    for (let [next] = this.#waiting; next !== undefined && this.#fits(next.count); [next] = this.#waiting) {
      this.#waiting.shift();
      this.#taken.add(next);
      next.start();
    }
  }

  #fits(count: number): boolean {
    return this.#taken.size === 0 || [...this.#taken].reduce((sum, one) => sum + one.count, count) <= this.#limit;
  }
}
