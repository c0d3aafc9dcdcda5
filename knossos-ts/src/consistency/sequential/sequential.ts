/**
 * Checks sequential consistency (Lamport 1979): there must be one order of all operations on all keys that respects
 * each session. The problem is NP-complete, and checking each key separately is not sufficient. The check has three
 * sound stages:
 * 1. The fast path (`fast-path.ts`) tries a hinted order, such as the store's log, and a bounded search.
 * 2. Saturation refutes nearly every illegal history.
 * 3. A complete search looks for an order. If it times out, the verdict is `unknown`.
 */
import { createWatch } from '../../check/watch.ts';
import type { Operation } from '../../history/operation.ts';
import type { ClocksResult } from '../causal/clocks.ts';
import { circularCausality } from '../causal/registers.ts';
import type { Edge } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import type { DerivedEdges, Successors } from '../index/graph.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { holds, type Outcome } from '../verdict.ts';
import { checkListOrders } from './lists.ts';
import { insertAbsences, isLegalOrder } from './order.ts';
import { saturate } from './saturation.ts';
import { schedule } from './schedule.ts';

/**
 * Runs the stages after the fast path. `history` is the full history, including operations that the index omits.
 * `clocks` is called only if the clocks are needed.
 * @throws TimeUp
 */
export function checkSequential(
  index: HistoryIndex,
  history: readonly Operation[],
  isLate: () => boolean,
  clocks: () => ClocksResult,
): Outcome {
  if (index.kind === 'list') {
    const decided = checkListOrders(index, createWatch(isLate));
    return decided.order === undefined ? decided.outcome : verifyOrder(index, history, decided.order);
  }
  const clocked = clocks();
  if (clocked.kind === 'cycle') return circularCausality(index);
  if (clocked.kind === 'memory') {
    return unknown('memory', 'the vector clocks for this many sessions exceed the memory budget');
  }
  const { edges, successors, state } = saturate(index, clocked.clocks, createWatch(isLate));
  if (state === 'cyclic') return { valid: false, cycle: cycleIn(index, successors, edges) };
  if (isLate()) return unknown('time', 'no violation was found before time ran out');
  const scheduled = schedule(index, successors, isLate);
  if (scheduled.kind === 'order') return verifyOrder(index, history, scheduled.order);
  if (scheduled.kind === 'none') return { valid: false, cycle: [] };
  const detail = `no violation was found; the search had ordered ${scheduled.taken} of ${index.operations.length} operations when it stopped`;
  return unknown('time', detail);
}

const unknown = (reason: 'time' | 'memory' | 'absence' | 'error', detail: string): Outcome => ({
  valid: 'unknown',
  reason,
  detail,
});

function cycleIn(index: HistoryIndex, successors: Successors, edges: DerivedEdges): Edge[] {
  return shortestCycle(index, successors, edges, new Explainer(index, successors, edges, true));
}

/** Verifies an order by replaying it. */
function verifyOrder(index: HistoryIndex, history: readonly Operation[], order: Int32Array): Outcome {
  const whole = insertAbsences(index, order);
  if (whole === undefined) {
    return unknown(
      'absence',
      'a failed cas that did not report the current value does not fit into the order that was found',
    );
  }
  if (isLegalOrder(whole, history, index.initial)) return holds;
  return unknown('error', 'the order that was found does not explain the history; please report this');
}
