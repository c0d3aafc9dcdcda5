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
 * A run that crashes the node at one disk call. The search first records the disk calls in a run without disk faults. If
 * that run already fails, it becomes the only case, and has no `siteId` or `problem`.
 */
export type CrashCase = Pick<SweepCase, 'request'> & Partial<Pick<SweepCase, 'siteId' | 'problem'>>;

export interface CrashCases {
  /** The cases that this shard runs, by seed. */
  readonly bySeed: ReadonlyMap<number, CrashCase>;
  /** The number of cases in all shards. */
  readonly total: number;
}

export const noCrashCases: CrashCases = { bySeed: new Map(), total: 0 };

/** A search with fewer seeds than this runs no crash cases, because listing them costs as much as several seeds. */
const minSeeds = 10;

/**
 * Before its first seed, a search measures the store's timing in one run, and then lists the crash cases. Both together
 * take about `runs` times as long as that run. If this exceeds `fraction` of `--for`, the search skips the crash cases.
 */
const preparation = { runs: 3, fraction: 0.2 };

/**
 * The fraction of the seeds that run a crash case. A case costs about half as much as another seed, so the cases take
 * about a third of the CPU time.
 */
const caseFraction = 1 / 2;

/**
 * Whether the seed at this offset from a shard's first seed may run a crash case. The first seed never does.
 *
 * The seeds take turns through a fixed list of scenarios, such as partitions and membership changes (see `rotateKinds`).
 * Taking every second seed could always displace the same scenarios. Multiples of the golden ratio have no such period.
 */
const isSlot = (offset: number): boolean => ((offset * (1 + Math.sqrt(5))) / 2) % 1 >= 1 - caseFraction;

/**
 * Runs the store without disk faults to record its disk calls, and returns the crash cases for them. Returns none if the
 * store or the user's options rule them out. `calibrationWork` estimates the seconds that it took to measure the store's
 * timing. It is computed from simulated steps, so all shards agree on whether `--for` leaves enough time.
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
    preparation.runs * calibrationWork > preparation.fraction * (budget?.seconds ?? Infinity) ||
    !canPlan(alone) ||
    !allowsCases(setup.request, alone)
  )
    return noCrashCases;
  const drawn = { ...alone, request: { ...alone.request, set: { ...alone.request.set, ...drawExplored(alone) } } };
  const running = runBaseline(drawn, signal);
  const first = await running.catch(() => null);
  // If the run fails even without disk faults, assign it to a seed, so that the search reports and shrinks that failure.
  if (first?.run.report.outcome.exitCode === 1) return { bySeed: assignSeeds([first], range.first, shard), total: 1 };
  const baseline = await tryBaseline(setup, 'The search runs no crash cases on one node.', running);
  if (baseline === null) return noCrashCases;
  const all = selectCrashes(await listCasesOf(drawn, baseline, signal), mayUse(setup.request, 'power'));
  return { bySeed: assignSeeds(all, range.first, shard), total: all.length };
}

/** Distributes the cases evenly over the shards, and assigns this shard's cases to seeds after `first` (see `isSlot`). */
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
 * Returns the request that runs a crash case under the number `seed`. The simulation itself keeps the seed with which the
 * disk calls were recorded, so that the same calls occur again.
 */
export const requestOfCase = ({ request }: CrashCase, seed: number): PlanRequest => ({
  ...request,
  seed,
  schedule: request.schedule && { ...request.schedule, seed: request.seed },
});

/**
 * If the seed ran a crash case, adds the site of its disk call to the result. The failure is then grouped, saved and
 * compared with known failures just as in `harness sweep disk`.
 */
export function withCase({ bySeed }: CrashCases, result: SeedResult): SeedResult {
  const own = bySeed.get(result.seed);
  if (own === undefined) return result;
  const { siteId: place = '', problem } = own;
  const symptoms = result.symptoms && problem && [...result.symptoms, toDiskSymptom('failed', problem)];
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
 * Whether `--nemesis` allows every variant of the nemesis `name`. `kill:one`, for example, is not enough, because killing
 * the node of a one-node cluster kills all nodes.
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
 * Selects the cases that crash the node, most promising first. It drops those in the sweep's last stage, such as
 * crashes during the first start, and those that would leave the same files and acknowledged writes as an earlier case.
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
