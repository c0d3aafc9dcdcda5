/**
 * Detects invocations whose input was omitted because it was zero or an empty string, as with Go's `omitempty`.
 * Treating the input as null would make a correct read of that zero look like a violation.
 */
import { withAliases } from '../data-types/usual-name.ts';

const adders = withAliases(['add']);

/** Functions that require an input. */
const writers = withAliases(['write', 'put', 'append', 'enqueue', 'insert'], ['add']);

export class OmittedInput {
  /** The lines of the first `add` with an input and of the first without one. */
  #added: number | undefined;
  #bare: number | undefined;

  /**
   * Records an invocation. Returns the line of an invocation, this or an earlier one, whose input is certainly missing.
   */
  findMissing(f: string, hasInput: boolean, line: number): number | undefined {
    if (writers.has(f)) return hasInput ? undefined : line;
    if (!adders.has(f)) return undefined;
    // A counter that is only ever incremented by one needs no amounts, but then no add may have one.
    if (hasInput) this.#added ??= line;
    else this.#bare ??= line;
    return this.#added === undefined ? undefined : this.#bare;
  }
}
