/** Prepares a search: validates its options, calibrates its system, and creates the source of its seeds. */
import { type Definitions, listReadySystems } from '../../catalogue/configuration.ts';
import { UsageError } from '../../core/errors.ts';
import { everything, withoutVariant } from '../../core/options/nemesis-list.ts';
import { findLimitation } from '../../environments/supervisor/limitations.ts';
import { find } from '../../run/plan/catalogue.ts';
import { loadOf } from '../../run/plan/load.ts';
import type { Test } from '../../run/plan/plan.ts';
import { seedRange } from '../../run/plan/shard.ts';
import { simulated } from '../environments.ts';
import { type Observer, note } from '../events.ts';
import { kindOf } from '../kinds/kind-of.ts';
import type { Kind, Preparation } from '../kinds/kind.ts';
import { type ExploreOptions, defaultResultsFolder, maxSeeds } from '../options.ts';
import { buildRequest, requireSafeSeeds } from '../request.ts';
import { type Setup, planTest } from '../run-test.ts';
import { measureWork } from '../trials/work.ts';
import { requireFolder } from '../writable.ts';
import { listAddedNemeses } from './tables/store-seeds.ts';
import { type CrashCases, listCrashCases, noCrashCases } from './crash-cases.ts';
import { Checkpoint, type SearchState, createSearchState } from './checkpoint.ts';
import { seedsPerMachine } from './exploration.ts';
import { describeOmittedFaults } from './omitted-faults.ts';
import { defaultSearch, searches } from '../searches.ts';
import { identifySearch } from './search-identity.ts';
import { createSwarm } from './seed-draws.ts';
import { SeedPlaces } from './seed-places.ts';
import { sizeOf } from './seed-sizes.ts';
import { SeedSource } from './seed-source.ts';
import type { SeedRotation } from './tables/seed-kind.ts';

/** The seeds that this machine runs. */
export interface SeedRange {
  readonly first: number;
  readonly count: number;
  /** The number of seeds over all shards. */
  readonly wanted: number;
}

export type PlanningEvent =
  /** The search has been planned. `omitted` names the faults that `--nemesis all` leaves out, if they are known yet. */
  | {
      readonly type: 'planned';
      readonly range: SeedRange;
      /** Returns the test with only the user's options. In contrast, `drawn` also has the first seed's random options. */
      readonly requested: () => Test;
      readonly drawn: Test;
      readonly omitted: string | null;
      /** Whether most seeds will run the store as local processes in real time, instead of in simulation. */
      readonly isolates: boolean;
    }
  /** The calibration has ended. `workloads` names the workloads that the seeds choose from. */
  | {
      readonly type: 'calibrated';
      readonly preparation: Preparation;
      readonly omitted: string | null;
      readonly workloads: readonly string[];
    }
  /** Emitted only if some seeds will crash the store at a chosen disk call (see crash-cases.ts). */
  | { readonly type: 'cases-listed'; readonly cases: CrashCases };

export interface SearchOptions extends ExploreOptions {
  /** Whether the result of each new failure must include a hash of the run's trace. If it is missing, the run is repeated. */
  readonly hashesFailures?: boolean;
  /** Identifies the command-line flags that decide which seeds run. Without this key, the search saves no checkpoints. */
  readonly flagsKey?: string | undefined;
}

export interface Search {
  readonly options: SearchOptions;
  readonly setup: Setup;
  readonly kind: Kind;
  readonly range: SeedRange;
  /** The value of `performance.now()` at which the time budget of `--for` started. */
  readonly startedAt: number;
  /** The progress that `--resume` has restored, or an empty state for a new search. */
  readonly state: SearchState;
  readonly checkpoint?: Checkpoint | undefined;
  readonly seeds: SeedSource;
  readonly cases: CrashCases;
  readonly preparation?: Preparation;
  readonly rotation?: SeedRotation | undefined;
}

/** Returns a function that maps a seed to its test, including the options that were chosen at random for that seed. */
export const planSeed =
  ({ setup, seeds }: Search): ((seed: number) => Test) =>
  (seed: number): Test =>
    planTest({ ...setup, request: seeds.commandRequestFor(seed) }, seed);

