/**
 * Tries to prove a violation at the point where the greedy search got stuck. If that succeeds, the general search does
 * not have to run.
 */
import { coreProof } from '../../explain/core.ts';
import { explainProof } from '../../explain/explain.ts';
import type { Operation } from '../../history/operation.ts';
import { completed, until } from '../../history/prefix.ts';
import { LogPrefixes } from '../register-log/log-prefixes.ts';
import type { RegisterLog } from '../register-log/register-log.ts';
import { operationAt, type RegisterSlice } from '../register-log/register-slice.ts';
import type { Violation } from '../judgement.ts';
import type { GreedySearch } from './greedy-search.ts';

/** The number of operations between two yields. */
const perPiece = 5_000;

/**
 * Returns a counterexample, or undefined if no proof is found. `greedy` must have just failed on `log`. It found a legal
 * order for the operations that returned before it got stuck. If the history up to the next return has no legal order,
 * that operation is therefore the first impossible one.
 */
export function* refute(
  slice: RegisterSlice,
  log: RegisterLog,
  greedy: GreedySearch,
): Generator<void, Violation | undefined> {
  const { stuckAt } = greedy;
  if (stuckAt === undefined) return undefined;
  const whole: Operation[] = [];
  const later: Operation[] = [];
  for (let index = slice.from; index < slice.to; index++) {
    const operation = operationAt(slice, index);
    if ((slice.operations.returned[index] as number) >= stuckAt) later.push(operation);
    if (whole.push(operation) % perPiece === 0) yield;
  }
  const ends = completed(later);
  const violation = yield* violationAt(slice, whole, ends[0] as Operation);
  if (violation !== undefined) return violation;
  // With lookahead, the search may have got stuck because of a later operation. Find the first prefix that it fails on.
  const prefixes = new LogPrefixes(log, slice);
  let low = 0;
  let high = ends.length - 1;
  for (let step = 0; low < high; step = 2 * step + 1) {
    const end = Math.min(low + step, (low + high) >>> 1);
    prefixes.cut(prefixes.endOf(whole.indexOf(ends[end] as Operation)));
    if (yield* greedy.find()) low = end + 1;
    else high = end;
  }
  return low === 0 ? undefined : yield* violationAt(slice, whole, ends[low] as Operation);
}

function* violationAt(
  { dataType, key }: RegisterSlice,
  whole: readonly Operation[],
  offender: Operation,
): Generator<void, Violation | undefined> {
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
