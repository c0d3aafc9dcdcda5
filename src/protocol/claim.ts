/** A claim is a guarantee that a system gives, with its assumptions and its deadlines for recovery. */
import type { NodeId } from '../core/ids.ts';
import { jobFunctions } from '../core/service-functions.ts';
import { type Duration, milliseconds } from '../core/time.ts';
import { type Guarantee, isAnyTransactionModel, isJobModel, isLogModel, isQueueModel } from './guarantees.ts';

const logFunctions = ['send', 'poll', 'commit_offsets', 'list_committed_offsets'];

/**
 * The round-trip time when both the request and the reply have the longest normal delay. A system with shorter timeouts
 * may never make progress, so it must not claim to recover.
 */
export const slowRoundTrip: Duration = milliseconds(100);

export interface Claim {
  readonly model: Guarantee;
  /** The functions that the claim covers. */
  readonly operations: readonly string[];
  /** The subset of `operations` that clients build from other functions. Tables of claims omit them. Default: none. */
  readonly derived?: readonly string[];
  /**
   * The faults that the claim tolerates. If a run exceeds these assumptions, a violation of the model is still
   * reported, but does not fail the run. The deadlines for progress and agreement are not enforced either. Crashes
   * remain findings. Default: no assumptions.
   */
  readonly assumes: {
    /** Maximum drift of any node's clock, as a fraction: 0.01 is 1%. */
    readonly maxDrift?: number;
    /**
     * Maximum offset of any node's wall clock from the true time. Simulated clocks start with offsets within this
     * bound.
     */
    readonly maxClockError?: Duration;
    /** Maximum number of nodes that are down or cut off at the same time. */
    readonly maxDown?: number;
    /** Nodes that are never killed, paused or removed, and whose disks never fail. Partitions may still cut them off. */
    readonly neverDown?: readonly NodeId[];
    /** No node is killed, and no disk fails. Being cut off or paused is not a crash. */
    readonly noCrash?: true;
    /** No node loses unsynced data, by a power loss or a failed sync. */
    readonly noPowerLoss?: true;
    /** No faults are injected. */
    readonly noFaults?: true;
    /**
     * Failure detection is accurate: no node is presumed dead while it is still running (`Effects.presumeDead`). With
     * this assumption, `--nemesis all` omits partitions, pauses, packet faults and slow disks.
     */
    readonly noFalseSuspicion?: true;
  };
  /**
   * Maximum time until the cluster serves again after the last fault has healed, under normal network conditions. The
   * bound also applies while some nodes stay down, if both hold:
   * - `live` requires the remaining nodes to make progress.
   * - No fault affects the remaining nodes.
   *
   * Default: no guarantee, so failing to recover is not a finding.
   */
  readonly recoversWithin?: Duration;
  /**
   * The longest time that one operation may need. If `--operation-timeout` is shorter, `recoversWithin` is not
   * enforced.
   */
  readonly operationTime?: Duration;
  /**
   * For `eventual`: the maximum time, after the last fault has healed, until `keys` keys have the same value on all
   * nodes. Default: three minutes.
   */
  convergesWithin?(keys: number): Duration;
  /**
   * Maximum time, after the last fault has healed, until all nodes hold the same value for each of `keys` keys. Later
   * disagreement is a finding. Default: no guarantee, because most models do not require equal replicas.
   */
  agreesWithin?(keys: number): Duration;
  /** For `eventual`: a key with an acknowledged write still exists at the end. Default: replicas only have to agree. */
  readonly keepsKeys?: true;
  /**
   * Maximum time, after the last fault has healed, until `System.atRest` holds. Taking longer is a finding, even under
   * `--claim eventual`. Default: no guarantee.
   */
  readonly settlesWithin?: Duration;
  /** The functions that must succeed while exactly these nodes are healthy and connected. */
  live(healthy: readonly NodeId[], nodes: readonly NodeId[]): readonly string[];
}

/** The levels of durability. Each names the most severe crash that acknowledged data must survive. */
export const survivals = ['nothing', 'kill', 'power'] as const;

export type Survival = (typeof survivals)[number];

export const survivalAssumptions: { readonly [survival in Survival]: Claim['assumes'] } = {
  nothing: { noCrash: true },
  kill: { noPowerLoss: true },
  power: {},
};

/**
 * Returns a claim that `model` holds under any faults, with no liveness guarantee. The claim covers the `operations`
 * that fit the model:
 * - A log model covers the log operations, and a job model covers the job operations. No other model covers either.
 * - A queue model covers the queue operations.
 * - A transactional model covers all operations on data other than logs and jobs.
 * - Any other model covers the same operations as a transactional model, except `txn`.
 */
export const plainClaim = (model: Guarantee, operations: readonly string[]): Claim => ({
  model,
  operations: operations.filter((f) => {
    if (logFunctions.includes(f) !== isLogModel(model) || jobFunctions.includes(f) !== isJobModel(model)) return false;
    return isQueueModel(model)
      ? ['enqueue', 'dequeue', 'drain'].includes(f)
      : isAnyTransactionModel(model) || f !== 'txn';
  }),
  assumes: {},
  live: () => [],
});
