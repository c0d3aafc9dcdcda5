/**
 * Transaction anomalies by their names in the literature (Adya, "Weak Consistency", MIT 1999; Elle, VLDB 2020), and the
 * counterexample that shows one.
 */
import type { Operation } from '../history/operation.ts';
import type { TransactionModel } from './models.ts';

export type DirectAnomaly =
  /** Aborted read: it saw a write of a transaction that certainly did not happen. */
  | 'G1a'
  /** Intermediate read: it saw a write that the same transaction overwrote later. */
  | 'G1b'
  /** It saw a value that was never written. */
  | 'garbage'
  /** It saw a value with another version than the write of that value created. */
  | 'incompatible-version'
  /** Two acknowledged transactions replaced the same version, so one of the writes is lost. */
  | 'lost-update'
  /** The same as a lost update, except that one of the transactions was only observed, not acknowledged. */
  | 'duplicate-version'
  /** A transaction that contradicts itself. */
  | 'internal'
  /** It read an element of a list twice that was appended once. */
  | 'duplicate'
  /** It read two appends of one transaction to a list in the wrong order, or only the later one. */
  | 'reordered'
  /** It read its own append before it made it. */
  | 'future-read'
  /** Two reads of a list of which neither continues the other. */
  | 'incompatible-order'
  /** Each order of the writes leads to a cycle, but not to the same one. */
  | 'no-order';

/**
 * Cycles of writes that replace each other (G0), of writes and reads of them (G1c), with one read that missed a write
 * (G-single), and with several such reads: never two in a row (G-nonadjacent), or otherwise (G2-item).
 */
export type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

export type Anomaly = DirectAnomaly | CycleName | `${CycleName}-process` | `${CycleName}-realtime`;

export type TransactionEdgeRule =
  /** The second replaced what the first had written. */
  | 'ww'
  /** The second saw what the first had written. */
  | 'wr'
  /** The first saw what the second replaced. */
  | 'rw'
  /** One process executed them in this order. */
  | 'process'
  /** The first returned before the second was invoked. */
  | 'realtime';

export interface TransactionEdge {
  /** Operation ids; the operation `from` comes before the operation `to`. */
  readonly from: number;
  readonly to: number;
  readonly rule: TransactionEdgeRule;
  /** The reason for people: a clause without a full stop. */
  readonly why: string;
}

export interface TransactionCounterexample {
  readonly model: TransactionModel;
  readonly anomaly: Anomaly;
  /** One English sentence. */
  readonly sentence: string;
  /** The operations that show the anomaly, by invocation. */
  readonly operations: readonly Operation[];
  /**
   * The id of the first impossible operation, which is one of `operations`: the history violates the model from its
   * return on, whatever else may have happened. If the time was up before it was found, it is a later one.
   */
  readonly impossible?: number;
  /**
   * Each edge starts where the previous one ends, and the last one leads back to the first. Empty if the anomaly needs
   * no cycle.
   */
  readonly cycle: readonly TransactionEdge[];
  /** Confirmed from the operations alone, by code that shares nothing with the check. */
  readonly verified: boolean;
}
