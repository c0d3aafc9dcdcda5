/**
 * Assertions for system implementations. They are enabled except when the harness measures what a client alone can
 * detect, because real stores have no assertions that would reveal their bugs. The setting is per thread.
 */
import { invariant } from '../core/errors.ts';

const state = { isOn: true };

export function setAssertionsEnabled(isOn: boolean): void {
  state.isOn = isOn;
}

/** Throws unless `fact` is true. The throw crashes the node, which is reported as a finding. */
export function assertion(fact: boolean, message: () => string): asserts fact {
  if (state.isOn) invariant(fact, message);
}
