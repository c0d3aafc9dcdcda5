/** The result of checking one consistency model, and an estimate of whether such a check fits in memory. */
import { getHeapStatistics } from 'node:v8';
import { HistoryError, type HistoryEvent } from 'knossos-ts';
import { messageOf } from '../../../core/errors.ts';
import type { ModelReport, Refutation } from '../../../report/run-report.ts';

export type ModelResult = Pick<
  ModelReport,
  'valid' | 'summary' | 'keys' | 'undecidedKeys' | 'counterexamples' | 'refutation' | 'impliedBy' | 'note'
>;

export const noKeys: ModelReport['keys'] = { proven: 0, violated: 0, undecided: 0 };

const result = (valid: ModelResult['valid'], summary: string): ModelResult => ({
  valid,
  summary,
  keys: noKeys,
  counterexamples: [],
});

export const undecided = (reason: string): ModelResult => result('unknown', reason);

export const held = (summary: string): ModelResult => result(true, summary);

export const refuted = (summary: string, refutation: Refutation): ModelResult => ({
  ...result(false, summary),
  refutation,
});

/**
 * Turns an exception from a checker into the verdict `unknown`.
 * @throws HistoryError if the history itself is malformed.
 */
export function crashed(error: unknown): ModelResult {
  if (error instanceof HistoryError) throw error;
  return undecided(`the checker failed: ${messageOf(error)}`);
}

/** The estimated heap usage per operation in a whole-history check. */
const bytesPerOperation = 1_000;

/**
 * Returns an error message if a whole-history check would not fit in the heap, and null otherwise. Such a check holds
 * every operation as an object, and running out of memory would kill the process without a verdict. `memory` is the
 * heap limit in bytes.
 */
export function checkMemory(
  events: readonly HistoryEvent[],
  memory: number = getHeapStatistics().heap_size_limit,
): string | null {
  const operations = Math.floor(events.length / 2);
  const bytes = operations * bytesPerOperation;
  if (bytes <= memory) return null;
  const megabytes = Math.ceil(bytes / 2 ** 30) * 1024;
  return `${operations.toLocaleString('en')} operations do not fit in memory at once. Raise the heap limit with NODE_OPTIONS=--max-old-space-size=${megabytes}`;
}
