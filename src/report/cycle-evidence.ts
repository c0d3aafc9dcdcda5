/** Builds the evidence for the violation of a model that is checked over the whole history. */
import { type Edge, consistencyModels, effectsOf, writeProof } from 'knossos-ts';
import type { CycleEvidence, Reason } from './incident.ts';
import type { Refutation } from './run-report.ts';

const orderOnlyModels: readonly string[] = consistencyModels.filter(
  (model) => model !== 'linearizable' && model !== 'regular',
);

/** `model` is the model for which the checker found the refutation, and `impossible` is the offending operation's id. */
export function cycleEvidence(
  model: string,
  { operations, cycle, verified }: Pick<Refutation, 'operations' | 'cycle' | 'verified'>,
  impossible: number,
): CycleEvidence {
  const evidence = { kind: 'cycle', operations, impossible, alsoImpossible: [], verified } as const;
  // The checkers of transactions and of invariants have edges of their own, without premises.
  const edges = cycle.filter((edge): edge is Edge => 'because' in edge);
  const proof = writeProof({ operations, cycle: edges });
  const hasTransactions = operations.some((operation) => effectsOf(operation).target === 'transaction');
  const time = orderOnlyModels.includes(model) && !hasTransactions ? ({ ignoresTime: true } as const) : {};
  if (proof === undefined) {
    const reasons = cycle.map(({ from, to, why, rule }) => ({ before: from, after: to, why, rule }));
    return { ...evidence, ...time, reasons };
  }
  const reasons = proof.steps.map(({ from, to, sentence, rule, isInCycle }): Reason => ({
    before: from,
    after: to,
    why: sentence,
    rule,
    ...(isInCycle && { isInCycle }),
  }));
  return { ...evidence, ...time, reasons, conclusion: proof.conclusion };
}
