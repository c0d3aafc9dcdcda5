/**
 * The fast path of the sequential consistency check: a bounded search for an order of the whole history, without
 * deriving constraints first. Most stores that claim more than causal consistency use a single log, so an order is
 * found quickly. The search needs no vector clocks. Finding an order proves sequential consistency and all weaker
 * models. Failing to find one proves nothing.
 */
import type { Watch } from '../../check/watch.ts';
import type { Operation } from '../../history/operation.ts';
import { DerivedEdges, buildGraph } from '../index/graph.ts';
import { isList, countSessions, type HistoryIndex } from '../index/history-index.ts';
import { checkListOrders } from './lists.ts';
import { insertAbsences, isLegalOrder, resolveIds } from './order.ts';
import { schedule } from './schedule.ts';

/**
 * The search gives up after `baseConflicts` conflicts. It is allowed one more conflict for every
 * `operationsPerConflict` operations that it has ordered.
 */
const baseConflicts = 32;
const operationsPerConflict = 512;

/**
 * Whether the history is explained by the order in `hint` (a list of operation ids) or by an order that a bounded
 * search finds. `history` is the full history, including operations that the index omits.
 * @throws TimeUp
 */
export function hasOrder(
  index: HistoryIndex,
  history: readonly Operation[],
  hint: readonly number[] | undefined,
  watch: Watch,
): boolean {
  const hinted = hint === undefined ? undefined : resolveIds(hint, history);
  if (hinted !== undefined && isLegalOrder(hinted, history, index.initial)) return true;
  const order = isList(index) ? checkListOrders(index, watch).order : orderOfRegisters(index, watch);
  const whole = order === undefined ? undefined : insertAbsences(index, order);
  // Every order is verified by replaying it.
  return whole !== undefined && isLegalOrder(whole, history, index.initial);
}

const shouldGiveUp = (conflicts: number, furthest: number): boolean =>
  conflicts > baseConflicts + furthest / operationsPerConflict;

function orderOfRegisters(index: HistoryIndex, watch: Watch): Int32Array | undefined {
  const isLate = (): boolean => (watch(), false);
  const scheduled = schedule(index, buildGraph(index, deriveSessionEdges(index)), isLate, shouldGiveUp);
  return scheduled.kind === 'order' ? scheduled.order : undefined;
}

/**
 * Derives edges from session order. If a process observes or writes one value of a key and then observes a different
 * value, the first value must have been written before the second.
 */
function deriveSessionEdges(index: HistoryIndex): DerivedEdges {
  const { sessionStart, key, source, writes } = index;
  const edges = new DerivedEdges();
  for (let session = 0; session < countSessions(index); session++) {
    const latest = new Map<number, number>();
    for (let vertex = sessionStart[session] as number; vertex < (sessionStart[session + 1] as number); vertex++) {
      const of = key[vertex] as number;
      const seen = source[vertex] as number;
      const before = latest.get(of);
      if (seen >= 0 && before !== undefined && before !== seen) edges.add(before, seen, vertex, 'seen-before-source');
      if (writes[vertex] === 1) latest.set(of, vertex);
      else if (seen >= 0) latest.set(of, seen);
    }
  }
  return edges;
}
