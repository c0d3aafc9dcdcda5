/**
 * Builds a counterexample from a cycle: collects the operations involved, writes the explanation and verifies the
 * cycle.
 */
import type { Operation, Value } from '../../history/operation.ts';
import type { HistoryIndex, Impossible } from '../index/history-index.ts';
import type { ConsistencyModel } from '../models.ts';
import type { Edge, ModelCounterexample } from './edges.ts';
import { explainCycle } from './sentence.ts';
import { simplifyCycle } from './simplify.ts';
import { flattenEdges, verifyCycle, verifyImpossible } from './verify.ts';
import { classifyUnwritten } from '../../evidence.ts';

/** `history` must be the full history, so that verification also covers the operations that the index omits. */
export function buildCounterexample(
  model: ConsistencyModel,
  found: readonly Edge[],
  index: HistoryIndex,
  history: readonly Operation[],
): ModelCounterexample {
  const cycle = simplifyCycle(found);
  // A weaker model forbids only some kinds of cycle, so it may allow the operations that remain without the detours.
  const edges = flattenEdges(model === 'sequential' ? cycle : found);
  const ids = new Set(edges.flatMap(({ from, to, read }) => [from, to, read ?? from]));
  const involved = Array.from(index.operations.keys()).filter((vertex) => ids.has(index.operations[vertex]!.id));
  const operations = completeOperations(index, involved).toSorted((one, other) => one.called - other.called);
  return {
    model,
    ...explainCycle(cycle, new Map(operations.map((operation) => [operation.id, operation]))),
    operations,
    cycle,
    verified: verifyCycle(model, cycle, history, index.kind === 'list' ? null : index.initial, index.assumed),
  };
}

/**
 * Returns the operations at the `involved` vertices, and all others that they need to form a history of their own: the
 * write of every value that they observed, and a witness for each indeterminate operation. A witness is an operation
 * that shows that an indeterminate operation took effect.
 */
function completeOperations(index: HistoryIndex, involved: readonly number[]): Operation[] {
  const { operations, source, versions } = index;
  const all = new Set<number>();
  const addWithSources = (first: number): void => {
    const open = [first];
    for (let vertex = open.pop(); vertex !== undefined; vertex = open.pop()) {
      if (all.has(vertex) || vertex < 0) continue;
      all.add(vertex);
      const version = vertex - operations.length;
      if (version < 0) open.push(source[vertex] as number);
      else open.push(versions.parent[version] as number, versions.element[version] as number);
    }
  };
  // An indeterminate operation is added only as a source, so that its witness is always included.
  for (const vertex of involved) if (operations[vertex]!.type === 'ok') addWithSources(vertex);
  let witnesses: Int32Array | undefined;
  for (const vertex of involved) {
    if (all.has(vertex)) continue;
    witnesses ??= findWitnesses(index);
    let witness = vertex;
    while (operations[witness]!.type === 'info') witness = witnesses[witness] as number;
    addWithSources(witness);
  }
  return [...all].flatMap((vertex) => operations[vertex] ?? []);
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
