/** Collects the facts about a lock's history that determine which model, and which variant of it, is checked. */
import { withAliases } from '../data-types/function-names.ts';
import { namesOwner } from '../data-types/owned-lock.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { tokenFieldOf, tokenIn } from '../history/results.ts';
import { valueKey, type ValueKey } from '../history/value.ts';

const acquires = withAliases(['acquire']);
const releases = withAliases(['release']);

export class LockUsage {
  readonly #arguments = new Set<ValueKey>();
  readonly #namesInResults = new Set<ValueKey>();
  #hasReleasedName = false;
  /** The field that holds the fencing token, if acquires return records. */
  tokenField: string | undefined;
  /**
   * Whether a release had an argument that no earlier acquire had. If so, the arguments may not name the lock's owners.
   * They could be request ids, for example.
   */
  hasUnmatchedRelease = false;
  /** Whether a result was 0, which may be a refusal. */
  hasZero = false;
  /** Whether an acquire returned a token other than 0 and 1. If none did, 0 and 1 may mean false and true. */
  hasOtherTokens = false;
  /** Whether an acquire returned the text OK. A result of null may then be a refusal. */
  answersOk = false;

  /** Whether acquires have no argument, and a release returned a name that an earlier acquire had returned. */
  get hasOwnersInResults(): boolean {
    return this.#hasReleasedName && this.#arguments.size === 1 && this.#arguments.has(valueKey(null));
  }

  /** Adds an invocation or a successful completion. Returns whether the detected model may have changed. */
  add({ type, f, value }: HistoryEvent): boolean {
    const { tokenField, hasUnmatchedRelease, hasOwnersInResults } = this;
    if (releases.has(f)) {
      if (type === 'invoke') this.hasUnmatchedRelease ||= !this.#arguments.has(valueKey(value));
      else {
        this.hasZero ||= value === 0;
        this.#hasReleasedName ||= this.#namesInResults.has(valueKey(value));
      }
    } else if (!acquires.has(f)) return false;
    else if (type === 'invoke') this.#arguments.add(valueKey(value));
    else {
      if (namesOwner(value)) this.#namesInResults.add(valueKey(value));
      const token = tokenIn(value);
      this.tokenField ??= tokenFieldOf(value);
      this.hasZero ||= token === 0;
      this.answersOk ||= value === 'OK';
      this.hasOtherTokens ||= token !== undefined && token !== 0 && token !== 1;
    }
    return (
      tokenField !== this.tokenField ||
      hasUnmatchedRelease !== this.hasUnmatchedRelease ||
      hasOwnersInResults !== this.hasOwnersInResults
    );
  }
}
