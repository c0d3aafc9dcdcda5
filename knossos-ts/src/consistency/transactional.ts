/**
 * Checks consistency models for a transactional history. Here linearizability means strict serializability, and
 * sequential consistency means serializability that respects the order within each process. The weaker models are
 * defined only for single operations.
 */
import { unlessMalformed } from '../history/history-error.ts';
import { needsRealTime } from '../history/markers.ts';
import type { HistoryEvent } from '../history/operation.ts';
import type { TransactionAnalysis, TransactionOptions, TransactionVerdict } from '../transactions/analysis.ts';
import { checkIsolation, checkTransactions } from '../transactions/check-transactions.ts';
import { hasCompare, peek } from '../transactions/history-kind.ts';
import { isolationLevels } from '../transactions/levels.ts';
import { withoutCycle } from '../evidence.ts';
import type { ConsistencyModel } from './models.ts';
import { requestedLevels, requestedModels, type ModelsOptions } from './options.ts';
import type { ModelVerdict, Verdicts } from './verdict.ts';
import { classifyAnomaly } from '../transactions/anomalies.ts';

/**
 * Returns the options for the transaction check. `left` is the remaining time in milliseconds. The check gets half of
 * that time. The other half is reserved for a search, in case the check is inconclusive.
 */
export function transactionOptions(options: ModelsOptions, left: number): TransactionOptions {
  const { initial = null, ties = 'concurrent' } = options;
  const levels = [...(requestedModels(options).size > 0 ? isolationLevels : []), ...requestedLevels(options)];
  return { milliseconds: left / 2, initial, ties, levels };
}

/** Checks the transactions by dependency analysis. Returns undefined if that analysis cannot handle them. */
export function judgeTransactional(
  events: readonly HistoryEvent[],
  options: TransactionOptions,
): TransactionAnalysis | undefined {
  return unlessMalformed(() =>
    events.some(hasCompare) ? checkTransactions(events, options) : checkIsolation(peek(events).kind, events, options),
  );
}

/** Copies the verdicts of the transaction check to the corresponding consistency models. */
export function addVerdicts(verdicts: Verdicts, analysis: TransactionAnalysis): void {
  for (const [model, name] of [
    ['linearizable', 'strict-serializable'],
    ['sequential', 'session-serializable'],
  ] as const) {
    const verdict = analysis.verdicts.get(name);
    if (verdict !== undefined && verdict.valid !== 'unknown') verdicts.set(model, asModel(model, verdict));
    // If the history has no real-time order, the fallback search cannot decide the model either, so record the verdict
    // now.
    else if (verdict?.detail === needsRealTime) verdicts.set(model, { ...verdict, reason: 'error' });
  }
}

function asModel(model: ConsistencyModel, verdict: Exclude<TransactionVerdict, { valid: 'unknown' }>): ModelVerdict {
  if (verdict.valid) return { valid: true };
  const { counterexample } = verdict;
  return {
    valid: false,
    counterexample: { model, kind: classifyAnomaly(counterexample), ...withoutCycle(counterexample) },
  };
}

export const notForTransactions: ModelVerdict = {
  valid: 'unknown',
  reason: 'error',
  detail: 'this model is defined only for single operations, but the history contains transactions',
};
