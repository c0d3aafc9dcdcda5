/** A further connection of a client, which is opened when it is first used. The other workloads never open it. */
export class LazyConnection<T> {
  readonly #open: () => Promise<T>;
  readonly #close: (connection: T) => unknown;
  #connection: Promise<T> | undefined;

  constructor(open: () => Promise<T>, close: (connection: T) => unknown) {
    this.#open = open;
    this.#close = close;
  }

  get(): Promise<T> {
    this.#connection ??= this.#open().catch((error: unknown) => {
      this.#connection = undefined;
      throw error;
    });
    return this.#connection;
  }

  /** Does not wait, because the connection may be one that never opens. */
  close(): void {
    this.#connection?.then(this.#close).catch(() => null);
  }
}
