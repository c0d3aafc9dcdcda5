/**
 * The settings in which campaigns differ between the three kinds of system: a protocol that runs inside harness (such
 * as the built-in Raft), a Maelstrom node program, and a store (such as etcd).
 */
import type { Duration } from '../../core/time.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { Calibration, Remark } from '../calibration/calibration.ts';
import type { Setup } from '../run-test.ts';

export interface Kind {
  /** The default number of seeds of `explore`, and of a simulated cell of `matrix`. */
  readonly seeds: { readonly explore: number; readonly matrix: number };
  /**
   * Measures the system's timeouts before a search, so that the search can time its faults. Null if the system's
   * options already state its timeouts.
   */
  readonly prepareSearch: ((setup: Setup, signal: AbortSignal) => Promise<Preparation>) | null;
  /** Whether `prepareSearch` may add nemeses, such as `kill` for a program that restores its state from files. */
  readonly measuresNemeses: boolean;
  /** Whether a search keeps the configured node count, because the system may not work with any other. */
  readonly keepsNodeCount: boolean;
  /** Whether a search stops if its first seeds are all inconclusive for one reason. Worthwhile if seeds are slow. */
  readonly stopsIfFutile: boolean;
  /**
   * Whether a seed counts as valid even if some of its nemeses injected no fault. That is normal under quorum churn,
   * which chooses only a few faults at random.
   */
  readonly ignoresUnusedNemeses: boolean;
  /**
   * Whether a search that finds no failure saves one seed for each reason why seeds had no verdict, so that the user
   * can read the logs.
   */
  readonly savesUndecidedSeed: boolean;
  /** Whether a search records each seed as it runs. Worthwhile if running a failure again would cost far more. */
  readonly savesFirstRuns: boolean;
  /**
   * Whether the first runs of a search are shorter, so that results come early. Useful if a full run may take minutes.
   */
  readonly startsSmall?: true;
  /**
   * Whether a search runs this seed twice and compares the two runs, to detect a system that the simulation cannot
   * repeat exactly.
   */
  readonly runsTwice: (seed: { readonly isFirst: boolean; readonly hasFailed: boolean }) => boolean;
  readonly shrinking: Shrinking;
  /** The noun for the message "The ... may have changed since that run", shown if a saved run no longer fails. */
  readonly changeable: string;
  /**
   * Explains why a replay differs from the recorded run although the version of harness is the same. Returns null if
   * only a change to the code can be the cause.
   */
  readonly explainOtherSteps: (plan: RunPlan) => string | null;
}

export type ShrinkingCommand = 'shrink' | 'explore' | 'matrix';

interface Shrinking {
  /**
   * How much work each command may spend on shrinking, in units of roughly one CPU second (see trials/work.ts).
   * `matrix` gets little, because one bug may fail many cells.
   */
  readonly budgets: Readonly<Record<ShrinkingCommand, number>>;
  /**
   * Whether shrinking preserves the cluster's startup, the seed, and as many nodes as the workload needs (usually all).
   * Set if the cluster is slow to start.
   */
  readonly keepsCluster: boolean;
  /**
   * Returns the unit of time for shrinking a run whose fault pattern specifies none. It is the longest timeout of a
   * node program, and one second for other systems.
   */
  readonly pace: (test: Test) => Duration;
  /**
   * Whether a shrunk run must keep its final reads if it violates a workload's own property. The check can fail without
   * those reads but cannot pass, so the shrunk script would not pass even after a fix.
   */
  readonly needsFinalReads: boolean;
}

export interface Preparation {
  /** The request from which the seeds are drawn. */
  readonly request: PlanRequest;
  readonly measured: Calibration;
  /** The report of the short run that measured a store's timing before the search. */
  readonly report?: FinishedRun['report'];
  /** Messages that tell the user which settings were derived from the measurement, such as the recovery time. */
  readonly remarks: readonly Remark[];
  /** How to give the system more time, if its seeds are inconclusive. */
  readonly moreTime?: string;
  readonly addedNemeses?: readonly string[];
  /**
   * Whether the search tries more seeds after a node has exited. An exit ends the run, so it may hide a consistency
   * violation.
   */
  readonly looksPastExits?: boolean;
  /**
   * A fault-free run in which the program completed no operation. If it is set, the search runs no seeds and reports
   * this run's outcome.
   */
  readonly neverWorked?: FinishedRun;
}
