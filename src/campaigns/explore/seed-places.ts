/**
 * Chooses where each seed of the workload `commands` runs. There are two places: isolated processes, which run the
 * store in real time, and the simulation. Isolated processes are cheaper, so a seed uses them if they support its
 * faults and options. The seed's number decides, and never the machine's load. Only a place that cannot run the store at
 * all passes its seeds to the other.
 */
import { UnsupportedError, UsageError, messageOf } from '../../core/errors.ts';
import { provideImages } from '../../environments/simulation/server/container/store-images.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import { loadOf } from '../../run/plan/load.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { type Test, systemOptionsOf } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import { type Setup, planTest } from '../run-test.ts';
import { isStopped, rankResult } from '../seed-result.ts';
import type { PlannedRun } from '../seeds/seed-job.ts';
import type { Run } from '../seeds/seed-pool.ts';
import { simulatedNemeses } from './tables/command-seeds.ts';
import { type ControlOptions, ControlRuns, type IsolatedRun, type PlacedResult, orUsageError } from './control-runs.ts';
import { seeded } from '../../core/random.ts';
import { weigh } from '../../run/judge/evidence.ts';
import { EarlySimulation } from './early-simulation.ts';

/**
 * The fraction of the seeds that keep a drawn fault that needs the simulation, such as a power loss. The other seeds omit
 * such faults, unless the user has named them in `--nemesis`. One simulated run can cost as much as twenty runs on isolated
 * processes.
 */
const simulatedShare = 0.125;

/**
 * The default `--nemesis-interval` on isolated processes, in seconds. It is long enough for a typical failover, but no
 * longer, because these seeds wait in real time.
 */
const longFaultTime = 2;

type Place = 'isolated' | 'simulated';

const onlyPlaceNotes: { readonly [Lost in Place]: string } = {
  isolated: 'The search goes on in simulation, which is slower, because isolated processes could not run the store:',
  simulated:
    'The search goes on with isolated processes only, so it has no power losses, partitions or exact replays. The simulation could not run the store:',
};

export class SeedPlaces {
  readonly #setup: Setup;
  readonly #signal: AbortSignal;
  /** Whether the store runs in each place. Once a seed has run there, later failures to start do not disable it. */
  readonly #runsIn = new Map<Place, boolean>();
  readonly #controls: ControlRuns;
  readonly #early: EarlySimulation;

  constructor(options: Omit<ControlOptions, 'maySimulate'>) {
    this.#setup = options.setup;
    this.#signal = options.signal;
    this.#controls = new ControlRuns({ ...options, maySimulate: () => this.#mayUse('simulated') });
    this.#early = new EarlySimulation(options);
  }

  get suspected(): number {
    return this.#controls.pending;
  }

  /** Runs a seed in its place. If the store cannot run there, tries the other place. */
  async run(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const keepsFaults = this.#mayUse('simulated') && seeded(planned.request.seed).fork('place').chance(simulatedShare);
    const own = keepsFaults ? planned : withoutSimulatedFaults(planned);
    const isolated = this.#mayUse('isolated') ? await this.#isolate(own) : null;
    const place = isolated === null ? 'simulated' : 'isolated';
    const first = await orUsageError(
      isolated === null ? this.#simulate(planned, run) : this.#runIsolated(isolated, run),
    );
    const placed = this.#isRefusal(place, first)
      ? await this.#runElsewhere(place, planned, first, run)
      : orThrow(first);
    this.#controls.add(placed.result);
    return placed;
  }

  #mayUse(place: Place): boolean {
    return this.#runsIn.get(place) !== false;
  }

  /** Whether the store failed to run in `place`. Otherwise marks the place as working. */
  #isRefusal(place: Place, placed: PlacedResult | UsageError): boolean {
    // Once the simulation has run the store, a later stop may be a real bug, such as an endless loop.
    if (place === 'simulated' && this.#runsIn.get(place) === true) return false;
    if (placed instanceof Error) return place === 'isolated' || placed instanceof UnsupportedError;
    const { result } = placed;
    const isRefusal =
      isStopped(result) &&
      (place === 'isolated' ? weigh(result) === 'too-little' : Object.keys(result.proven).length === 0);
    if (!isRefusal) this.#runsIn.set(place, true);
    return isRefusal;
  }

  /** Runs a seed that the place `refusing` could not run. Returns `first`, or throws it, if the other place cannot either. */
  async #runElsewhere(refusing: Place, planned: PlannedRun, first: PlacedResult | UsageError, run: Run) {
    const other = refusing === 'isolated' ? 'simulated' : 'isolated';
    const isolated = other === 'isolated' ? await this.#isolate(withoutSimulatedFaults(planned)) : undefined;
    if (!this.#mayUse(other) || isolated === null) return orThrow(first);
    const second = await orUsageError(isolated ? this.#runIsolated(isolated, run) : this.#simulate(planned, run));
    if (second instanceof Error || this.#isRefusal(other, second)) return orThrow(first);
    const { observer } = this.#setup;
    if (this.#runsIn.get(refusing) === true)
      note(observer, `Seed ${planned.request.seed} ran again in simulation. ${explain(first)}`);
    else if (this.#mayUse(refusing)) note(observer, `${onlyPlaceNotes[refusing]} ${explain(first)}`);
    this.#runsIn.getOrInsert(refusing, false);
    return second;
  }

  async #simulate(planned: PlannedRun, run: Run): Promise<PlacedResult> {
    const { request } = planned;
    const { script, ...result } = await run({ ...planned, reportsHang: true });
    if (script === undefined || !this.#mayUse('isolated')) return { result, request };
    const isolated = await this.#isolate({ ...planned, request: { ...request, nemesis: ['none'] } });
    const placed = isolated && (await this.#controls.decide(isolated, result, script, run));
    return placed !== null && rankResult(placed.result) > rankResult(result)
      ? { ...placed, screened: request }
      : { result, request };
  }

  async #runIsolated(isolated: IsolatedRun, run: Run): Promise<PlacedResult> {
    const planned = { ...isolated, isolation: { ...isolated.isolation, screening: this.#controls.screening } };
    const placed = this.#mayUse('simulated')
      ? await this.#early.run(planned, run)
      : { result: await run(planned), request: planned.request };
    const { script, ...result } = placed.result;
    return script === undefined ? placed : await this.#controls.decide(planned, result, script, run);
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
}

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
