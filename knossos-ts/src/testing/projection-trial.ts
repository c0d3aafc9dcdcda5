/**
 * Tests `refuteByKey`, which looks for a violation in a transactional history one key at a time. Compares its result
 * with brute force on a small history.
 */
import { runToCompletion } from './run-to-completion.ts';
import { dataTypes } from '../data-types/catalogue.ts';
import { refuteByKey } from '../engines/projection/judge.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import { mustBeFirstViolation, must } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import type { Random } from './seeded.ts';

export type TransactionalModel = 'key-value' | 'list-append';

/** Tests one random history and returns the outcome. Throws if the refutation disagrees with brute force. */
export function tryProjection(name: TransactionalModel, random: Random): 'legal' | 'refuted' | 'illegal, not refuted' {
  const { initial, operations } = randomHistory(name, random);
  const dataType = dataTypes[name](initial);
  const isLegal = hasLegalOrder(dataType, operations);
  const refutation = runToCompletion(refuteByKey(dataType, initial, { key: null, operations }));
  if (refutation === undefined) return isLegal ? 'legal' : 'illegal, not refuted';
  runToCompletion(refutation.search());
  const counterexample = refutation.explain();
  must(!isLegal, () => `a legal history was refuted: ${counterexample.sentence}`);
  must(counterexample.verified, () => `not verified: ${counterexample.sentence}`);
  must(
    counterexample.cut !== undefined || !hasLegalOrder(dataType, counterexample.operations),
    () => `the counterexample has a legal order: ${counterexample.sentence}`,
  );
  must(
    counterexample.operations.some(({ id }) => id === counterexample.impossible),
    () => 'the impossible operation is not in the counterexample',
  );
  mustBeFirstViolation(dataType, operations, counterexample.impossible);
  return 'refuted';
}
