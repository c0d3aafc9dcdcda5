/** Options and results of a transaction check. */
import { needsRealTime } from '../history/markers.ts';
import type { Value } from '../history/operation.ts';
import type { TieRule } from '../intake/time-ties.ts';
import type { TransactionCounterexample } from './anomalies.ts';
import { type IsolationAnalysis, withLevels, type IsolationLevel, usesRealTime } from './levels.ts';
import type { TransactionModel } from './models.ts';

export interface TransactionOptions {
  /** The initial value of every key. Default: null. Lists must start empty. */
  readonly initial?: Value;
  /** How events with equal times are ordered; see `check`. Process order always holds. Default: `concurrent`. */
  readonly ties?: TieRule;
  /**
   * The isolation levels that are worth a search for a version order. Other levels get no search, and may stay
   * `unknown`. Default: `isolationLevels`. `read-atomic` gets a verdict only if it is listed.
   */
  readonly levels?: readonly IsolationLevel[];
  /** The time limit in milliseconds. Default: 60,000. */
  readonly milliseconds?: number;
}

export type TransactionVerdict =
  | { readonly valid: true }
  | { readonly valid: false; readonly counterexample: TransactionCounterexample }
  /** `ambiguous` means that no anomaly was found, but the writer of some observed value could not be identified. */
  | { readonly valid: 'unknown'; readonly reason: 'time' | 'ambiguous'; readonly detail: string };

export interface TransactionAnalysis {
  readonly verdicts: ReadonlyMap<TransactionModel, TransactionVerdict>;
  /** The number of transactions that are known to have committed. */
  readonly transactions: number;
  readonly milliseconds: number;
  /** False if the history has no real-time order, so that the levels that depend on it cannot be confirmed. */
  readonly realTime?: false;
  /** The verdicts of all isolation levels. Absent for transactions over versioned registers. */
  readonly isolation?: IsolationAnalysis;
  /**
   * Set for register histories, because their reads reveal little about the order of writes. The check of read
   * uncommitted then misses most write cycles.
   */
  readonly hasHiddenWriteOrder?: boolean;
  /** Set if acknowledged appends to lists vanished. Most isolation levels allow that. */
  readonly lostAppends?: LostAppends;
}

/** Acknowledged appends that no read shows, although a read of their key started after the acknowledgement. */
export interface LostAppends {
  readonly count: number;
  /** The ids of their transactions. */
  readonly operations: readonly number[];
  readonly sentence: string;
}

/** The result of the checker for lists or for plain registers. */
export type IsolationResult = Omit<TransactionAnalysis, 'milliseconds'> & { readonly isolation: IsolationAnalysis };

export const timeLimitReached = 'the time limit was reached';

/** The minimum time allowed for finding the first offending transaction. */
const minOffenderSearchMs = 1_000;

/**
 * Returns a function that reports whether the search for the first offending transaction has timed out. The time limit
 * equals the time that the check has used since `started`, but is at least `minOffenderSearchMs`. The search never runs
 * past `deadline`.
 */
export function offenderSearchTimeout(started: number, deadline: number): () => boolean {
  const now = performance.now();
  const until = Math.min(deadline, now + Math.max(now - started, minOffenderSearchMs));
  return () => performance.now() > until;
}

/**
 * Adjusts the analysis of a history that has no real-time order. Such a history is checked as if all transactions
 * overlapped. Any violation found is therefore real, but a pass becomes `unknown` for each level that depends on real
 * time.
 */
export function withoutRealTime(analysis: TransactionAnalysis): TransactionAnalysis {
  const verdicts = new Map(analysis.verdicts);
  if (verdicts.get('strict-serializable')?.valid !== false)
    verdicts.set('strict-serializable', { valid: 'unknown', reason: 'ambiguous', detail: needsRealTime });
  if (analysis.isolation === undefined) return { ...analysis, verdicts, realTime: false };
  const levels = new Map(analysis.isolation.levels);
  for (const [level, valid] of levels) if (valid === true && usesRealTime(level)) levels.set(level, 'unknown');
  return { ...analysis, verdicts, realTime: false, isolation: withLevels(levels, analysis.isolation.anomalies) };
}
