/** Finds out which of the checks at the end of a run were complete. */
import { formatCount, pluralize } from '../../core/format.ts';
import { type Observation, ofKind } from '../../core/observations.ts';
import type { CheckAccount } from '../../report/checks.ts';
import { type FinalReadsInput, tallyFinalReads } from './coverage.ts';

function accountForFinalReads(input: FinalReadsInput, observations: readonly Observation[]): readonly CheckAccount[] {
  const { planned, ok } = tallyFinalReads(input);
  const name = 'final-reads';
  if (ok < planned)
    return [{ name, gap: `${formatCount(planned - ok)} of ${pluralize(planned, 'final read')} did not succeed` }];
  if (ofKind(observations, 'late-final-reads').length > 0) return [{ name, gap: 'the final reads did not finish' }];
  return planned === 0 ? [] : [{ name }];
}

export const accountForChecks = (
  finalReads: FinalReadsInput,
  observations: readonly Observation[],
): readonly CheckAccount[] => [
  ...accountForFinalReads(finalReads, observations),
  ...ofKind(observations, 'finished-tour').map(() => ({ name: 'tour' }) as const),
  ...ofKind(observations, 'abandoned-tour').map(({ because }) => ({
    name: 'tour' as const,
    gap: because === 'no-leader' ? 'status showed no single leader' : 'a round took too long',
  })),
];
