/**
 * The searches that `--search` selects. Once a search is released, each seed must keep producing the same plan for the
 * reference systems (see tests/integration/pinned). For programs and stores, a search only selects rows
 * of the tables in explore/tables/, and what a seed draws may change.
 */
import type { Workload } from '../generators/workload.ts';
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
   * Whether the search of a store has crash cases (explore/crash-cases.ts), and that of a protocol has these additions:
   * - Some seeds use the `alternatives` of a system's options.
   * - Some seeds drop a protocol's repair messages (draw-repair-loss.ts).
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

/** Whether the seeds draw their workload. They do for a store, unless the user or its definition has chosen one. */
export const drawsWorkloads = ({ workload }: PlanRequest, { system }: Test): boolean =>
  system.kind === 'store' && (workload ?? system.workload) === undefined;

const rotation = ['keys', 'operations-per-key'];
const register = [...rotation, 'read', 'write', 'cas', 'hot-key-fraction'];
const transactions = ['max-txn-length', 'read-fraction'];

/**
 * The options of the built-in workloads that the searches may draw. Options that are added to a workload later are not
 * drawn, and keep their defaults, unless the system is a store.
 */
const drawnOptions: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries({
    register,
    converge: ['keys', 'write-fraction'],
    insert: [...rotation, 'read', 'insert', 'hot-key-fraction'],
    'txn-bank': ['accounts', 'balance', 'read', 'audit', 'transfer'],
    append: [...rotation, ...transactions],
    wr: [...rotation, ...transactions],
    set: [...rotation, 'read-fraction'],
    counter: [...rotation, 'read-fraction', 'max-increment'],
    queue: [...rotation, 'dequeue-fraction'],
    lock: [...rotation, 'release-fraction', 'non-owner-fraction'],
    'lin-kv': register,
    'txn-list-append': ['keys', 'max-writes-per-key', ...transactions],
    'txn-rw-register': ['keys', 'max-writes-per-key', ...transactions],
    kafka: ['keys', 'max-writes-per-key'],
  }),
);

/**
 * Returns the options of a workload that a search may draw. If the workload is not in `drawnOptions`, all its options
 * may be drawn.
 */
export const listDrawnOptions = ({ system, workload }: Pick<Test, 'system' | 'workload'>): Workload['options'] =>
  workload.options.filter(
    ({ name }) =>
      (drawnOptions.get(workload.name)?.includes(name) ?? true) ||
      (system.kind === 'store' && name === 'read-all-fraction'),
  );
