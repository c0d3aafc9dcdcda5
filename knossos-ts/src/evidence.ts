/** The fields that all counterexamples share. */
import type { Operation } from './history/operation.ts';

/** The evidence for a violation of any model or level. `Step` is the type of an edge of the cycle. */
export interface Evidence<Step> {
  /** One English sentence that says which process observed what, and why that is impossible. */
  readonly sentence: string;
  /** The operations involved, sorted by invocation. */
  readonly operations: readonly Operation[];
  /**
   * The id of the impossible operation, which is one of `operations`. Once this operation returns, the history is
   * violated, regardless of how the pending operations end. Normally this is the first such operation. If the search
   * for the first one timed out, it is the earliest one found.
   */
  readonly impossible?: number;
  /**
   * Each edge starts where the previous edge ends, and the last edge leads back to the first. Empty if the violation is
   * not a cycle.
   */
  readonly cycle: readonly Step[];
  /** Whether a verifier that is independent of the checker confirmed the violation from the operations alone. */
  readonly verified: boolean;
}

/**
 * Copies evidence without its cycle, for use under another model whose edges cannot express that cycle. The sentence
 * still lists the steps of the cycle.
 */
export const withoutCycle = ({
  sentence,
  operations,
  verified,
  impossible,
}: Omit<Evidence<never>, 'cycle'>): Evidence<never> => ({
  sentence,
  operations,
  cycle: [],
  verified,
  ...(impossible === undefined ? {} : { impossible }),
});
