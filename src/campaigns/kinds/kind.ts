/** What a campaign does differently for a protocol, a node program and a store. */
import type { Duration } from '../../core/time.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { RunPlan, Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import type { Calibration, Remark } from '../calibration/calibration.ts';
import type { Setup } from '../run-test.ts';

export interface Kind {
  /** The default number of seeds of `explore`, and of a simulated cell of `matrix`. */
  readonly seeds: { readonly explore: number; readonly matrix: number };
  /** Measures the system before a search, which derives its times from the result. Null if the options state them. */
  readonly prepareSearch: ((setup: Setup, signal: AbortSignal) => Promise<Preparation>) | null;
  /** Whether the preparation may add nemeses. */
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
  /** Whether a search without failures saves an undecided seed of each kind, for its logs. */
  readonly savesUndecidedSeed: boolean;
  /** Whether a search records each seed as it runs. Worthwhile if running a failure again would cost far more. */
  readonly savesFirstRuns: boolean;
  /** Whether the first runs of a search are shorter, so that results come early. Useful if a full run may take minutes. */
  readonly startsSmall?: true;
  /** Whether a search runs a seed a second time before its verdict, because the simulation may not repeat it. */
  readonly runsTwice: (seed: { readonly isFirst: boolean; readonly hasFailed: boolean }) => boolean;
  readonly shrinking: Shrinking;
  /** What may have changed if a saved run no longer fails. */
  readonly changeable: string;
  /** Explains why a replay took other steps under the same version of harness. Null if only the code can be the cause. */
  readonly explainOtherSteps: (plan: RunPlan) => string | null;
}

export type ShrinkingCommand = 'shrink' | 'explore' | 'matrix';

interface Shrinking {
  /** The work that each command spends (see work.ts). `matrix` gets little, because one bug may fail many cells. */
  readonly budgets: Readonly<Record<ShrinkingCommand, number>>;
  /** Whether the cluster takes long to start, so that shrinking keeps its nodes, its start and its seed. */
  readonly keepsCluster: boolean;
  /** The time unit of a run without fault bursts. */
  readonly pace: (test: Test) => Duration;
  /** Whether the check of a workload's property cannot pass without final reads. */
  readonly needsFinalReads: boolean;
}

export interface Preparation {
  /** The request from which the seeds are drawn. */
  readonly request: PlanRequest;
  readonly measured: Calibration;
  /** The report of the short run that measured a store's timing before the search. */
  readonly report?: FinishedRun['report'];
  /** What was derived from the measurement. */
  readonly remarks: readonly Remark[];
  /** How to give the system more time, if its seeds are inconclusive. */
  readonly moreTime?: string;
  readonly addedNemeses?: readonly string[];
  /** Whether a seed in which a node exits leaves open if there is a violation too. */
  readonly looksPastExits?: boolean;
  /** The run that decides the outcome in place of the seeds. */
  readonly neverWorked?: FinishedRun;
}
