/** Suggests `--nil-reads-match-anything` for histories in which nil means that the result of a read is unknown. */
import type { CheckedHistory } from '../file/checked-history.ts';
import type { Operation } from '../history/operation.ts';

type Analysis = CheckedHistory['analysis'];

const verdictsOf = (analysis: Analysis) =>
  'verdict' in analysis
    ? [analysis.verdict, ...analysis.keys.map(({ verdict }) => verdict)]
    : [...analysis.verdicts.values(), ...(analysis.levels?.values() ?? [])];

const isNilRead = ({ f, type, output }: Operation): boolean => f === 'read' && type === 'ok' && output === null;

/**
 * Returns a note if the history has a violation, but `recheck` finds none. `recheck` checks the history again and
 * ignores reads of nil.
 */
export async function adviseOnNilReads(analysis: Analysis, recheck: () => Promise<Analysis>): Promise<string[]> {
  const involvesNil = verdictsOf(analysis).some(
    (verdict) => verdict.valid === false && verdict.counterexample.operations.some(isNilRead),
  );
  if (!involvesNil) return [];
  const verdicts = verdictsOf(await recheck());
  const isCleared = verdicts.every(
    (verdict) =>
      verdict.valid === true ||
      (verdict.valid === 'unknown' && !['time', 'memory', 'aborted'].includes(verdict.reason)),
  );
  if (!isCleared) return [];
  return [
    'Note: the violation depends on reads of nil. If nil means that the result is unknown, as in the test data of Knossos, use --nil-reads-match-anything.',
  ];
}
