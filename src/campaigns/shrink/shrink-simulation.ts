/**
 * Shrinks a simulated failure. The run is recorded as a script, which the passes then reduce.
 *
 * A long run may not shrink far, because removing one fault usually changes which nodes lead later on. The search then
 * looks for the same failure in short runs with the same options, and shrinks those too. For a store with
 * `--fault-pattern failovers`, it instead starts by replaying only a few of the run's failovers (see
 * scenario-search.ts).
 */
import { UsageError } from '../../core/errors.ts';
import { readDump, runCommand } from '../../core/store-commands.ts';
import { inSeconds, nanoseconds } from '../../core/time.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { RunSize, Shrinkage } from '../../report/shrinkage.ts';
import { lostWrite, staleRead } from '../../run/facts/anomalies.ts';
import {
  type RunPlan,
  type Test,
  claimsOf,
  ownClaims,
  hasFixedFaults,
  paceIn,
  scheduleIn,
} from '../../run/plan/plan.ts';
import { markFailed } from '../../run/script/recorded-failure.ts';
import { callsIn, faultsIn } from '../../run/plan/script.ts';
import { kindOf } from '../kinds/kind-of.ts';
import { type Candidate, filterDraws, withScript } from '../trials/edits.ts';
import { isStall } from '../trials/failure.ts';
import { toRecipe } from '../trials/recipes.ts';
import { type Pass, type PassPlan, removeIncidentalCauses, removeSingleCauses } from './passes.ts';
import { shortenScenarios } from './scenario-search.ts';
import { type Problem, Search, Trials, candidatePlan, withoutRepeats } from './search.ts';
import type { FailedTrial, TrialRequest } from '../trials/candidate.ts';
import { withBriefWait, withFullWait } from './brief-waits.ts';
import type { SearchTools } from './shrink-session.ts';
import { shrinkingOf } from './load-shrinking.ts';
import { type FailureId, matches } from '../../report/failure-id.ts';

export interface SimulationOptions extends SearchTools {
  readonly test: Test;
  readonly failure: FailureId;
  /** The name of the run in the results folder. */
  readonly from: string | null;
  /**
   * The number of operations in the original run. Needed for a stall, whose trials wait less and so make fewer calls.
   */
  readonly operations?: number | undefined;
  /** The number of faults in the report of the original run, which may go on after the script's end. */
  readonly faults?: number | undefined;
  /** Called with the trace hash of the original run's repetition. */
  readonly onRepeat?: ((trace: string) => void) | undefined;
}

/**
 * If a run has more faults than this, the fine-grained passes are applied to it only if no shorter failing run is
 * found.
 */
const maxFineFaults = 16;
/**
 * The fraction of the budget at which each step ends: `scenarios` replays a few of the run's failovers, `reduce`
 * removes faults and calls, and `final` makes the result readable. The rest of the budget tests which faults are
 * needed.
 */
const limits = { scenarios: 0.5, reduce: 0.8, final: 0.9 };
/**
 * The shrinker also tries other runs, in the hope that one has the same failure and is smaller. It does so in three steps.
 * A step ends as soon as one of these holds:
 * - The smallest failing run is within `goal`.
 * - The step has used `work` units of the budget.
 * - Shrinking as a whole has used the fraction `limit` of the budget.
 *
 * After each step, the `fine` passes shrink the smallest run. They stop at the fraction `fineLimit` of the budget.
 */
const searchSteps = [
  { goal: { faults: 3, operations: 10 }, work: 5, limit: 0.25, fineLimit: 0.45 },
  { goal: { faults: 3, operations: 10 }, work: 15, limit: 0.6, fineLimit: 0.6 },
  { goal: { faults: 8, operations: 25 }, work: Infinity, limit: 0.7, fineLimit: limits.reduce },
] as const;

