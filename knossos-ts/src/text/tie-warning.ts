/** Warns if ties leave little to check: a history in which all times are equal has no order that could be violated. */
import { count } from '../explain/words.ts';
import type { FileAnalysis } from '../file/file-options.ts';
import type { TieRule } from '../intake/time-ties.ts';

/** Share of events up to which ties are considered coincidences of the clock. */
const negligible = 0.01;

/** Returns undefined if few events share their time with another, or if ties are ordered. */
export function tieWarning(
  { tied, events }: Pick<FileAnalysis, 'tied' | 'events'>,
  ties: TieRule = 'concurrent',
): string | undefined {
  if (ties === 'ordered' || tied <= events * negligible) return undefined;
  return `Warning: ${count(tied)} of ${count(events)} events share a timestamp with another event and are treated as concurrent, so some violations may be missed. If the events are listed in the order in which they happened, use --ties ordered; otherwise record more precise timestamps.`;
}
