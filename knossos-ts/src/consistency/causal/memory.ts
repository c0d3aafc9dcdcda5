/**
 * Causal memory (CM; Ahamad et al. 1995) of registers: every process has a legal view that respects the causal order.
 */
import { unwatched, type Watch } from '../../check/watch.ts';
import type { Edge } from '../evidence/edges.ts';
import { Explainer } from '../evidence/explainer.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import { buildGraph } from '../index/graph.ts';
import { initially, countSessions, type HistoryIndex } from '../index/history-index.ts';
import { holds, type Outcome } from '../verdict.ts';
import { isBefore, type Clocks } from './clocks.ts';
import { View, type CausalFindings, type BaseOrder } from './view.ts';

/**
 * Checks causal memory. The history must already be known to be causally consistent, so its causal order is acyclic.
 */
export function checkMemoryOfRegisters(
  index: HistoryIndex,
  clocks: Clocks,
  known: CausalFindings,
  watch: Watch = unwatched,
): Outcome {
  const base = causalBase(index, clocks);
  for (let session = 0; session < countSessions(index); session++) {
    watch();
    const view = new View(index, base, session, watch);
    if (!view.isLegal(known)) return { valid: false, cycle: findViewCycle(index, view) };
  }
  return holds;
}

/** Extracts the cycle from an illegal view. If `observer` is given, the reads of all other sessions are ignored. */
export function findViewCycle(index: HistoryIndex, view: View, observer?: number): Edge[] {
  const successors = buildGraph(index, view.edges, observer);
  const explainer = new Explainer(index, successors, view.edges, true);
  const { initialRead } = view;
  if (initialRead === undefined) return shortestCycle(index, successors, view.edges, explainer);
  const { read, write } = initialRead;
  return [explainer.fromInitial(write), explainer.beforeSource(write, initially, read, Infinity)];
}

const noColumns = new Int32Array(0);

function causalBase(index: HistoryIndex, clocks: Clocks): BaseOrder {
  const { chains, stride, at, chain, position, writesOf, chainsOf } = clocks;
  let longest = 0;
  for (let session = 0; session < countSessions(index); session++)
    longest = Math.max(longest, index.sessionStart[session + 1]! - index.sessionStart[session]!);
  // All sessions reuse one array, because the first access to newly allocated memory is slow.
  const scratch = new Int32Array(longest * chains);
  return {
    columns: () => chains,
    columnOf: (write) => chain[write] as number,
    position,
    writesOf: (key) => writesOf[key] ?? [],
    columnsOf: (key) => chainsOf[key] ?? noColumns,
    rows: (session) => {
      const first = index.sessionStart[session] as number;
      const end = index.sessionStart[session + 1] as number;
      const rows = scratch.subarray(0, (end - first) * chains);
      for (let vertex = first; vertex < end; vertex++) {
        rows.set(at.subarray(vertex * stride, vertex * stride + chains), (vertex - first) * chains);
      }
      return rows;
    },
    join: (rows, row, write) => joinRow(rows, row, at, write * stride, chains),
    before: (write, column) => at[write * stride + column] as number,
    hasForeignPredecessors: () => true,
    reaches: (write, other) => write === other || isBefore(clocks, write, other),
  };
}

function joinRow(rows: Int32Array, row: number, at: Uint16Array, from: number, chains: number): boolean {
  let changed = false;
  for (let chain = 0; chain < chains; chain++) {
    const value = at[from + chain] as number;
    if (value <= (rows[row + chain] as number)) continue;
    rows[row + chain] = value;
    changed = true;
  }
  return changed;
}