/** Returns the plan of the shrunk run, or null if the run does not have the failure when it is repeated. */
export async function shrinkSimulation(options: SimulationOptions): Promise<RunPlan | null> {
  const { test, failure, runners, budget, onProgress, onStage } = options;
  if (failure.kind === 'violation' && failure.changesData === true) return await shrinkLoss(options, failure);
  if (!isStall(failure) || !kindOf(test.system).shrinking.keepsCluster) return await shrinkPlan(options);
  const trials = new Trials(runners.slice(0, 1), { ...budget, work: Infinity });
  const replayed = test.plan.pattern.kind === 'script' ? await trials.findFirst([{ plan: test.plan, failure }]) : null;
  const brief = withBriefWait(test.plan, replayed?.failed.settledAt);
  if (brief === null) return await shrinkPlan(options);
  const earlier: (() => RunPlan)[] = [];
  const smallest = await shrinkPlan({
    ...options,
    test: { ...test, plan: brief },
    // Leave time to confirm the result.
    budget: { ...budget, timeUsed: () => budget.timeUsed() / limits.reduce },
    onRepeat: undefined,
    onProgress: (size, getPlan) => (earlier.push(getPlan), onProgress?.(size, getPlan)),
  });
  if (smallest === null) return await shrinkPlan(options);
  onStage?.('Confirming the stall with the whole recovery time');
  const fallbacks = [...new Set([earlier[earlier.length >> 1], earlier[0]])].flatMap((getPlan) => getPlan?.() ?? []);
  const confirmed = await trials.findFirst([smallest, ...fallbacks].map((plan) => ({ plan, failure })));
  // If time ran out before the stall was confirmed, return the result anyway. The run that saves it uses the full wait,
  // and so confirms it.
  if (confirmed === null) return budget.timeUsed() >= 1 ? smallest : await shrinkPlan(options);
  const { plan } = confirmed.request;
  return { ...plan, shrunk: plan.shrunk && { ...plan.shrunk, trace: confirmed.failed.trace } };
}

/**
 * Shrinks a failure that loses or changes data. Trials are cheaper without the final reads, but a lost write then looks like
 * a stale read. The first attempt therefore accepts any violation of the claim, and restores the final reads at its end. If
 * the data is then no longer lost, a second attempt requires the loss in every trial.
 */
async function shrinkLoss(
  options: SimulationOptions,
  failure: FailureId & { readonly kind: 'violation' },
): Promise<RunPlan | null> {
  const { budget } = options;
  const { changesData: _, ...anyHarm } = failure;
  const timeUsed = (): number => budget.timeUsed() / limits.reduce;
  const quick = await reducePlan({ ...options, budget: { ...budget, timeUsed } }, anyHarm);
  if (quick === null || matches(quick.found, failure, 'harm')) return quick?.plan ?? null;
  // Without time for a second attempt, the run that saves the result decides whether it has kept the loss.
  return budget.timeUsed() >= 1 ? quick.plan : await shrinkPlan(options);
}

const shrinkPlan = async (options: SimulationOptions): Promise<RunPlan | null> =>
  (await reducePlan(options, options.failure))?.plan ?? null;

