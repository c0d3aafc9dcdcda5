/**
 * An invariant is a check for a workload that allows stale reads, such as Jepsen's bank. Invariants are weaker than
 * linearizability and need no search, so they are checked in one pass while the history is read.
 */
import type { Vocabulary } from '../data-types/function-names.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { Counterexample, Verdict } from '../verdict.ts';
import type { FinalPhase } from './final-phase.ts';
import type { ViolationKind } from '../evidence.ts';

export interface Invariant {
  readonly vocabulary: Vocabulary;
  /** A human-readable clause that states the invariant. */
  readonly rule: string;
  /**
   * Set if the invariant can be confirmed only by final reads. A run that is known to have ended before those reads
   * then cannot pass. Only for such an invariant are final reads inferred when the history does not declare them.
   */
  readonly needsFinalReads?: true;
  /** Creates a checker for one key. @throws InvalidInitialValue when the initial value is invalid. */
  readonly checker: (options: InvariantOptions) => KeyChecker;
}

export interface InvariantOptions {
  readonly initial: Value;
  readonly allowNegativeBalances: boolean;
  /**
   * Whether a queue may deliver a value only after an enqueue of that value was invoked, and only if the enqueue did
   * not fail. Default: false.
   */
  readonly needsPriorEnqueue?: boolean;
  /** Whether the verdict on an undrained queue suggests how to end the test. Default: true. */
  readonly advice?: boolean;
  /** Whether `one` certainly completed before `other` was invoked. */
  readonly precedes: (one: Operation, other: Operation) => boolean;
}

export interface KeyChecker {
  /**
   * Adds an operation. Operations arrive in completion order, followed by those that never completed. `isFlagged`
   * is set for a read that the history flags as final.
   * @throws MalformedOperation when the input or the result cannot be interpreted.
   */
  add(operation: Operation, isFlagged: boolean): void;
  /** `isInferred` is set if the history does not declare the phase. */
  verdict(phase: FinalPhase, isInferred: boolean): Verdict;
  /** Returns warnings about results that the invariant allows but that look suspicious. Call it after `verdict`. */
  warnings?(): readonly string[];
}

/**
 * Builds the verdict for a violation. `others` are the operations that `offending` contradicts. `hints` point to
 * possible mistakes in how the history was recorded.
 */
export function violation(
  kind: ViolationKind,
  sentence: string,
  offending: Operation,
  others: readonly Operation[] = [],
  hints: Pick<Counterexample, 'initial' | 'failed'> = {},
): Verdict {
  const counterexample = {
    key: offending.key,
    kind,
    sentence,
    operations: [offending, ...others].toSorted((one, other) => one.called - other.called),
    impossible: offending.id,
    order: [],
    rejected: { operation: offending.id, why: sentence },
    forced: [],
    alternatives: [],
    verified: false,
    ...hints,
  };
  return { valid: false, counterexample };
}

export const undecided = (detail: string): Verdict => ({ valid: 'unknown', reason: 'error', detail });
