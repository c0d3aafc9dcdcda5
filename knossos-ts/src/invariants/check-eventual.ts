/** Checks the eventual set and the eventual counter on operations in memory, for a caller that ran the test itself. */
import { renamer, type Vocabulary } from '../data-types/function-names.ts';
import type { Operation } from '../history/operation.ts';
import { eventualCounter, EventualCounter, type CounterAnalysis } from './eventual-counter.ts';
import { eventualSet, EventualSet, type SetAnalysis } from './eventual-set.ts';
import { finalPhaseAfter } from './final-phase.ts';
import { undecided } from './invariant.ts';
import { MalformedOperation } from '../data-types/malformed.ts';
import type { EventualAnalysis, EventualChecker } from './last-reads.ts';

/**
 * Checks the operations of one set that starts empty. Reads with `called > finalFrom` are the final reads. Pass null
 * for `finalFrom` if the test ended before its final reads. The caller must check that every node served a final read.
 * The operations in the result have the functions `add` and `read`.
 */
export const checkEventualSet = (operations: readonly Operation[], finalFrom: number | null): SetAnalysis =>
  analyze(() => new EventualSet(options), eventualSet.vocabulary, operations, finalFrom);

/** Like `checkEventualSet`, for one counter that starts at 0. */
export const checkEventualCounter = (operations: readonly Operation[], finalFrom: number | null): CounterAnalysis =>
  analyze(() => new EventualCounter(options), eventualCounter.vocabulary, operations, finalFrom);

const options = { initial: null, precedes: (one: Operation, other: Operation) => one.returned < other.called };

function analyze<Result extends EventualAnalysis>(
  createChecker: () => EventualChecker<Result>,
  vocabulary: Vocabulary,
  operations: readonly Operation[],
  finalFrom: number | null,
): Result {
  const checker = createChecker();
  const rename = renamer(vocabulary);
  const phase = finalPhaseAfter(finalFrom);
  try {
    for (const operation of operations.map(rename)) if (Object.hasOwn(vocabulary, operation.f)) checker.add(operation);
  } catch (error) {
    if (!(error instanceof MalformedOperation)) throw error;
    return { ...createChecker().analyze(phase), verdict: undecided(error.message) };
  }
  const found = checker.analyze(phase);
  const isUnconfirmed = found.verdict.valid !== false && found.finalReads.length === 0;
  return isUnconfirmed ? { ...found, verdict: undecided('there is no successful final read') } : found;
}
