/**
 * Finds two cas operations that both replaced the value of the same write, which sequential consistency forbids. Weaker
 * models allow this until some process sees both results. Their checks therefore report a later cycle, which obscures
 * the cause.
 */
import type { Operation } from '../../history/operation.ts';
import { buildCounterexample } from '../evidence/counterexample.ts';
import type { Edge, ModelCounterexample } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { buildGraph } from '../index/graph.ts';
import { initially, nothing, type HistoryIndex } from '../index/history-index.ts';

/**
 * Returns a counterexample for the earliest pair of cas operations that replaced the same value. Only operations that
 * had returned by history position `until` are considered. `history` is the full history, including operations that the
 * index omits.
 */
export function findDoubleSwap(
  index: HistoryIndex,
  history: readonly Operation[],
  until: number,
): ModelCounterexample | undefined {
  const pair = index.kind === 'register' ? firstPair(index, until) : undefined;
  if (pair === undefined) return undefined;
  const [first, second] = pair;
  const source = index.source[first] as number;
  const explainer = new Explainer(index, buildGraph(index), undefined, false);
  const before = (one: number, other: number): Edge =>
    explainer.beforeOverwrite(one, other, source === initially ? [] : explainer.pathViaObserver(source, other, other));
  const cycle = [before(first, second), before(second, first)];
  return { ...buildCounterexample('sequential', cycle, index, history), impossible: explainer.id(second) };
}

function firstPair({ operations, source, writes, key }: HistoryIndex, until: number): [number, number] | undefined {
  const returned = (vertex: number): number => operations[vertex]!.returned;
  const swaps = Array.from(operations.keys())
    .filter((vertex) => writes[vertex] === 1 && source[vertex] !== nothing)
    .filter((vertex) => operations[vertex]!.type === 'ok' && returned(vertex) <= until)
    .toSorted((one, other) => returned(one) - returned(other));
  const winners = new Map<number, number>();
  for (const swap of swaps) {
    // Identify the replaced write. The source `initially` is shared by all keys, so give each key's initial value its
    // own number.
    const replaced = source[swap] === initially ? operations.length + (key[swap] as number) : (source[swap] as number);
    const winner = winners.get(replaced);
    if (winner !== undefined) return [winner, swap];
    winners.set(replaced, swap);
  }
  return undefined;
}
