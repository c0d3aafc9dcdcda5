/** Options and budgets of a check. */
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { Value } from '../history/operation.ts';
import type { TieRule } from '../intake/time-ties.ts';

export interface CheckOptions {
  readonly model: DataTypeName;
  /** The value of every key before the first write. Default null, which also means "not found". */
  readonly initial?: Value;
  /**
   * How events with the same time are ordered. With `concurrent` (the default), their order is unknown: operation A
   * precedes B only if A completed strictly before B was called. With `ordered`, they happened in the listed order, for
   * example because a single recorder wrote them.
   */
  readonly ties?: TieRule;
  readonly budget?: Partial<Budget>;
  /**
   * The number of worker threads, or 0 for none. Default: one per CPU. Small histories always stay in the calling
   * thread.
   */
  readonly workers?: number;
  readonly signal?: AbortSignal;
  /**
   * Whether to add a legal order to the verdict of each valid key. Default false, because building the order costs
   * about as much as the check itself.
   */
  readonly witness?: boolean;
}

/** Limits for the whole check. A key that is not decided within them is `unknown`. */
export interface Budget {
  /** The time limit in milliseconds. Default: 60,000. */
  readonly milliseconds: number;
  /** The memory limit for the searches of all threads together, in bytes. Memory use is estimated. Default 1 GiB. */
  readonly bytes: number;
}

/** Options of a synchronous check, which has no threads and cannot be aborted. */
export type SyncCheckOptions = Omit<CheckOptions, 'workers' | 'signal'>;

export const defaultBudget: Budget = { milliseconds: 60_000, bytes: 2 ** 30 };
