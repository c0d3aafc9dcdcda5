/**
 * Checks sequential consistency (Lamport 1979) of a whole history: one order of all operations on all keys that
 * respects the order of each session. The problem is NP-complete, and checking each key separately is necessary but not
 * sufficient. The check therefore has several stages, each of them sound: a known order (a log, versions) or one that
 * is easy to find (`attempt.ts`); saturation, which refutes nearly every illegal history; a search for an order;
 * otherwise `unknown`.
 */
import type { Operation } from '../../history/operation.ts';
import type { Clocked } from '../causal/clocks.ts';
import { circularCausality } from '../causal/registers.ts';
import type { Edge } from '../evidence/edges.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import { Explainer } from '../evidence/explainer.ts';
import type { DerivedEdges, Successors } from '../index/graph.ts';
import type { HistoryIndex } from '../index/history-index.ts';
import { holds, type Outcome } from '../outcome.ts';
import { withAbsences } from './absences.ts';
import { checkListOrders } from './lists.ts';
import { explains } from './order.ts';
import { saturate } from './saturation.ts';
import { schedule } from './schedule.ts';
import { createWatch } from '../../check/watch.ts';

/**
 * The stages after the first attempt. `history`: all operations, including those that the index omits. `clocks`: only
 * called when they are needed.
 * @throws TimeUp
 */
export function checkSequential(
  index: HistoryIndex,
  history: readonly Operation[],
  isLate: () => boolean,
  clocks: () => Clocked,
): Outcome {
  if (index.kind === 'list') {
    const decided = checkListOrders(index, createWatch(isLate));
    return decided.order === undefined ? decided.outcome : verified(index, history, decided.order);
  }
  const clocked = clocks();
  if (clocked.kind === 'cycle') return circularCausality(index);
  if (clocked.kind === 'memory') {
    return unknown('memory', 'the clocks of this many sessions need more than the memory budget');
  }
  const { edges, successors, state } = saturate(index, clocked.clocks, createWatch(isLate));
  if (state === 'cyclic') return { valid: false, cycle: cycleIn(index, successors, edges) };
  if (isLate()) return unknown('time', 'no contradiction was found before the time was up');
  const scheduled = schedule(index, successors, isLate);
  if (scheduled.kind === 'order') return verified(index, history, scheduled.order);
  if (scheduled.kind === 'none') return { valid: false, cycle: [] };
  const detail = `no contradiction was found, and the last order that was tried contains ${scheduled.taken} of ${index.operations.length} operations`;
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

/** Every order is verified by replaying it. */
function verified(index: HistoryIndex, history: readonly Operation[], order: Int32Array): Outcome {
  const whole = withAbsences(index, order);
  if (whole === undefined) {
    return unknown('absence', 'a refused cas that does not say what it met fits nowhere in the order that was found');
  }
  if (explains(whole, history, index.initial)) return holds;
  return unknown('error', 'the order that was found does not explain the history; please report this');
}
