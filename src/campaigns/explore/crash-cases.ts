/**
 * Mixes crash cases into the search of a store. A crash case runs the store on a single node, and crashes it at one
 * chosen disk call, such as a rename or an fsync. The cases are those of `harness sweep disk`, most promising first.
 *
 * Random faults rarely find recovery bugs. They seldom hit the exact disk call, and replicas hide the damage to one
 * node.
 */
import { includesAll } from '../../core/options/nemesis-list.ts';
import { isCrashEffect } from '../../core/observed/disk-calls.ts';
import { adminFunctions, isStateless } from '../../protocol/store-accessors.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { survivalOf } from '../../run/plan/plan.ts';
import { drawExplored, runBaseline } from '../cases/baseline.ts';
import { assignStages } from '../cases/case-order.ts';
import { toDiskSymptom } from '../cases/case-symptom.ts';
import type { SweepCase } from '../cases/disk-cases.ts';
import { listCasesOf } from '../cases/list-cases.ts';
import { canPlan, tryBaseline } from '../cases/listing.ts';
import type { ExploreOptions } from '../options.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type SeedResult, isConclusive, isFailing } from '../seed-result.ts';
import { defaultSearch, searches } from '../searches.ts';
import { loadOf } from '../../run/plan/load.ts';

/**
 * A run that crashes the node at one disk call. To learn the disk calls, the search first runs the store without disk
 * faults. If the store fails even then, that run is the only `CrashCase`, and it has no `siteId` or `problem`.
 */
export type CrashCase = Pick<SweepCase, 'request'> & Partial<Pick<SweepCase, 'siteId' | 'problem'>>;

export interface CrashCases {
  /** The cases that this shard runs, by seed. */
  readonly bySeed: ReadonlyMap<number, CrashCase>;
  /** The number of cases in all shards. */
  readonly total: number;
}

export const noCrashCases: CrashCases = { bySeed: new Map(), total: 0 };

/** A search with fewer seeds than this skips the crash cases, because preparing them takes as long as several seeds. */
const minSeeds = 10;

/**
 * A search skips the crash cases if its preparation would take more than `fraction` of the time limit `--for`.
 *
 * The preparation has two steps: one run measures the store's timing, and another records its disk calls. The estimate
 * for both steps is the duration of the first step multiplied by `runs`.
 */
const preparation = { runs: 3, fraction: 0.2 };

/**
 * The fraction of a search's runs that are crash cases. A crash case costs about half as much as an ordinary run, so the
 * crash cases take about a third of the CPU time.
 */
const caseFraction = 1 / 2;

/**
 * Whether a crash case may replace the ordinary run at position `offset` in a shard. Position 0 is never replaced.
 *
 * Ordinary runs repeat a fixed list of scenarios, such as partitions (see `rotateKinds`). If crash cases replaced every
 * second run, some scenarios might never run. The golden ratio gives a pattern that does not repeat.
 */
const isSlot = (offset: number): boolean => ((offset * (1 + Math.sqrt(5))) / 2) % 1 >= 1 - caseFraction;

/** Whether the time of `--for` allows the runs that list the crash cases. Both arguments are in seconds. */
export const hasTimeForCases = (calibrationWork: number, budget: number = Infinity): boolean =>
  preparation.runs * calibrationWork <= preparation.fraction * budget;

/**
 * Runs the store to record its disk calls, and returns the runs that crash it at those calls. Returns no runs if the
 * store or the user's options rule them out.
 *
 * `calibrationWork` estimates how many seconds harness spent measuring the store's timing. It must not come from a clock,
 * because every shard must make the same decision on whether `--for` leaves time for the crashes.
 */
export async function listCrashCases(
  setup: Setup,
  { shard, search = defaultSearch, for: budget }: ExploreOptions,
  range: { readonly first: number; readonly wanted: number },
  calibrationWork: number,
  signal: AbortSignal,
): Promise<CrashCases> {
  const alone = { ...setup, request: toSweepRequest(setup.request) };
  if (
    searches[search].isDeep !== true ||
    range.wanted < minSeeds ||
    !hasTimeForCases(calibrationWork, budget?.seconds) ||
    !canPlan(alone) ||
    !allowsCases(setup.request, alone)
  )
    return noCrashCases;
  const drawn = { ...alone, request: { ...alone.request, set: { ...alone.request.set, ...drawExplored(alone) } } };
  const running = runBaseline(drawn, signal);
  const first = await running.catch(() => null);
  // The store has failed even without disk faults. Return this run as the only case, so that the search reports and
  // shrinks the failure.
  if (first?.run.report.outcome.exitCode === 1) return { bySeed: assignSeeds([first], range.first, shard), total: 1 };
  const baseline = await tryBaseline(setup, 'The search runs no crash cases on one node.', running);
  if (baseline === null) return noCrashCases;
  const all = selectCrashes(await listCasesOf(drawn, baseline, signal), mayUse(setup.request, 'power'));
  return { bySeed: assignSeeds(all, range.first, shard), total: all.length };
}

