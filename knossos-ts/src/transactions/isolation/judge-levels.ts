/**
 * Decides which isolation levels a version graph satisfies. For a correct history, one topological pass confirms all
 * levels. Otherwise each level is tested separately, and the tests visit only the transactions that may lie on a cycle.
 */
import { findShortestCycle, type Step, findSuspects, isAcyclic, type Rules, type Selection } from '../graph/cycles.ts';
import { dataDependencies, Dependency } from '../graph/dependency-graph.ts';
import type { FindingName } from './findings.ts';
import type { KnownHistory } from './known-history.ts';
import { isolationLevels, levelAt, rankOf, type IsolationLevel, type LevelVerdict } from '../levels.ts';
import type { VersionGraph } from './version-graph.ts';

export interface LevelCycle {
  /** The weakest level that the cycle rules out. */
  readonly level: IsolationLevel;
  readonly steps: readonly Step[];
  /** The conflicting writers, if the cycle comes from `findWriteConflictCycle`. */
  readonly conflictingWriters?: readonly [number, number];
}

export interface JudgedLevels {
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  /** A cycle for each of the weakest violated levels. */
  readonly cycles: readonly LevelCycle[];
}

/** For each base level, weakest first, the kinds of dependency that must not form a cycle. */
const bases: readonly Rules[] = [
  { kinds: Dependency.ww, isSnapshot: false },
  { kinds: Dependency.ww | Dependency.wr, isSnapshot: false },
  { kinds: dataDependencies, isSnapshot: true },
  { kinds: dataDependencies, isSnapshot: false },
];

/**
 * Returns the additional dependencies that each form of a level must respect, as `Dependency` masks. The forms are
 * plain, strong-session and strong (see ../levels.ts).
 */
export const formDependencies = ({ strong }: KnownHistory): readonly number[] => [0, Dependency.process, strong];

/** The weakest level that each direct anomaly rules out, as an index into the base levels. */
export const weakestRuledOut: { readonly [name in FindingName]: number } = {
  garbage: 0,
  duplicate: 0,
  reordered: 0,
  G1a: 1,
  G1b: 1,
  'future-read': 1,
  'incompatible-order': 1,
  internal: 2,
  'lost-update': 2,
};

export const strictestRules = ({ strong }: KnownHistory): Rules => ({
  kinds: dataDependencies | strong,
  isSnapshot: false,
});

/**
 * Decides which levels hold. `floor` is the index of the weakest base level that direct anomalies have already ruled
 * out. `isLate` is polled between passes, and returns true once the time limit has been reached.
 */
export function judgeLevels(
  graph: VersionGraph,
  known: KnownHistory,
  floor: number,
  isLate: () => boolean,
): JudgedLevels {
  if (isAcyclic(graph, strictestRules(known))) return { levels: levelsBy(({ base }) => base < floor), cycles: [] };
  const verdicts: LevelVerdict[][] = [];
  const cycles: LevelCycle[] = [];
  // The suspects (transactions that may lie on a cycle) of all levels. They come from the first search, which visits
  // all transactions and follows every kind of edge. Later searches visit only these suspects.
  let widest: readonly number[] | undefined;
  const suspectsIn = (order: number): Selection =>
    findSuspects(
      graph,
      dataDependencies | order,
      (widest ??= findSuspects(graph, dataDependencies | Dependency.process | Dependency.realtime).vertices),
    );
  for (const [form, order] of formDependencies(known).entries()) {
    const weaker = verdicts.at(-1);
    const among = isLate() ? undefined : suspectsIn(order);
    const own: LevelVerdict[] = [];
    verdicts.push(own);
    for (let base = bases.length - 1; base >= 0; base--) {
      const { kinds, isSnapshot } = bases[base]!;
      const isKnown = weaker?.[base] === false || own[base + 1] === true;
      own[base] = isKnown
        ? weaker?.[base] !== false
        : among === undefined || isLate()
          ? 'unknown'
          : judge(graph, { kinds: kinds | order, isSnapshot }, among, isLate);
    }
    for (const [base, { kinds, isSnapshot }] of bases.entries()) {
      const isWeakest = own[base] === false && weaker?.[base] !== false && own[base - 1] !== false;
      if (!isWeakest || among === undefined || isLate()) continue;
      const rules = { kinds: kinds | order, isSnapshot };
      const steps = findShortestCycle(graph, rules, among, { isLate });
      const found = steps === undefined ? findWriteConflictCycle(graph, rules, among, isLate) : { steps };
      if (found !== undefined) cycles.push({ level: levelAt({ form, base }), ...found });
      // A history can violate snapshot isolation although no single cycle proves it: the version order of each key may
      // be possible on its own, but not together with the others. In that case, report a cycle that violates
      // serializability instead.
      const skew =
        found === undefined && isSnapshot
          ? findShortestCycle(graph, { ...rules, isSnapshot: false }, among, { isLate })
          : undefined;
      if (skew !== undefined) cycles.push({ level: levelAt({ form, base: base + 1 }), steps: skew });
    }
  }
  return { levels: levelsBy(({ form, base }) => base < floor && verdicts[form]![base]!), cycles };
}

