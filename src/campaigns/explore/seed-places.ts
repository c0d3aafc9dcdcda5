/**
 * Runs each seed of the workload `commands` where it is cheapest: on isolated processes if they support its faults and
 * options, and otherwise in simulation.
 *
 * Isolated processes run in real time on a busy machine, so their first run only screens. It waits briefly for late data,
 * and its failure counts only if its commands and faults fail again with the full waiting times: in simulation, or else on
 * isolated processes that have the machine to themselves.
 */
import { UnsupportedError, UsageError, messageOf } from '../../core/errors.ts';
import { seeded } from '../../core/random.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import { type StoreImages, provideImages } from '../../environments/simulation/server/container/store-images.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { loadOf } from '../../run/plan/load.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, systemOptionsOf } from '../../run/plan/plan.ts';
import { type Script, faultsIn } from '../../run/plan/script.ts';
import { note } from '../events.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SeedResult, isConclusive, isFailing, isStopped, undecidedResult } from '../seed-result.ts';
import { identifyGroup } from '../seeds/failure-groups.ts';
import type { PlannedRun } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import { Slots } from '../seeds/slots.ts';
import { isOnlyShort } from './seed-sizes.ts';
import { simulatedNemeses } from './tables/command-seeds.ts';

export interface PlacedResult {
  readonly result: SeedResult;
  /** The request of the run that gave the result. */
  readonly request: PlanRequest;
  /** If `request` has a script, this is the request of the run from which that script was read. */
  readonly screened?: PlanRequest;
}

type IsolatedRun = PlannedRun & { readonly isolation: { readonly images: StoreImages } };

/** The first wait for a lasting difference between dumps. It grows whenever a failure does not recur. */
const firstWait = seconds(2);
const waitGrowth = 3;
const maxWait = seconds(3600);

/** A simulated seed costs several isolated ones, so only some seeds keep the drawn faults that need the simulation. */
const simulatedFaultProbability = 0.5;

/** The seconds for which a long fault lasts. It allows a usual failover, and is short because the wait is real. */
const longFaultTime = 2;

/** Tracks whether a place is worth using. A miss is a seed that only the other place could decide. */
class Reliability {
  readonly #toleratedMisses: number;
  #verdicts = 0;
  #misses = 0;

  /** A place is given up once it has more misses than `toleratedMisses`, and more misses than verdicts. */
  constructor(toleratedMisses: number) {
    this.#toleratedMisses = toleratedMisses;
  }

  get isUsable(): boolean {
    return this.#misses <= Math.max(this.#toleratedMisses, this.#verdicts);
  }

  get hasVerdict(): boolean {
    return this.#verdicts > 0;
  }

  addVerdict(): void {
    if (this.isUsable) this.#verdicts++;
  }

  /** Returns whether this miss has made the place unusable. */
  addMiss(): boolean {
    const wasUsable = this.isUsable;
    this.#misses++;
    return wasUsable && !this.isUsable;
  }
}

export class SeedPlaces {
  readonly #setup: Setup;
  readonly #signal: AbortSignal;
  /** One miss on isolated processes may be due to a busy machine. */
  readonly #isolation = new Reliability(1);
  readonly #simulation = new Reliability(0);
  /** The lowest seed in which each group of failures was confirmed. */
  readonly #confirmed = new Map<string, number>();
  /** Seeds that run side by side often fail alike, so they are confirmed one at a time. */
  readonly #confirmations = new Slots(1);
  #wait: Duration = firstWait;

  constructor(setup: Setup, signal: AbortSignal) {
    this.#setup = setup;
    this.#signal = signal;
  }

