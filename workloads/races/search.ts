/**
 * Generates the calls of the workload `races`. It draws one race after another. If a result has no explanation, it shrinks
 * that race at once, which takes milliseconds on the running store, and then asks for a confirmation.
 */
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import {
  type FaultPlan,
  type Race,
  type RaceCommand,
  type RaceModel,
  type RaceOutput,
  type RaceRecord,
  confirmation,
  type RaceSyntax,
} from '../../src/core/race.ts';
import { simplifyRace } from '../../src/core/races/race-syntax.ts';
import { type Random, logUniform } from '../../src/core/random.ts';
import { seconds } from '../../src/core/time.ts';
import type { CommandSupport, DumpRequest } from '../../src/core/store-commands.ts';
import { isAvoided } from '../commands/avoided-kinds.ts';
import { Calls, type Steps, hasInternalError, retries } from '../commands/calls.ts';
import { blameDefinition, toJson } from '../commands/rounds.ts';

export interface SearchPlan {
  readonly support: CommandSupport;
  readonly syntax: RaceSyntax;
  readonly generator: RaceSyntax['generator'];
  readonly rounds: number;
  /** The number of races in a round. */
  readonly races: number;
  readonly settlesForMs: number;
  /** The kinds of command that are not sent. */
  readonly avoided: readonly string[];
  readonly dump: DumpRequest;
  readonly hasFaults: boolean;
  readonly nodeCount: number;
  readonly hasFailed?: (() => boolean) | undefined;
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
/** A confirmation waits this many times as long for the data to settle, so that slow background work cannot pass for a race. */
const confirmingPatience = 5;

const faults = {
  perRound: 4,
  /** The most commands in a race during a fault. Each order of each subset must run first. */
  maxCommands: 3,
  /** How many further faults a suspect race gets. */
  maxRepeats: 40,
  /** The range of the seconds for which a race goes on after the start of its fault, which lasts up to half of that time. A single node has no failover, and gets the minimum. */
  load: { min: 0.2, max: 6 },
  /** The range of the seconds for which the race runs before its fault. */
  lead: { min: 0.05, max: 0.25 },
  maxPatience: seconds(20),
};

/** Keeps the first commands of each session. Unless the store promises a serial order, they all go into one session. */
function fitToFault({ setup, sessions }: Race, model: RaceModel): Race {
  const length = Math.floor(faults.maxCommands / sessions.length);
  const kept = sessions.map((commands, session) =>
    commands.slice(0, session === 0 ? faults.maxCommands - length * (sessions.length - 1) : length),
  );
  return { setup, sessions: model === 'linearizable' || model === 'serializable' ? kept : [kept.flat()] };
}

interface Timing {
  /** In seconds, like `wait`. */
  readonly load: number;
  /** If set, the race starts only this long after the fault, when another node may have taken over. */
  readonly wait: number | undefined;
  readonly firstNode: number;
}

type Result = RaceRuling & { readonly record: RaceRecord };

export class RaceSearch {
  readonly #plan: SearchPlan;
  readonly #random: Random;
  readonly #calls: Calls;
  /** The names of the objects after the latest race. */
  #names: readonly string[] = [];
  #model: RaceModel = 'constraints';

  constructor(plan: SearchPlan, random: Random) {
    this.#plan = plan;
    this.#random = random;
    this.#calls = new Calls(plan.dump, plan.hasFailed, plan.support.hasVerify);
  }

