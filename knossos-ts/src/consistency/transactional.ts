/**
 * The consistency models of a history with transactions. For these, linearizability is strict serializability, and
 * sequential consistency keeps the order of each process. The weaker models are defined for single operations.
 */
import { HistoryError } from '../history/history-error.ts';
import { needsRealTime } from '../history/markers.ts';
import type { HistoryEvent } from '../history/operation.ts';
import type { TransactionAnalysis, TransactionOptions, TransactionVerdict } from '../transactions/analysis.ts';
import { checkTransactions } from '../transactions/check-transactions.ts';
import { checkRegisterTransactions } from '../transactions/isolation/registers/check-register-transactions.ts';
import { hasCompare, peek } from '../transactions/history-kind.ts';
import type { ConsistencyModel } from './models.ts';
import { levelsWantedBy, wantedBy, type ModelsOptions } from './options.ts';
import type { ModelVerdict } from './verdict.ts';
import type { Verdicts } from './verdicts.ts';

/** `left`: milliseconds. Half of them are kept for the search, which is needed if this check decides nothing. */
export function transactionOptions(options: ModelsOptions, left: number): TransactionOptions {
  const { initial = null, ties = 'concurrent' } = options;
  const common = { milliseconds: left / 2, initial, ties };
  return wantedBy(options).size > 0 ? common : { ...common, levels: levelsWantedBy(options) };
}

/** Undefined if the transactions cannot be judged by their dependencies. */
export function judgeTransactional(
  events: readonly HistoryEvent[],
  options: TransactionOptions,
): TransactionAnalysis | undefined {
  try {
    const isKnown = peek(events).kind === 'lists' || events.some(hasCompare);
    return isKnown ? checkTransactions(events, options) : checkRegisterTransactions(events, options);
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}

/** Adds the models that the check of transactions has decided. */
export function addVerdicts(verdicts: Verdicts, analysis: TransactionAnalysis): void {
  for (const [model, name] of [
    ['linearizable', 'strict-serializable'],
    ['sequential', 'session-serializable'],
  ] as const) {
    const verdict = analysis.verdicts.get(name);
    if (verdict !== undefined && verdict.valid !== 'unknown') verdicts.set(model, asModel(model, verdict));
    // No search can decide it either.
    else if (verdict?.detail === needsRealTime) verdicts.set(model, { ...verdict, reason: 'error' });
  }
}

function asModel(model: ConsistencyModel, verdict: Exclude<TransactionVerdict, { valid: 'unknown' }>): ModelVerdict {
  if (verdict.valid) return { valid: true };
  const { sentence, operations, verified, impossible } = verdict.counterexample;
  // The sentence has the steps. The edges of these models are those of single operations.
  const counterexample = { model, sentence, operations, cycle: [], verified };
  return {
    valid: false,
    counterexample: impossible === undefined ? counterexample : { ...counterexample, impossible },
  };
}

export const notForTransactions: ModelVerdict = {
  valid: 'unknown',
  reason: 'error',
  detail: 'it is defined for single operations, and these are transactions',
};
