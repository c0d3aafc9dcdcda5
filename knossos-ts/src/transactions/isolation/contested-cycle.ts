import { closestCycle, type Step } from './closest-cycle.ts';
import type { Rules, Selection } from './topological-pass.ts';
import { Dependency } from './dependency-graph.ts';
import { type VersionGraph } from './version-graph.ts';

export interface ContestedCycle {
  readonly steps: readonly Step[];
  /** The two transactions that wrote the same key. */
  readonly rivals: readonly [number, number];
}

/** The maximum number of writer pairs to try. */
const mostPairs = 100;

/** The search budget for each order of a pair, in edges visited. */
const maxEdgesPerOrder = 300_000;

/**
 * Finds a cycle that rules out snapshot isolation because of a write conflict. Two writers of the same key cannot
 * overlap, so one precedes the other even if their writes were never read. If both orders lead to a cycle, the two
 * cycles without the assumed edges join into one cycle of known dependencies.
 */
export function contestedCycle(graph: VersionGraph, rules: Rules, among: Selection): ContestedCycle | undefined {
  const pairs = graph.versions.groups.flatMap((group) => {
    const members = group.filter((member) => among.isInside[member] === 1);
    return members.flatMap((one, place) => members.slice(place + 1).map((other) => [one, other] as const));
  });
  for (const rivals of pairs.slice(0, mostPairs)) {
    const [one, other] = rivals;
    const there = pathBetween(graph, rules, among, [one, other]);
    const back = there === undefined ? undefined : pathBetween(graph, rules, among, [other, one]);
    if (there !== undefined && back !== undefined) return { steps: [...there, ...back], rivals };
  }
  return undefined;
}

/** Returns the shortest path from `from` to `to` that would close a cycle if `to` wrote first. */
function pathBetween(
  graph: VersionGraph,
  rules: Rules,
  among: Selection,
  [from, to]: readonly [number, number],
): readonly Step[] | undefined {
  graph.extra = new Map([[to, [from]]]);
  try {
    const cycle = closestCycle(graph, rules, among, maxEdgesPerOrder);
    const assumed = cycle?.findIndex(
      (step) => step.from === to && step.to === from && step.kind === Dependency.ww && step.version < 0,
    );
    if (cycle === undefined || assumed === undefined || assumed < 0) return undefined;
    return [...cycle.slice(assumed + 1), ...cycle.slice(0, assumed)];
  } finally {
    graph.extra = undefined;
  }
}
