/**
 * Adds a recovery time to the run of a node program or a store, so that a stall is a finding. The time is generous,
 * because only a stalled run waits for all of it.
 */
import { seeded } from '../../core/random.ts';
import { inSeconds } from '../../core/time.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { parseNetwork } from '../../run/plan/network.ts';
import { type Test, durationLimits } from '../../run/plan/plan.ts';
import { type Measurements, type Remark, maxLatency } from './calibration.ts';

/** The probability that a seed gets a liveness phase, in which a minority of the nodes stays down. */
const minorityDown = 0.3;
/** The number of timeouts that a recovery may take. It allows for a long series of split votes. */
const maxTimeouts = 40;

/**
 * The recovery parameters for each kind of system. The floors are minimum recovery times in seconds. They are higher
 * for stores, which restart slowly and reconnect with a backoff that is unrelated to their election timeout.
 * `entriesPerTimeout` is the assumed speed of log repair. It is low for a node program, which is often a simple Raft
 * that repairs one entry per heartbeat.
 */
const programRecovery = { floor: 30, floorWithFailover: 30, entriesPerTimeout: 5, followsChurn: true };
const storeRecovery = { floor: 120, floorWithFailover: 60, entriesPerTimeout: Infinity, followsChurn: false };
const recoveryOf = ({ kind }: Test['system']) => (kind === 'program' ? programRecovery : storeRecovery);

const hasDeadline = ({ stallTime, recoveryTime }: PlanRequest): boolean => (stallTime ?? recoveryTime) !== undefined;

/** Returns the shortest recovery time that is derived for the system, in seconds. */
function minRecoveryTime(system: Test['system'], measured: Measurements): number {
  const floor = recoveryOf(system)[measured.failsOver ? 'floorWithFailover' : 'floor'];
  const declared = system.failoverWithin === undefined ? 0 : 10 * inSeconds(system.failoverWithin);
  return Math.ceil(Math.max(floor, declared, (maxTimeouts * measured.timeout) / 1000));
}

/** Explains why even a correct system may serve nothing with the user's options, or returns null. */
function explainSlowSystem(base: PlanRequest, { timeout, latency }: Measurements): string | null {
  const { delay = [0, 0], clientDelay = 0 } = parseNetwork(base.network);
  if (Math.max(delay[1], clientDelay) / 1e6 > Math.min(1000, timeout) / 10) return 'the network is slow (--network)';
  const wait = base.attemptTimeout ?? base.operationTimeout;
  const isTooShort =
    wait === undefined ? latency > maxLatency : 1000 * wait < Math.max(2 * latency, Math.min(1000, timeout));
  return isTooShort ? 'an operation may take longer than the clients wait (--attempt-timeout)' : null;
}

/**
 * Chooses a seed's recovery time, and whether the seed has a liveness phase. `base` is the user's request, and `drawn`
 * is the seed's request.
 */
export function drawLiveness(
  base: PlanRequest,
  drawn: PlanRequest,
  { system }: Test,
  measured: Measurements,
): PlanRequest {
  if (base.liveness !== true) return drawn;
  // A seed that forces failovers in a store, or quorum changes in a node program, always gets a liveness phase. The
  // nodes that the last fault excluded then stay down, and the other nodes must serve (see `judgesLastMajority`).
  const hasLastMajority =
    drawn.pattern?.name === 'failovers' || (recoveryOf(system).followsChurn && drawn.pattern?.name === 'churn');
  const liveness =
    measured.failsOver && (hasLastMajority || seeded(drawn.seed).fork('minority down').chance(minorityDown));
  if (hasDeadline(base)) return { ...drawn, liveness };
  if (explainSlowSystem(base, measured) !== null) return drawn;
  const { timeLimit = 0, rate = 0 } = drawn;
  const backoff = 2 * timeLimit;
  const logRepair = (rate * timeLimit * measured.timeout) / 1000 / recoveryOf(system).entriesPerTimeout;
  const time = Math.ceil(Math.max(minRecoveryTime(system, measured), backoff, logRepair));
  // The measurements say nothing about how soon replicas converge, so the derived time applies only to stalls.
  return { ...drawn, stallTime: Math.min(time, durationLimits['stall-time'][1]), liveness };
}

/** Describes which stalls a search can detect. Empty if the user has set or disabled the recovery time. */
export function describeRecoveryTime(base: PlanRequest, { system }: Test, measured: Measurements): readonly Remark[] {
  if (base.liveness !== true || hasDeadline(base)) return [];
  const why = explainSlowSystem(base, measured);
  const caveat = `Stalls are not findings, because ${why}. To detect them, use --recovery-time TIME.`;
  if (why !== null) return [{ short: caveat, long: caveat }];
  const nodes = measured.failsOver ? 'a healthy majority' : 'the healed cluster';
  const time = `at least ${minRecoveryTime(system, measured)} s`;
  const long = `Recovery time: ${nodes} gets ${time} to serve again. To change it, use --recovery-time TIME or --no-liveness.`;
  return [{ short: `Recovery time: ${time}.`, long }];
}
