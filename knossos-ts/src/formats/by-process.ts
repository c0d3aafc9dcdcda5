/** Processes below this number have a place in an array, which is several times as fast as a map. */
const near = 2 ** 17;

/** What is remembered of each process, usually its operation in progress. */
export class ByProcess<State> {
  readonly #near: (State | undefined)[] = [];
  readonly #far = new Map<number, State>();

  get(process: number): State | undefined {
    if (process >= near) return this.#far.get(process);
    return process < this.#near.length ? this.#near[process] : undefined;
  }

  set(process: number, state: State | undefined): void {
    if (process < near) {
      while (this.#near.length <= process) this.#near.push(undefined);
      this.#near[process] = state;
    } else if (state === undefined) this.#far.delete(process);
    else this.#far.set(process, state);
  }
}
