/**
 * Generates the calls of the workload `races`. It draws one race after another, each a few concurrent commands. If no
 * serial order explains a result, it shrinks that race at once, which takes milliseconds on the running store. It then
 * repeats the smallest race many times, to rule out chance. It does the same with the first refusal or error that only
 * a race gives.
 */
import { type Race, type RaceSyntax, confirmation } from '../../src/core/race.ts';
import { simplifyRace } from '../../src/core/races/race-syntax.ts';
import type { Random } from '../../src/core/random.ts';
import type { CommandSupport } from '../../src/core/store-commands.ts';
import { isAvoided } from '../commands/avoided-kinds.ts';
import type { Steps } from '../commands/calls.ts';
import { blameDefinition, toJson } from '../commands/rounds.ts';
import { FaultSearch, type FaultSearchPlan } from './fault-search.ts';
import { type Goal, RaceCalls, type Result } from './race-calls.ts';

export interface SearchPlan extends FaultSearchPlan {
  readonly support: CommandSupport;
  readonly syntax: RaceSyntax;
  readonly generator: RaceSyntax['generator'];
  readonly rounds: number;
  /** The number of races in a round. */
  readonly races: number;
  readonly settlesForMs: number;
  readonly dataTimeoutMs: number;
  /** The kinds of command that are not sent. */
  readonly avoided: readonly string[];
  readonly hasFaults: boolean;
}

const runs = {
  /** How many times a newly drawn race is run, unless it gives a result that no serial order explains. */
  search: 8,
  /** How many times shrinking runs a smaller variant of a race. If the anomaly never appears, it rejects the variant. */
  shrink: 150,
  /** To confirm an anomaly, the client repeats the race. It gives up if the anomaly is rarer than one in this many runs. */
  confirm: 600,
};
/** The maximum number of smaller variants to try when shrinking one race. */
const maxShrinkCalls = 80;
const maxDraws = 100;

const hasError = ({ record }: Result): boolean => record.interruption !== undefined;

/** Whether the last call on a suspect race has shown that its commands vary even serially, or that its data comes late. */
const isCleared = (last: Result | undefined): boolean => (last?.record.variation ?? last?.record.lateMs) !== undefined;

export class RaceSearch {
  readonly #plan: SearchPlan;
  readonly #random: Random;
  readonly #calls: RaceCalls;
  /** Whether the run has found a refusal that only a race gives. It reports one, and then looks only for violations. */
  #hasRefusal = false;

  constructor(plan: SearchPlan, random: Random) {
    this.#plan = plan;
    this.#random = random;
    this.#calls = new RaceCalls(plan.dump, plan, plan.support.hasVerify);
    this.#calls.settlesForMs = plan.settlesForMs;
    this.#calls.dataTimeoutMs = plan.dataTimeoutMs;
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

  /** Draws a random race. Returns undefined if all of `maxDraws` draws had a command that `--set avoid` excludes. */
  #drawRace(draw: ReturnType<RaceSyntax['generator']>): Race | undefined {
    const { support, avoided } = this.#plan;
    for (let draws = 0; draws < maxDraws; draws++) {
      const race = blameDefinition(() => toJson(draw(this.#calls.names))) as Race;
      if (!isAvoided(support.syntax, avoided, this.#calls.toCommand(race, 'search', 0))) return race;
    }
    return undefined;
  }

  /** Runs a race, and shrinks and confirms it if no serial order explains a result. Returns whether the run can go on. */
  *#examine(drawn: Race): Steps<boolean> {
    // The loop ends, because late data raises the settling time, and no data counts as late once that is at its
    // maximum.
    for (;;) {
      const first = yield* this.#calls.race(drawn, 'search', runs.search);
      if (first === undefined) return false;
      const last = yield* this.#follow(drawn, first);
      // A command that got an error could still take effect during a later race.
      if (last === undefined || last.isConfirmed || hasError(first) || hasError(last)) return false;
      if (last.record.lateMs === undefined) return true;
    }
  }

  /** Shrinks and confirms an anomaly or a refusal from the first runs of a race, and returns the last result. */
  *#follow(drawn: Race, first: Result): Steps<Result | undefined> {
    if (first.hits > 0 && !hasError(first)) {
      // Shrinking must keep two sessions if the anomaly is a result that no serial order explains. If the anomaly is
      // invalid data, such as a violated constraint, one session may be enough.
      const steps = this.#pursue(drawn, {}, first.unexplained[0]?.problem === undefined ? 2 : 1);
      return yield* this.#calls.decide('a race that no serial order explains', steps, isCleared);
    }
    if (first.refused.length === 0 || (this.#hasRefusal && !hasError(first))) return first;
    const steps = this.#pursue(drawn, { seeksRefusal: true }, 2, hasError(first));
    const last = yield* this.#calls.decide('a refusal that only a race gives', steps, isCleared);
    this.#hasRefusal ||= last !== undefined && last.refused.length > 0;
    return last;
  }

  /** Shrinks a race while it still shows what `goal` seeks, and then tries to confirm that. Returns the last result. */
  *#pursue(drawn: Race, goal: Goal, minSessions: number, expectsErrors = false): Steps<Result | undefined> {
    let race = drawn;
    let runsPerHit = runs.confirm;
    const tried = new Set<string>();
    for (let isSmaller = true; isSmaller;) {
      isSmaller = false;
      for (const smaller of blameDefinition(() => simplifyRace(this.#plan.syntax, race, minSessions))) {
        const id = JSON.stringify(smaller);
        if (tried.has(id) || tried.size === maxShrinkCalls) continue;
        tried.add(id);
        const result = yield* this.#calls.race(smaller, 'shrink', runs.shrink, goal);
        if (result === undefined || (hasError(result) && !expectsErrors)) return result;
        if ((goal.seeksRefusal === true ? result.refused : result.unexplained).length === 0) continue;
        race = smaller;
        isSmaller = true;
        // An anomaly that appeared quickly should also recur quickly, so give up on confirming it sooner. A replay in which
        // the anomaly is gone then ends sooner too.
        runsPerHit = Math.min(runs.confirm, 4 * confirmation.runs * result.record.runs);
        break;
      }
    }
    const last = yield* this.#calls.race(race, 'confirm', runsPerHit, goal);
    // The shrunk race may give varying results even when its commands run serially. It then proves nothing, so try to
    // confirm the original race instead.
    const isAstray = last?.isDiscarded === true && race !== drawn && !hasError(last);
    return isAstray ? yield* this.#calls.race(drawn, 'confirm', runs.confirm, goal) : last;
  }
}
