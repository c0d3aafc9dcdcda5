/** Processes below this number are stored in an array, which is several times faster than a map. */
const maxDense = 2 ** 17;

/** Per-process state, usually the operation that the process has in progress. */
export class ByProcess<State> {
  readonly #dense: (State | undefined)[] = [];
  readonly #sparse = new Map<number, State>();

  get(process: number): State | undefined {
    if (process >= maxDense) return this.#sparse.get(process);
    return process < this.#dense.length ? this.#dense[process] : undefined;
  }

  set(process: number, state: State | undefined): void {
    if (process < maxDense) {
      while (this.#dense.length <= process) this.#dense.push(undefined);
      this.#dense[process] = state;
    } else if (state === undefined) this.#sparse.delete(process);
    else this.#sparse.set(process, state);
  }
}
