/**
 * Checks which isolation levels a history of list-append transactions satisfies, and finds the anomalies that rule out
 * the others. Every anomaly is verified independently from the operations.
 */
import { isCycle } from '../cycle-name.ts';
import { withLevels, type IsolationAnalysis, type IsolationAnomaly } from './isolation-analysis.ts';
import { judgeLevels, weakestRuledOut } from './judge-levels.ts';
import { knownHistory } from './known-history.ts';
import type { IsolationLevel, LevelVerdict } from './levels.ts';
import { ListProofs, type Proof } from './list-proofs.ts';
import type { ListHistory } from './list-history.ts';
import { versionsOfLists } from './list-versions.ts';
import { VersionGraph } from './version-graph.ts';
import { ListEvidence } from './verify-lists.ts';

export interface JudgedLists {
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  readonly proofs: readonly Proof[];
  /** The number of transactions that are known to have committed. */
  readonly happened: number;
  /** Whether some list was skipped because an element was appended to it twice. */
  readonly isUnclear: boolean;
}

/**
 * Decides all levels. `isLate` is polled between linear passes, and levels that are undecided by then are `unknown`. If
 * `last` is given, only the results known when that transaction returned are used.
 */
export function judgeLists(
  { lists, positions, operation }: ListHistory,
  isLate: () => boolean,
  last?: number,
): JudgedLists {
  const known = knownHistory(lists.columns, positions, last);
  const found = versionsOfLists(lists, known);
  const floor = Math.min(...found.findings.map(({ anomaly }) => weakestRuledOut[anomaly]), Infinity);
  const judged = judgeLevels(new VersionGraph(found.versions), known, floor, isLate);
  const doubted = (verdict: LevelVerdict): LevelVerdict => (verdict === true && found.isUnclear ? 'unknown' : verdict);
  return {
    levels: new Map([...judged.levels].map(([level, verdict]) => [level, doubted(verdict)])),
    proofs: new ListProofs(lists, known, found, operation).all(judged.cycles),
    happened: found.versions.happened.reduce((sum, one) => sum + one, 0),
    isUnclear: found.isUnclear,
  };
}

export const isolationAnalysis = (history: ListHistory, { levels, proofs }: JudgedLists): IsolationAnalysis =>
  withLevels(levels, verified(history, proofs));

/** Verifies proofs, and returns them as anomalies in the same order. */
export function verified({ lists, operation }: ListHistory, proofs: readonly Proof[]): readonly IsolationAnomaly[] {
  if (proofs.length === 0) return [];
  const shown = proofs.flatMap(({ transactions }) => transactions);
  const related = new Set([...lists.columns.touching(shown.flatMap((one) => lists.columns.keysOf(one))), ...shown]);
  const ids = proofs.map(({ transactions }) => transactions.map((one) => operation(one).id));
  const evidence = new ListEvidence(
    Array.from(related, (one) => operation(one)),
    new Set(ids.flat()),
  );
  return proofs.map(({ anomaly, level, sentence, cycle, transactions, finding }, place) => ({
    anomaly,
    level,
    sentence,
    cycle,
    operations: transactions.toSorted((one, other) => one - other).map((one) => operation(one)),
    verified:
      finding === undefined
        ? isCycle(cycle) && cycle.every((edge) => evidence.holds(edge))
        : evidence.isShown(finding.anomaly, ids[place]!),
  }));
}
