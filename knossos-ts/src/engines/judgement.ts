/** The result of a specialized engine for one key. Undecided keys go to the general search. */
import type { Counterexample } from '../verdict.ts';

export type Judgement =
  /**
   * The history is legal. `witness` computes a legal order of the operation numbers, and may be called at most once.
   */
  | { readonly kind: 'legal'; readonly witness: () => readonly number[] }
  | Violation
  /** No violation was found, but the operations that the engine ignored may contain one. */
  | { readonly kind: 'undecided' };

export interface Violation {
  readonly kind: 'violated';
  /** The engine's name for the violation. */
  readonly anomaly: string;
  /** Searches for the first impossible operation. The search may be stopped at any time. */
  readonly search: () => Generator<void>;
  /** Builds the counterexample for the earliest impossible operation found so far. */
  readonly explain: () => Counterexample;
}
