/**
 * Searches for a failure in schedules that are similar to a script. A script fixes times and nodes, so it may pass
 * after a change of timeouts or of the first leader, although the bug remains. A nearby schedule has the same faults
 * and calls in the same order, but at different times, and the nodes may swap roles.
 */
import { findFirstIndex } from '../../core/binary-search.ts';
import { type Random, seeded } from '../../core/random.ts';
import { type Duration, type Instant, instant, milliseconds, nanoseconds, seconds } from '../../core/time.ts';
import type { Environment } from '../../environments/environment.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type RunPlan, type Test, durationLimits } from '../../run/plan/plan.ts';
import { listTiming } from '../../run/script/recorded-failure.ts';
import { findScriptProblem } from '../../run/script/script-problems.ts';
import type { Script } from '../../run/plan/script.ts';
import { type Attempt, runUnsaved } from './attempt.ts';
import { type Candidate, moveTimes, permuteNodes, scriptedPlan } from './edits.ts';

interface NearbySchedule extends Attempt {
  /** The typical factor by which the times were multiplied. */
  readonly scale: number;
  readonly swapsNodes: boolean;
}

export interface NearbyResult {
  /** The number of schedules that were run. */
  readonly tried: number;
  readonly failing: NearbySchedule | null;
  /** The first schedule that passed conclusively. */
  readonly passing: NearbySchedule | null;
}

/** The search ends after `runs` runs or `steps` simulated steps, so that its result does not depend on the machine. */
const budgets: { readonly [Kind in Test['system']['kind']]: { readonly runs: number; readonly steps: number } } = {
  protocol: { runs: 400, steps: 500_000 },
  program: { runs: 40, steps: 100_000 },
  store: { runs: 8, steps: 100_000 },
};

/**
 * The maximum factors by which times are scaled. A node program or a store uses `beforeFinalReads` if its script ends
 * with final reads. That limit is low because the time allowed for convergence is fixed. After a much longer fault, the
 * system's backoff could exceed that time.
 */
const maxScales = { any: 32, beforeFinalReads: 2 };
const minScale = 1 / 8;
const maxLength = seconds(3_600);

/**
 * A gap between two actions is short if it lasts less than this many network latencies. A short gap is probably timed
 * to hit messages in flight, so it need not scale with the timeouts.
 */
const latenciesPerShortGap = 5;
/** The shortest gap between a fault and the action before it. */
const minGap = milliseconds(1);
const defaultLatency = milliseconds(2);

export async function searchNearby(
  test: Test,
  script: Script,
  environment: Environment,
  signal: AbortSignal,
): Promise<NearbyResult> {
  const budget = budgets[test.system.kind];
  let tried = 0;
  let steps = 0;
  let passing: NearbySchedule | null = null;
  for (const schedule of nearbySchedules(test, script, budget.runs)) {
    if (steps >= budget.steps || signal.aborted) break;
    const { report, verdict } = await runUnsaved({ ...test, plan: schedule.plan }, { environment, signal });
    tried++;
    steps += report.trace?.events ?? 0;
    if (report.outcome.exitCode === 1) return { tried, failing: { ...schedule, report, verdict }, passing };
    if (report.outcome.exitCode === 0) passing ??= { ...schedule, report, verdict };
  }
  return { tried, failing: null, passing };
}

