/**
 * Generates the calls of the workload `races`. It draws one race after another. If a result has no explanation, it shrinks
 * that race at once, which takes milliseconds on the running store, and then asks for a confirmation.
 */
import { type Race, type RaceSyntax, confirmation } from '../../src/core/race.ts';
import { simplifyRace } from '../../src/core/races/race-syntax.ts';
import type { Random } from '../../src/core/random.ts';
import type { CommandSupport } from '../../src/core/store-commands.ts';
import { isAvoided } from '../commands/avoided-kinds.ts';
import type { Steps } from '../commands/calls.ts';
import { blameDefinition, toJson } from '../commands/rounds.ts';
import { FaultSearch, type FaultSearchPlan } from './fault-search.ts';
import { RaceCalls } from './race-calls.ts';

export interface SearchPlan extends FaultSearchPlan {
  readonly support: CommandSupport;
  readonly syntax: RaceSyntax;
  readonly generator: RaceSyntax['generator'];
  readonly rounds: number;
  /** The number of races in a round. */
  readonly races: number;
  readonly settlesForMs: number;
  /** The kinds of command that are not sent. */
  readonly avoided: readonly string[];
  readonly hasFaults: boolean;
}

const runs = {
  /** How often a new race runs. */
  search: 8,
  /** How often a smaller form of a suspect race may run without an unexplained result. */
  shrink: 150,
  /** The most runs that a confirmation waits for each unexplained result. */
  confirm: 600,
};
/** The most smaller forms of one race that are tried. */
const maxShrinkCalls = 80;
const maxDraws = 100;

export class RaceSearch {
  readonly #plan: SearchPlan;
  readonly #random: Random;
  readonly #calls: RaceCalls;

  constructor(plan: SearchPlan, random: Random) {
    this.#plan = plan;
    this.#random = random;
    this.#calls = new RaceCalls(plan.dump, plan.hasFailed, plan.support.hasVerify);
    this.#calls.settlesForMs = plan.settlesForMs;
  }

  *play(): Steps {
    const { generator, rounds, races, hasFaults } = this.#plan;
    const calls = this.#calls;
    const description = yield* calls.describe(null);
    if (description === undefined || !(yield* calls.dumpEmptyStore())) return;
    const draw = blameDefinition(() => generator(this.#random.fork('races'), description));
    const faults = new FaultSearch(this.#plan, calls, this.#random.fork('faults'));
    for (let round = 0; round < rounds; round++) {
      for (let count = 0; count < races; count++) {
        const race = this.#drawRace(draw);
        if (race !== undefined && !(yield* this.#examine(race))) return;
      }
      if (hasFaults && !(yield* faults.play(() => this.#drawRace(draw)))) return;
    }
  }

  /** Returns undefined if every draw had an avoided command. */
  #drawRace(draw: ReturnType<RaceSyntax['generator']>): Race | undefined {
    const { support, avoided } = this.#plan;
    for (let draws = 0; draws < maxDraws; draws++) {
      const race = blameDefinition(() => toJson(draw(this.#calls.names))) as Race;
      if (!isAvoided(support.syntax, avoided, this.#calls.toCommand(race, 'search', 0))) return race;
    }
    return undefined;
  }

  /** Returns whether the run can go on. */
  *#examine(drawn: Race): Steps<boolean> {
    const first = yield* this.#calls.race(drawn, 'search', runs.search);
    if (first === undefined || first.hits === 0) return first !== undefined;
    // Invalid data may need no concurrency.
    const minSessions = first.unexplained[0]?.problem === undefined ? 2 : 1;
    let race = drawn;
    let runsPerHit = runs.confirm;
    const tried = new Set<string>();
    for (let isSmaller = true; isSmaller;) {
      isSmaller = false;
      for (const smaller of blameDefinition(() => simplifyRace(this.#plan.syntax, race, minSessions))) {
        const id = JSON.stringify(smaller);
        if (tried.has(id) || tried.size === maxShrinkCalls) continue;
        tried.add(id);
        const result = yield* this.#calls.race(smaller, 'shrink', runs.shrink);
        if (result === undefined) return false;
        if (result.hits === 0) continue;
        race = smaller;
        isSmaller = true;
        // A frequent race needs few runs. That keeps a replay short in a simulation in which the race does not occur.
        runsPerHit = Math.min(runs.confirm, 4 * confirmation.runs * result.record.runs);
        break;
      }
    }
    const last = yield* this.#calls.race(race, 'confirm', runsPerHit);
    // Shrinking may have led to a race that varies by itself, although the original one does not.
    const isAstray = last?.isDiscarded === true && race !== drawn;
    return (isAstray ? yield* this.#calls.race(drawn, 'confirm', runs.confirm) : last)?.isConfirmed === false;
  }
}
