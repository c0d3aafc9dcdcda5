/** The fields that all counterexamples share. */
import type { Operation } from './history/operation.ts';

/** The most specific pattern that the checker recognized in a violation. */
export type ViolationKind =
  /** An operation observed a value that was never written. */
  | 'garbage-read'
  /** An operation observed the value of a write that failed or was refused. */
  | 'aborted-read'
  /** An operation observed the value of a write that started later. */
  | 'future-read'
  /** An operation missed a write that it had to observe. */
  | 'stale-read'
  /** A final read or a drain missed an acknowledged write. */
  | 'lost-write'
  /** Two updates replaced the same value. */
  | 'lost-update'
  /** An element appeared more often than it was added. */
  | 'duplicate'
  /** The elements of a list or a queue appeared in an impossible order. */
  | 'reordered'
  /** A cas was refused although the register held the expected value. */
  | 'wrong-refusal'
  /** A lock was acquired while it was held, or released while it was free. */
  | 'wrong-lock-state'
  /** A count or a balance is outside the possible range. */
  | 'wrong-total'
  /** A register changed to a value more often than that value was written. */
  | 'write-shortage'
  /** The required order has a cycle that fits none of the patterns above. */
  | 'cycle'
  /** A search found no legal order. */
  | 'no-order';

/** The evidence for a violation of any model or level. `Step` is the type of an edge of the cycle. */
export interface Evidence<Step> {
  /** One English sentence that says which process observed what, and why that is impossible. */
  readonly sentence: string;
  /** A shorter form of `sentence` that omits the steps of the proof. Absent if `sentence` has no such steps. */
  readonly brief?: string;
  /** The operations involved, sorted by invocation. */
  readonly operations: readonly Operation[];
  /**
   * The id of the impossible operation, which is one of `operations`. Once this operation returns, the history is
   * violated, regardless of how the pending operations end. Normally this is the first such operation. It is a later
   * one if the search for the first one timed out, or if a later violation of a weak model has a shorter proof.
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

/** A violation's pattern and its wording. */
export type Statement = Pick<Evidence<never>, 'sentence' | 'brief'> & { readonly kind: ViolationKind };

/** Copies only the wording of evidence. */
export const pickWording = ({ sentence, brief }: Omit<Statement, 'kind'>): Omit<Statement, 'kind'> =>
  brief === undefined ? { sentence } : { sentence, brief };

/**
 * Classifies the read of a value that no earlier write explains. `later` is a write of that value that started after
 * the read, and `failed` is a write of that value that failed. Each is undefined if there is no such write.
 */
export const classifyUnwritten = (later: Operation | undefined, failed: Operation | undefined): ViolationKind =>
  later === undefined ? (failed === undefined ? 'garbage-read' : 'aborted-read') : 'future-read';

/**
 * Copies evidence without its cycle, for use under another model whose edges cannot express that cycle. The sentence
 * still lists the steps of the cycle.
 */
export const withoutCycle = ({
  operations,
  verified,
  impossible,
  ...rest
}: Omit<Evidence<never>, 'cycle'>): Evidence<never> => ({
  ...pickWording(rest),
  operations,
  cycle: [],
  verified,
  ...(impossible === undefined ? {} : { impossible }),
});
