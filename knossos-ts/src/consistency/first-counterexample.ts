/** Finds the first operation that violates a consistency model. */
import { firstRefuted, type Refuted } from '../explain/first-violated.ts';
import type { Operation, Value } from '../history/operation.ts';
import { createWatch } from '../check/watch.ts';
import { Deciders } from './deciders.ts';
import { counterexampleOf, impossibleIn } from './evidence/counterexample.ts';
import type { ModelCounterexample } from './evidence/edges.ts';
import { flattened } from './evidence/verify.ts';
import { buildIndex } from './index/build-index.ts';
import type { HistoryIndex } from './index/history-index.ts';
import type { ConsistencyModel } from './models.ts';
import { doubleSwap } from './sequential/double-swap.ts';
import { exhausted } from './sequential/exhausted.ts';
import type { Verdicts } from './verdicts.ts';

type DecidedModel = Exclude<ConsistencyModel, 'linearizable'>;

export interface Means {
  readonly initial: Value;
  readonly isLate: () => boolean;
  /** The memory limit for the table of clocks. */
  readonly bytes: number;
}

/** Replaces the counterexamples of these models, where they are violated. */
export function* accuseFirst(
  verdicts: Verdicts,
  models: readonly ConsistencyModel[],
  history: readonly Operation[],
  means: Means,
): Generator<void> {
  for (const model of models) {
    const verdict = verdicts.get(model);
    if (verdict?.valid !== false || verdict.impliedBy !== undefined || model === 'linearizable') continue;
    verdicts.explain(model, yield* firstCounterexample({ ...verdict.counterexample, model }, history, means));
  }
}

/** Explains a violation of sequential consistency by two swaps of one value, unless something else came earlier. */
export function accuseDoubleSwap(verdicts: Verdicts, index: HistoryIndex, history: readonly Operation[]): void {
  const verdict = verdicts.get('sequential');
  if (verdict?.valid !== false) return;
  const { operations, impossible } = verdict.counterexample;
  const until = operations.find(({ id }) => id === impossible)?.returned ?? Infinity;
  const counterexample = doubleSwap(index, history, until);
  if (counterexample?.verified === true) verdicts.put('sequential', { valid: false, counterexample });
}

/** `found`: violates its model in the whole history. Yields after each prefix that was tried. */
export const firstCounterexample = (
  found: ModelCounterexample & { readonly model: DecidedModel },
  history: readonly Operation[],
  means: Means,
): Generator<void, ModelCounterexample> =>
  firstRefuted<ModelCounterexample>(history, found, (known) => refute(found.model, known, means), means.isLate);

/** Undefined if the model holds, or if that cannot be decided in time. */
function refute(
  model: DecidedModel,
  history: readonly Operation[],
  { initial, isLate, bytes }: Means,
): Refuted<ModelCounterexample> | undefined {
  try {
    const built = buildIndex(history, initial, createWatch(isLate));
    if (built.kind === 'ambiguous') return undefined;
    if (built.kind === 'impossible') {
      const { operation, others } = built.impossible;
      const involved = [operation, ...others].map(({ id }) => id);
      return { involved, explain: () => impossibleIn(model, built.impossible, history, initial) };
    }
    const { index } = built;
    const outcome = new Deciders(index, history, { isLate, bytes }).decide(model);
    if (outcome.valid !== false) return undefined;
    const { cycle } = outcome;
    if (cycle.length === 0) return { involved: undefined, explain: () => exhausted(index, history, isLate) };
    const involved = flattened(cycle).flatMap(({ from, to, read = from }) => [from, to, read]);
    return { involved, explain: () => counterexampleOf(model, cycle, index, history) };
  } catch {
    // The time is up, or an operation is not understood that the whole history did not need.
    return undefined;
  }
}