/**
 * Deals the crash cases out to the shards, and returns this shard's cases. Each key is the seed whose ordinary run the
 * case replaces. `first` is the shard's first seed.
 */
export function assignSeeds<Case>(
  all: readonly Case[],
  first: number,
  shard?: ExploreOptions['shard'],
): ReadonlyMap<number, Case> {
  const bySeed = new Map<number, Case>();
  let offset = 0;
  for (const one of all.filter((_, index) => shard === undefined || index % shard.count === shard.index - 1)) {
    do offset++;
    while (!isSlot(offset));
    bySeed.set(first + offset, one);
  }
  return bySeed;
}

/**
 * Returns the request for a crash case. `seed` only numbers the run within the search. The simulation reuses the random
 * seed of the run that recorded the disk calls, so that the store makes the same calls again.
 */
export const requestOfCase = ({ request }: CrashCase, seed: number): PlanRequest => ({
  ...request,
  seed,
  schedule: request.schedule && { ...request.schedule, seed: request.seed },
});

/**
 * If `result` comes from a crash case, adds where in the store's code the crash happened. The search then groups and
 * saves a failure in the same way as `harness sweep disk`.
 */
export function withCase({ bySeed }: CrashCases, result: SeedResult): SeedResult {
  const own = bySeed.get(result.seed);
  if (own === undefined) return result;
  const { siteId: place = '', problem } = own;
  const symptoms = isFailing(result) &&
    result.symptoms &&
    problem && [...result.symptoms, toDiskSymptom('failed', problem)];
  return { ...result, place, ...(symptoms && { symptoms }) };
}

export const isCoveredCase = (result: SeedResult): boolean =>
  result.place !== undefined && (isFailing(result) || isConclusive(result));

/**
 * Converts a search's request to the one that `sweep disk --node-count 1` would use. With the same seed, both commands
 * then list the same cases.
 */
const toSweepRequest = (request: PlanRequest): PlanRequest => ({
  ...request,
  nodeCount: 1,
  nemesis: undefined,
  nemesisInterval: undefined,
  pattern: undefined,
  timeLimit: undefined,
  liveness: false,
  recoveryTime: undefined,
  stallTime: undefined,
  upgradeFrom: undefined,
});

/**
 * Whether `--nemesis` allows the nemesis `name` without restriction. For example, `kill` counts but `kill:one` does not:
 * a crash case kills its only node, and thus the whole cluster.
 */
const mayUse = ({ nemesis }: PlanRequest, name: string): boolean =>
  includesAll(nemesis) || nemesis?.includes(name) === true;

function allowsCases(request: PlanRequest, alone: Setup): boolean {
  const test = planTest(alone, request.seed);
  const { system } = test;
  if (system.kind !== 'store' || isStateless(system) || survivalOf(test) === 'nothing') return false;
  const needed = ['disk', 'kill', ...(adminFunctions(system).length > 0 ? ['admin'] : [])];
  return (
    needed.every((name) => mayUse(request, name)) &&
    (request.nodeCount ?? 1) === 1 &&
    !loadOf(test).asksForFaults &&
    // A single node cannot stay available while it is down.
    request.availability === undefined
  );
}

/**
 * Selects the cases that crash the node, most promising first. Skips low-priority cases (stage 3 in case-order.ts), such
 * as a crash during the node's first start. Also skips duplicates: crashes that leave the same files and the same
 * acknowledged writes.
 */
function selectCrashes(cases: readonly SweepCase[], mayLosePower: boolean): readonly SweepCase[] {
  const crashes = cases.filter(({ problem: { effect } }) => (mayLosePower ? isCrashEffect(effect) : effect === 'kill'));
  const states = new Set<string>();
  return assignStages(crashes).filter(({ stage, crashState }) => {
    if (stage === 3 || (crashState !== null && states.has(crashState))) return false;
    if (crashState !== null) states.add(crashState);
    return true;
  });
}
