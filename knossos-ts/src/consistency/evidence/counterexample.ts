/** Assembles a counterexample: its operations, its sentence, and its verification. */
import type { Operation, Value } from '../../history/operation.ts';
import type { HistoryIndex, Impossible } from '../index/history-index.ts';
import type { ConsistencyModel } from '../models.ts';
import type { Edge, ModelCounterexample } from './edges.ts';
import { sentenceOf } from './sentence.ts';
import { flattened, verifyCycle } from './verify.ts';
import { verifyImpossible } from './verify-impossible.ts';

/**
 * `history`: everything that was given to the check, so that verification includes the operations that the index omits.
 */
export function counterexampleOf(
  model: ConsistencyModel,
  cycle: readonly Edge[],
  index: HistoryIndex,
  history: readonly Operation[],
): ModelCounterexample {
  const byId = new Map(index.operations.map((operation) => [operation.id, operation]));
  const ids = new Set(flattened(cycle).flatMap(({ from, to, read }) => [from, to, read ?? from]));
  const involved = [...ids].flatMap((id) => (id === 'initial' ? [] : (byId.get(id) ?? [])));
  const operations = withWitnesses(index, involved);
  return {
    model,
    sentence: sentenceOf(cycle, byId),
    operations: operations.toSorted((one, other) => one.called - other.called),
    cycle,
    verified: verifyCycle(model, cycle, history, index.kind === 'list' ? null : index.initial),
  };
}

/** Adds proof that each operation with an unknown outcome happened. */
function withWitnesses(index: HistoryIndex, involved: readonly Operation[]): Operation[] {
  const unsure = involved.filter(({ type }) => type === 'info');
  if (unsure.length === 0) return [...involved];
  const { operations } = index;
  const all = new Set(involved);
  const vertexOf = new Map(operations.map((operation, vertex) => [operation, vertex]));
  const witnesses = witnessesIn(index);
  const shown = new Set<number>();
  for (const operation of unsure) {
    for (let at = vertexOf.get(operation) as number; operations[at]?.type === 'info' && !shown.has(at);) {
      shown.add(at);
      at = witnesses[at] as number;
      all.add(operations[at] as Operation);
    }
  }
  return [...all];
}

/**
 * By operation with an unknown outcome: the next observer on the shortest path to an operation with a known outcome. An
 * arbitrary observer would not do, because some have an unknown outcome themselves, and may observe each other in a
 * cycle. All paths are found at once, backwards from the known outcomes, because a long counterexample may consist of
 * operations with unknown outcomes only.
 */
function witnessesIn({ source, operations, versions }: HistoryIndex): Int32Array {
  const witnesses = new Int32Array(operations.length).fill(-1);
  const isShown = new Uint8Array(versions.count);
  const observers = Array.from(operations.keys()).filter((vertex) => operations[vertex]?.type === 'ok');
  for (const observer of observers) {
    const show = (write: number): void => {
      if (operations[write]?.type !== 'info' || witnesses[write] !== -1) return;
      witnesses[write] = observer;
      observers.push(write);
    };
    let at = source[observer] as number;
    for (; at >= operations.length && isShown[at - operations.length] === 0;) {
      isShown[at - operations.length] = 1;
      show(versions.element[at - operations.length] as number);
      at = versions.parent[at - operations.length] as number;
    }
    show(at);
  }
  return witnesses;
}

/** A single operation that no order could explain. `history`: all operations. */
export const impossibleIn = (
  model: ConsistencyModel,
  { rule, operation, others, sentence }: Impossible,
  history: readonly Operation[],
  initial: Value,
): ModelCounterexample => ({
  model,
  sentence,
  operations: [...others, operation].toSorted((one, other) => one.called - other.called),
  cycle: [],
  verified: history.includes(operation) && verifyImpossible(rule, operation, history, initial),
});
