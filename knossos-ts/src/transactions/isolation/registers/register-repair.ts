/**
 * An exact search for a version order of a subset of the transactions. The search prunes the subset's polygraph and
 * then explores the remaining choices. It uses only constraints that every legal order must satisfy, so if the subset
 * has no legal order, the whole history has none either.
 */
import { ChainSearch, type Pair } from './polygraph/chain-search.ts';
import { Polygraph, type Chain, type Problem } from './polygraph/polygraph.ts';
import { Pruning } from './polygraph/pruning.ts';
import type { RegisterGraph } from './register-graph.ts';
import type { RegisterSources } from './register-sources.ts';

export type Repair =
  /** `writes` holds the version order found for each key. */
  | { readonly kind: 'solved'; readonly writes: ReadonlyMap<number, readonly number[]> }
  | {
      readonly kind: 'impossible';
      /**
       * Returns the unsatisfiable core: a subset of the transactions that has no legal order once the writers that they
       * read from are added.
       */
      readonly core: () => readonly number[];
      readonly estimate: Estimate;
    }
  | { readonly kind: 'unknown'; readonly estimate: Estimate };

/** The estimated commit time of each transaction, on an arbitrary scale. Undefined if there is no estimate. */
export type Estimate = ((transaction: number) => number) | undefined;

export interface Search {
  /** Whether to give up. `work` is roughly the number of edges followed so far. */
  readonly isExhausted: (work: number) => boolean;
  /** The estimated commit times, which give the search its initial order. Default: estimated from the dependencies. */
  readonly estimate?: Estimate;
  /** The position of each write in an existing version order. The search preserves that order where possible. */
  readonly position?: Int32Array;
}

/** The maximum number of vertices in a polygraph. At this size, the transitive closure takes 200 MB. */
const maxVertices = 40_000;

const tooLarge: Repair = { kind: 'unknown', estimate: undefined };

/** Searches for a version order of `transactions`, which must be in ascending order. */
export function repair(
  sources: RegisterSources,
  problem: Problem,
  transactions: readonly number[],
  search: Search,
): Repair {
  if (transactions.length > maxVertices) return tooLarge;
  const polygraph = new Polygraph(sources, problem, transactions);
  const { graph, keys } = polygraph;
  if (graph.vertices > maxVertices) return tooLarge;
  const isExhausted = (): boolean => search.isExhausted(graph.work);
  const pruning = new Pruning(polygraph);
  const pruned = pruning.run(isExhausted);
  const estimate = (): Estimate => toEstimate(polygraph, pruning.time);
  const transactionsAt = (vertices: Iterable<number>): readonly number[] => [
    ...new Set(Array.from(vertices, (vertex) => polygraph.transactionAt(vertex)!)),
  ];
  if (pruned === 'unknown') return { kind: pruned, estimate: estimate() };
  if (pruned === 'impossible')
    return { kind: pruned, core: () => transactionsAt(pruning.premises(pruning.cycle())), estimate: estimate() };
  graph.sortBy(search.estimate === undefined ? pruning.time! : estimateVertexTimes(polygraph, search.estimate));
  const chains = new ChainSearch(polygraph);
  const kind = chains.run(search.position === undefined ? [] : neighbors(polygraph, search.position), isExhausted);
  if (kind === 'unknown') return { kind, estimate: estimate() };
  if (kind === 'impossible') {
    const core = (): readonly number[] => {
      const { edges, pairs } = chains.core();
      const members = pairs.flat().flatMap(({ commits, readers }) => commits.concat(readers));
      return transactionsAt([...pruning.premises(edges), ...members]);
    };
    return { kind, core, estimate: estimate() };
  }
  const byPosition = (one: Chain, other: Chain): number => graph.position[one.start]! - graph.position[other.start]!;
  const ordered = keys.map(
    ({ key, initial, chains: all }) =>
      [key, [initial, ...all.toSorted(byPosition)].flatMap(({ writes }) => writes)] as const,
  );
  return { kind, writes: new Map(ordered) };
}

function toEstimate(polygraph: Polygraph, time: Float64Array | undefined): Estimate {
  if (time === undefined) return undefined;
  const times = new Map(Array.from(time, (one, vertex) => [polygraph.transactionAt(vertex), one]));
  return (transaction) => times.get(transaction)!;
}

/** Returns the estimated time of each vertex. Auxiliary time vertices are placed as late as their successors allow. */
const estimateVertexTimes = (polygraph: Polygraph, estimate: (transaction: number) => number): Float64Array =>
  new Float64Array(polygraph.graph.vertices).map((_, vertex) => {
    const transaction = polygraph.transactionAt(vertex);
    return transaction === undefined ? Number.MAX_SAFE_INTEGER : estimate(transaction);
  });

/** Returns the pairs of chains that are adjacent in a version order. */
const neighbors = ({ keys }: Polygraph, position: Int32Array): readonly Pair[] =>
  keys.flatMap(({ chains }) => {
    const sorted = chains.toSorted((one, other) => position[one.writes[0]!]! - position[other.writes[0]!]!);
    return sorted.slice(1).map((chain, index): Pair => [sorted[index]!, chain]);
  });

/**
 * Applies a repair to the version order. Returns the transactions whose writes changed order, either because they were
 * moved or because another write was moved past them. The caller needs this list because other repairs may move the
 * same writes.
 */
export function applyRepair(
  found: ReadonlyMap<number, readonly number[]>,
  graph: RegisterGraph,
  sources: RegisterSources,
): readonly number[] {
  const { owner } = sources.registers.columns;
  const moved = new Set<number>();
  for (const [key, sorted] of found) {
    const writes = graph.order[key]!;
    const positions = sorted.map((write) => graph.position[write]!).toSorted((one, other) => one - other);
    const lowest = positions[0]!;
    const old = writes.slice(lowest, positions.at(-1)! + 1);
    for (const [number, write] of sorted.entries()) {
      const from = graph.position[write]!;
      const to = positions[number]!;
      writes[to] = write;
      if (from === to) continue;
      const passed = old.slice(Math.min(from, to) - lowest, Math.max(from, to) + 1 - lowest);
      for (const one of passed) moved.add(owner.cells[one]!);
    }
    graph.moved(key, lowest, lowest + old.length);
  }
  return [...moved];
}