/** Returns the smallest run that matches `sought`, and that run's own failure. */
async function reducePlan(
  options: SimulationOptions,
  sought: FailureId,
): Promise<{ readonly plan: RunPlan; readonly found: FailureId } | null> {
  const { test, runners, budget, onProgress, onStage } = options;
  const { plan } = test;
  const { keepsCluster: isStore } = kindOf(test.system).shrinking;
  const isSlow = capabilitiesOf(test.system).isSupervised;
  const trials = new Trials(isSlow ? withoutRepeats(runners) : runners, budget);
  // The first recording is not subject to the budget, so that there is always a result.
  const original = (await trials.findFirst([{ plan, failure: sought }]))?.failed;
  if (original === undefined) return null;
  options.onRepeat?.(original.trace);
  const replayed = await replayRecording({ plan, failure: sought, trials }, original);
  let smallest = Infinity;
  const onChange = ({ problem, best, result }: Search): void => {
    if (cost(best) > smallest) return;
    smallest = cost(best);
    onProgress?.(measure(best), () => describePlan(problem, best, result, { ...known, isComplete: false }, false));
  };
  const failure = withRule(sought, original.found, replayed?.failed.found);
  const problem = { ...describeProblem(test, failure, original), isSlow, trials, onChange };
  const others = new OtherRuns(problem);
  // When a stall is replayed, too few calls may fail for it to count as a stall. In that case, look for the stall in
  // another run.
  const first = replayed
    ? new Search(problem, replayed.request.candidate, replayed)
    : await others.find(Infinity, searchSteps[2].limit);
  if (first === null) return null;
  const size = measure(replayed ? first.best : { ...plan, script: original.script });
  const before = plan.shrunk?.before ?? {
    ...size,
    faults: options.faults ?? size.faults,
    operations: (plan.fullStallTime && options.operations) ?? size.operations,
  };
  const known = { from: options.from, before, failure: options.failure };
  onChange(first);
  onStage?.('Trying fewer scenarios');
  const shorter = isStore ? await startWithFewerScenarios(problem, original) : null;
  onStage?.('Removing faults and calls');
  const passes = shrinkingOf(test).passes(test);
  const best = await findSmallest(shorter ?? first, isStore ? null : others, passes);
  if (!isSlow) await best.apply(removeIncidentalCauses);
  await reduceFinely(best, passes);
  const reducedCost = trials.isOver ? null : cost(best.best);
  trials.limit = limits.final;
  await runPasses(best, passes.final);
  trials.limit = Infinity;
  onStage?.('Checking which faults are needed');
  await best.stopAligning();
  trials.limit = 1;
  const areNeeded = await removeSingleCauses(best);
  trials.limit = Infinity;
  await restoreFinalReads(best, anomalyOf(original), needsFinalReads(options));
  const isComplete = areNeeded && reducedCost !== null && cost(best.best) <= reducedCost;
  return { plan: await toPlan(best, { ...known, isComplete }, areNeeded), found: best.result.found };
}

const anomalyOf = ({ found }: FailedTrial): string | undefined =>
  found.kind === 'violation' ? found.anomaly : undefined;

/**
 * A node may have broken a protocol rule before the failure, for example by voting twice. Smaller runs must then break that
 * rule too. Require this only if the replay shows the same rule: some rules are detected by polling the nodes, which a
 * script does not do.
 */
function withRule(sought: FailureId, ...runs: readonly (FailureId | undefined)[]): FailureId {
  const [rule, replayed] = runs.map((one) => (one?.kind === 'case' ? undefined : one?.rule));
  return sought.kind !== 'case' && rule !== undefined && rule === replayed ? { ...sought, rule } : sought;
}

function describeProblem(test: Test, failure: FailureId, original: FailedTrial) {
  const { plan } = test;
  const { shrinking } = kindOf(test.system);
  const readyAt = shrinking.keepsCluster ? original.script.actions[0]?.at : undefined;
  return {
    plan,
    failure,
    anomaly: plan.shrunk?.anomaly?.before ?? anomalyOf(original),
    pace: paceIn(plan) ?? shrinking.pace(test),
    readyAt,
    allows: shrinking.keepsCluster ? keepsCluster(shrinkingOf(test).minNodes(test), readyAt) : claimsChecker(test),
    recipe: toRecipe(plan, failure, original),
  };
}

const needsFinalReads = ({ test, failure }: SimulationOptions): boolean =>
  kindOf(test.system).shrinking.needsFinalReads &&
  failure.kind === 'violation' &&
  (test.workload.property !== undefined || failure.claim === 'total-queue');