  /** If one place has no verdict on the seed, the other place runs it too. */
  async run(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const keepsFaults = seeded(planned.request.seed).fork('simulated faults').chance(simulatedFaultProbability);
    const own = keepsFaults && this.#simulation.isUsable ? planned : withoutSimulatedFaults(planned);
    const isolated = this.#isolation.isUsable ? await this.#isolate(own) : null;
    if (isolated === null) return await this.#simulateFirst(planned, run);
    const first = await orUsageError(this.#screen(isolated, run));
    if (!(first instanceof Error) && isDecided(first)) return first;
    if (!this.#simulation.isUsable) return orThrow(first);
    const second = await this.#simulate(planned, run);
    if (isDecided(second) && this.#isolation.addMiss())
      note(
        this.#setup.observer,
        `The search goes on in simulation, which is slower, because isolated processes gave no verdict. ${explain(first)}`,
      );
    return second;
  }

  async #simulate(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const placed = { result: await run(planned), request: planned.request };
    if (isDecided(placed)) this.#simulation.addVerdict();
    return placed;
  }

  async #simulateFirst(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const first = await orUsageError(this.#simulate(planned, run));
    // Once the store has run in simulation, or has met a fault there, its problem may be a bug that only this seed shows.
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

  /** Returns null if the seed needs the simulation. */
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
    const { request, isolation } = planned;
    const givesUpAfter = this.#wait;
    const { script, ...result } = await run({ ...planned, isolation: { ...isolation, givesUpAfter } });
    if (isDecided({ result })) this.#isolation.addVerdict();
    const isConfirmed = (): boolean => (this.#confirmed.get(identifyGroup(result)) ?? Infinity) < request.seed;
    if (script === undefined || isConfirmed()) return { result, request };
    using _ = await this.#confirmations.take();
    if (isConfirmed()) return { result, request };
    const second = await orUsageError(this.#confirm(planned, script, run));
    if (!(second instanceof Error) && isFailing(second.result)) {
      const group = identifyGroup(second.result);
      this.#confirmed.set(group, Math.min(request.seed, this.#confirmed.get(group) ?? Infinity));
      return { ...second, screened: request };
    }
    this.#wait = nanoseconds(Math.min(maxWait, Math.max(this.#wait, waitGrowth * givesUpAfter)));
    const failure = result.reasons[0]?.split('\n', 1).join() ?? result.headline;
    const doubt = `A failure on isolated processes was not confirmed: ${failure}`;
    note(this.#setup.observer, `Seed ${request.seed}: ${doubt}`);
    // A longer wait can explain a violation, but not a crash.
    const isCleared = !(second instanceof Error) && second.result.kind === 'valid' && result.findings.length === 0;
    return { ...(isCleared ? second : { result: undecidedResult(request.seed, doubt), request }), screened: request };
  }

  /** These runs are neither cut short nor dropped when the time is up, because that could lose a failure. */
  async #confirm({ request: screened, isolation }: IsolatedRun, script: Script, run: Run): Promise<PlacedResult> {
    const used = [...new Set(faultsIn(script).map(({ nemesis }) => nemesis))];
    const request = { ...screened, script, nemesis: used.length === 0 ? ['none'] : used };
    if (this.#simulation.isUsable) {
      const simulated = await orUsageError(this.#simulate({ request: { ...request, isolatedAs: undefined } }, run));
      if (!(simulated instanceof Error) && isFailing(simulated.result)) return simulated;
    }
    return { result: await run({ request, isolation: { ...isolation, isAlone: true } }), request };
  }
}

/** A second run in the other place would not help a seed that was too short, and could hide an unconfirmed failure. */
const isDecided = ({ result, screened }: Pick<PlacedResult, 'result' | 'screened'>): boolean =>
  screened !== undefined || isConclusive(result) || isOnlyShort(result) || result.cutAt !== undefined;

/** Leaves out the faults that the seed has drawn and that need the simulation. Those that the user has named remain. */
function withoutSimulatedFaults({ request, ...planned }: PlannedRun): PlannedRun {
  const isKept = (name: string): boolean =>
    !simulatedNemeses.includes(name) || !request.optionalNemeses?.includes(name);
  const nemesis = request.nemesis?.filter(isKept);
  return { ...planned, request: { ...request, nemesis: nemesis?.length === 0 ? ['none'] : nemesis } };
}

const orUsageError = (running: Promise<PlacedResult>): Promise<PlacedResult | UsageError> =>
  running.catch((error: unknown) => (error instanceof UsageError ? error : Promise.reject(error)));

function orThrow(placed: PlacedResult | UsageError): PlacedResult {
  if (placed instanceof Error) throw placed;
  return placed;
}

const explain = (placed: PlacedResult | UsageError): string =>
  (placed instanceof Error ? messageOf(placed) : (placed.result.reasons[0] ?? '')).split('\n', 1).join();
