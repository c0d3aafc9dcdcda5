/** Warnings about how a history file was read. */
import type { ModelsAnalysis } from '../consistency/verdict.ts';
import type { FileAnalysis } from '../file/file-options.ts';
import { abridged, showValue } from '../history/value.ts';
import { usesRealTime } from '../transactions/isolation/levels.ts';

/**
 * Warns about the first line that contradicts the times. Undefined if there is none, or if an index gives the order.
 */
export const orderWarning = ({ disorder }: Pick<FileAnalysis, 'disorder'>): string | undefined =>
  disorder === undefined
    ? undefined
    : `Warning: the lines are not sorted by timestamp. ${disorder}. The events have no index, so they were checked in timestamp order. A violation that appears only in that order is reported as unknown, because client clocks may differ.`;

export const ignoredFieldsWarning = (names: readonly string[]): string =>
  `Warning: unknown fields were ignored: ${abridged(names, showValue)}. If one of them holds the outcome or the result of an operation, rename it to "status" or "result".`;

/** The requested models and levels. Both are absent after a check of linearizability alone. */
export type Requested = Partial<Pick<ModelsAnalysis, 'verdicts' | 'levels'>>;

/** Suggests a level only if the request needs real time and names no level that can be proven without it. */
export function realTimeNote({ verdicts, levels }: Requested): string {
  const needsAdvice =
    levels === undefined ? (verdicts?.has('linearizable') ?? true) : [...levels.keys()].every(usesRealTime);
  const advice = needsAdvice
    ? ' Choose a level that does not need it, such as --models strong-session-serializable.'
    : '';
  return `Note: this history has no real-time order, so linearizability and strict serializability cannot be proven.${advice} Transaction #2 is the first in the file, #4 the second, and so on.`;
}
