/**
 * Generates the calls that run races during faults. The serial runs of a race come first. If a result is unexplained, the same
 * race and the same fault are repeated. `faulty-races.ts` judges the results.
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

const faultsPerRound = 4;
/** Each order of each subset of the commands must run before the fault, so a race gets at most this many. */
const maxCommands = 3;
/** How many further faults a suspect race gets. */
const maxRepeats = 40;
/** How often each order runs before the first fault, and the most runs and calls after an unexplained result. */
const orderRuns = { first: 2, max: 2000, calls: 5 };
/**
 * The seconds for which a race repeats after its fault has started. The fault lasts up to half of that time. A race that waits
 * for a failover needs longer, and its fault lasts for the fraction `failover.held` of it.
 */
const load = { min: 0.2, max: 3 };
const failover = { min: 2, max: 8, held: 0.8 };
/** The seconds for which a race runs before its fault. */
const lead = { min: 0.05, max: 0.25 };
/** The upper limit of `FaultPlan.dataTimeoutMs`. */
const maxDataTimeout = seconds(20);
/** The probabilities that a race on several nodes only reads on all of them, and that any other race waits for a failover. */
const probabilities = { readEverywhere: 0.5, wait: 0.4 };

interface Prepared {
  readonly race: Race;
  /** The record of the stage `orders`. */
  readonly orders: RaceRecord;
  readonly readsEverywhere: boolean;
}