/** Alternates between schedules that only scale the times, and random ones. */
function* nearbySchedules(
  { plan, system }: Test,
  script: Script,
  count: number,
): Iterable<Omit<NearbySchedule, 'report' | 'verdict'>> {
  const isProtocol = !capabilitiesOf(system).isSupervised;
  const scales = listScales(isProtocol || script.ending.kind === 'stop' ? maxScales.any : maxScales.beforeFinalReads);
  const original = {
    nodes: plan.nodes,
    concurrency: plan.concurrency,
    script: { ...script, failed: true as const, elections: undefined },
  };
  const random = seeded(script.seed).fork('nearby');
  const shortGap = latenciesPerShortGap * (plan.network.delay?.[1] ?? defaultLatency);
  for (let index = 0; index < count; index++) {
    const uniform = index % 2 === 0 ? scales[Math.floor(index / 4)] : undefined;
    const scale = uniform ?? (random.chance(0.3) ? 1 : (scales[Math.floor(scales.length * random.unit() ** 2)] ?? 1));
    const swapsNodes = uniform === undefined && system.roleOf === undefined && random.chance(0.5);
    const keepsShortGaps = uniform === undefined ? random.chance(0.7) : index % 4 === 0;
    const jitter = uniform === undefined ? random.pick([0.1, 0.3, 1]) : 0;
    const early = random.fork(`early faults ${index}`);
    const advancesFaults = uniform === undefined && early.chance(0.3);
    const factorOf = (length: number, isFirst: boolean, endsWithFault: boolean): number => {
      const factor = (keepsShortGaps && length < shortGap ? 1 : scale) * 2 ** (jitter * (2 * random.unit() - 0.75));
      // Move the fault earlier, because a partial fix often only narrows the race window after a call. The new gap is
      // log-uniform between `minGap` and `length`.
      if (advancesFaults && endsWithFault && !isFirst && length > minGap) return (minGap / length) ** early.unit();
      // Never shorten the first gap for a node program or a store, which must be ready before its first call or fault.
      return isFirst && !isProtocol ? Math.max(1, factor) : factor;
    };
    const moved = moveTimes(swapsNodes ? swapNodes(original, random) : original, scaleGaps(script, factorOf));
    const stretched = stretchTimeouts(plan, scale);
    // A sequential script starts each step when the previous one ends, so it has few pauses to scale. To get a
    // different run, also change its seed, which affects the timing and the leader elections.
    const seed = script.isSequential === true ? script.seed + index + 1 : script.seed;
    const failed = { ...moved, script: { ...moved.script, seed, failedWith: listTiming(stretched) } };
    const nearby = { ...scriptedPlan(stretched, failed), stopsEarly: plan.stopsEarly };
    if (findScriptProblem(moved.script, nearby) === null && moved.script.end.at <= maxLength)
      yield { plan: nearby, scale, swapsNodes };
  }
}

/**
 * Returns the scale factors to try. Neighboring factors differ by 9%. The order covers the range coarsely before it
 * fills in the gaps, and favors factors near 1.
 */
function listScales(max: number): readonly number[] {
  const from = 8 * Math.log2(minScale);
  const to = 8 * Math.log2(max);
  const exponents = Array.from({ length: to - from + 1 }, (_, index) => from + index).filter((one) => one !== 0);
  return exponents.toSorted((one, other) => rank(one) - rank(other)).map((exponent) => 2 ** (exponent / 8));
}

/**
 * Ranks a scale factor by its exponent; lower ranks are tried first. A tie goes to the longer schedule, because a
 * shrunk script has little slack.
 */
const rank = (exponent: number): number =>
  Math.abs(exponent - 0.5) * (exponent % 4 === 0 ? 1 : exponent % 2 === 0 ? 3 : 9);

function swapNodes(candidate: Candidate, random: Random): Candidate {
  const order = random.shuffle(candidate.nodes.map((_, index) => index));
  return permuteNodes(candidate, order, candidate.script.actions[0]?.at ?? 0);
}

/**
 * Returns a function that maps old times to new times. Each gap between two actions of the main phase is multiplied by
 * its own factor. Times after the main phase are only shifted, so the cluster keeps its full time to recover.
 */
function scaleGaps(
  { actions, end }: Script,
  factorOf: (length: number, isFirst: boolean, endsWithFault: boolean) => number,
): (at: number) => Instant {
  const times = [0, ...actions.filter(({ at }) => at < end.at).map(({ at }) => at), end.at];
  const factors = times
    .slice(1)
    .map((to, gap) => factorOf(to - (times[gap] ?? 0), gap === 0, actions[gap]?.type === 'inject'));
  const moved = [0];
  const move = (at: number, gap: number): number =>
    (moved[gap] ?? 0) + Math.round((at - (times[gap] ?? 0)) * (factors[gap] ?? 1));
  for (const [gap, at] of times.slice(1).entries()) moved.push(move(at, gap));
  return (at) => instant(move(at, findFirstIndex(times.length, (index) => (times[index] ?? 0) > at) - 1));
}

/**
 * Multiplies the plan's timeouts by `scale`. They are never shortened, because retries could then overload a correct
 * system.
 */
function stretchTimeouts(plan: RunPlan, scale: number): RunPlan {
  const { attemptTimeout, operationTimeout, pattern } = plan;
  const max = seconds(durationLimits['operation-timeout'][1]);
  const stretch = (time: Duration): Duration => nanoseconds(Math.min(max, Math.round(time * Math.max(1, scale))));
  return {
    ...plan,
    attemptTimeout: stretch(attemptTimeout),
    operationTimeout: stretch(operationTimeout),
    pattern: 'pace' in pattern && pattern.pace !== undefined ? { ...pattern, pace: stretch(pattern.pace) } : pattern,
  };
}
