/** Chooses which violation of a consistency model to report: the first, unless a later one is easier to prove. */
import { firstRefuted, type Refuted } from '../history/first-violated.ts';
import type { Operation, Value } from '../history/operation.ts';
import { TimeUp, createWatch } from '../check/watch.ts';
import { Deciders } from './deciders.ts';
import { impossibleCounterexample } from './evidence/counterexample.ts';
import type { ModelCounterexample } from './evidence/edges.ts';
import { flattenEdges } from './evidence/verify.ts';
import { buildIndex } from './index/build-index.ts';
import type { HistoryIndex } from './index/history-index.ts';
import type { ConsistencyModel } from './models.ts';
import { buildRegularIndex } from './regular.ts';
import { findDoubleSwap } from './sequential/double-swap.ts';
import { findShortestProof } from './shortest-proof.ts';
import type { Verdicts } from './verdict.ts';
import { MalformedOperation } from '../data-types/malformed.ts';

type DecidedModel = Exclude<ConsistencyModel, 'linearizable'>;

export interface SearchContext {
  readonly initial: Value;
  readonly isLate: () => boolean;
  /** The memory limit for the vector clocks, in bytes. */
  readonly bytes: number;
}

/** For each violated model, replaces the counterexample with one that shows the earliest violation in the history. */
export function* useFirstCounterexamples(
  verdicts: Verdicts,
  models: readonly ConsistencyModel[],
  history: readonly Operation[],
  context: SearchContext,
): Generator<void> {
  for (const model of models) {
    const verdict = verdicts.get(model);
    if (verdict?.valid !== false || verdict.impliedBy !== undefined || model === 'linearizable') continue;
    verdicts.explain(model, yield* firstCounterexample({ ...verdict.counterexample, model }, history, context));
  }
}

/** For each violated model whose counterexample has a long proof, looks for a later violation with a shorter one. */
export function* useShortestProofs(
  verdicts: Verdicts,
  models: readonly ConsistencyModel[],
  history: readonly Operation[],
  context: SearchContext,
): Generator<void> {
  for (const model of models) {
    const verdict = verdicts.get(model);
    if (verdict?.valid !== false || verdict.impliedBy !== undefined || model === 'linearizable') continue;
    const refutePart = (part: readonly Operation[]): ModelCounterexample | undefined =>
      refute(model, part, context)?.explain();
    verdicts.explain(model, yield* findShortestProof(verdict.counterexample, history, refutePart));
  }
}

/**
 * If two cas operations replaced the same value, makes that pair the counterexample for sequential consistency. Does
 * nothing if another violation occurred earlier.
 */
export function preferDoubleSwap(verdicts: Verdicts, index: HistoryIndex, history: readonly Operation[]): void {
  const verdict = verdicts.get('sequential');
  if (verdict?.valid !== false) return;
  const { operations, impossible } = verdict.counterexample;
  const until = operations.find(({ id }) => id === impossible)?.returned ?? Infinity;
  const counterexample = findDoubleSwap(index, history, until);
  if (counterexample?.verified === true) verdicts.put('sequential', { valid: false, counterexample });
}

/**
 * Finds a counterexample for the shortest prefix of the history that violates the model. `found` is a counterexample
 * for the whole history. Yields after checking each prefix.
 */
export const firstCounterexample = (
  found: ModelCounterexample & { readonly model: DecidedModel },
  history: readonly Operation[],
  context: SearchContext,
): Generator<void, ModelCounterexample> =>
  firstRefuted<ModelCounterexample>(history, found, (known) => refute(found.model, known, context), context.isLate);

/** Checks a prefix or another part of the history. Returns undefined if the model holds or cannot be decided in time. */
function refute(
  model: DecidedModel,
  history: readonly Operation[],
  { initial, isLate, bytes }: SearchContext,
): Refuted<ModelCounterexample> | undefined {
  try {
    const built = (model === 'regular' ? buildRegularIndex : buildIndex)(history, initial, createWatch(isLate));
    if (built.kind === 'ambiguous') return undefined;
    if (built.kind === 'impossible') {
      const { operation, others } = built.impossible;
      const involved = [operation, ...others].map(({ id }) => id);
      return { involved, explain: () => impossibleCounterexample(model, built.impossible, history, initial) };
    }
    const deciders = new Deciders(built.index, history, { isLate, bytes });
    const outcome = deciders.decide(model);
    if (outcome.valid !== false) return undefined;
    const { cycle, counterexample } = outcome;
    const involved =
      cycle.length > 0
        ? flattenEdges(cycle).flatMap(({ from, to, read = from }) => [from, to, read])
        : counterexample?.operations.map(({ id }) => id);
    return { involved, explain: () => deciders.explain(model, outcome) };
  } catch (error) {
    if (!(error instanceof TimeUp || error instanceof MalformedOperation)) throw error;
    // The check timed out, or it hit an unsupported operation. Such an operation can matter in a prefix even if it does
    // not matter in the whole history.
    return undefined;
  }
}
