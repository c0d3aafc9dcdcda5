/** The kinds of seed that test a store with its own commands (see workloads/commands and workloads/races). */
import { UsageError } from '../../../core/errors.ts';
import { type NemesisList, everything, includesAll } from '../../../core/options/nemesis-list.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { Random } from '../../../core/random.ts';
import { adminFunctions } from '../../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, claimsOf, survivalOf } from '../../../run/plan/plan.ts';
import { userSettings } from '../../request.ts';
import { drawSystem } from '../../explored-options.ts';
import type { SearchContext, SeedKind } from './seed-kind.ts';
import { loadOf } from '../../../run/plan/load.ts';

/** Whether `explore` may choose the workload `commands` for this store by itself, without `--workload commands`. */
export const offersCommands = ({ system }: Test): boolean =>
  system.kind === 'store' && system.commands !== undefined && system.commands.syntax.onlyIfNamed !== true;

export const promisesRaces = ({ system }: Test): boolean =>
  system.kind === 'store' && system.commands?.races?.syntax.isPromised === true;

/** Returns the test with this workload, or undefined if the user's options or claims rule it out. */
export function findCommandTest(
  workload: 'commands' | 'races',
  request: PlanRequest,
  expand: (request: PlanRequest) => Test,
): Test | undefined {
  try {
    const test = expand({ ...request, workload, pattern: undefined });
    return claimsOf(test).some(({ model }) => model === test.workload.property?.name) ? test : undefined;
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

/**
 * The cluster sizes to draw from. A single node exposes data loss that a replica would repair. Two nodes are the
 * cheapest cluster that replicates.
 */
const nodeCounts = [1, 2, 2, 2, 3];

/**
 * The nemeses that work with any number of nodes. If the user names another one, such as `partition`, the search does not
 * vary the number of nodes, because that nemesis might not work in a smaller cluster.
 */
const fitAnyCount: ReadonlySet<string> = new Set([everything, 'none', 'stop', 'admin', 'kill', 'power', 'pause']);

/**
 * The probability that a seed uses each nemesis, in addition to graceful stops. Faults that restart a node get the most
 * seeds, because they find the most bugs for their cost.
 */
const odds = { kill: 0.3, power: 0.15, pause: 0.1, partition: 0.1 };

/** The faults that need the simulation. They cannot be injected when the store runs as local processes in real time. */
export const simulatedNemeses: readonly string[] = ['power', 'partition'];

export const commandNemeses: readonly string[] = ['stop', 'admin', ...Object.keys(odds)];

function drawNemeses(
  named: NemesisList,
  test: Test,
  nodeCount: number,
  random: Random,
): Pick<PlanRequest, 'nemesis' | 'optionalNemeses'> {
  const own = named.filter((name) => name !== everything);
  // With the workload `races`, add no faults. The store may keep its data only in memory, and would lose it in a
  // restart.
  if (test.workload.hasRaces === true) return { nemesis: own.length === 0 ? ['none'] : own };
  const drawn = Object.entries(odds).flatMap(([name, probability]) =>
    test.plan.nemeses.includes(name) && (name !== 'partition' || nodeCount > 1) && random.fork(name).chance(probability)
      ? name
      : [],
  );
  const optionalNemeses = [...(adminFunctions(test.system).length > 0 ? ['admin'] : []), ...drawn];
  const restarts = survivalOf(test) === 'nothing' ? [] : ['stop'];
  const nemesis = [...new Set([...restarts, ...optionalNemeses, ...own])];
  return { nemesis: nemesis.length === 0 ? ['none'] : nemesis, optionalNemeses };
}

/**
 * The maximum number of commands per round in a seed that has more rounds than usual. With so few commands between
 * restarts, a later write rarely overwrites, and so hides, a value that the store has failed to persist.
 */
const shortBurst = 30;

/**
 * Returns the settings that multiply the number of rounds by `size`. Returns none if the user has set `rounds`, or has
 * given a file of commands, which is always sent in full.
 */
function scaleRounds(base: PlanRequest, test: Test, size: number): Settings {
  const { rounds, burst, file } = userSettings(base, test).workload;
  if (size === 1 || rounds !== undefined || file !== undefined) return {};
  return {
    'workload.rounds': Math.ceil(size * Number(test.plan.workloadOptions['rounds'])),
    ...(size > 1 && burst === undefined && 'burst' in test.plan.workloadOptions && { 'workload.burst': shortBurst }),
  };
}

/**
 * How many races (groups of concurrent commands) each round has if the seed also injects faults. The number is low
 * because such a seed runs in simulation, where races are expensive, and most of its time should go to the faults.
 */
const racesBetweenFaults = 15;

function shortenRaces(base: PlanRequest, test: Test): Settings {
  const hasFaults = base.nemesis?.some((name) => name !== everything && name !== 'none') === true;
  const isOpen = test.workload.hasRaces === true && userSettings(base, test).workload['races'] === undefined;
  return hasFaults && isOpen ? { 'workload.races': racesBetweenFaults } : {};
}

function draw({ base, commands, size = 1 }: SearchContext, random: Random): Partial<PlanRequest> {
  const test = commands as Test;
  const fitting = size < 1 ? nodeCounts.slice(0, -1) : nodeCounts;
  const counts = (base.nemesis ?? []).every((name) => fitAnyCount.has(name)) ? fitting : [test.plan.nodes.length];
  const nodeCount = base.nodeCount ?? random.fork('nodes').pick(counts);
  const options = drawSystem(userSettings(base, test).system, test, random.fork('store options'));
  return {
    workload: test.plan.workload,
    nodeCount,
    pattern: undefined,
    set: { ...base.set, ...options, ...scaleRounds(base, test, size), ...shortenRaces(base, test) },
    ...(includesAll(base.nemesis) && drawNemeses(base.nemesis ?? [], test, nodeCount, random.fork('nemeses'))),
  };
}

export const commandSeeds: SeedKind = {
  name: 'commands',
  weight: 4,
  needs: [
    {
      what: 'a definition with its own commands and dump, and flags that the workload commands accepts',
      isMet: ({ commands }) => commands !== undefined,
    },
  ],
  draw,
};

/**
 * The number of races (groups of concurrent commands) per run if the search also uses other workloads. Such a run takes
 * a few seconds.
 */
const racesInMixedSearch = 50;

/** The seeds that run the workload `races`. They inject no faults, so a search with `--nemesis kill`, say, skips them. */
export const raceSeeds: SeedKind = {
  name: 'races',
  weight: 2,
  needs: [
    { what: 'flags that the workload races accepts', isMet: ({ races }) => races !== undefined },
    {
      what: 'a search without named nemeses',
      isMet: ({ base }) => base.nemesis?.every((name) => name === everything || name === 'none') === true,
    },
  ],
  draw({ base, races }, random) {
    const test = races as Test;
    const options = drawSystem(userSettings(base, test).system, test, random.fork('store options'));
    return {
      workload: test.plan.workload,
      nodeCount: base.nodeCount ?? random.fork('nodes').pick(nodeCounts),
      nemesis: ['none'],
      pattern: undefined,
      set: { ...base.set, ...options, 'workload.rounds': 1, 'workload.races': racesInMixedSearch },
    };
  },
};

/** Whether the workload of the whole search is `commands` or `races`. In both cases, `commandSeeds` draws every seed. */
export const searchesOnlyCommands = (widest: Test): boolean => loadOf(widest).name === 'rounds';