/**
 * Shrinking may have removed the final reads. This function tries to restore them in two cases:
 * - The run needs them to show its original `anomaly`. Without them, for example, a lost write looks like a stale read.
 * - `areNeeded` is true: the check can fail without final reads, but cannot pass. The script needs them so that it
 *   passes once the bug is fixed.
 */
async function restoreFinalReads(search: Search, anomaly: string | undefined, areNeeded: boolean): Promise<void> {
  const isRequired = anomalyOf(search.result) !== anomaly || areNeeded;
  // A stale read may really be a lost write, which the final reads would reveal. Try them even if the original run also
  // reported a stale read, because later writes in that run may have overwritten the key and hidden the loss.
  const mayBeLost = anomalyOf(search.result) === staleRead;
  if (!(isRequired || mayBeLost) || search.best.script.ending.kind !== 'stop') return;
  const candidate = withScript(search.best, { ending: { kind: 'recover' } });
  await search.tryInOrder(
    [candidate],
    (failed) => (isRequired && anomalyOf(failed) === anomaly) || (mayBeLost && anomalyOf(failed) === lostWrite),
  );
}

/** Replays a recording. Prefers `flatScript`, which has as few phases as possible, because all its actions can be removed. */
function replayRecording(
  { plan, failure, trials }: Pick<Problem, 'plan' | 'failure' | 'trials'>,
  { script, flatScript }: FailedTrial,
) {
  const candidates = [...(flatScript === null ? [] : [flatScript]), script].map((one): Candidate => ({
    nodes: plan.nodes,
    concurrency: plan.concurrency,
    script: one,
  }));
  return trials.findFirst(
    candidates.map((candidate) => ({ plan: candidatePlan({ plan, failure }, candidate), failure, candidate })),
  );
}

async function startSearch(problem: Problem, recording: FailedTrial): Promise<Search | null> {
  const found = await replayRecording(problem, recording);
  return found && new Search(problem, found.request.candidate, found);
}

/**
 * Looks for a failing run with only a few of the original run's failover scenarios, and starts a search from it.
 * Returns null if there is none, or if it does not fail when it is replayed as a script.
 */
async function startWithFewerScenarios(problem: Problem, original: FailedTrial): Promise<Search | null> {
  problem.trials.limit = limits.scenarios;
  const shorter = await shortenScenarios(problem, original);
  if (shorter === original) return null;
  problem.trials.limit = limits.reduce;
  // The shorter run has another seed, so its cluster was ready at another time.
  const readyAt = shorter.script.actions[0]?.at;
  const recipe = toRecipe(problem.plan, problem.failure, shorter);
  const search = await startSearch(
    { ...problem, recipe, readyAt, allows: keepsCluster(problem.plan.nodes.length, readyAt) },
    shorter,
  );
  if (search !== null) problem.onChange(search);
  return search;
}

/**
 * Shrinks the original run. While the result is still large, also finds and shrinks other runs with the same failure.
 * `others` is null for a store, whose runs are too slow for that.
 */
async function findSmallest(first: Search, others: OtherRuns | null, passes: PassPlan): Promise<Search> {
  const { trials, isSlow } = first.problem;
  let best = first;
  const reduce = async (search: Search): Promise<void> => {
    trials.limit = limits.reduce;
    await runPasses(search, passes.coarse);
    // Leave some of the budget to other runs.
    if (others !== null) trials.limit = (trials.used + limits.reduce) / 2;
    if (measure(search.best).faults <= maxFineFaults) await reduceFinely(search, passes);
    if (cost(search.best) < cost(best.best)) best = search;
  };
  await reduce(first);
  for (const { goal, work, limit, fineLimit } of isSlow ? searchSteps.slice(-1) : searchSteps) {
    const maxWork = trials.work + work;
    while (measure(best.best).faults > goal.faults || measure(best.best).operations > goal.operations) {
      const search = (await others?.find(maxWork, limit)) ?? null;
      if (search === null) break;
      await reduce(search);
    }
    trials.limit = fineLimit;
    await reduceFinely(best, passes);
  }
  return best;
}

