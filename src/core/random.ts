/**
 * Seeded random streams, forked by name. A fork depends only on the seed and its path of fork names, never on earlier
 * draws. Adding or changing one stream therefore does not affect the others. The generator is sfc32 (Chris
 * Doty-Humphrey, PractRand); seeds are mixed with the murmur3 finalizer.
 */
export interface Random {
  /** An integer in [0, bound). `bound` must be at least 1 and below 2^32. */
  below(bound: number): number;
  /** A number in [0, 1) with 32 random bits. */
  unit(): number;
  /** True with the given probability. */
  chance(probability: number): boolean;
  /** A random item. Throws if the list is empty. */
  pick<T>(items: readonly T[]): T;
  /** A new array with the items in random order. */
  shuffle<T>(items: readonly T[]): T[];
  /** An independent stream. The same name always yields the same stream. */
  fork(name: string): Random;
}

export const seeded = (seed: number | string): Random => new Sfc32(String(seed));

/** Draws from a log-uniform distribution: every order of magnitude is equally likely. */
export const logUniform = (min: number, max: number, random: Random): number => min * (max / min) ** random.unit();

/** Implements the draws of `Random` on top of `unit`, which subclasses provide. */
export abstract class RandomBase implements Random {
  abstract unit(): number;
  abstract fork(name: string): Random;

  below(bound: number): number {
    return Math.floor(this.unit() * bound);
  }

  chance(probability: number): boolean {
    return this.unit() < probability;
  }

  pick<T>(items: readonly T[]): T {
    if (items.length === 0) throw new Error('Cannot pick from an empty list');
    return items[this.below(items.length)] as T;
  }

  shuffle<T>(items: readonly T[]): T[] {
    const result = [...items];
    for (let last = result.length - 1; last > 0; last--) {
      const other = this.below(last + 1);
      const item = result[last] as T;
      result[last] = result[other] as T;
      result[other] = item;
    }
    return result;
  }
}

class Sfc32 extends RandomBase {
  readonly #path: string;
  #a = 0;
  #b = 0;
  #c = 0;
  #counter = 1;

  constructor(path: string) {
    super();
    this.#path = path;
    this.#a = spread(path, 0x9e3779b9);
    this.#b = spread(path, 0x85ebca6b);
    this.#c = spread(path, 0xc2b2ae35);
    for (let step = 0; step < 12; step++) this.#next();
  }

  #next(): number {
    const result = (this.#a + this.#b + this.#counter++) | 0;
    this.#a = this.#b ^ (this.#b >>> 9);
    this.#b = (this.#c + (this.#c << 3)) | 0;
    this.#c = (((this.#c << 21) | (this.#c >>> 11)) + result) | 0;
    return result >>> 0;
  }

  unit(): number {
    return this.#next() / 4294967296;
  }

  fork(name: string): Random {
    return new Sfc32(`${this.#path}/${name}`);
  }
}

function spread(text: string, salt: number): number {
  let hash = salt;
  for (let index = 0; index < text.length; index++) hash = Math.imul(hash ^ text.charCodeAt(index), 0x01000193);
  hash ^= hash >>> 16;
  hash = Math.imul(hash, 0x85ebca6b);
  hash ^= hash >>> 13;
  hash = Math.imul(hash, 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}
