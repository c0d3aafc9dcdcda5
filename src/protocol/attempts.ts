/**
 * Tracks the attempts of the current operation. The operation definitely did not happen only if none of its attempts
 * took effect. Each attempt is therefore settled separately. An abandoned attempt stays in doubt, because a late reply
 * may still settle it. Ids are never reused, so a late reply can never be matched to another attempt.
 */
import type { NodeId } from '../core/ids.ts';
import { invariant } from '../core/errors.ts';
import type { Attempt } from './client.ts';
import type { OperationError, Outcome } from './outcomes.ts';

/**
 * `effect`: the attempt can make the operation take effect. `harmless`: it cannot, whatever its outcome. Reads and
 * requests that open a session are harmless.
 */
export type AttemptPurpose = 'effect' | 'harmless';

interface AttemptState {
  readonly node: NodeId;
  /** Whether the attempt may have taken effect, or may still do so. */
  inDoubt: boolean;
}

export class Attempts {
  #last = 0;
  readonly #states = new Map<Attempt, AttemptState>();

  /** Forgets the attempts of the previous operation. */
  beginOperation(): void {
    this.#states.clear();
  }

  open(node: NodeId, purpose: AttemptPurpose): Attempt {
    this.#last++;
    this.#states.set(this.#last, { node, inDoubt: purpose === 'effect' });
    return this.#last;
  }

  /** Whether `attempt` belongs to the current operation. */
  has(attempt: Attempt): boolean {
    return this.#states.has(attempt);
  }

  /** Returns the node that the attempt was sent to. Throws if the attempt does not belong to the current operation. */
  nodeOf(attempt: Attempt): NodeId {
    return this.#state(attempt).node;
  }

  /** Records that the attempt had no effect and never will. */
  settleAsDefinite(attempt: Attempt): void {
    this.#state(attempt).inDoubt = false;
  }

  /** Whether any attempt of the operation may have taken effect, or may still do so. */
  get inDoubt(): boolean {
    for (const state of this.#states.values()) if (state.inDoubt) return true;
    return false;
  }

  /** The outcome of the operation if no attempt returned a result. */
  outcome(error: OperationError): Outcome {
    return { type: this.inDoubt ? 'info' : 'fail', error };
  }

  #state(attempt: Attempt): AttemptState {
    const state = this.#states.get(attempt);
    invariant(state !== undefined, () => `attempt ${attempt} does not belong to the current operation`);
    return state;
  }
}
