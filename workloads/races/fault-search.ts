/**
 * Generates the calls for one race during a fault. Its serial runs come first. If a result is unexplained, the same race and
 * the same fault are repeated. `faulty-races.ts` judges the results.
 */
import {
  type FaultPlan,
  type Race,
  type RaceModel,
  type RaceOutput,
  type RaceRecord,
  confirmation,
} from '../../src/core/race.ts';
import { indexRuns, ruleOnRace } from '../../src/core/races/explain.ts';
import { listChanges } from '../../src/core/races/orders.ts';
import { type Random, logUniform } from '../../src/core/random.ts';
import type { DumpRequest } from '../../src/core/store-commands.ts';
import { seconds } from '../../src/core/time.ts';
import type { Steps } from '../commands/calls.ts';
import type { RaceCalls } from './race-calls.ts';

export interface FaultSearchPlan {
  readonly nodeCount: number;
  readonly dump: DumpRequest;
  readonly hasFailed?: (() => boolean) | undefined;
}

/** Each order of each subset of the commands must run before the fault, so a race gets at most this many. */
const maxCommands = 3;
/** How many further faults a suspect race gets. */
const maxRepeats = 40;
/** How often each order runs before the first fault, and how often at most after an unexplained result. */
const orderRuns = { first: 2, max: 2000 };
/** The seconds of load that come with a fault. The fault lasts up to half of them, and the race repeats for the fraction `racing`. */
const load = { min: 0.2, max: 6, racing: 0.6 };
/** The seconds for which a race runs before its fault. */
const lead = { min: 0.05, max: 0.25 };
/** The upper limit of `FaultPlan.dataTimeoutMs`. */
const maxDataTimeout = seconds(20);
/** The probabilities that a race on several nodes starts only during its fault, and that it then reads on all of them. */
const probabilities = { wait: 0.6, readEverywhere: 0.7 };

interface Attempt {
  readonly race: Race;
  /** The record of the stage `orders`. */
  readonly orders: RaceRecord;
  /** In seconds, like `wait`. */
  readonly loadTime: number;
  /** If set, the race starts only this long after the fault, when another node may have taken over. */
  readonly wait: number | undefined;
  readonly firstNode: number;
}

/** Keeps the first commands of each session. Unless the store promises a serial order, they all go into one session. */
function fitToFault({ setup, sessions }: Race, model: RaceModel): Race {
  const length = Math.floor(maxCommands / sessions.length);
  const firstLength = maxCommands - length * (sessions.length - 1);
  const kept = sessions.map((commands, session) => commands.slice(0, session === 0 ? firstLength : length));
  return { setup, sessions: model === 'linearizable' || model === 'serializable' ? kept : [kept.flat()] };
}

/** Picks a command that has changed nothing, and returns a race in which every session sends it. That reveals a stale node. */
function readEverywhere(race: Race, { serialRuns }: RaceRecord, nodeCount: number): Race | undefined {
  const findRun = indexRuns(serialRuns);
  const initial = findRun({ order: [] })?.data ?? {};
  const read = race.sessions.flat().find((_, index) => {
    const { replies: [reply = {}] = [], data } = findRun({ order: [index] }) ?? {};
    return 'value' in reply && listChanges(initial, data ?? {}).length === 0;
  });
  const sessions = Array.from({ length: Math.min(nodeCount, maxCommands) }, () => [read ?? null]);
  return read === undefined ? undefined : { setup: race.setup, sessions };
}

export class FaultSearch {
  readonly #plan: FaultSearchPlan;
  readonly #calls: RaceCalls;
  readonly #random: Random;

  constructor(plan: FaultSearchPlan, calls: RaceCalls, random: Random) {
    this.#plan = plan;
    this.#calls = calls;
    this.#random = random;
  }

