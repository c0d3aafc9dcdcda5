/** The fields that all counterexamples share. */
import type { Operation } from './history/operation.ts';

/** The evidence for a violation of any model or level. `Step` is the type of an edge of the cycle. */
export interface Evidence<Step> {
  /** One English sentence that says which process observed what, and why that is impossible. */
  readonly sentence: string;
  /** The operations involved, sorted by invocation. */
  readonly operations: readonly Operation[];
  /**
   * The id of the first impossible operation, which is one of `operations`. Once it returns, the history is violated,
   * regardless of how the pending operations end. If the search for it timed out, this may be a later operation.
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

/** Restates evidence for another model, whose edges cannot express its cycle. The sentence lists the steps. */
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