/** All times are in seconds. */
interface Timing {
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

/**
 * Returns a race in which every session sends the same read, which reveals a node that has missed the setup. The commands
 * that have changed the data join the setup. Returns undefined if there is no read, or no data for it to miss.
 */
function readEverywhere(race: Race, { serialRuns }: RaceRecord, nodeCount: number): Race | undefined {
  const findRun = indexRuns(serialRuns);
  const initial = findRun({ order: [] })?.data ?? {};
  const commands = race.sessions.flat();
  const isWrite = (index: number): boolean => listChanges(initial, findRun({ order: [index] })?.data ?? {}).length > 0;
  const read = commands.find(
    (_, index) => !isWrite(index) && 'value' in (findRun({ order: [index] })?.replies[0] ?? {}),
  );
  const writes = commands.filter((_, index) => isWrite(index));
  if (read === undefined || (writes.length === 0 && Object.keys(initial).length === 0)) return undefined;
  const sessions = Array.from({ length: Math.min(nodeCount, maxCommands) }, () => [read]);
  return { setup: [...race.setup, ...writes], sessions };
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

  /**
   * Asks for `faultsPerRound` faults, and returns whether the run can go on. On several nodes, they all get the same race,
   * because its serial runs take longer than a fault.
   */
  *play(draw: () => Race | undefined): Steps<boolean> {
    const faultsPerRace = this.#plan.nodeCount === 1 ? 1 : faultsPerRound;
    for (let count = 0; count < faultsPerRound; count += faultsPerRace) {
      const drawn = draw();
      const prepared = drawn === undefined || drawn.skipsOrders === true ? 'unfit' : yield* this.#prepare(drawn);
      if (prepared === 'ended') return false;
      const steps =
        prepared === 'unfit' ? this.#injectWhileIdle(faultsPerRace) : this.#examine(prepared, faultsPerRace);
      if (!(yield* steps)) return false;
    }
    return true;
  }

  /** The race cannot be judged during a fault, so the faults come while no command runs. */
  *#injectWhileIdle(faults: number): Steps<boolean> {
    for (let count = 0; count < faults; count++)
      if (!((yield* this.#calls.dump({ event: 'quiet' })) && (yield* this.#calls.dump({})))) return false;
    return true;
  }

  *#examine(prepared: Prepared, faults: number): Steps<boolean> {
    let hits = 0;
    let runs = 0;
    for (let fault = 0; fault < faults && hits === 0; fault++) {
      const timing = this.#drawTiming(prepared);
      for (let count = 0; count === 0 || (hits > 0 && hits < confirmation.faults && count <= maxRepeats); count++) {
        const record = yield* this.#raceDuringFault(prepared, timing, count > 0);
        if (record === undefined) return false;
        hits += ruleOnRace(prepared.race, record).hits;
        runs += record.runs;
      }
    }
    if (hits === 0) return true;
    // The serial runs get as many chances to vary as the race has had, up to a limit.
    return yield* this.#repeatOrders(prepared.race, Math.min(orderRuns.max, Math.max(confirmation.runs, runs)));
  }

  /** A call ends after about a minute, so a slow store needs several. Returns whether the run can go on. */
  *#repeatOrders(race: Race, runs: number): Steps<boolean> {
    for (let count = 0, left = runs; count < orderRuns.calls && left > 0; count++) {
      const { record } = (yield* this.#calls.race(race, 'orders', Math.max(confirmation.runs, left))) ?? {};
      if (record === undefined) return false;
      left = record.variation === undefined ? left - record.runs : 0;
    }
    return this.#plan.hasFailed?.() !== true;
  }

  *#prepare(drawn: Race): Steps<Prepared | 'unfit' | 'ended'> {
    const { nodeCount } = this.#plan;
    const usual = fitToFault(drawn, this.#calls.model);
    const first = yield* this.#runOrders(usual);
    if (typeof first === 'string') return first;
    const isReading = nodeCount > 1 && usual.sessions.length > 1 && this.#random.chance(probabilities.readEverywhere);
    const race = isReading ? readEverywhere(usual, first, nodeCount) : undefined;
    if (race === undefined) return { race: usual, orders: first, readsEverywhere: false };
    const orders = yield* this.#runOrders(race);
    return typeof orders === 'string' ? orders : { race, orders, readsEverywhere: true };
  }

  #drawTiming({ readsEverywhere }: Prepared): Timing {
    const { nodeCount } = this.#plan;
    const random = this.#random;
    // A single node has no failover to wait for.
    if (nodeCount === 1) return { loadTime: load.min, wait: undefined, firstNode: 0 };
    const waits = readsEverywhere || random.chance(probabilities.wait);
    const { min, max } = waits ? failover : load;
    const loadTime = logUniform(min, max, random);
    const wait = waits ? logUniform(loadTime / 10, loadTime / 2, random) : undefined;
    return { loadTime, wait, firstNode: random.below(nodeCount) };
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
    { race, orders }: Prepared,
    { loadTime, wait, firstNode }: Timing,
    repeats: boolean,
  ): Steps<RaceRecord | undefined> {
    const { dump, nodeCount } = this.#plan;
    const calls = this.#calls;
    const leadTime = logUniform(lead.min, lead.max, this.#random);
    const request = { event: seconds(loadTime), lead: seconds(leadTime), repeats };
    const held = wait === undefined ? {} : { holdsFor: seconds(failover.held * loadTime) };
    if (!(yield* calls.dump({ ...request, ...held }))) return undefined;
    const fault: FaultPlan = {
      startsAfterMs: wait === undefined ? 0 : Math.round(1000 * (leadTime + wait)),
      // By then the scheduler has paused the clients until the fault has healed, so the next race cannot meet it.
      endsAfterMs: Math.round(1000 * (leadTime + loadTime)),
      dataTimeoutMs: Math.min(dump.within, maxDataTimeout) / 1e6,
      firstNode,
      setupReplies: orders.setupReplies ?? [],
      serialRuns: orders.serialRuns,
    };
    const outcome = yield* calls.send({ ...calls.toCommand(race, 'fault', 1), fault });
    if (outcome.type === 'info') return undefined;
    const { record = { ...orders, runs: 0 } } = (outcome.type === 'ok' ? outcome.value : {}) as Partial<RaceOutput>;
    const needsRestart = record.interruption === 'timeout' || (record.interruption !== undefined && nodeCount > 1);
    if (needsRestart && !(yield* calls.dump({ event: 'restart' }))) return undefined;
    return (yield* calls.dump({})) ? record : undefined;
  }
}
