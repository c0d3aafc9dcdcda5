/**
 * Transaction anomalies, named as in Adya ("Weak Consistency", MIT 1999) and Elle (VLDB 2020), and their
 * counterexamples.
 */
import type { Evidence, ViolationKind } from '../evidence.ts';
import type { TransactionModel } from './models.ts';

export type DirectAnomaly =
  /** Aborted read: a transaction observed a write of a transaction that did not commit. */
  | 'G1a'
  /** Intermediate read: a transaction observed a value that its writer later overwrote in the same transaction. */
  | 'G1b'
  /** A transaction observed a value that was never written. */
  | 'garbage'
  /** A transaction observed a value with a different version number than the write of that value created. */
  | 'incompatible-version'
  /** Two acknowledged transactions overwrote the same version, so one of the writes is lost. */
  | 'lost-update'
  /** Two transactions overwrote the same version. One of them was never acknowledged, but its write was observed. */
  | 'duplicate-version'
  /** The reads of a transaction are inconsistent with its own earlier reads or writes. */
  | 'internal'
  /** A list contains two copies of an element that was appended only once. */
  | 'duplicate'
  /**
   * A transaction appended twice to a list, and a read shows the two elements in the wrong order, or only the second.
   */
  | 'reordered'
  /** A transaction observed its own write before making it. */
  | 'future-read'
  /** Two reads of a list diverge: neither is a prefix of the other. */
  | 'incompatible-order'
  /**
   * A transaction saw only some writes of another transaction: it read one write, but read a version older than
   * another.
   */
  | 'fractured-read'
  /** Every version order leads to a cycle, but no single cycle is common to all of them. */
  | 'no-order';

/**
 * The kinds of dependency cycle, classified by their data dependencies:
 *
 * - G0 has only ww edges.
 * - G1c has only ww and wr edges.
 * - G-single has exactly one rw edge.
 * - G-nonadjacent has several rw edges, no two of which are adjacent.
 * - G2-item has two adjacent rw edges.
 */
export type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item';

export type Anomaly = DirectAnomaly | CycleName | `${CycleName}-process` | `${CycleName}-realtime`;

export type TransactionEdgeRule =
  /** Write dependency: the second transaction overwrote a version that the first wrote. */
  | 'ww'
  /** Read dependency: the second transaction read a version that the first wrote. */
  | 'wr'
  /** Anti-dependency: the first transaction read a version that the second overwrote. */
  | 'rw'
  /** One process ran the two transactions in this order. */
  | 'process'
  /** The first transaction returned before the second was invoked. */
  | 'realtime';

export interface TransactionEdge {
  /** The operation ids at the ends of the edge. Operation `from` must precede operation `to`. */
  readonly from: number;
  readonly to: number;
  readonly rule: TransactionEdgeRule;
  /** A human-readable reason, as a clause without a final period. */
  readonly why: string;
}

export interface TransactionCounterexample extends Evidence<TransactionEdge> {
  readonly model: TransactionModel;
  readonly anomaly: Anomaly;
}

const violationKinds: { readonly [anomaly in Anomaly]?: ViolationKind } = {
  G1a: 'aborted-read',
  garbage: 'garbage-read',
  'lost-update': 'lost-update',
  'duplicate-version': 'lost-update',
  duplicate: 'duplicate',
  reordered: 'reordered',
  'future-read': 'future-read',
  'incompatible-order': 'reordered',
};

export const classifyAnomaly = ({ anomaly, cycle }: Omit<TransactionCounterexample, 'model'>): ViolationKind =>
  violationKinds[anomaly] ?? (cycle.length > 0 ? 'cycle' : 'no-order');

/**
 * Names a cycle by the kinds of its edges, as Adya and Elle do. `rules` lists the edges in cycle order. `premises`
 * lists the orders that the cycle relies on (process order or real time), which determine the `-process` or `-realtime`
 * suffix.
 */
export function nameCycle(
  rules: readonly TransactionEdgeRule[],
  premises: readonly TransactionEdgeRule[] = rules,
): Anomaly {
  const name = classifyCycle(rules);
  if (premises.includes('realtime')) return `${name}-realtime`;
  return premises.includes('process') ? `${name}-process` : name;
}

/** Returns the name of a cycle without the `-process` or `-realtime` suffix. */
export function classifyCycle(rules: readonly TransactionEdgeRule[]): CycleName {
  const missed = rules.filter((rule) => rule === 'rw').length;
  if (missed === 0) return rules.includes('wr') ? 'G1c' : 'G0';
  if (missed === 1) return 'G-single';
  const isAdjacent = rules.some((rule, index) => rule === 'rw' && rules[(index + 1) % rules.length] === 'rw');
  return isAdjacent ? 'G2-item' : 'G-nonadjacent';
}

/** Whether the edges form a closed path of at least two edges. */
export const isCycle = (cycle: readonly TransactionEdge[]): boolean =>
  cycle.length > 1 && cycle.every(({ to }, position) => to === cycle[(position + 1) % cycle.length]?.from);
