/** The phases of a run, and the limits on their time and steps. */
import { formatCount } from '../../core/format.ts';
import { formatElapsed } from '../../core/time-format.ts';
import { type Duration, milliseconds, seconds, type Instant, nanoseconds, since } from '../../core/time.ts';
import type { Cluster } from '../../environments/environment.ts';
import type { RunPlan } from '../plan/plan.ts';

export type Phase = 'setup' | 'main' | 'liveness' | 'heal' | 'quiesce' | 'final' | 'converge' | 'end';

/** A snapshot of a running test, for the console and the log. */
export interface Progress {
  readonly phase: Phase;
  readonly counts: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Descriptions of the active faults, such as `partition n3 | n1 n2 n4 n5`. */
  readonly active: readonly string[];
  /** Seconds remaining in the main phase. */
  readonly left: number;
}

const awaited: { readonly [phase in Phase]: string } = {
  setup: 'the cluster to become stable',
  main: 'the main phase to end',
  liveness: 'the healthy nodes to serve',
  heal: 'the faults to heal',
  quiesce: 'the cluster to recover',
  final: 'the final reads',
  converge: 'the replicas to agree',
  end: 'the nodes to stop',
};

/** Returns a phrase that follows "waiting for". */
export const describeProgress = ({ phase, left, counts: { ok, fail, info } }: Progress): string =>
  `${awaited[phase]} (${phase === 'main' ? `${Math.ceil(left)} s left; ` : ''}${ok} ok, ${fail} fail, ${info} info)`;

export const tick: Duration = milliseconds(100);
/** The tick interval during setup. It is shorter than in other phases, because the user is waiting. */
const setupTick = milliseconds(20);

export const tickInterval = (phase: Phase): Duration => (phase === 'setup' ? setupTick : tick);

/** Whether to inspect the nodes on this tick. `count` starts at 0. */
export const shouldInspect = (phase: Phase, count: number): boolean => phase === 'setup' || count % 2 === 0;

/** How long a protocol or a node program may take to become ready, after its start and after healing. */
export const readyLimit: Duration = seconds(15);
export const healLimit: Duration = seconds(60);
/** The minimum recovery deadline. Polling cannot reliably detect a faster recovery. */
export const minRecoveryLimit: Duration = milliseconds(500);
export const finalLimit: Duration = seconds(30);

/**
 * The step budget of a run with quorum churn. For comparison, a typical run takes about 100 steps per quorum change for
 * every three nodes, including operations.
 */
const steps = { base: 100_000, perTransition: 1000, perOperation: 50 };

/** The steps of a liveness phase after which its total is extrapolated. A recovery usually takes a few hundred. */
const minStalledSteps = 25_000;

export const messageLoopHint = 'Look for a message that is rejected and resent without end';

/** The time that has passed in the liveness phase, and the number of steps before it. */
export interface LivenessProgress {
  readonly elapsed: Duration;
  readonly stepsBefore: number;
}

/**
 * Returns the reason to end a run with quorum churn that has exceeded its step budget, or null.
 *
 * Such runs have a fast network, so nodes that bounce a message back and forth forever would take minutes of CPU time
 * to reach a deadline, while staying below the limit for a message storm. A high step count violates no claim, so the
 * history is checked as recorded and no finding is added. Seeds with a slower network do reach the deadline.
 *
 * Steps of programs and stores are slow, so their liveness phase ends as soon as it is bound to exceed the budget.
 */
export function checkStepBudget(
  { quorumChurn, nodes, recoveryTime }: RunPlan,
  phase: Phase,
  { ok, fail, info }: Progress['counts'],
  cluster: Pick<Cluster, 'trace'>,
  liveness?: LivenessProgress,
): string | null {
  // Replicas get their full time to converge. Stopping early could report a false divergence.
  if (quorumChurn === undefined || phase === 'converge') return null;
  const budget =
    steps.base + nodes.length * (steps.perTransition * quorumChurn + steps.perOperation * (ok + fail + info));
  const taken = cluster.trace()?.events ?? 0;
  if (phase === 'liveness' && recoveryTime !== undefined && liveness !== undefined) {
    const stalled = taken - liveness.stepsBefore;
    const expected = liveness.stepsBefore + stalled * Math.max(1, recoveryTime / liveness.elapsed);
    if (stalled > minStalledSteps && expected > budget)
      return `The healthy nodes took ${formatCount(stalled)} steps in ${formatElapsed(liveness.elapsed)} without recovering, so the run was stopped. ${messageLoopHint}`;
  }
  if (taken <= budget) return null;
  return `The run was stopped after more than ${budget.toLocaleString('en')} steps, far more than its quorum changes and operations should need. If this many messages are expected, raise the changes of --fault-pattern`;
}

/** The minimum delay of a tick that counts as a stall. */
const minStall = milliseconds(500);

/** Measures how long the harness itself was stalled, so that deadlines can be extended by that time. */
export class StallDetector {
  readonly #interval: Duration;
  #tickedAt: Instant;

  /** `interval` is the planned time between two ticks. */
  constructor(now: Instant, interval: Duration) {
    this.#tickedAt = now;
    this.#interval = interval;
  }

  /** Must be called on every tick. Returns the length of the stall before this tick, or 0 if the tick is on time. */
  measure(now: Instant): Duration {
    const stall = nanoseconds(since(this.#tickedAt, now) - this.#interval);
    this.#tickedAt = now;
    return stall < minStall ? nanoseconds(0) : stall;
  }
}
