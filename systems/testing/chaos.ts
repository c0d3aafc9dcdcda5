/**
 * The chaos test: runs a system under a random schedule (random-schedule.ts), and checks its invariants after every
 * step. At the end, it checks the convergence and the consistency model that the system claims for its options.
 */
import { type HistoryEvent, checkSync, checkTransactions, consistencyModels, transactionModels } from 'knossos-ts';
import { messageOf } from '../../src/core/errors.ts';
import { noKey } from '../../src/core/ids.ts';
import { type Random, seeded } from '../../src/core/random.ts';
import type { Call } from '../../src/protocol/client.ts';
import { type Guarantee, isAnyTransactionModel } from '../../src/protocol/guarantees.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { ProtocolSystem } from '../../src/protocol/system.ts';
import { type ClusterOptions, TestCluster } from './cluster.ts';
import { RandomSchedule } from './random-schedule.ts';

/** The keys that the clients use. */
export const keys: readonly string[] = ['a', 'b'];

/** The settings that differ between the runs of one system. */
export interface ChaosOptions extends Pick<ClusterOptions, 'bug' | 'values' | 'byzantine'> {
  /** Whether every operation is a list-append transaction. Default: operations on registers. */
  readonly transactional?: boolean;
  /** Whether the schedule crashes nodes. Default: true, unless the claim assumes `noCrash`. */
  readonly crashes?: boolean;
  /**
   * Whether the nodes must end with the same values. Default: true if the claim is `eventual` or has `agreesWithin`.
   */
  readonly converges?: boolean;
  /** The model to check. Default: the claimed one. */
  readonly model?: Guarantee;
}

/**
 * Adapts the chaos test to a system. The test fires timers at random and advances the clock to their deadlines, so time
 * passes quickly. Use `values` to lengthen the system's timeouts accordingly.
 */
export interface ChaosSetup<C> extends ChaosOptions {
  /** The system's subclass of `TestCluster`, if it has one. */
  readonly Cluster?: new (options: ClusterOptions) => C;
  /** The cluster sizes that a seed chooses from. Default: 3 to 5. */
  readonly nodeCounts?: readonly number[];
  /** The number of random steps in a run. Default: 1,500. */
  readonly steps?: number;
  /** How long the cluster runs without faults before the first step, in milliseconds. */
  readonly warmUp?: number;
  /**
   * Probability that a step runs the cluster for a while without faults, which a system may need to elect a leader.
   * Default: 0.
   */
  readonly calmProbability?: number;
  /** Rounds of client activity at the end of each fault-free interval, which let more operations succeed. Default: 0. */
  readonly calmRounds?: number;
  /**
   * Probability that a step delays a node's sync, so that a crash can lose writes. The invariants must then hold for
   * state that is not yet durable. Default: 0.
   */
  readonly slowSyncProbability?: number;
  /** Called once per run. */
  invariants?(cluster: C): Invariants;
  /** Runs before every step, for example to request a membership change. */
  disturb?(cluster: C, random: Random): void;
  /** Describes work that is unfinished after the cluster has recovered, or returns null. */
  leftovers?(cluster: C): string | null;
}

interface Invariants {
  /** Runs after every step, and throws if an invariant is violated. */
  check(): void;
  /** Compares the final history with the nodes' state. Describes a violation of the model, or returns null. */
  checkHistory?(history: readonly HistoryEvent[], model: Guarantee | undefined): string | null;
}

export interface ChaosResult<C> {
  readonly cluster: C;
  readonly history: readonly HistoryEvent[];
  /** The number of unsynced writes that crashes discarded. */
  readonly lostWrites: number;
  /** The first violation, such as `Not linearizable`, `Not converged: ...` or `Invariant broken: ...`, or null. */
  readonly violation: string | null;
}

export class ChaosTest<D extends ProtocolTypes, C extends TestCluster<D> = TestCluster<D>> {
  readonly #system: ProtocolSystem<D>;
  readonly #setup: ChaosSetup<C>;

  constructor(system: ProtocolSystem<D>, setup: ChaosSetup<C> = {}) {
    this.#system = system;
    this.#setup = setup;
  }

