/**
 * Chooses where each seed of the workload `commands` runs. There are two places: isolated processes, which run the
 * store in real time, and the simulation. Isolated processes are cheaper, so a seed uses them if they support its
 * faults and options.
 */
import { availableParallelism } from 'node:os';
import { UnsupportedError, UsageError, messageOf } from '../../core/errors.ts';
import { provideImages } from '../../environments/simulation/server/container/store-images.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { loadOf } from '../../run/plan/load.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, systemOptionsOf } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import { type Setup, planTest } from '../run-test.ts';
import { isConclusive, isFailing, isStopped } from '../seed-result.ts';
import type { PlannedRun } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import {
  type ConfirmationOptions,
  Confirmations,
  type IsolatedRun,
  type PlacedResult,
  orUsageError,
} from './confirmations.ts';
import { isOnlyShort } from './seed-sizes.ts';
import { simulatedNemeses } from './tables/command-seeds.ts';

/**
 * The maximum fraction of CPU time for runs whose faults need the simulation, such as a power loss. One simulated run can
 * cost as much as twenty runs on isolated processes. While the search is over this limit, new runs omit such faults,
 * unless the user has named them in `--nemesis`.
 */
const simulatedShare = 0.15;

/**
 * The default `--nemesis-interval` on isolated processes, in seconds. It is long enough for a typical failover, but no
 * longer, because these seeds wait in real time.
 */
const longFaultTime = 2;

/**
 * Decides whether the search should keep using an environment (the simulation or isolated processes). It counts verdicts
 * and misses. A miss is a run that reached no verdict in this environment, but reached one when retried in the other.
 */
class Reliability {
  readonly #toleratedMisses: number;
  #verdicts = 0;
  #misses = 0;

  /**
   * The search stops using the environment once it has had more than `toleratedMisses` misses, and more misses than runs
   * with a verdict.
   */
  constructor(toleratedMisses: number) {
    this.#toleratedMisses = toleratedMisses;
  }

  get isUsable(): boolean {
    return this.#misses <= Math.max(this.#toleratedMisses, this.#verdicts);
  }

  get hasVerdict(): boolean {
    return this.#verdicts > 0;
  }

  get hasMiss(): boolean {
    return this.#misses > 0;
  }

  addVerdict(): void {
    if (this.isUsable) this.#verdicts++;
  }

  /**
   * Counts a seed that got no verdict in this environment, such as the simulation, but got one in the other, such as
   * isolated processes. Returns true if the search now stops using this environment.
   */
  addMiss(): boolean {
    const wasUsable = this.isUsable;
    this.#misses++;
    return wasUsable && !this.isUsable;
  }
}

/** Measures the time of the simulated seeds, each of which occupies one core. */
class SimulatedTime {
  readonly #cores: number;
  readonly #startedAt = performance.now();
  #spentMs = 0;
  #running = 0;

  constructor(cores: number) {
    this.#cores = cores;
  }

  get hasRoom(): boolean {
    const allowed = simulatedShare * this.#cores;
    return this.#running < allowed && this.#spentMs <= allowed * (performance.now() - this.#startedAt);
  }

  /** Starts timing one simulated run. Dispose of the returned object when the run ends. */
  start(): Disposable {
    const startedAt = performance.now();
    this.#running++;
    return {
      [Symbol.dispose]: () => {
        this.#running--;
        this.#spentMs += performance.now() - startedAt;
      },
    };
  }
}

export class SeedPlaces {
  readonly #setup: Setup;
  readonly #signal: AbortSignal;
  /**
   * Tracks whether isolated processes work for this store. One miss is tolerated, because the machine may have been
   * busy.
   */
  readonly #isolation = new Reliability(1);
  readonly #simulation = new Reliability(0);
  readonly #confirmations: Confirmations;
  readonly #simulatedTime: SimulatedTime;

  constructor(options: Omit<ConfirmationOptions, 'maySimulate'>) {
    this.#setup = options.setup;
    this.#signal = options.signal;
    this.#simulatedTime = new SimulatedTime(Math.min(options.maxCores ?? Infinity, availableParallelism()));
    this.#confirmations = new Confirmations({ ...options, maySimulate: () => this.#simulation.isUsable });
  }

  get suspected(): number {
    return this.#confirmations.pending;
  }

