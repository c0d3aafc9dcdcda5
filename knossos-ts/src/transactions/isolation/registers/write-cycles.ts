/**
 * Finds write cycles (G0) among register transactions. A register does not show the order of its writes, with one
 * exception: a transaction that reads a value and then writes the same key overwrites that value.
 */
import { findShortestCycle, findSuspects, type Step } from '../../graph/cycles.ts';
import { Dependency, type DependencyGraph } from '../../graph/dependency-graph.ts';
import type { RegisterSources } from './register-sources.ts';

/**
 * Returns the read, if any, in which transaction `second` saw a value that `first` wrote, before overwriting that value
 * itself.
 */
export function findOverwrittenRead(sources: RegisterSources, first: number, second: number): number | undefined {
  const { owner, key } = sources.registers.columns;
  let found: number | undefined;
  sources.eachRead(second, (read, source, part) => {
    if (source < 0 || owner.cells[source] !== first) return;
    if (sources.writesOf(second).some((write) => write > part && key.cells[write] === read)) found ??= part;
  });
  return found;
}

/**
 * Returns a shortest cycle whose edges are known write dependencies, or have one of the `Dependency` kinds in the mask
 * `orders`. The search gives up once `isLate` returns true.
 */
export function findWriteCycle(
  graph: DependencyGraph,
  sources: RegisterSources,
  orders: number,
  isLate: () => boolean,
): readonly Step[] | undefined {
  const to: number[] = [];
  const kind: number[] = [];
  const over: number[] = [];
  const { size, vertices, until, next } = graph;
  const overwrites: DependencyGraph = {
    size,
    vertices,
    until,
    next,
    to,
    kind,
    over,
    isVertex: (vertex) => graph.isVertex(vertex),
    // Every known write dependency is also a wr edge of `graph`. It is therefore enough to drop the wr edges whose
    // reader did not overwrite the value.
    edgesFrom(vertex, kinds) {
      let kept = 0;
      for (let edge = 0, edges = graph.edgesFrom(vertex, kinds); edge < edges; edge++) {
        const target = graph.to[edge]!;
        if (graph.kind[edge] === Dependency.wr && findOverwrittenRead(sources, vertex, target) === undefined) continue;
        to[kept] = target;
        kind[kept] = graph.kind[edge]!;
        over[kept] = graph.over[edge]!;
        kept++;
      }
      return kept;
    },
  };
  const rules = { kinds: Dependency.wr | orders, isSnapshot: false };
  return findShortestCycle(overwrites, rules, findSuspects(overwrites, rules.kinds), { isLate });
}