  run(seed: number, options: ChaosOptions = {}): ChaosResult<C> {
    const system = this.#system;
    const setup = { ...this.#setup, ...options, values: { ...this.#setup.values, ...options.values } };
    const { Cluster, bug = null, values, byzantine = [], nodeCounts = [3, 3, 4, 5], transactional = false } = setup;
    const random = seeded(seed);
    const own = { nodes: random.pick(nodeCounts), bug, values, byzantine };
    const cluster = Cluster === undefined ? (new TestCluster(system, own) as C) : new Cluster(own);
    const claims = system.claims({ bug, values }, cluster.names);
    const claim = claims.find(({ model }) => isAnyTransactionModel(model) === transactional);
    if (setup.warmUp !== undefined) cluster.advance(setup.warmUp);
    const invariants = setup.invariants?.(cluster);
    const schedule = new RandomSchedule(cluster, random, {
      keys,
      crashes: setup.crashes ?? claim?.assumes.noCrash !== true,
      isSynchronous: claim?.assumes.noFalseSuspicion === true,
      calmProbability: setup.calmProbability ?? 0,
      calmRounds: setup.calmRounds ?? 0,
      slowSyncProbability: setup.slowSyncProbability ?? 0,
      client: (context) => system.client({ ...context, options: { bug, values } }),
      call: transactional ? transaction : registerCall(claim?.operations ?? ['read', 'write']),
      beforeStep: () => setup.disturb?.(cluster, random),
      check: () => invariants?.check(),
    });
    const { history } = schedule;
    const converges = setup.converges ?? (claim?.model === 'eventual' || claim?.agreesWithin !== undefined);
    const result = (violation: string | null): ChaosResult<C> => ({
      cluster,
      history,
      lostWrites: schedule.lostWrites,
      violation,
    });
    try {
      schedule.run(setup.steps ?? 1_500);
      const leftovers = setup.leftovers?.(cluster) ?? (converges ? divergence(cluster, byzantine) : null);
      if (leftovers !== null) return result(`Not converged: ${leftovers}`);
    } catch (error) {
      return result(messageOf(error));
    }
    const model = setup.model ?? claim?.model;
    const contradiction = invariants?.checkHistory?.(history, model) ?? null;
    return result(contradiction === null ? checkHistory(history, model) : `Not ${model}: ${contradiction}`);
  }

  /** Runs the seeds from 1 to `seeds`, and counts their events by type. Throws at the first violation. */
  verify(seeds: number, options: ChaosOptions = {}): Record<HistoryEvent['type'], number> {
    const counts = { invoke: 0, ok: 0, fail: 0, info: 0 };
    for (let seed = 1; seed <= seeds; seed++) {
      const { history, violation } = this.run(seed, options);
      if (violation !== null) throw new Error(`Seed ${seed}: ${violation}`);
      for (const { type } of history) counts[type]++;
    }
    return counts;
  }

  /**
   * Runs the seeds from 1 to `seeds`, and counts how many have a violation that matches `symptom`. Stops once the count
   * reaches `limit`.
   */
  countViolations(seeds: number, limit: number, options: ChaosOptions, symptom = /./u): number {
    let count = 0;
    for (let seed = 1; seed <= seeds && count < limit; seed++)
      if (symptom.test(this.run(seed, options).violation ?? '')) count++;
    return count;
  }
}

/** Half of the calls are reads. Every value is written at most once, so a read identifies the write that it saw. */
const registerCall =
  (operations: readonly string[]) =>
  (key: string, random: Random, unique: () => number): Call => {
    const roll = random.unit();
    if (roll < 0.5) return { f: 'read', key, value: null };
    const value = unique();
    if (roll < 0.75 || !operations.includes('cas')) return { f: 'write', key, value };
    if (roll < 0.8 && operations.includes('insert')) return { f: 'insert', key, value };
    return { f: 'cas', key, value: [Math.max(1, value - 1 - random.below(4)), value] };
  };

/**
 * Generates a transaction. It either reads all keys, or appends to `key` and possibly other keys, mixed with some
 * reads.
 */
function transaction(key: string, random: Random, unique: () => number): Call {
  const isReadOnly = random.chance(0.4);
  const reads = keys.filter(() => isReadOnly || random.chance(0.5)).map((one) => ['read', one, null]);
  const written = isReadOnly ? [] : keys.filter((one) => one === key || random.chance(0.5));
  return { f: 'txn', key: noKey, value: [...reads, ...written.map((one) => ['append', one, unique()])] };
}

function divergence(
  cluster: Pick<TestCluster<ProtocolTypes>, 'names' | 'peek'>,
  byzantine: readonly string[],
): string | null {
  for (const key of keys) {
    const held = cluster.names
      .filter((name) => !byzantine.includes(name))
      .map((name) => JSON.stringify(cluster.peek(name, key)));
    if (new Set(held).size > 1) return `${key}: ${held.join(' ')}`;
  }
  return null;
}

/**
 * Checks the history against a model that knossos-ts supports. For other models, such as `eventual`, any history
 * passes.
 */
function checkHistory(history: readonly HistoryEvent[], model: Guarantee | undefined): string | null {
  const valid = decide(history, model);
  return valid === true ? null : `${valid === false ? 'Not' : 'Perhaps not'} ${model}`;
}

function decide(history: readonly HistoryEvent[], model: Guarantee | undefined): boolean | 'unknown' | undefined {
  if (model === 'linearizable') return checkSync(history, { model: 'key-value' }).verdict.valid;
  const forKeys = consistencyModels.find((one) => one === model);
  if (forKeys !== undefined) return checkSync(history, { models: [forKeys] }).verdicts.get(forKeys)?.valid;
  const forTransactions = transactionModels.find((one) => one === model);
  if (forTransactions === undefined) return true;
  const events = history.map((event) => ({
    ...event,
    key: null,
    value: event.type === 'ok' ? (event.value as { readonly parts: HistoryEvent['value'] }).parts : event.value,
  }));
  return checkTransactions(events).verdicts.get(forTransactions)?.valid;
}
