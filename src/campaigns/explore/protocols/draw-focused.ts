/**
 * The quorum churn of `--search focused`, tuned with `npm run bench:search` for the CPU time until a bug is found. It
 * differs from that of `mixed` mainly in these ways:
 *
 * - Consecutive seeds take turns among several kinds of run (focused-turns.ts), so that a short search misses none.
 * - A timeout spans fewer heartbeats, which are most of the steps of a leader-based system.
 * - Clients usually give up soon. Their retries at nodes that cannot serve are otherwise up to a third of all steps.
 * - Some runs have clock faults, and messages that are lost or very late.
 */
import { nodeNames } from '../../../core/ids.ts';
import { includesAll } from '../../../core/options/nemesis-list.ts';
import { type Random, logUniform, seeded } from '../../../core/random.ts';
import { inSeconds } from '../../../core/time.ts';
import { recoveryGuarantee } from '../../../run/plan/recovery.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { maxDelay, parseNetwork } from '../../../run/plan/network.ts';
import { type Test, claimsOf } from '../../../run/plan/plan.ts';
import { rounded } from '../../calibration/calibration.ts';
import { userSettings } from '../../request.ts';
import { drawSystem } from '../../explored-options.ts';
import { needsAccurateTimeouts, nodeCountsFor } from '../draw-options.ts';
import {
  type ChurnTuning,
  drawQuorumChurn,
  mixedTuning,
  onlyConverges,
  scaleOperationTimeout,
} from './draw-quorum-churn.ts';
import { type Turn, turnOf } from './focused-turns.ts';
import type { Settings } from '../../../core/options/settings.ts';

/**
 * The probability that a seed gets quorum churn. The other seeds get fault bursts or long faults, which cost two to
 * three times as much.
 */
const churnProbability = 0.94;

/** Returns null if this seed does not draw quorum churn, or if the request does not allow it. */
export function drawFocusedChurn(
  base: PlanRequest,
  widest: Test,
  seed: number,
  turn: Turn = turnOf(widest, seed),
): PlanRequest | null {
  const random = seeded(seed).fork('focused');
  const size = turn.nodeCount;
  const fits =
    size !== undefined && widest.system.countByzantine === undefined && nodeCountsFor(widest, [size])[0] === size;
  const nodeCount = base.nodeCount ?? (fits ? size : undefined);
  const sizes = turn.prefersSmallSizes === true ? drawSizes(base, widest, random.fork('sizes')) : {};
  const set = { ...base.set, ...sizes };
  const tuning = drawTuning(turn, widest, random.fork('tuning'));
  const drawn = drawRecovering({ ...base, nodeCount, set }, widest, seed, tuning);
  if (drawn === null) return null;
  return {
    ...drawn,
    pattern: { ...drawn.pattern, name: 'churn', profile: turn.profile, ...drawLength(widest, random.fork('length')) },
    ...drawClockFaults(turn, widest, drawn, random.fork('clock')),
    ...(base.attemptTimeout === undefined && base.operationTimeout === undefined
      ? drawTimeouts(turn, widest, drawn, random.fork('timeouts'))
      : {}),
    ...(base.network === undefined ? drawLateMessages(base, widest, drawn, random.fork('network')) : {}),
  };
}

/**
 * Draws a run with quorum churn. A stall is detected only if the system guarantees recovery under the drawn timeouts
 * and delays. If `tuning` voids that guarantee, this function tries the mildest timing of `--search mixed`, and uses it
 * if the guarantee then holds.
 */
function drawRecovering(base: PlanRequest, widest: Test, seed: number, tuning: ChurnTuning): PlanRequest | null {
  const recovers = (drawn: PlanRequest): boolean => recoveryGuarantee(withTimes(widest, drawn)).kind === 'guaranteed';
  const tuned = drawQuorumChurn(base, widest, seed, tuning);
  if (tuned === null || recovers(tuned)) return tuned;
  const { exponent, minDelay } = mixedTuning;
  const fallback = drawQuorumChurn(base, widest, seed, { ...tuning, exponent, minDelay, spreads: [1.2] });
  return fallback !== null && recovers(fallback) ? fallback : tuned;
}

/**
 * Returns the test with the drawn node count, system options and network profile. These determine the time bounds of
 * the system's claims.
 */
function withTimes(widest: Test, drawn: PlanRequest): Test {
  const { plan } = widest;
  const nodes = nodeNames(drawn.nodeCount ?? plan.nodes.length);
  const systemOptions = { ...plan.systemOptions, ...userSettings(drawn, widest).system };
  const network = drawn.network === undefined ? plan.network : parseNetwork(drawn.network);
  return { ...widest, plan: { ...plan, nodes, systemOptions, network } };
}

