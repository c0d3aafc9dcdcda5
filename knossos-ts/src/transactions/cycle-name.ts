import type { Anomaly, CycleName, TransactionEdge, TransactionEdgeRule } from './anomalies.ts';

/**
 * Names a cycle by the kinds of its edges, as Adya and Elle do. `rules` lists the edges in cycle order. `premises` are
 * the orders that the cycle relies on, and determine the suffix.
 */
export function nameOfCycle(
  rules: readonly TransactionEdgeRule[],
  premises: readonly TransactionEdgeRule[] = rules,
): Anomaly {
  const name = kindOfCycle(rules);
  if (premises.includes('realtime')) return `${name}-realtime`;
  return premises.includes('process') ? `${name}-process` : name;
}

/** Returns the name of a cycle without the `-process` or `-realtime` suffix. */
export function kindOfCycle(rules: readonly TransactionEdgeRule[]): CycleName {
  const missed = rules.filter((rule) => rule === 'rw').length;
  if (missed === 0) return rules.includes('wr') ? 'G1c' : 'G0';
  if (missed === 1) return 'G-single';
  const isAdjacent = rules.some((rule, index) => rule === 'rw' && rules[(index + 1) % rules.length] === 'rw');
  return isAdjacent ? 'G2-item' : 'G-nonadjacent';
}

/** Whether the edges form a closed path of at least two edges. */
export const isCycle = (cycle: readonly TransactionEdge[]): boolean =>
  cycle.length > 1 && cycle.every(({ to }, place) => to === cycle[(place + 1) % cycle.length]?.from);
