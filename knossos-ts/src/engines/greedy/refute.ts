/** Tries to prove a violation at the point where the greedy search got stuck, which saves the general search. */
import { coreProof } from '../../explain/core.ts';
import { explainProof } from '../../explain/explain.ts';
import type { Operation } from '../../history/operation.ts';
import { until } from '../../history/prefix.ts';
import { operationAt, type RegisterSlice } from '../chain-zone/register-slice.ts';
import type { Violation } from '../judgement.ts';

/** The number of operations between two yields. */
const perPiece = 5_000;

/**
 * `at` is the index of the operation at whose return the greedy search got stuck. All earlier returns have a legal
 * order, so if this prefix has none, that operation is the first impossible one. Returns undefined if no proof is
 * found.
 */
export function* refute(slice: RegisterSlice, at: number): Generator<void, Violation | undefined> {
  const { dataType, key, from, to } = slice;
  const whole: Operation[] = [];
  for (let index = from; index < to; index++) {
    whole.push(operationAt(slice, index));
    if (whole.length % perPiece === 0) yield;
  }
  const offender = whole[at - from] as Operation;
  const known = until(offender, whole);
  yield;
  const proof = yield* coreProof(dataType, known, offender);
  if (proof === undefined) return undefined;
  return {
    kind: 'violated',
    anomaly: 'core',
    search: function* () {},
    explain: () => explainProof(dataType, key, { whole, proof }, offender, true),
  };
}