  /** Returns whether the run can go on. If the race cannot be judged during a fault, the fault comes while no command runs. */
  *play(drawn: Race | undefined): Steps<boolean> {
    const calls = this.#calls;
    const attempt = drawn === undefined || drawn.skipsOrders === true ? 'unfit' : yield* this.#prepare(drawn);
    if (attempt === 'ended') return false;
    if (attempt === 'unfit') return (yield* calls.dump({ event: 'quiet' })) && (yield* calls.dump({}));
    let hits = 0;
    let runs = 0;
    for (let count = 0; count === 0 || (hits > 0 && hits < confirmation.faults && count <= maxRepeats); count++) {
      const record = yield* this.#raceDuringFault(attempt, count > 0);
      if (record === undefined) return false;
      hits += ruleOnRace(attempt.race, record).hits;
      runs += record.runs;
    }
    if (hits === 0) return true;
    // The serial runs get as many chances to vary as the race has had, up to a limit.
    const control = yield* calls.race(
      attempt.race,
      'orders',
      Math.min(orderRuns.max, Math.max(confirmation.runs, runs)),
    );
    return control !== undefined && this.#plan.hasFailed?.() !== true;
  }

  *#prepare(drawn: Race): Steps<Attempt | 'unfit' | 'ended'> {
    const { nodeCount } = this.#plan;
    const random = this.#random;
    // A single node has no failover to wait for.
    const loadTime = nodeCount === 1 ? load.min : logUniform(load.min, load.max, random);
    const wait = nodeCount > 1 && random.chance(probabilities.wait) ? (random.unit() * loadTime) / 4 : undefined;
    const usual = fitToFault(drawn, this.#calls.model);
    const first = yield* this.#runOrders(usual);
    if (typeof first === 'string') return first;
    const isReading = wait !== undefined && usual.sessions.length > 1 && random.chance(probabilities.readEverywhere);
    const race = (isReading ? readEverywhere(usual, first, nodeCount) : undefined) ?? usual;
    const orders = race === usual ? first : yield* this.#runOrders(race);
    return typeof orders === 'string' ? orders : { race, orders, loadTime, wait, firstNode: random.below(nodeCount) };
  }

  *#runOrders(race: Race): Steps<RaceRecord | 'unfit' | 'ended'> {
    const { record } = (yield* this.#calls.race(race, 'orders', orderRuns.first)) ?? {};
    if (record === undefined) return 'ended';
    // After a failover, only a linearizable store must still have every acknowledged command.
    const isPromised = record.survivesFailovers === true || this.#plan.nodeCount === 1;
    return isPromised && record.variation === undefined && record.isCutShort !== true ? record : 'unfit';
  }

  /** Returns undefined if the run must end. */
  *#raceDuringFault(
    { race, orders, loadTime, wait, firstNode }: Attempt,
    repeats: boolean,
  ): Steps<RaceRecord | undefined> {
    const { dump, nodeCount } = this.#plan;
    const calls = this.#calls;
    const leadTime = logUniform(lead.min, lead.max, this.#random);
    if (!(yield* calls.dump({ event: seconds(loadTime), lead: seconds(leadTime), repeats }))) return undefined;
    const fault: FaultPlan = {
      startsAfterMs: wait === undefined ? 0 : Math.round(1000 * (leadTime + wait)),
      endsAfterMs: Math.round(1000 * (leadTime + load.racing * loadTime)),
      dataTimeoutMs: Math.min(dump.within, maxDataTimeout) / 1e6,
      firstNode,
      setupReplies: orders.setupReplies ?? [],
      serialRuns: orders.serialRuns,
    };
    const outcome = yield* calls.send({ ...calls.toCommand(race, 'fault', 1), fault });
    if (outcome.type === 'info') return undefined;
    // Wait out the rest of the load. Only then do the clients pause for the healing, so an earlier race could meet the fault.
    yield seconds((1 - load.racing) * loadTime);
    const { record = { ...orders, runs: 0 } } = (outcome.type === 'ok' ? outcome.value : {}) as Partial<RaceOutput>;
    const needsRestart = record.interruption === 'timeout' || (record.interruption !== undefined && nodeCount > 1);
    if (needsRestart && !(yield* calls.dump({ event: 'restart' }))) return undefined;
    return (yield* calls.dump({})) ? record : undefined;
  }
}
