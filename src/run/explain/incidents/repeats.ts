/** Tells the reader of an incident that calls were repeated, because the history shows each of them only once. */
import { pluralize } from '../../../core/format.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import type { MarkEvent } from '../../history/marks.ts';
import type { Symptom } from './symptoms.ts';

const maxNamed = 3;

/**
 * Describes the calls that were repeated up to the end of the symptom's window. A few repeats in a shrunk run are named
 * one by one. Otherwise they are only counted, because most have nothing to do with the failure.
 */
export function describeRepeats(
  marks: readonly MarkEvent[],
  { window }: Symptom,
  isShrunk: boolean,
): string | undefined {
  const repeats = marks.flatMap(({ at, mark }) =>
    mark.mark === 'observation' && mark.observation.kind === 'repeated-call' && at <= window.to ? mark.observation : [],
  );
  if (repeats.length === 0) return undefined;
  return isShrunk && repeats.length <= maxNamed
    ? [...new Set(repeats.map(describeObservation))].join(' ')
    : `By then, the clients had repeated ${pluralize(repeats.length, 'call')} with the same id.`;
}
