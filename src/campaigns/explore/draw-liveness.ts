/**
 * Adds a recovery time to the run of a node program or a store, so that a stall is a finding. The time is generous,
 * because only a stalled run waits for all of it.
 */
import { seeded } from '../../core/random.ts';
import { inSeconds } from '../../core/time.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { parseNetwork } from '../../run/plan/network.ts';
import { type Test, durationLimits } from '../../run/plan/plan.ts';
import { type Measurements, maxLatency } from './calibration.ts';
import type { SearchPolicy } from './searches.ts';

/** The probability that a minority stays down in the liveness phase. */
const minorityDown = 0.3;
/** The number of timeouts that a recovery may take. It allows for a long series of split votes. */
const maxTimeouts = 40;
/** In seconds. Stores restart slowly, and reconnect with a backoff that is unrelated to their election timeout. */
const floors = { program: 30, storeWithFailover: 60, store: 120 };

/** Returns the shortest recovery time that is derived for the system, in seconds. */
export function minRecoveryTime({ kind, failoverWithin }: Test['system'], measured: Measurements): number {
  const floor = floors[kind === 'program' ? 'program' : measured.failsOver ? 'storeWithFailover' : 'store'];
  const declared = failoverWithin === undefined ? 0 : 10 * inSeconds(failoverWithin);
  return Math.ceil(Math.max(floor, declared, (maxTimeouts * measured.timeout) / 1000));
}

/** Explains why even a correct system may serve nothing with the user's options, or returns null. */
export function explainSlowService(base: PlanRequest, { timeout, latency }: Measurements): string | null {
  const { delay = [0, 0], clientDelay = 0 } = parseNetwork(base.network);
  if (Math.max(delay[1], clientDelay) / 1e6 > Math.min(1000, timeout) / 10) return 'the network is slow (--network)';
  const wait = base.attemptTimeout ?? base.operationTimeout;
  const isTooShort =
    wait === undefined ? latency > maxLatency : 1000 * wait < Math.max(2 * latency, Math.min(1000, timeout));
  return isTooShort ? 'an operation may take longer than the clients wait (--attempt-timeout)' : null;
}

/** `base` is the user's request, and `drawn` the request of one seed. */
export function drawLiveness(
  base: PlanRequest,
  drawn: PlanRequest,
  { system }: Test,
  policy: SearchPolicy,
  measured: Measurements,
): PlanRequest {
  if (base.liveness !== true) return drawn;
  // See `judgesLastMajority`.
  const followsChurn = system.kind === 'program' && drawn.quorumChurn !== undefined;
  const liveness =
    measured.failsOver && (followsChurn || seeded(drawn.seed).fork('minority down').chance(minorityDown));
  if (base.recoveryTime !== undefined) return { ...drawn, liveness };
  if (policy.isDeep !== true || explainSlowService(base, measured) !== null) return drawn;
  const { timeLimit = 0, rate = 0 } = drawn;
  const backoff = 2 * timeLimit;
  // A simple Raft leader repairs a follower's log by one entry per heartbeat.
  const logRepair = system.kind === 'program' ? (rate * timeLimit * measured.timeout) / 1000 / 5 : 0;
  const time = Math.ceil(Math.max(minRecoveryTime(system, measured), backoff, logRepair));
  const recoveryTime = Math.min(time, durationLimits['recovery-time'][1]);
  return { ...drawn, recoveryTime, liveness };
}
