/**
 * Tries to prove a violation at the point where the greedy search got stuck. If that succeeds, the general search does
 * not have to run.
 */
import { coreProof } from '../../explain/core.ts';
import { explainProof } from '../../explain/explain.ts';
import type { Operation } from '../../history/operation.ts';
import { until } from '../../history/prefix.ts';
import { operationAt, type RegisterSlice } from '../chain-zone/register-slice.ts';
import type { Violation } from '../judgement.ts';

/** The number of operations between two yields. */
const perPiece = 5_000;

/**
 * Returns a counterexample for the operation at index `at`, or undefined if no proof is found. The greedy search got
 * stuck at this operation's return, so the operations that returned earlier have a legal order. If the history up to
 * this return has no legal order, this operation is therefore the first impossible one.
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
