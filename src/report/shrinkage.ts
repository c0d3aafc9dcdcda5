/** What shrinking established about a run: how much smaller it became, and what its failure depends on. */

export interface Shrinkage {
  /** The name of the run that was shrunk, like `RunReport.name`. Null if that run is not in the results folder. */
  readonly from: string | null;
  /** Set if shrinking continued from a shorter run with this seed. `plan.seed` remains the seed of the original run. */
  readonly seed?: number;
  /**
   * Simulation only: the hash of the shrunk run's trace. If a replay has a different trace, its failure may have
   * different causes.
   */
  readonly trace?: string;
  /** The size of the original run. It counts the faults after the failure too, as the report of that run does. */
  readonly before: RunSize;
  readonly after: RunSize;
  /** The names of the anomaly in the original run and in this one. Set only if they differ. */
  readonly anomaly?: { readonly before: string; readonly after: string };
  /** False if shrinking ran out of time or left some faults untested, so that a smaller run may exist. */
  readonly isComplete: boolean;
  /**
   * The ids of the faults that the failure needs: removing them made it disappear. Only these may be called causes. The
   * run's other faults were not tested.
   */
  readonly neededFaults: readonly number[];
  /** The disturbances that the failure needs: removing them made it disappear. Always empty on real nodes. */
  readonly neededDisturbances: readonly Disturbance[];
}

export interface RunSize {
  readonly faults: number;
  /** The number of disturbances. Always 0 on real nodes. */
  readonly disturbances: number;
  /** The number of operations, excluding the final reads that the harness adds after healing. */
  readonly operations: number;
  /** Set if `operations` counts only a store's own commands or races, and not the dumps between them. */
  readonly unit?: 'command' | 'race';
  readonly clients: number;
  readonly nodes: number;
  /** The time from the start of the cluster to the end of the main phase, on the run's clock. */
  readonly seconds: number;
}

/**
 * An irregularity that the simulation adds by itself, without a nemesis. Times are in nanoseconds, and instants count
 * from the start of the run.
 */
export type Disturbance =
  /** The node's wall clock is `by` ahead of true time for the whole run. A negative offset means behind. */
  | { readonly kind: 'clock-offset'; readonly node: string; readonly by: number }
  | ({ readonly kind: 'lost' } & SentMessage)
  /** `delayed`: the message takes `delay` to arrive. `duplicated`: a second copy arrives after `delay`. */
  | ({ readonly kind: 'delayed' | 'duplicated'; readonly delay: number } & SentMessage)
  /** A message that had arrived at `at` arrives again `delay` later, even across a partition. */
  | ({ readonly kind: 'replayed'; readonly delay: number } & SentMessage);

export interface SentMessage {
  /** A node, or a client such as `c3`. */
  readonly from: string;
  readonly to: string;
  /** The message type, such as `append`. */
  readonly type: string;
  /** When the message was sent. */
  readonly at: number;
}
