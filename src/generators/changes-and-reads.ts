/**
 * Generates updates and reads of a few objects at a time, such as sets or counters. Each object has its own key and is
 * replaced after a fixed number of operations, so that its history stays short enough to check.
 */
import type { Json } from '../core/json.ts';
import type { Random } from '../core/random.ts';
import type { Generator, GeneratorContext, GeneratorStep } from './generator.ts';
import { KeyRotation } from './key-rotation.ts';

export interface ChangesAndReadsPlan {
  /** Number of objects in use at a time. */
  readonly keys: number;
  readonly operationsPerKey: number;
  /** The fraction of reads among the operations of the threads that both read and update. */
  readonly readFraction: number;
  /** The fraction of the operations that go to one hot key. Defaults to 0. */
  readonly hotFraction?: number;
  /** Number of threads that only read. */
  readonly readers: number;
  /** The function that reads an object. */
  readonly read: string;
  /**
   * `f` is the function that updates an object. `input` returns the input for the object's `count`-th update, where
   * `count` starts at 1.
   */
  readonly change: { readonly f: string; readonly input: (count: number, random: Random) => Json };
}

export const changesAndReads = (plan: ChangesAndReadsPlan): Generator =>
  new ChangesAndReads(plan, KeyRotation.of(plan.keys, plan.operationsPerKey, 0));

/** The state that this generator keeps for each key is the number of updates issued for that key. */
class ChangesAndReads implements Generator {
  readonly #plan: ChangesAndReadsPlan;
  readonly #keys: KeyRotation<number>;

  constructor(plan: ChangesAndReadsPlan, keys: KeyRotation<number>) {
    this.#plan = plan;
    this.#keys = keys;
  }

  next({ free, random, keyEpoch }: GeneratorContext): GeneratorStep {
    const { readFraction, hotFraction = 0, readers, read, change } = this.#plan;
    const { index, process } = random.pick(free);
    const keys = this.#keys.inEpoch(keyEpoch);
    const { key, state: issued } = keys.draw(random, hotFraction);
    const reads = index < readers || random.chance(readFraction);
    const count = reads ? issued : issued + 1;
    const call = reads ? { f: read, key, value: null } : { f: change.f, key, value: change.input(count, random) };
    return { kind: 'call', process, call, rest: new ChangesAndReads(this.#plan, keys.use(key, count)) };
  }
}
