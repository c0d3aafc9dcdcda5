/** Draws the request of each seed of a search. */
import { UsageError } from '../../core/errors.ts';
import { seeded } from '../../core/random.ts';
import { membersOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../run/plan/expand.ts';
import { type Test, claimsOf } from '../../run/plan/plan.ts';
import type { ChosenEnvironment } from '../environments.ts';
import { type Measurements, defaultTimeout, unmeasured } from '../calibration/calibration.ts';
import { drawLiveness } from '../calibration/recovery-time.ts';
import { listAlternatives } from './draw-options.ts';
import { type Search, defaultSearch, drawsWorkloads, searches } from '../searches.ts';
import { drawSwarm, expandWidest } from './protocols/swarm.ts';
import { scaleTimeLimit } from './seed-sizes.ts';
import {
  commandSeeds,
  findCommandTest,
  offersCommands,
  promisesRaces,
  raceSeeds,
  searchesOnlyCommands,
} from './tables/command-seeds.ts';
import { programSeeds, programTimeout } from './tables/program-seeds.ts';
import { type SearchContext, type SeedKind, type SeedRotation, rotateKinds } from './tables/seed-kind.ts';
import { storeSeeds } from './tables/store-seeds.ts';
import { listWorkloads } from './tables/store-workloads.ts';

/**
 * A function that picks the random options for one seed. For a store, `size` multiplies the length of the run. The
 * properties are set only if the system is a node program or a store. `workloads` lists the workloads that may be picked.
 */
export type Swarm = ((seed: number, size?: number) => PlanRequest) & {
  readonly rotation?: SeedRotation;
  readonly workloads?: readonly string[];
  /** Whether the search leaves out the workload `commands` only because the user's flags rule it out. */
  readonly omitsCommands?: boolean;
  /** Whether some seeds have the workload `commands` or `races`. */
  readonly hasCommands?: boolean;
};

/** The limits of the timeout of a node program or a store, in seconds. */
const minPace = 0.05;
const maxPace = 60;

/** The probability that a seed sets an option to one of its `alternatives`. */
const alternativeProbability = 0.2;

/**
 * Returns a function that draws the request of each seed. `measured` is the result of calibrating a node program or a
 * store. Throws a UsageError if the request cannot be run.
 */
export function createSwarm(
  request: PlanRequest,
  chosen: ChosenEnvironment,
  catalogue: Catalogue,
  search: Search = defaultSearch,
  measured?: Measurements,
): Swarm {
  if (!searches[search].hasBursts && request.pattern?.timeout !== undefined)
    throw new UsageError(`--search ${search} does not use fault bursts. Remove either --search or --fault-pattern.`);
  const choice = { ...chosen.environment, reason: chosen.reason };
  const widest = expandWidest(request, (one) => expand(one, choice, catalogue));
  const isFixed = membersOf(widest.system).length > 0;
  // Keep the node count that a store defines, for example through its roles, because it may not work with any other.
  const ownCount = widest.system.kind === 'store' ? widest.system.nodeCount : widest.bug?.nodeCount;
  const nodeCount = isFixed ? widest.plan.nodes.length : (request.nodeCount ?? ownCount);
  const nemesisInterval = request.nemesisInterval ?? widest.bug?.nemesisInterval;
  // Name a store's workload explicitly, because the drawn options are valid only for that workload. A worker thread
  // could not derive it: the default depends on the client's functions, which are unknown until the store has started.
  const workload = capabilitiesOf(widest.system).discoversOperations ? widest.plan.workload : request.workload;
  const base = { ...request, workload, nodeCount, nemesisInterval };
  if (capabilitiesOf(widest.system).isSupervised) {
    // Choose among several workloads only after the calibration run. Until the store has been started once, its
    // client's functions may be unknown.
    const isOpen = measured !== undefined && drawsWorkloads(request, widest);
    const expandOther = (other: PlanRequest): Test => expandWidest(other, (one) => expand(one, choice, catalogue));
    const workloads = listWorkloads(request, widest, isOpen ? Object.keys(catalogue.workloads) : [], expandOther);
    const added = isOpen && offersCommands(widest) ? findCommandTest('commands', request, expandOther) : undefined;
    const races = isOpen && promisesRaces(widest) ? findCommandTest('races', request, expandOther) : undefined;
    const commands = searchesOnlyCommands(widest) ? widest : added;
    const swarm = createTableSwarm({ base, widest, workloads, commands, races, policy: searches[search] }, measured);
    return Object.assign(swarm, {
      hasCommands: commands !== undefined || swarm.workloads?.includes('races') === true,
      omitsCommands: isOpen && offersCommands(widest) && commands === undefined,
    });
  }
  // An alternative is an option value that selects another correct design of the system. Plan each one separately,
  // because its guarantees determine which faults and node counts are allowed.
  const alternatives = (searches[search].isDeep === true ? listAlternatives(base, widest) : []).flatMap((setting) => {
    const other = { ...base, set: { ...base.set, ...setting } };
    try {
      const test = expandWidest(other, (one) => expand(one, choice, catalogue));
      // Without a claim, every seed would be inconclusive.
      return claimsOf(test).length === 0 ? [] : { base: other, widest: test };
    } catch (error) {
      // The user's other options rule out this alternative.
      if (error instanceof UsageError) return [];
      throw error;
    }
  });
  return (seed) => {
    const random = seeded(seed).fork('alternatives');
    const drawn =
      alternatives.length > 0 && random.chance(alternativeProbability) ? random.pick(alternatives) : { base, widest };
    return drawSwarm(drawn.base, drawn.widest, seed, search);
  };
}

/**
 * Returns the scenarios for searching a store. Omits the workloads `commands` and `races` unless the store supports them,
 * so that `--verbose` does not list them as skipped for every other store.
 */
function chooseStoreSeeds(test: Test): readonly SeedKind[] {
  if (searchesOnlyCommands(test)) return [commandSeeds];
  return [...storeSeeds, ...(offersCommands(test) ? [commandSeeds] : []), ...(promisesRaces(test) ? [raceSeeds] : [])];
}

function createTableSwarm(known: Omit<SearchContext, 'measured' | 'pace'>, calibration?: Measurements): Swarm {
  const { base, widest, workloads, commands, races } = known;
  const measured = calibration ?? unmeasured;
  const [table, timeout] =
    widest.system.kind === 'store'
      ? [chooseStoreSeeds(widest), measured.timeout]
      : [programSeeds, programTimeout(widest)];
  const pace = base.pattern?.timeout ?? Math.min(maxPace, Math.max(minPace, (timeout || defaultTimeout) / 1000));
  const context = { ...known, measured, pace };
  const rotation = rotateKinds(table, context);
  const draw = (seed: number, size?: number): PlanRequest => {
    const kind = rotation.kindOf(seed);
    const fields = kind.draw({ ...context, size: size ?? 1 }, seeded(seed).fork('program'));
    const scaled = size !== undefined &&
      base.timeLimit === undefined && { timeLimit: scaleTimeLimit(fields, size, pace) };
    // Start without a liveness phase, because programs and stores declare no recovery time to check. `drawLiveness` may
    // add the phase, with a recovery time from the user or from the calibration.
    const drawn = { ...base, ...fields, ...scaled, seed, liveness: false };
    return calibration === undefined || kind.name === commandSeeds.name || kind.name === raceSeeds.name
      ? drawn
      : drawLiveness(base, drawn, widest, calibration);
  };
  const drawsRaces = rotation.rows.some(({ name, lacks }) => name === raceSeeds.name && lacks === undefined);
  const names = [...workloads, commands, drawsRaces ? races : undefined].flatMap((test) => test?.plan.workload ?? []);
  return Object.assign(draw, { rotation, workloads: [...new Set(names)] });
}
