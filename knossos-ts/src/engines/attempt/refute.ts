/** Refutes a register at the point where no attempt found a way on, before anything is searched. */
import { coreProof } from '../../explain/core.ts';
import { explainProof } from '../../explain/explain.ts';
import type { Operation } from '../../history/operation.ts';
import { until } from '../../history/prefix.ts';
import { objectAt, type Place } from '../chain-zone/place.ts';
import type { Violation } from '../judgement.ts';

/** Operations per piece of work. */
const perPiece = 5_000;

/**
 * `at`: the index of the operation at whose return the attempt got stuck. Everything that returned before has a legal
 * order, so if there is none any more, it is the first impossible one. Undefined if that is unknown.
 */
export function* refute(place: Place, at: number): Generator<void, Violation | undefined> {
  const { dataType, key, from, to } = place;
  const whole: Operation[] = [];
  for (let index = from; index < to; index++) {
    whole.push(objectAt(place, index));
    if (whole.length % perPiece === 0) yield;
  }
  const accused = whole[at - from] as Operation;
  const known = until(accused, whole);
  yield;
  const proof = yield* coreProof(dataType, known, accused);
  if (proof === undefined) return undefined;
  return {
    kind: 'violated',
    flaw: 'core',
    search: function* () {},
    explain: () => explainProof(dataType, key, { whole, proof }, accused, true),
  };
}