  /**
   * Runs a seed on isolated processes if possible, and otherwise in simulation. If the seed gets no verdict in one of
   * these environments, it may be retried in the other.
   */
  async run(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const plain = withoutSimulatedFaults(planned);
    const needsSimulation = plain.request.nemesis?.join() !== planned.request.nemesis?.join();
    const keepsFaults = needsSimulation && this.#simulation.isUsable && this.#simulatedTime.hasRoom;
    using _ = keepsFaults ? this.#simulatedTime.start() : null;
    const own = keepsFaults ? planned : plain;
    const isolated = this.#isolation.isUsable ? await this.#isolate(own) : null;
    if (isolated === null) return await this.#simulateFirst(planned, run);
    const first = await orUsageError(this.#screen(isolated, run));
    if (!(first instanceof Error) && isDecided(first)) return first;
    if (!this.#simulation.isUsable) return orThrow(first);
    const second = await this.#simulate(planned, run);
    if (!isDecided(second)) return second;
    const isFirstMiss = !this.#isolation.hasMiss;
    const why = `because isolated processes gave no verdict. ${explain(first)}`;
    if (this.#isolation.addMiss())
      note(this.#setup.observer, `The search goes on in simulation, which is slower, ${why}`);
    else if (isFirstMiss) note(this.#setup.observer, `Seed ${planned.request.seed} ran again in simulation, ${why}`);
    return second;
  }

  async #simulate(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const { request } = planned;
    const { script, ...result } = await run({ ...planned, reportsHang: true });
    if (isDecided({ result })) this.#simulation.addVerdict();
    this.#confirmations.add(result);
    if (script === undefined || !this.#isolation.isUsable) return { result, request };
    const isolated = await this.#isolate({ ...planned, request: { ...request, nemesis: ['none'] } });
    const placed = isolated && (await this.#confirmations.confirm(isolated, result, script, run));
    return placed !== null && isFailing(placed.result) ? { ...placed, screened: request } : { result, request };
  }

  async #simulateFirst(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const first = await orUsageError(this.#simulate(planned, run));
    // Retry on isolated processes only if the simulation seems unable to run this store. If an earlier simulated run
    // reached a verdict, the simulation works, and this run may have hit a real bug.
    const isRefused =
      !this.#simulation.hasVerdict &&
      (first instanceof Error
        ? first instanceof UnsupportedError
        : isStopped(first.result) && Object.keys(first.result.proven).length === 0);
    const isolated =
      isRefused && this.#isolation.isUsable ? await this.#isolate(withoutSimulatedFaults(planned)) : null;
    const second = isolated && (await orUsageError(this.#screen(isolated, run)));
    if (second === null || second instanceof Error || !isDecided(second)) return orThrow(first);
    if (this.#simulation.addMiss())
      note(
        this.#setup.observer,
        `The search goes on with isolated processes only, so it has no power losses, partitions or exact replays. The simulation could not run the store: ${explain(first)}`,
      );
    return second;
  }

  /** Converts a planned run to one on isolated processes. Returns null if the seed needs the simulation. */
  async #isolate(planned: PlannedRun): Promise<IsolatedRun | null> {
    const test = this.#plan(planned.request);
    if (test?.system.kind !== 'store' || !loadOf(test).suitsRealTime(test.plan)) return null;
    const { system, plan } = test;
    const images = await provideImages(system, { nodes: plan.nodes, options: systemOptionsOf(plan) }, this.#signal);
    const isolatedAs = images.size > 0 || projectOf(system) !== undefined ? 'docker' : 'local';
    const nemesisInterval = planned.request.nemesisInterval ?? longFaultTime;
    const request = { ...planned.request, isolatedAs, nemesisInterval } as const;
    return this.#plan(request) === null ? null : { ...planned, request, isolation: { images } };
  }

  /** Returns null if the environment does not support one of the request's faults or options. */
  #plan(request: PlanRequest): Test | null {
    try {
      return planTest({ ...this.#setup, request }, request.seed);
    } catch (error) {
      if (error instanceof UsageError) return null;
      throw error;
    }
  }

  async #screen(planned: IsolatedRun, run: Run): Promise<PlacedResult> {
    const screened = { ...planned, isolation: { ...planned.isolation, screening: this.#confirmations.screening } };
    const { script, ...result } = await run(screened);
    if (isDecided({ result })) this.#isolation.addVerdict();
    if (script === undefined) return { result, request: planned.request };
    return await this.#confirmations.confirm(screened, result, script, run);
  }
}

/**
 * Whether a result is final, so that the seed is not retried in another environment. Two kinds of inconclusive result
 * are final too. If the seed was too short, a retry would not help. If it showed a failure that could not be confirmed,
 * or a refusal that only a race gives, a passing retry would hide that.
 */
const isDecided = ({ result, screened }: Pick<PlacedResult, 'result' | 'screened'>): boolean =>
  screened !== undefined ||
  isConclusive(result) ||
  isOnlyShort(result) ||
  result.commandTally?.hasRaceRefusal === true ||
  result.cutAt !== undefined;

/** Removes the nemeses that need the simulation (`power` and `partition`), unless the user has asked for them by name. */
function withoutSimulatedFaults({ request, ...planned }: PlannedRun): PlannedRun {
  const isKept = (name: string): boolean =>
    !simulatedNemeses.includes(name) || !request.optionalNemeses?.includes(name);
  const nemesis = request.nemesis?.filter(isKept);
  return { ...planned, request: { ...request, nemesis: nemesis?.length === 0 ? ['none'] : nemesis } };
}

function orThrow(placed: PlacedResult | UsageError): PlacedResult {
  if (placed instanceof Error) throw placed;
  return placed;
}

const explain = (placed: PlacedResult | UsageError): string =>
  (placed instanceof Error ? messageOf(placed) : (placed.result.reasons[0] ?? '')).split('\n', 1).join();
