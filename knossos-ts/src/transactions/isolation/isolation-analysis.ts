/** The result of checking all isolation levels. */
import type { Operation } from '../../history/operation.ts';
import type { Anomaly, TransactionEdge } from '../anomalies.ts';
import { extremes, type IsolationLevel, type LevelVerdict } from './levels.ts';

export interface IsolationAnalysis {
  /** The verdict of each level, strongest first. */
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  /** The strongest levels that hold. */
  readonly holds: readonly IsolationLevel[];
  /** The weakest levels that are ruled out. */
  readonly breaks: readonly IsolationLevel[];
  /** The levels that could not be decided, strongest first. Absent if all were decided. */
  readonly undecided?: readonly IsolationLevel[];
  /** The anomalies found, most severe first. */
  readonly anomalies: readonly IsolationAnomaly[];
}

export function withLevels(
  levels: ReadonlyMap<IsolationLevel, LevelVerdict>,
  anomalies: readonly IsolationAnomaly[],
): IsolationAnalysis {
  const undecided = [...levels.keys()].filter((level) => levels.get(level) === 'unknown');
  const open = undecided.length === 0 ? {} : { undecided };
  return { levels, holds: extremes(levels, true), breaks: extremes(levels, false), ...open, anomalies };
}

export interface IsolationAnomaly {
  readonly anomaly: Anomaly;
  /** The weakest level that the anomaly rules out. */
  readonly level: IsolationLevel;
  /** One English sentence. */
  readonly sentence: string;
  /** The operations involved, ordered by invocation. */
  readonly operations: readonly Operation[];
  /**
   * The shortest cycle, in which each edge starts where the previous one ends. Empty for an anomaly without a cycle.
   */
  readonly cycle: readonly TransactionEdge[];
  /**
   * If `cycle` assumes which of two transactions wrote a key first, this is the cycle for the opposite order. The edges
   * state the assumption.
   */
  readonly otherwise?: readonly TransactionEdge[];
  /** Whether an independent verifier confirmed the anomaly from the operations alone. */
  readonly verified: boolean;
}
