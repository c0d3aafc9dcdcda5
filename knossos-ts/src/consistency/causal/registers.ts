/**
 * Checks causal consistency (CC) and causal convergence (CCv) for registers, using the bad patterns of Bouajjani, Enea,
 * Guerraoui & Hamza 2017 ("On verifying causal consistency", section 5). Let CO be the transitive closure of session
 * order and reads-from.
 * - CC: CO is acyclic, no read returns the initial value after a write (WriteCOInitRead), and no read returns a value
 *   that was overwritten before it (WriteCORead).
 * - CCv: in addition, the union of CO and the conflict relation is acyclic. The conflict relation orders w2 before w1
 *   if w2 precedes a read of w1.
 *
 * With vector clocks this takes one binary search per read and chain, as in AWDIT (Møldrup & Pavlogiannis 2025). A
 * successful cas is a single vertex that reads the expected value and writes the new one. Its expected value constrains
 * only its own process.
 */
import { DerivedEdges, buildGraph, topologicalSort } from '../index/graph.ts';
import { initially, nothing, type HistoryIndex } from '../index/history-index.ts';
import type { Edge } from '../evidence/edges.ts';
import { shortestCycle } from '../evidence/shortest-cycle.ts';
import { Explainer } from '../evidence/explainer.ts';
import { holds, type Outcome } from '../verdict.ts';
import { unwatched, type Watch } from '../../check/watch.ts';
import { isBefore, countUpTo, type ChainWrites, type Clocks } from './clocks.ts';

/**
 * A stale read: `read` returned the value of `source`, although the write `newer` causally follows `source` and
 * precedes `read`.
 */
interface Stale {
  readonly read: number;
  readonly source: number;
  readonly newer: number;
}

/** The maximum number of stale reads to compare when choosing the shortest explanation. */
const maxCandidates = 8;

export interface CausalOutcomes {
  readonly causal: Outcome;
  readonly convergence: Outcome;
  /**
   * The conflict edges, kept for later checks. Each orders a write w2 before a write w1 because w2 precedes a read of
   * w1.
   */
  readonly conflicts: DerivedEdges;
  /**
   * The position of each vertex in a total order that all processes can agree on. Set only if causal convergence holds.
   */
  readonly rank?: Int32Array;
}

/** Checks causal consistency and causal convergence. The causal order must be acyclic. */
export function checkCausalRegisters(index: HistoryIndex, clocks: Clocks, watch: Watch = unwatched): CausalOutcomes {
  const { conflicts, stale } = scan(index, clocks, watch);
  if (stale.length > 0) {
    const outcome = { valid: false, cycle: staleCycle(index, stale) } as const;
    return { causal: outcome, convergence: outcome, conflicts };
  }
  return { causal: holds, conflicts, ...checkConvergence(index, conflicts) };
}

/**
 * For each chain, calls `visit` with the chain's last write to the read's key that precedes the read. The read itself
 * and its source (the write that it observed) are never visited. Writes that precede the source are usually skipped
 * too, but callers must not rely on that.
 */
export function visitPrecedingWrites(
  { source, key }: HistoryIndex,
  { writesOf, chainsOf, at, stride }: Clocks,
  read: number,
  visit: (write: number) => void,
): void {
  const own = source[read] as number;
  const of = key[read] as number;
  const chains = chainsOf[of] as Int32Array;
  for (let number = 0; number < chains.length; number++) {
    const chain = chains[number] as number;
    const limit = at[read * stride + chain] as number;
    // Skip the chain if the read has seen no more of it than the read's source had.
    if (limit === 0 || (own >= 0 && limit === at[own * stride + chain])) continue;
    const writes = writesOf[of]![number] as ChainWrites;
    let last = countUpTo(writes, limit) - 1;
    if (last >= 0 && writes.vertices[last] === read) last--;
    const write = last < 0 ? -1 : (writes.vertices[last] as number);
    if (write >= 0 && write !== own) visit(write);
  }
}

function scan(index: HistoryIndex, clocks: Clocks, watch: Watch): { conflicts: DerivedEdges; stale: Stale[] } {
  const { source } = index;
  const conflicts = new DerivedEdges();
  const stale: Stale[] = [];
  let read = 0;
  let own = 0;
  const visit = (write: number): void => {
    if (own === initially || isBefore(clocks, own, write)) {
      if (stale.length < maxCandidates) stale.push({ read, source: own, newer: write });
    } else if (!isBefore(clocks, write, own)) conflicts.add(write, own, read, 'seen-before-source');
  };
  for (read = 0; read < source.length; read++) {
    watch();
    own = source[read] as number;
    if (own !== nothing) visitPrecedingWrites(index, clocks, read, visit);
  }
  return { conflicts, stale };
}

function staleCycle(index: HistoryIndex, stale: readonly Stale[]): Edge[] {
  const explainer = new Explainer(index, buildGraph(index), undefined, false);
  let best: Edge[] | undefined;
  let bestLength = Infinity;
  for (const { read, source, newer } of stale) {
    const back = explainer.beforeSource(newer, source, read, 0);
    const there = source === initially ? [explainer.fromInitial(newer)] : (explainer.path(source, newer) ?? []);
    const length = there.length + back.because.length;
    if (length >= bestLength) continue;
    best = [...there, back];
    bestLength = length;
  }
  return best ?? [];
}

function checkConvergence(
  index: HistoryIndex,
  conflicts: DerivedEdges,
): { readonly convergence: Outcome; readonly rank?: Int32Array } {
  const successors = buildGraph(index, conflicts);
  const { order, acyclic } = topologicalSort(index.vertices, successors);
  if (acyclic) {
    const rank = new Int32Array(index.vertices);
    order.forEach((vertex, position) => (rank[vertex] = position));
    return { convergence: holds, rank };
  }
  const explainer = new Explainer(index, successors, conflicts, false);
  return { convergence: { valid: false, cycle: shortestCycle(index, successors, conflicts, explainer) } };
}

/** Returns the violation for a cyclic causal order, in which an operation reads from the future. */
export function circularCausality(index: HistoryIndex): Outcome {
  const successors = buildGraph(index);
  const explainer = new Explainer(index, successors, undefined, false);
  return { valid: false, cycle: shortestCycle(index, successors, undefined, explainer) };
}