/** Seeds run in fixed batches, and `maxWork` is checked between them, so the result is the same for any core count. */
const seedsPerBatch = 16;
const maxSeeds = 2_000;

/** Searches short runs with new seeds for the same failure. */
class OtherRuns {
  readonly #problem: Problem;
  #seed = 1;

  constructor(problem: Problem) {
    this.#problem = problem;
  }

  /** Returns null once all trials together have done `maxWork`, or have used the fraction `limit` of the budget. */
  async find(maxWork: number, limit: number): Promise<Search | null> {
    const problem = this.#problem;
    const { plan, trials } = problem;
    // If the faults are fixed, a different seed cannot give a shorter run.
    if (hasFixedFaults(plan)) return null;
    trials.limit = limit;
    while (trials.work < maxWork && this.#seed <= maxSeeds && !trials.isOver) {
      const batch = Array.from({ length: seedsPerBatch }, (_, index) => shortRun(problem, this.#seed + index));
      const found = await trials.findFirst(batch);
      this.#seed = found === null ? this.#seed + seedsPerBatch : found.request.plan.seed + 1;
      const search = found && (await startSearch(problem, found.failed));
      if (search !== null) return search;
    }
    return null;
  }
}

/** Returns a trial that is like the original run, but has only a few faults. */
function shortRun({ plan, failure }: Problem, seed: number): TrialRequest {
  const pace = paceIn(plan) ?? plan.nemesisInterval;
  const shorter =
    plan.pattern.kind === 'churn'
      ? { pattern: { ...plan.pattern, changes: Math.min(plan.pattern.changes, 6) } }
      : { timeLimit: nanoseconds(Math.min(plan.timeLimit, 5 * pace)) };
  return { plan: { ...plan, ...shorter, seed, liveness: plan.liveness && isStall(failure) }, failure };
}

async function runPasses(search: Search, passes: readonly Pass[]): Promise<void> {
  for (const pass of passes) await search.apply(pass);
}

/** Repeats the fine passes while they make the run smaller. */
async function reduceFinely(search: Search, { fine }: PassPlan): Promise<void> {
  for (let before = Infinity; cost(search.best) < before;) {
    before = cost(search.best);
    await runPasses(search, fine);
  }
}

/** Returns a predicate that tests whether the system makes the same claims with a candidate's nodes. */
function claimsChecker(test: Test): Problem['allows'] {
  const claimsWith = (nodes: Candidate['nodes']): ReturnType<typeof claimsOf> =>
    claimsOf({ ...test, plan: { ...test.plan, nodes } });
  const original = claimsWith(test.plan.nodes).map(({ model }) => model);
  return ({ nodes, script: { ending } }) => {
    if (nodes.length === test.plan.nodes.length) return true;
    try {
      // Makes the system validate its options for these nodes. With `--claim`, the call below would skip that.
      ownClaims({ ...test, plan: { ...test.plan, nodes } });
      const claims = claimsWith(nodes);
      const isLive =
        ending.kind !== 'liveness' ||
        ending.required.every(({ f }) => claims.some((claim) => claim.live(ending.healthy, nodes).includes(f)));
      return isLive && claims.map(({ model }) => model).join() === original.join();
    } catch (error) {
      // The system rejects its options with this many nodes, for example a quorum size.
      if (error instanceof UsageError) return false;
      throw error;
    }
  };
}

/**
 * Returns a predicate that rejects a candidate with fewer than `minNodes` nodes, or with an action before `readyAt`, the
 * time at which the cluster had started. A store's guarantees do not cover a cluster that is still forming.
 */
const keepsCluster =
  (minNodes: number, readyAt = 0): Problem['allows'] =>
  ({ nodes, script }) =>
    nodes.length >= minNodes && (script.actions[0] ?? script.end).at >= readyAt;

/** What is known about a result besides its script. `failure` is the failure of the original run. */
type Known = Pick<Shrinkage, 'from' | 'before' | 'isComplete'> & Pick<SimulationOptions, 'failure'>;

/** Drops the recorded random draws that the failure does not need, and returns the final plan. */
async function toPlan({ problem, best, tried, result }: Search, known: Known, areNeeded: boolean): Promise<RunPlan> {
  const { plan, failure, trials } = problem;
  const end = result.visibleAt ?? best.script.end.at;
  const lean = [
    filterDraws(best, () => false),
    filterDraws(best, (name, at) => at <= end && !name.includes(' ')),
    filterDraws(best, (_, at) => at <= end),
    best,
    tried,
  ];
  const found = await trials.findFirst(
    lean.map((candidate) => ({ plan: candidatePlan({ plan, failure }, candidate), failure, candidate })),
    (failed) => failed.unconfirmed.length <= result.unconfirmed.length && anomalyOf(failed) === anomalyOf(result),
  );
  return describePlan(problem, found?.request.candidate ?? best, found?.failed ?? result, known, areNeeded);
}

/** Returns the plan of a candidate, together with the metadata of a shrunk run. */
function describePlan(
  { plan, failure, anomaly: before, recipe }: Problem,
  candidate: Candidate,
  result: FailedTrial,
  { failure: original, ...known }: Known,
  areNeeded: boolean,
): RunPlan {
  const { trace, roles, settledAt } = result;
  // A trial without the final reads may show no loss of data. The saved script then needs those reads.
  const gainsReads = !matches(result.found, original, 'harm') && candidate.script.ending.kind === 'stop';
  const after = gainsReads ? before : anomalyOf(result);
  const ending = gainsReads ? ({ kind: 'recover' } as const) : candidate.script.ending;
  const failed = { ...markFailed(candidate.script, plan, roles), recipe, ending };
  const script = failure.kind === 'violation' ? { ...failed, needsSuccess: true as const } : failed;
  const nemeses = [...new Set(faultsIn(script).map(({ nemesis }) => nemesis))];
  const shrunk: Shrinkage = {
    ...known,
    // Omit the trace of a trial that used a shortened wait for recovery. The saved plan waits longer, so its trace
    // differs.
    ...(plan.fullStallTime === undefined && !gainsReads && { trace }),
    ...(script.seed === (scheduleIn(plan)?.seed ?? plan.seed) ? {} : { seed: script.seed }),
    after: measure(candidate),
    ...(before === undefined || after === undefined || before === after ? {} : { anomaly: { before, after } }),
    neededFaults: areNeeded ? faultsIn(script).map((_, index) => index + 1) : [],
    neededDisturbances: areNeeded ? script.disturbances : [],
  };
  return {
    ...withFullWait(candidatePlan({ plan, failure }, { ...candidate, script }), settledAt),
    nemeses: nemeses.length === 0 ? ['none'] : nemeses,
    shrunk,
  };
}

function measure({ nodes, script }: Candidate): RunSize {
  const calls = callsIn(script);
  return {
    faults: faultsIn(script).length + (script.ending.kind === 'liveness' ? script.ending.faults.length : 0),
    disturbances: script.disturbances.length,
    ...(calls.some(({ f }) => f === readDump)
      ? { operations: calls.filter(({ f }) => f === runCommand).length, unit: 'command' }
      : { operations: calls.length }),
    clients: new Set(calls.map(({ client }) => client)).size,
    nodes: nodes.length,
    seconds: inSeconds(nanoseconds(script.end.at)),
  };
}

/**
 * Estimates how hard a run is to understand. A fault weighs more than an operation. Many disturbances weigh little,
 * because most of them are easy to remove.
 */
function cost(candidate: Candidate): number {
  const { faults, disturbances, operations, nodes } = measure(candidate);
  return 3 * faults + 3 * Math.sqrt(disturbances) + operations + nodes;
}