/** Validates the options before anything runs. */
export function planSearch(
  options: Search['options'],
  definitions: Definitions,
  observer: Observer<PlanningEvent>,
): Search {
  const { catalogue } = definitions;
  const { nemesis = [everything], liveness = true, store = defaultResultsFolder, keepData } = options;
  const { name, changes, profile } = options.faultPattern ?? {};
  if ((name ?? changes ?? profile) !== undefined)
    throw new UsageError(
      'In harness explore, each seed draws its own pattern, so --fault-pattern takes only timeout=TIME. To change the mix, use --search.',
    );
  const failOn = options.failOn?.filter((event) => event !== 'unreached');
  const request = buildRequest({ ...options, nemesis, liveness, failOn }, definitions, listReadySystems(catalogue));
  const setup = { request, chosen: simulated(), catalogue, store, keepData, observer };
  requireFolder(store, '--store');
  const kind = kindOf(find('system', request.system, catalogue.systems));
  const range = chooseSeeds(options, request.seed, kind);
  const swarm = createSwarm(request, setup.chosen, catalogue, options.search);
  const state = createSearchState();
  // Give this `SeedSource` a separate `memory`, because `--resume` may later replace `state.memory` with a saved one.
  const seeds = new SeedSource({ swarm, first: range.first, memory: createSearchState().memory, cases: noCrashCases });
  const search = { options, setup, kind, range, seeds, startedAt: 0, state, cases: noCrashCases };
  const requested = (): Test => planTest(setup, range.first);
  const added =
    searches[options.search ?? defaultSearch].churn === 'focused'
      ? listAddedNemeses(request, planSeed(search)(range.first))
      : [];
  const omitted = kind.measuresNemeses ? null : describeOmittedFaults(setup, added);
  const drawn = planSeed(search)(range.first);
  const isolates = loadOf(drawn).suitsRealTime(drawn.plan) && mayIsolate(options);
  observer.emit({ type: 'planned', range, requested, drawn, omitted, isolates });
  return search;
}

/**
 * Whether seeds may run on isolated processes instead of in simulation. `--check-determinism` rules that out, because
 * only a simulated seed repeats step by step.
 */
const mayIsolate = ({ env, checkDeterminism: twice = 0 }: ExploreOptions): boolean =>
  env !== 'sim' && twice === 0 && findLimitation('store') === null;

function chooseSeeds({ seeds, shard, for: budget }: ExploreOptions, seed: number, kind: Kind): SeedRange {
  const unlimited = Math.min(maxSeeds, seedsPerMachine * (shard?.count ?? 1));
  const wanted = seeds ?? (budget === undefined ? kind.seeds.explore : unlimited);
  requireSafeSeeds(seed, wanted);
  const { skipped, count } = shard === undefined ? { skipped: 0, count: wanted } : seedRange(shard, wanted);
  return { first: seed + skipped, count, wanted };
}

/** Measures the timing of a node program or a store, such as its failover time. The seeds scale their faults to it. */
export async function calibrate(
  search: Search,
  { emit }: Observer<PlanningEvent>,
  signal: AbortSignal,
): Promise<Search> {
  const { options, setup, kind } = search;
  if (kind.prepareSearch === null) return { ...search, ...(await openCheckpoint(search, undefined, signal)) };
  const preparation = await kind.prepareSearch(setup, signal);
  const { request, measured, addedNemeses } = preparation;
  const omitted = kind.measuresNemeses ? describeOmittedFaults(setup, addedNemeses) : null;
  const swarm = createSwarm(request, setup.chosen, setup.catalogue, options.search, measured);
  emit({ type: 'calibrated', preparation, omitted, workloads: swarm.workloads ?? [] });
  if (swarm.omitsCommands === true)
    note(
      setup.observer,
      'This search skips the workload “commands”, which conflicts with your flags. To see why, add --workload commands.',
    );
  const isWorking = preparation.neverWorked === undefined && !signal.aborted;
  const work = preparation.report === undefined ? 0 : measureWork('store', preparation.report);
  const cases = isWorking ? await listCrashCases(setup, options, search.range, work, signal) : noCrashCases;
  const { state, checkpoint } = isWorking ? await openCheckpoint(search, preparation, signal) : search;
  if (cases.total > 0) emit({ type: 'cases-listed', cases });
  const whole = { first: request.seed, wanted: search.range.wanted };
  const seeds = new SeedSource({
    swarm,
    first: search.range.first,
    memory: state.memory,
    cases,
    sizeOf: kind.startsSmall && ((seed) => sizeOf(seed, whole)),
    isResumed: state.work.totals.count > 0,
    named: request.nemesis?.map(withoutVariant),
    isSupervised: true,
    allowsTours: measured.failsOver && request.liveness === true,
    places:
      swarm.hasCommands === true && mayIsolate(options)
        ? new SeedPlaces({ setup, maxCores: options.jobs, keepGoing: options.keepGoing === true, signal })
        : undefined,
  });
  return { ...search, preparation, seeds, cases, rotation: swarm.rotation, state, checkpoint };
}

/** Creates the checkpoint in which the search saves its progress. With `--resume`, also loads the progress saved there. */
async function openCheckpoint(
  { options: { flagsKey: flags, failures, shard, resume }, setup, state }: Search,
  preparation: Preparation | undefined,
  signal: AbortSignal,
): Promise<Pick<Search, 'state' | 'checkpoint'>> {
  if (flags === undefined) return { state };
  const identity = await identifySearch(setup, { flags, failures, preparation }, signal);
  // Ctrl-C may have interrupted `identifySearch` before it found all of the store's programs. Save no checkpoint then,
  // because it could overwrite a good one.
  if (signal.aborted) return { state };
  const checkpoint = new Checkpoint(setup, shard, identity);
  return { state: (resume === true ? checkpoint.load() : null) ?? state, checkpoint };
}
