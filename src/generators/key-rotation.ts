/**
 * Rotates keys (jepsen.independent/concurrent-generator). A fixed number of keys is active at a time. Each key gets a
 * limited number of operations and is then replaced, so that its history stays short enough to check. The rotation is
 * immutable, for use inside a generator. `State` is the data that the generator keeps for each key.
 */
import type { Random } from '../core/random.ts';

interface ActiveKey<State> {
  readonly key: string;
  /** Number of operations so far. */
  readonly used: number;
  readonly state: State;
}

/** Keys are numbered in order of their first use: k1, k2, ... */
export const keyName = (number: number): string => `k${number}`;

export const keyNumber = (key: string): number => Number(key.slice(1));

export class KeyRotation<State> {
  readonly #fresh: State;
  readonly #operationsPerKey: number;
  readonly #active: readonly ActiveKey<State>[];
  /** The number of the newest key. */
  readonly #newest: number;
  readonly #epoch: number;

  private constructor(
    fresh: State,
    operationsPerKey: number,
    active: readonly ActiveKey<State>[],
    newest: number,
    epoch = 0,
  ) {
    this.#epoch = epoch;
    this.#fresh = fresh;
    this.#operationsPerKey = operationsPerKey;
    this.#active = active;
    this.#newest = newest;
  }

  /** `count` keys are active at a time. A new key starts with the state `fresh`. */
  static of<State>(count: number, operationsPerKey: number, fresh: State): KeyRotation<State> {
    const active = Array.from({ length: count }, (_, index) => ({ key: keyName(index + 1), used: 0, state: fresh }));
    return new KeyRotation(fresh, operationsPerKey, active, count);
  }

  get keys(): readonly string[] {
    return this.#active.map(({ key }) => key);
  }

  /**
   * Draws an active key. With probability `hotFraction`, returns the first active key. Otherwise picks uniformly among
   * all active keys.
   */
  draw(random: Random, hotFraction: number): { readonly key: string; readonly state: State } {
    const index = hotFraction > 0 && random.chance(hotFraction) ? 0 : random.below(this.#active.length);
    return this.#active[index] as ActiveKey<State>;
  }

  /** Replaces every key that has been used, if the epoch is a new one. */
  inEpoch(epoch = 0): KeyRotation<State> {
    if (epoch <= this.#epoch) return this;
    let newest = this.#newest;
    const active = this.#active.map((one) =>
      one.used === 0 ? one : { key: keyName(++newest), used: 0, state: this.#fresh },
    );
    return new KeyRotation(this.#fresh, this.#operationsPerKey, active, newest, epoch);
  }

  /** Counts an operation on an active key and sets its state. Retires the key after its last operation. */
  use(key: string, state: State): KeyRotation<State> {
    const index = this.#indexOf(key);
    const used = (this.#active[index]?.used ?? 0) + 1;
    if (used < this.#operationsPerKey) return this.#with(index, { key, used, state }, this.#newest);
    const newest = this.#newest + 1;
    return this.#with(index, { key: keyName(newest), used: 0, state: this.#fresh }, newest);
  }

  /** Updates the state of a key. Has no effect if the key has been retired. */
  learn(key: string, change: (state: State) => State): KeyRotation<State> {
    const index = this.#indexOf(key);
    const entry = this.#active[index];
    if (entry === undefined) return this;
    const state = change(entry.state);
    return state === entry.state ? this : this.#with(index, { key, used: entry.used, state }, this.#newest);
  }

  #indexOf(key: string): number {
    return this.#active.findIndex((entry) => entry.key === key);
  }

  #with(index: number, entry: ActiveKey<State>, newest: number): KeyRotation<State> {
    return new KeyRotation(this.#fresh, this.#operationsPerKey, this.#active.with(index, entry), newest, this.#epoch);
  }
}
