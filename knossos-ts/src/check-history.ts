/**
 * The entry points for checking a history in memory: for linearizability against a data type (`model`), or for
 * consistency models (`models`).
 */
import { checkByKey, separableHistory } from './check/check-by-key.ts';
import { check as checkObject, checkSync as checkObjectSync } from './check/check.ts';
import type { CheckOptions, SyncCheckOptions } from './check/options.ts';
import type { HistoryEvent } from './history/operation.ts';
import type { Analysis } from './verdict.ts';
import { checkModels, checkModelsSync } from './consistency/check-models.ts';
import type { ModelsOptions } from './consistency/options.ts';
import type { ModelsAnalysis } from './consistency/verdict.ts';

/**
 * Checks a history. With `model`, it returns a verdict for each key. With `models`, it returns a verdict for each
 * consistency model over the whole history, and the strongest models that hold. Failures during the check yield the
 * verdict `unknown`.
 * @throws HistoryError if the history is malformed.
 * @throws Error if a model is unknown. The message lists the known models.
 */
export function check(history: Iterable<HistoryEvent>, options: CheckOptions): Promise<Analysis>;
export function check(history: Iterable<HistoryEvent>, options: ModelsOptions): Promise<ModelsAnalysis>;
export function check(
  history: Iterable<HistoryEvent>,
  options: CheckOptions | ModelsOptions,
): Promise<Analysis | ModelsAnalysis> {
  if ('models' in options) return checkModels(history, options);
  const long = separableHistory(history, options);
  return long === undefined ? checkObject(history, options) : checkByKey(long, options);
}

/** Like `check`, but synchronous and without worker threads. Use it to check thousands of small histories. */
export function checkSync(history: Iterable<HistoryEvent>, options: SyncCheckOptions): Analysis;
export function checkSync(history: Iterable<HistoryEvent>, options: SyncModelsOptions): ModelsAnalysis;
export function checkSync(
  history: Iterable<HistoryEvent>,
  options: SyncCheckOptions | SyncModelsOptions,
): Analysis | ModelsAnalysis {
  return 'models' in options ? checkModelsSync(history, options) : checkObjectSync(history, options);
}

export type SyncModelsOptions = Omit<ModelsOptions, 'workers' | 'signal'>;
