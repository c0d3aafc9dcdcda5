/**
 * Builds a counterexample from a cycle: collects the operations involved, writes the explanation and verifies the
 * cycle.
 */
import type { Operation, Value } from '../../history/operation.ts';
import type { HistoryIndex, Impossible } from '../index/history-index.ts';
import type { ConsistencyModel } from '../models.ts';
import type { Edge, ModelCounterexample } from './edges.ts';
import { explainCycle } from './sentence.ts';
import { flattenEdges, verifyCycle, verifyImpossible } from './verify.ts';
import { classifyUnwritten } from '../../evidence.ts';

/** `history` must be the full history, so that verification also covers the operations that the index omits. */
export function buildCounterexample(
  model: ConsistencyModel,
  cycle: readonly Edge[],
  index: HistoryIndex,
  history: readonly Operation[],
): ModelCounterexample {
  const byId = new Map(index.operations.map((operation) => [operation.id, operation]));
  const ids = new Set(flattenEdges(cycle).flatMap(({ from, to, read }) => [from, to, read ?? from]));
  const involved = [...ids].flatMap((id) => (id === 'initial' ? [] : (byId.get(id) ?? [])));
  const operations = withWitnesses(index, involved);
  return {
    model,
    ...explainCycle(cycle, byId),
    operations: operations.toSorted((one, other) => one.called - other.called),
    cycle,
    verified: verifyCycle(model, cycle, history, index.kind === 'list' ? null : index.initial, index.assumed),
  };
}

/**
 * Returns the involved operations together with their witnesses. A witness is an operation that shows that an
 * indeterminate operation took effect.
 */
function withWitnesses(index: HistoryIndex, involved: readonly Operation[]): Operation[] {
  const indeterminate = involved.filter(({ type }) => type === 'info');
  if (indeterminate.length === 0) return [...involved];
  const { operations } = index;
  const all = new Set(involved);
  const vertexOf = new Map(operations.map((operation, vertex) => [operation, vertex]));
  const witnesses = findWitnesses(index);
  const shown = new Set<number>();
  for (const operation of indeterminate) {
    for (let at = vertexOf.get(operation) as number; operations[at]?.type === 'info' && !shown.has(at);) {
      shown.add(at);
      at = witnesses[at] as number;
      all.add(operations[at] as Operation);
    }
  }
  return [...all];
}

/**
 * Finds a witness for each indeterminate operation: an observer that shows that the operation took effect. Not every
 * observer will do, because indeterminate operations may observe each other in a cycle. The witness is therefore the
 * first observer on the shortest chain of observers that ends in a successful operation.
 *
 * A single backward search from the successful operations finds all witnesses. One search per operation would be too
 * slow for a long counterexample that consists entirely of indeterminate operations.
 */
function findWitnesses({ source, operations, versions }: HistoryIndex): Int32Array {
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

/** Builds the counterexample for a single operation that no order can explain. `history` is the full history. */
export const impossibleCounterexample = (
  model: ConsistencyModel,
  { rule, operation, others, sentence }: Impossible,
  history: readonly Operation[],
  initial: Value,
): ModelCounterexample => ({
  model,
  kind: rule === 'thin-air' ? classifyUnwritten(undefined, others[0]) : rule === 'duplicate' ? rule : 'wrong-refusal',
  sentence,
  operations: [...others, operation].toSorted((one, other) => one.called - other.called),
  cycle: [],
  verified: history.includes(operation) && verifyImpossible(rule, operation, history, initial),
});
