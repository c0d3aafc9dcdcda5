/**
 * Records the scenarios of a run with their random choices, so that shrinking can play some of them again in a shorter
 * run. Unlike a script, a repeated scenario still aims at the current leader, and still waits for its triggers.
 */
import { type Random, RandomBase } from '../../../core/random.ts';
import type { StallSite } from '../../../core/observed/thread-stalls.ts';
import type { Instant } from '../../../core/time.ts';

/** Plain data, so that it can be sent to a worker thread, and stored in a script. */
export interface PlayedScenario {
  /** A key of `scenariosByName`. */
  readonly name: string;
  readonly startedAt: Instant;
  /** The random numbers that the scenario drew, by the kind of draw, such as `chance 0.25`. */
  readonly draws: { [kind: string]: number[] };
  /** The sites at which threads stalled before the next scenario started. */
  readonly stalls: StallSite[];
}

/**
 * The random stream of the scenarios. A scenario makes more or fewer draws when it is repeated, for example one for each
 * retry of a write. Each kind of draw therefore has its own list, so that the other choices stay the same.
 */
export class ScenarioRandom extends RandomBase {
  readonly #random: Random;
  #recorded: PlayedScenario['draws'] = {};
  #repeated: PlayedScenario['draws'] = {};

  constructor(random: Random) {
    super();
    this.#random = random;
  }

  /** Adds the following draws to `recorded`. They return the numbers of `repeated` until those are used up. */
  startScenario(recorded: PlayedScenario['draws'], repeated: PlayedScenario['draws'] = {}): void {
    this.#recorded = recorded;
    this.#repeated = repeated;
  }

  unit(): number {
    return this.#draw('unit');
  }

  override below(bound: number): number {
    return Math.floor(this.#draw(`below ${bound}`) * bound);
  }

  override chance(probability: number): boolean {
    return this.#draw(`chance ${probability}`) < probability;
  }

  fork(name: string): Random {
    return this.#random.fork(name);
  }

  #draw(kind: string): number {
    const drawn = (this.#recorded[kind] ??= []);
    const value = this.#repeated[kind]?.[drawn.length] ?? this.#random.unit();
    drawn.push(value);
    return value;
  }
}