function judge(graph: VersionGraph, rules: Rules, among: Selection, isLate: () => boolean): LevelVerdict {
  if (among.vertices.length === 0) return true;
  if (!isAcyclic(graph, rules, among)) return false;
  return rules.isSnapshot ? canOrderUnreadWrites(graph, rules, among, isLate) : true;
}

function levelsBy(
  verdictOf: (rank: { readonly form: number; readonly base: number }) => LevelVerdict,
): ReadonlyMap<IsolationLevel, LevelVerdict> {
  return new Map(isolationLevels.map((level) => [level, verdictOf(rankOf.get(level)!)]));
}

export interface WriteConflictCycle {
  readonly steps: readonly Step[];
  /** The two transactions that wrote the same key. */
  readonly conflictingWriters: readonly [number, number];
}

/** The maximum number of writer pairs to try. */
const maxPairs = 100;

/** The search budget for each of the two possible orders of a writer pair, in edges visited. */
const maxEdgesPerOrder = 300_000;

/**
 * Finds a cycle that rules out snapshot isolation because of a write conflict. Under snapshot isolation, two writers of
 * the same key cannot overlap, so one must precede the other even if their writes were never read. The function assumes
 * each of the two orders in turn. If both lead to a cycle, it removes the assumed edge from each cycle and joins the
 * two remaining paths into one cycle of known dependencies.
 */
function findWriteConflictCycle(
  graph: VersionGraph,
  rules: Rules,
  among: Selection,
  isLate: () => boolean,
): WriteConflictCycle | undefined {
  const pairs = graph.versions.groups.flatMap((group) => {
    // Later members of a large group cannot be in one of the first `maxPairs` pairs.
    const members = group.filter((member) => among.isInside[member] === 1).slice(0, maxPairs + 1);
    return members.flatMap((one, index) => members.slice(index + 1).map((other) => [one, other] as const));
  });
  for (const conflictingWriters of pairs.slice(0, maxPairs)) {
    if (isLate()) break;
    const [one, other] = conflictingWriters;
    const there = pathBetween(graph, rules, among, [one, other], isLate);
    const back = there === undefined ? undefined : pathBetween(graph, rules, among, [other, one], isLate);
    if (there !== undefined && back !== undefined) return { steps: [...there, ...back], conflictingWriters };
  }
  return undefined;
}

/**
 * Returns the shortest path from `from` to `to` that would form a cycle with a ww edge from `to` to `from`. That edge
 * stands for the assumption that `to` wrote the key first.
 */
function pathBetween(
  graph: VersionGraph,
  rules: Rules,
  among: Selection,
  [from, to]: readonly [number, number],
  isLate: () => boolean,
): readonly Step[] | undefined {
  graph.extra = new Map([[to, [from]]]);
  try {
    const cycle = findShortestCycle(graph, rules, among, { edges: maxEdgesPerOrder, isLate });
    const assumed = cycle?.findIndex(
      (step) => step.from === to && step.to === from && step.kind === Dependency.ww && step.version < 0,
    );
    if (cycle === undefined || assumed === undefined || assumed < 0) return undefined;
    return [...cycle.slice(assumed + 1), ...cycle.slice(0, assumed)];
  } finally {
    graph.extra = undefined;
  }
}

const maxTries = 1_000;

/**
 * Whether the unobserved appends can be ordered without creating a cycle. No read reveals the order of these appends,
 * but snapshot isolation depends on that order. The function therefore tries every order of the appending transactions
 * that may lie on a cycle, up to `maxTries` orders.
 */
function canOrderUnreadWrites(
  graph: VersionGraph,
  rules: Rules,
  within: Selection,
  isLate: () => boolean,
): LevelVerdict {
  const groups = graph.versions.groups
    .map((members) => members.filter((member) => within.isInside[member] === 1))
    .filter((members) => members.length > 1);
  if (groups.length === 0) return true;
  let tries = 0;
  try {
    for (const orders of choices(groups)) {
      if (++tries > maxTries || isLate()) return 'unknown';
      graph.extra = toEdges(orders);
      if (isAcyclic(graph, rules, within)) return true;
    }
    return false;
  } finally {
    graph.extra = undefined;
  }
}

/** Yields every combination of the groups' orders. Each takes linear time, however many or large the groups are. */
function* choices(groups: readonly (readonly number[])[]): Generator<readonly (readonly number[])[]> {
  const ranks = groups.map((members) => [...members.keys()]);
  do yield ranks.map((order, group) => order.map((rank) => groups[group]![rank]!));
  while (ranks.findLast(advance) !== undefined);
}

/** Steps to the next permutation in lexicographic order. After the last one, returns to the first and returns false. */
function advance(order: number[]): boolean {
  const pivot = order.findLastIndex((one, index) => one < (order[index + 1] ?? -1));
  const larger = order.findLastIndex((one) => one > (order[pivot] ?? Infinity));
  if (pivot >= 0) [order[pivot], order[larger]] = [order[larger]!, order[pivot]!];
  for (const one of order.splice(pivot + 1).toReversed()) order.push(one);
  return pivot >= 0;
}

function toEdges(orders: readonly (readonly number[])[]): ReadonlyMap<number, readonly number[]> {
  const edges = new Map<number, number[]>();
  for (const order of orders)
    for (const [index, one] of order.slice(0, -1).entries())
      edges.set(one, [...(edges.get(one) ?? []), order[index + 1]!]);
  return edges;
}
