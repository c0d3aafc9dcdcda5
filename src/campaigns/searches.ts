/**
 * The search strategies that `--search` selects. For a node program or a store, the tables in explore/tables/ define
 * the kinds of run, and a strategy only chooses among them.
 */
import type { PlanRequest } from '../run/plan/expand.ts';
import type { Test } from '../run/plan/plan.ts';
import type { ExploreOptions } from './options.ts';

export interface SearchPolicy {
  readonly hasBursts: boolean;
  /** How quorum churn is drawn: `focused` is in draw-focused.ts, and `mixed` in draw-quorum-churn.ts. */
  readonly churn: 'focused' | 'mixed' | null;
  /** The probability that a seed gets fault bursts that are triggered by broadcasts, if the system supports them. */
  readonly broadcastBursts: number;
  /** The probability that a seed's clock faults exceed the system's clock error bound. Ignored without a bound. */
  readonly beyondClockBound: number;
  /**
   * Whether the search includes extra kinds of run. For a store, some runs crash a node at a chosen disk call
   * (explore/crash-cases.ts). For a protocol:
   * - Some runs test another correct design of the protocol (see `alternatives` in option-definition.ts).
   * - Some runs use the strategy `mixed`, in which large clusters, disk faults and long faults are more common.
   * - Some runs lose the messages that a lagging replica needs to catch up (draw-repair-loss.ts).
   */
  readonly isDeep?: boolean;
}

export type Search = NonNullable<ExploreOptions['search']>;

export const searches: { readonly [Name in Search]: SearchPolicy } = {
  deep: { hasBursts: true, churn: 'focused', broadcastBursts: 0.5, beyondClockBound: 0.15, isDeep: true },
  focused: { hasBursts: true, churn: 'focused', broadcastBursts: 0.5, beyondClockBound: 0.15 },
  mixed: { hasBursts: true, churn: 'mixed', broadcastBursts: 0.8, beyondClockBound: 1 / 3 },
  bursts: { hasBursts: true, churn: null, broadcastBursts: 0.8, beyondClockBound: 1 / 3 },
  classic: { hasBursts: false, churn: null, broadcastBursts: 0, beyondClockBound: 1 / 3 },
};

export const defaultSearch: Search = 'deep';

/**
 * Whether each seed of a search picks its workload at random. That is so for a store, unless `--workload` or the
 * store's definition names a workload.
 */
export const drawsWorkloads = ({ workload }: PlanRequest, { system }: Test): boolean =>
  system.kind === 'store' && (workload ?? system.workload) === undefined;
