/**
 * Compares the checker with brute force on one random history. `npm test` runs thousands of trials, and the fuzzer runs
 * a million.
 */
import { pairOperations } from '../../../intake/pair-operations.ts';
import { showKey, showValue } from '../../../history/value.ts';
import type { Operation } from '../../../history/operation.ts';
import type { Random } from '../../../testing/seeded.ts';
import type { TransactionCounterexample } from '../../anomalies.ts';
import type { TransactionVerdict } from '../../analysis.ts';
import { markOffenders, judgeTransactions } from '../check-versioned.ts';
import { transactionModels, type TransactionModel } from '../../models.ts';
import { satisfies } from './oracle.ts';
import { smallHistory } from './small-histories.ts';

/** Returns `kept`, `unknown` or the name of the anomaly. @throws Error when the check and brute force disagree. */
export function tryTransactions(random: Random): string {
  const operations = pairOperations(smallHistory(random));
  const judging = { initial: null, isLate: () => false };
  const { verdicts } = judgeTransactions(operations, judging);
  let kept = false;
  const verdictsInOrder = transactionModels.map((model) => {
    const verdict = verdicts.get(model)!;
    // A history that satisfies a model also satisfies all weaker models.
    kept ||= satisfies(model, operations, null);
    if (verdict.valid === 'unknown' ? false : verdict.valid !== kept)
      throw failure(`${model} is ${kept}, found ${JSON.stringify(verdict)}`, operations);
    if (verdict.valid === false && !verdict.counterexample.verified)
      throw failure(`a counterexample could not be verified: ${JSON.stringify(verdict)}`, operations);
    return verdict;
  });
  for (const [model, verdict] of markOffenders(verdicts, operations, judging)) {
    if (verdict.valid === false) mustBeFirst(model, verdict.counterexample, operations);
  }
  return labelOutcome(verdictsInOrder);
}

/**
 * Asserts that the offending transaction is the first: the history must violate the model after that transaction has
 * returned, but not before.
 */
function mustBeFirst(
  model: TransactionModel,
  { impossible, operations: shown, verified }: TransactionCounterexample,
  operations: readonly Operation[],
): void {
  const last = operations.find(({ id }) => id === impossible);
  if (last?.type !== 'ok' || !shown.includes(last) || !verified)
    throw failure(`${model} blames ${impossible}`, operations);
  const without = (isOpen: (operation: Operation) => boolean): Operation[] =>
    operations.map((one) =>
      one.type === 'ok' && isOpen(one) ? { ...one, type: 'info', output: null, returned: Infinity } : one,
    );
  const isLater = ({ returned }: Operation): boolean => returned > last.returned;
  if (satisfies(model, without(isLater), null))
    throw failure(`${model} still holds when ${impossible} returns`, operations);
  const before = without((one) => one === last || isLater(one));
  const { verdicts } = judgeTransactions(before, { initial: null, isLate: () => false });
  if (verdicts.get(model)?.valid !== 'unknown' && !satisfies(model, before, null))
    throw failure(`${model} is violated before ${impossible} returns`, operations);
}

function labelOutcome([strict]: readonly TransactionVerdict[]): string {
  if (strict?.valid === false) return strict.counterexample.anomaly;
  return strict?.valid === true ? 'kept' : 'unknown';
}

function failure(what: string, operations: readonly Operation[]): Error {
  const lines = operations.map(
    ({ id, process, f, key, input, output, type, called, returned }) =>
      `#${id} p${process} [${called},${returned}] ${f} ${showKey(key)} ${showValue(input)} -> ${type} ${showValue(output)}`,
  );
  return new Error(`${what}\n${lines.join('\n')}`);
}
