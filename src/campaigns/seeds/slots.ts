/** Shares a number of slots among runs that need different numbers of them. */
export class Slots {
  readonly #waiting: { readonly count: number; readonly start: () => void }[] = [];
  #free: number;

  constructor(total: number) {
    this.#free = total;
  }

  /** Waits for `count` slots. Requests are served in order, so a run that needs all slots does not starve. */
  async take(count: number): Promise<Disposable> {
    await new Promise<void>((start) => {
      this.#waiting.push({ count, start });
      this.#serve();
    });
    return {
      [Symbol.dispose]: () => {
        this.#free += count;
        this.#serve();
      },
    };
  }

  #serve(): void {
    for (let [next] = this.#waiting; next !== undefined && next.count <= this.#free; [next] = this.#waiting) {
      this.#waiting.shift();
      this.#free -= next.count;
      next.start();
    }
  }
}
