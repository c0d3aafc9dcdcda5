/**
 * The nondeterministic choices of a simulated run. Normally they are drawn from the seed. Recording a script observes
 * them, and replaying one overrides them. Times are in nanoseconds.
 */
import { type Random, RandomBase } from './random.ts';
import type { Instant } from './time.ts';

export interface Choices {
  /** Sets the clock of the run. Must be called before any choice is made. */
  useClock(now: () => Instant): void;
  /** Chooses the next number of the named stream. `draw` draws it from the seed. */
  number(stream: string, draw: () => number): number;
  /** Chooses how far the node's wall clock is ahead of true time. */
  clockOffset(node: string, drawn: number): number;
  /** Chooses what the network does with a message. `normal` is the range of delays that count as normal latency. */
  transmission(route: Route, normal: readonly [min: number, max: number], draw: () => Transmission): Transmission;
  /** The old messages to deliver again, or null if they are drawn from the seed. */
  readonly replays: readonly Replay[] | null;
  /** Called when an old message has been delivered again. */
  replayed(replay: Replay): void;
}

/** Identifies a message by its sender, its recipient and its type. */
export interface Route {
  readonly from: string;
  readonly to: string;
  readonly type: string;
}

export interface Transmission {
  /** Null if the message is lost. */
  readonly delay: number | null;
  /** The delays of further copies. */
  readonly duplicates: readonly number[];
  /**
   * Reports that a later fault dropped the message, or delayed it beyond the normal range. Set only while recording.
   */
  readonly revise?: ((delay: number | null) => void) | undefined;
}

/** A duplicate delivery: the message that arrived at time `at` arrives again after `delay`. */
export interface Replay extends Route {
  readonly at: number;
  readonly delay: number;
  /** The number of cluster events that run earlier at the same instant. Defaults to 0. */
  readonly index?: number | undefined;
}

/** Returns a stream whose numbers `choices` can observe and override. Without `choices`, returns `random` itself. */
export const chosenStream = (choices: Choices | undefined, name: string, random: Random): Random =>
  choices === undefined ? random : new ChosenStream(choices, name, random);

/** `Random.unit` has 32 bits, so scaling by this gives an integer, which is shorter to store. */
const scale = 2 ** 32;

class ChosenStream extends RandomBase {
  readonly #choices: Choices;
  readonly #name: string;
  readonly #random: Random;

  constructor(choices: Choices, name: string, random: Random) {
    super();
    this.#choices = choices;
    this.#name = name;
    this.#random = random;
  }

  unit(): number {
    return (this.#choices.number(this.#name, () => this.#random.unit() * scale) % scale) / scale;
  }

  fork(name: string): Random {
    return new ChosenStream(this.#choices, `${this.#name}/${name}`, this.#random.fork(name));
  }
}
