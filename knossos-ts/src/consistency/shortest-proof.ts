/**
 * Looks for a violation that has a shorter proof. The earliest violation of a history often needs a long chain of
 * operations on several keys, while a later one needs only two writes and a few reads.
 *
 * A short proof involves few keys, so the search checks each key alone, and then each pair of keys. It also checks
 * them again without a read of each proof that it finds, which reveals the next proof. Removing keys or reads never
 * makes a legal history illegal, so each proof holds for the whole history.
 */
import { groupBy } from '../grouping.ts';
import type { Operation } from '../history/operation.ts';
import { completed } from '../history/prefix.ts';
import { valueKey } from '../history/value.ts';
import type { ModelCounterexample } from './evidence/edges.ts';

type Operations = readonly Operation[];

/** A proof with this many operations is easy to follow: two writes, and two processes that read both. */
const shortEnough = 6;
/**
 * The search ends once it has checked this many operations in total. The limit counts work instead of time, so that a
 * history gets the same proof on every machine.
 */
const maxChecked = 30_000;
/** The maximum number of proofs to compare within the same keys. */
const maxProofsPerScope = 4;

/**
 * Returns the counterexample with the fewest operations, and `found` if none has fewer. `refute` returns a
 * counterexample for a part of the history, or undefined if it finds none. Yields after each part.
 */
export function* findShortestProof(
  found: ModelCounterexample,
  history: Operations,
  refute: (part: Operations) => ModelCounterexample | undefined,
): Generator<void, ModelCounterexample> {
  if (found.cycle.length === 0 || found.operations.length <= shortEnough) return found;
  let best = found;
  let budget = maxChecked;
  for (const scope of listScopes(found, history)) {
    let part = scope;
    for (let proofs = 0; proofs < maxProofsPerScope; proofs++) {
      budget -= part.length;
      if (budget < 0) return best;
      const proof = refute(part);
      yield;
      if (proof === undefined || proof.cycle.length === 0 || !proof.verified) break;
      const ends = completed(proof.operations);
      if (proof.operations.length < best.operations.length) best = { ...proof, impossible: ends.at(-1)!.id };
      if (best.operations.length <= shortEnough) return best;
      const read = ends.findLast(({ f }) => f === 'read');
      if (read === undefined) break;
      part = part.filter((operation) => operation !== read);
    }
  }
  return best;
}

/** Yields the operations of each key, and then of each pair of keys. The keys of `found` come first. */
function* listScopes(found: ModelCounterexample, history: Operations): Generator<Operations> {
  const byKey = groupBy(history, ({ key }) => valueKey(key));
  const keys = new Set([...found.operations.map(({ key }) => valueKey(key)), ...byKey.keys()]);
  const scopes = Array.from(keys, (key) => byKey.get(key) ?? []);
  yield* scopes;
  for (const [position, one] of scopes.entries()) {
    for (const other of scopes.slice(0, position)) yield [...one, ...other].toSorted((a, b) => a.called - b.called);
  }
}
