/**
 * Gives some seeds of a store's search to the crash cases of a disk sweep on one node, in the order of their rank. A
 * recovery bug needs a crash at one exact disk call, which drawn faults rarely hit, and replicas hide its damage.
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

/** A failed baseline is a case too, which has no site. */
export type CrashCase = Pick<SweepCase, 'request'> & Partial<Pick<SweepCase, 'siteId' | 'problem'>>;

export interface CrashCases {
  /** The cases that this shard runs, by seed. */
  readonly bySeed: ReadonlyMap<number, CrashCase>;
  /** The number of cases in all shards. */
  readonly total: number;
}

export const noCrashCases: CrashCases = { bySeed: new Map(), total: 0 };

/** A shorter search has no cases, because listing them costs as much as several seeds. */
const minSeeds = 10;

/** Calibrating and listing cost about `runs` calibration runs, and may use `fraction` of `--for`. */
const preparation = { runs: 3, fraction: 0.2 };

/** A case costs about half as much as another seed, so this fraction of the seeds takes about a third of the CPU time. */
const caseFraction = 1 / 2;

/**
 * Whether the seed at this offset from a shard's first seed may get a case. The first never does. Multiples of the golden
 * ratio have no period, so the other seeds still reach every row of the table of seeds.
 */
const isSlot = (offset: number): boolean => ((offset * (1 + Math.sqrt(5))) / 2) % 1 >= 1 - caseFraction;

/**
 * Runs a baseline to list the cases, unless the store or the user's options rule them out. `calibrationWork` is computed from
 * simulated steps, so all shards decide alike.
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
  // A seed repeats a baseline that has found a bug by itself, so that the search reports and shrinks it.
  if (first?.run.report.outcome.exitCode === 1) return { bySeed: assignSeeds([first], range.first, shard), total: 1 };
  const baseline = await tryBaseline(setup, 'The search runs no crash cases on one node.', running);
  if (baseline === null) return noCrashCases;
  const all = selectCrashes(await listCasesOf(drawn, baseline, signal), mayUse(setup.request, 'power'));
  return { bySeed: assignSeeds(all, range.first, shard), total: all.length };
}

/** Deals the cases to the shards in turn, and gives those of this shard to its seeds, from `first` on. */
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

/** Returns the request with which a seed runs its case. The simulation keeps the seed of the baseline. */
export const requestOfCase = ({ request }: CrashCase, seed: number): PlanRequest => ({
  ...request,
  seed,
  schedule: request.schedule && { ...request.schedule, seed: request.seed },
});

/** Adds the site to the result of a crash case, so that it is grouped, saved and compared as a case of a sweep is. */
export function withCase({ bySeed }: CrashCases, result: SeedResult): SeedResult {
  const own = bySeed.get(result.seed);
  if (own === undefined) return result;
  const { siteId: place = '', problem } = own;
  const symptoms = result.symptoms && problem && [...result.symptoms, toDiskSymptom('failed', problem)];
  return { ...result, place, ...(symptoms && { symptoms }) };
}

export const isCoveredCase = (result: SeedResult): boolean =>
  result.place !== undefined && (isFailing(result) || isConclusive(result));

/** Leaves out what only a search has, so that `sweep disk --node-count 1` with the same seed has the same cases. */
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

/** A variant such as `kill:one` does not count, because every case takes down the whole cluster. */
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

/** Returns the crashes after the first start, best first, without those that repeat the state of an earlier one. */
function selectCrashes(cases: readonly SweepCase[], mayLosePower: boolean): readonly SweepCase[] {
  const crashes = cases.filter(({ problem: { effect } }) => (mayLosePower ? isCrashEffect(effect) : effect === 'kill'));
  const states = new Set<string>();
  return assignStages(crashes).filter(({ stage, crashState }) => {
    if (stage === 3 || (crashState !== null && states.has(crashState))) return false;
    if (crashState !== null) states.add(crashState);
    return true;
  });
}