function drawTuning(turn: Turn, widest: Test, random: Random): ChurnTuning {
  const times = { exponent: 0.48, spreads: turn.variesTimes === true ? [1.8] : [1.2, 1.4] };
  return {
    ...mixedTuning,
    ...(needsAccurateTimeouts(widest) ? {} : times),
    probability: churnProbability,
    nemeses: turn.nemeses ?? {},
    // On a faster network, nodes that bounce a message back and forth would use up most of the CPU time.
    minDelay: 0.006,
    replay: turn.replays === true ? 1 : mixedTuning.replay,
    length: turn.length ?? 150,
    workload: turn.workload ?? drawKeys(turn, widest, random),
  };
}

/**
 * Draws several keys for transaction workloads, because transactions interfere across keys and shards. The `mixed`
 * search mostly draws a single key.
 */
function drawKeys({ keys }: Turn, widest: Test, random: Random): ChurnTuning['workload'] {
  if (widest.workload.functions(widest.plan.workloadOptions).includes('txn'))
    return { keys: random.pick([2, 3, 5, 8]) };
  return keys === undefined || onlyConverges(widest) ? {} : { keys: random.pick(keys), 'operations-per-key': 150 };
}

/** Sometimes adds the clock nemesis. Its faults are long, so each spans several quorum changes. */
function drawClockFaults(turn: Turn, widest: Test, drawn: PlanRequest, random: Random): Partial<PlanRequest> {
  const { nemesis = [], pattern: { timeout: pace = 0 } = {}, nemesisInterval } = drawn;
  const hasClock = widest.selections.some((one) => one.nemesis.name === 'clock' && one.variants.length > 0);
  if (!hasClock || onlyConverges(widest)) return {};
  if (!random.chance(turn.nemeses?.['clock'] ?? 0.15)) return {};
  // The first clock fault starts after a third of the nemesis interval. Make the interval long enough that this is
  // after the warmup, which includes an election.
  const ideal = rounded((widest.system.leadership === 'leaderless' ? 4 : 12) * pace);
  const interval = nemesisInterval ?? ideal;
  const fitsRun = interval >= ideal / 2 && interval <= 4 * ideal;
  return fitsRun ? { nemesis: [...nemesis, 'clock'], nemesisInterval: interval } : {};
}

/**
 * Draws the system's numeric options a second time, so that each is more likely to take one of its `explored` values.
 * Timing options are excluded, because they are scaled instead.
 */
function drawSizes(base: PlanRequest, widest: Test, random: Random): Settings {
  const options = widest.system.options.filter(
    ({ unit, fallback }) => unit === undefined && typeof fallback === 'number',
  );
  return drawSystem(userSettings(base, widest).system, { ...widest, system: { ...widest.system, options } }, random);
}

/**
 * Draws either the shortest or the longest operation timeout that the `mixed` search uses. The timeout always allows
 * for the time that the system's claims say an operation needs.
 */
function drawTimeouts(
  { longRetries = 0.25 }: Turn,
  widest: Test,
  drawn: PlanRequest,
  random: Random,
): Partial<PlanRequest> {
  const { pattern: { timeout: pace = 0 } = {}, attemptTimeout = 0 } = drawn;
  const factor = random.chance(longRetries) ? 12 : 1.5;
  const needed = claimsOf(withTimes(widest, drawn))
    .flatMap(({ operationTime }) => operationTime ?? [])
    .map(inSeconds);
  return { operationTimeout: scaleOperationTimeout(pace, Math.max(attemptTimeout, ...needed), factor) };
}

/**
 * Often shortens the run if convergence is the only claim. Replicas are compared only at the end of a run, so many
 * short runs find more than one long run.
 */
const drawLength = (widest: Test, random: Random): { readonly changes?: number } =>
  onlyConverges(widest) && random.chance(0.6) ? { changes: 4 + random.below(12) } : {};

/**
 * Draws late, duplicated or lost messages, which normally require the `packets` nemesis. `--nemesis all` omits that
 * nemesis if the system assumes that a live node is never suspected of having failed. Late duplicates are drawn even
 * then, because they delay no heartbeat.
 */
function drawLateMessages(base: PlanRequest, widest: Test, drawn: PlanRequest, random: Random): Partial<PlanRequest> {
  const { nemesis = [], pattern: { timeout: pace = 0 } = {}, network } = drawn;
  const drawTime = (min: number, max: number): number =>
    Math.min(maxDelay, rounded(1000 * pace * logUniform(min, max, random)));
  const duplicates = { network: { ...network, 'late-duplicate': 0.15, 'late-duplicate-max': drawTime(0.3, 8) } };
  const kind = random.unit();
  if (!nemesis.includes('packets'))
    return includesAll(base.nemesis) && needsAccurateTimeouts(widest) && kind < 0.5 ? duplicates : {};
  // Skip the liveness phase, because no system claims progress while messages are held back.
  if (kind < 0.2)
    return { network: { ...network, hold: random.pick([0.03, 0.1]), 'hold-max': drawTime(0.3, 5) }, liveness: false };
  if (kind < 0.4) return duplicates;
  return kind < 0.5 ? { network: { ...network, loss: 0.05 } } : {};
}
