/**
 * Generates the calls that test races during faults. A race is a few commands that are sent concurrently. The client first
 * sends the commands one at a time, in every order, to learn the allowed results. It then sends them concurrently during a
 * fault. If the result is not allowed, it repeats the race and the fault. `faulty-races.ts` judges the results.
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
import type { CallHooks, Steps } from '../commands/calls.ts';
import type { RaceCalls } from './race-calls.ts';

export interface FaultSearchPlan extends CallHooks {
  readonly nodeCount: number;
  readonly dump: DumpRequest;
}

const faultsPerRound = 4;
/**
 * The maximum number of commands in a race during a fault. The fault may abort any of them, so every order of every
 * subset must first be run serially.
 */
const maxCommands = 3;
/** If a fault leads to a result that no serial order explains, the fault is repeated up to this many times. */
const maxRepeats = 40;
/**
 * To check that a race's commands are deterministic, the client repeats each serial order of them.
 *
 * - `first`: the number of repetitions before the first fault.
 * - `max`: the maximum number of repetitions after an anomaly.
 * - `calls`: the repetitions after an anomaly may be split over at most this many client calls.
 */
const orderRuns = { first: 2, max: 2000, calls: 5 };
/**
 * The client repeats a race until a random time after the start of the fault. These are the ranges of that time, in
 * seconds:
 *
 * - `load` is the usual range. The fault lasts for up to half of the time.
 * - `failover` is for a race that first waits for a failover. The fault lasts for the time multiplied by `held`.
 */
const load = { min: 0.2, max: 3 };
const failover = { min: 2, max: 8, held: 0.8 };
/** The client starts repeating a race this many seconds before the fault, so that the fault can interrupt a command. */
const lead = { min: 0.05, max: 0.25 };
/** A recovering store may briefly return wrong data. It gets this long to correct that, unless its bound is shorter. */
const maxRecoveryTime = seconds(20);
/**
 * The probabilities of two variants of a race on a cluster:
 *
 * - `readEverywhere`: all sessions send the same read, to find a node that serves stale data.
 * - `wait`: the client delays the race, to give the cluster time to fail over. It always delays a `readEverywhere` race.
 */
const probabilities = { readEverywhere: 0.5, wait: 0.4 };

interface Prepared {
  readonly race: Race;
  /** The results of running the race's commands serially, in every order of every subset. */
  readonly orders: RaceRecord;
  readonly readsEverywhere: boolean;
}

/** When a race runs, relative to the start of its fault. All times are in seconds. */
interface Timing {
  readonly loadTime: number;
  /**
   * The delay from the start of the fault to the start of the race, which leaves time for a failover. Undefined if the race
   * starts before the fault.
   */
  readonly wait: number | undefined;
  readonly firstNode: number;
}

/**
 * Shortens a race to `maxCommands` commands, by keeping the first ones of each session. If the store is not serializable,
 * this also merges the sessions into one. Otherwise even a correct result might match no serial order.
 */
function fitToFault({ setup, sessions }: Race, model: RaceModel): Race {
  const length = Math.floor(maxCommands / sessions.length);
  const firstLength = maxCommands - length * (sessions.length - 1);
  const kept = sessions.map((commands, session) => commands.slice(0, session === 0 ? firstLength : length));
  return { setup, sessions: model === 'linearizable' || model === 'serializable' ? kept : [kept.flat()] };
}

/**
 * Turns a race into a test for stale reads: its writes move into the setup, and every session sends the same read. A node
 * that has missed those writes then gives a wrong reply. Returns undefined if the race has no read, or no data to miss.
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
   * Injects `faultsPerRound` faults, and runs a race during each. Returns whether the run can go on. On a cluster, these
   * faults share one race to save time, because each new race must first be run in every serial order.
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

  /**
   * Injects faults while the client is idle, and compares the data before and after each fault. This is the fallback if a
   * race cannot be judged during a fault, for example because its commands are nondeterministic.
   */
  *#injectWhileIdle(faults: number): Steps<boolean> {
    for (let count = 0; count < faults; count++)
      if (!((yield* this.#calls.dump({ event: 'quiet' })) && (yield* this.#calls.dump({})))) return false;
    return true;
  }

  *#examine(prepared: Prepared, faults: number): Steps<boolean> {
    let runs = 0;
    for (let fault = 0; fault < faults; fault++) {
      const timing = this.#drawTiming(prepared);
      const record = yield* this.#raceDuringFault(prepared, timing, false);
      if (record === undefined) return false;
      runs += record.runs;
      const { hits } = ruleOnRace(prepared.race, record);
      if (hits === 0) continue;
      const steps = this.#repeatFault(prepared, timing, { hits, runs });
      return yield* this.#calls.decide('a race during a fault that no serial order explains', steps, () => false);
    }
    return true;
  }

  /** Repeats a race and its fault until the anomaly has recurred often enough. Returns whether the run can go on. */
  *#repeatFault(prepared: Prepared, timing: Timing, first: Record<'hits' | 'runs', number>): Steps<boolean> {
    let { hits, runs } = first;
    for (let count = 0; hits < confirmation.faults && count < maxRepeats; count++) {
      const record = yield* this.#raceDuringFault(prepared, timing, true);
      if (record === undefined) return false;
      hits += ruleOnRace(prepared.race, record).hits;
      runs += record.runs;
    }
    // Nondeterministic commands could also explain the anomaly. To rule that out, repeat each serial order as often as the
    // race was repeated.
    return yield* this.#repeatOrders(prepared.race, Math.min(orderRuns.max, Math.max(confirmation.runs, runs)));
  }

  /**
   * Repeats each serial order of the race `runs` times. Returns whether the test run can go on. A client call has a time
   * limit of about a minute, so the repetitions may take several calls on a slow store.
   */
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
    // A cluster that does not claim linearizability may lose acknowledged commands in a failover, so its races cannot be
    // judged during a fault.
    const isPromised = record.survivesFailovers === true || this.#plan.nodeCount === 1;
    return isPromised && record.variation === undefined && record.isCutShort !== true ? record : 'unfit';
  }

  /** Requests one fault, repeats the race during it, and returns the results. Returns undefined if the run must end. */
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
      // If the fault lasts longer than this, the scheduler holds back the client's next call until the fault has healed.
      endsAfterMs: Math.round(1000 * (leadTime + loadTime)),
      dataTimeoutMs: Math.max(calls.dataTimeoutMs, Math.min(dump.within, maxRecoveryTime) / 1e6),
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