  *play(): Steps {
    const { generator, rounds, races, hasFaults } = this.#plan;
    const calls = this.#calls;
    const description = yield* calls.describe(null);
    if (description === undefined || !(yield* calls.dumpEmptyStore())) return;
    const draw = blameDefinition(() => generator(this.#random.fork('races'), description));
    for (let round = 0; round < rounds; round++) {
      for (let count = 0; count < races; count++) {
        const race = this.#drawRace(draw);
        if (race !== undefined && !(yield* this.#examine(race))) return;
      }
      for (let count = 0; hasFaults && count < faults.perRound; count++)
        if (!(yield* this.#injectFault(this.#drawRace(draw)))) return;
    }
  }

  /** Returns undefined if every draw had an avoided command. */
  #drawRace(draw: ReturnType<RaceSyntax['generator']>): Race | undefined {
    const { support, avoided } = this.#plan;
    for (let draws = 0; draws < maxDraws; draws++) {
      const race = blameDefinition(() => toJson(draw(this.#names))) as Race;
      if (!isAvoided(support.syntax, avoided, this.#toCommand(race, 'search', 0))) return race;
    }
    return undefined;
  }

  /** Returns whether the run can go on. */
  *#examine(drawn: Race): Steps<boolean> {
    const first = yield* this.#send(drawn, 'search', runs.search);
    if (first === undefined || first.hits === 0) return first !== undefined;
    let race = drawn;
    let runsPerHit = runs.confirm;
    const tried = new Set<string>();
    for (let isSmaller = true; isSmaller;) {
      isSmaller = false;
      for (const smaller of blameDefinition(() => simplifyRace(this.#plan.syntax, race))) {
        const id = JSON.stringify(smaller);
        if (tried.has(id) || tried.size === maxShrinkCalls) continue;
        tried.add(id);
        const result = yield* this.#send(smaller, 'shrink', runs.shrink);
        if (result === undefined) return false;
        if (result.hits === 0) continue;
        race = smaller;
        isSmaller = true;
        // A frequent race needs few runs. That keeps a replay short in a simulation in which the race does not occur.
        runsPerHit = Math.min(runs.confirm, 4 * confirmation.runs * result.record.runs);
        break;
      }
    }
    const last = yield* this.#send(race, 'confirm', runsPerHit);
    // Shrinking may have led to a race that varies by itself, although the original one does not.
    const isAstray = last?.isDiscarded === true && race !== drawn;
    return (isAstray ? yield* this.#send(drawn, 'confirm', runs.confirm) : last)?.isConfirmed === false;
  }

  /** Runs the race during a fault if the store promises anything for that. Returns whether the run can go on. */
  *#injectFault(drawn: Race | undefined): Steps<boolean> {
    const calls = this.#calls;
    const race = drawn !== undefined && drawn.skipsOrders !== true && fitToFault(drawn, this.#model);
    const orders = race && (yield* this.#send(race, 'orders', 2));
    if (orders === undefined) return false;
    const { variation, isCutShort, survivesFailovers } = orders ? orders.record : {};
    // After a failover, only a linearizable store must still have every acknowledged command.
    const isPromised = survivesFailovers === true || this.#plan.nodeCount === 1;
    if (!race || !orders || !isPromised || variation !== undefined || isCutShort === true)
      return (yield* calls.dump({ event: 'quiet' })) && (yield* calls.dump({}));
    const random = this.#random;
    const load = this.#plan.nodeCount === 1 ? faults.load.min : logUniform(faults.load.min, faults.load.max, random);
    const wait = this.#plan.nodeCount > 1 && random.chance(0.5) ? (random.unit() * load) / 4 : undefined;
    const timing = { load, wait, firstNode: random.below(this.#plan.nodeCount) };
    let hits = 0;
    let runCount = 0;
    for (let repeats = 0; repeats === 0 || (hits > 0 && repeats <= faults.maxRepeats); repeats++) {
      const result = yield* this.#raceDuringFault(race, orders.record, timing, repeats > 0);
      if (result === undefined) return false;
      runCount += result.record.runs;
      if ((hits += result.hits) === confirmation.faults) break;
    }
    if (hits === 0) return true;
    // The serial runs get as many chances to vary as the race has had, up to a limit.
    const control = yield* this.#send(race, 'orders', Math.min(runs.shrink, Math.max(confirmation.runs, runCount)));
    return control !== undefined && this.#plan.hasFailed?.() !== true;
  }

  *#raceDuringFault(
    race: Race,
    { setupReplies = [], serialRuns }: RaceRecord,
    { load, wait, firstNode }: Timing,
    repeats: boolean,
  ): Steps<Result | undefined> {
    const { dump, nodeCount } = this.#plan;
    const calls = this.#calls;
    const lead = logUniform(faults.lead.min, faults.lead.max, this.#random);
    if (!(yield* calls.dump({ event: seconds(load), lead: seconds(lead), repeats }))) return undefined;
    const fault: FaultPlan = {
      startsAfterMs: wait === undefined ? 0 : Math.round(1000 * (lead + wait)),
      endsAfterMs: Math.round(1000 * (lead + 0.6 * load)),
      patienceMs: Math.min(dump.within, faults.maxPatience) / 1e6,
      firstNode,
      setupReplies,
      serialRuns,
    };
    const outcome = yield* calls.send({ ...this.#toCommand(race, 'fault', 1), fault });
    if (outcome.type === 'info') return undefined;
    const { record = { model: this.#model, runs: 0, results: [], serialRuns } } = (
      outcome.type === 'ok' ? outcome.value : {}
    ) as Partial<RaceOutput>;
    const needsRestart = record.interruption === 'timeout' || (record.interruption !== undefined && nodeCount > 1);
    if ((needsRestart && !(yield* calls.dump({ event: 'restart' }))) || !(yield* calls.dump({}))) return undefined;
    return { ...ruleOnRace(race, record), record };
  }

  #toCommand(race: Race, stage: RaceCommand['stage'], count: number): RaceCommand {
    const settlesForMs = this.#plan.settlesForMs * (stage === 'confirm' ? confirmingPatience : 1);
    return { race, stage, runs: count, settlesForMs };
  }

  /**
   * Returns undefined if the run must end. That includes any unknown outcome, because a command without a reply could still
   * arrive during a later race.
   */
  *#send(race: Race, stage: RaceCommand['stage'], count: number): Steps<Result | undefined> {
    for (let attempt = 0; attempt < retries.attempts; attempt++) {
      const outcome = yield* this.#calls.send(this.#toCommand(race, stage, count));
      if (outcome.type === 'info' || hasInternalError(outcome)) return undefined;
      if (outcome.type === 'ok') {
        const { record } = outcome.value as RaceOutput;
        this.#model = record.model;
        this.#names = Object.keys(record.results.at(-1)?.data ?? {});
        return { ...ruleOnRace(race, record), record };
      }
      yield retries.pause;
    }
    return undefined;
  }
}
