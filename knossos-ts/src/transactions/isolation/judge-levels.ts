/**
 * Decides which isolation levels a version graph satisfies. For a correct history, one topological pass confirms all
 * levels. Otherwise each level is tested separately, on only the transactions that may lie on a cycle.
 */
import { closestCycle, type Step } from './closest-cycle.ts';
import { contestedCycle } from './contested-cycle.ts';
import type { FindingName } from './findings.ts';
import type { KnownHistory } from './known-history.ts';
import { isolationLevels, levelAt, rankOf, type IsolationLevel, type LevelVerdict } from './levels.ts';
import { suspects } from './suspects.ts';
import { isAcyclic, type Rules, type Selection } from './topological-pass.ts';
import { hasUnreadOrder } from './unread-orders.ts';
import { data, Dependency } from './dependency-graph.ts';
import { type VersionGraph } from './version-graph.ts';

export interface LevelCycle {
  /** The weakest level that the cycle rules out. */
  readonly level: IsolationLevel;
  readonly steps: readonly Step[];
  /** The conflicting writers, if the cycle comes from `findWriteConflictCycle`. */
  readonly rivals?: readonly [number, number];
}

export interface JudgedLevels {
  readonly levels: ReadonlyMap<IsolationLevel, LevelVerdict>;
  /** A cycle for each of the weakest violated levels. */
  readonly cycles: readonly LevelCycle[];
}

/** The dependencies that must be acyclic for each base level, weakest first. */
const bases: readonly Rules[] = [
  { kinds: Dependency.ww, isSnapshot: false },
  { kinds: Dependency.ww | Dependency.wr, isSnapshot: false },
  { kinds: data, isSnapshot: true },
  { kinds: data, isSnapshot: false },
];

/** Returns the kinds of `Dependency` that each form of a level adds, weakest first. */
export const formsOf = ({ strong }: KnownHistory): readonly number[] => [0, Dependency.process, strong];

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

export const strictestOf = ({ strong }: KnownHistory): Rules => ({ kinds: data | strong, isSnapshot: false });

/** `floor` is the weakest base level that direct anomalies rule out. `isLate` is polled between passes. */
export function judgeLevels(
  graph: VersionGraph,
  known: KnownHistory,
  floor: number,
  isLate: () => boolean,
): JudgedLevels {
  if (isAcyclic(graph, strictestOf(known))) return { levels: levelsBy(({ base }) => base < floor), cycles: [] };
  const verdicts: LevelVerdict[][] = [];
  const cycles: LevelCycle[] = [];
  // Only this search visits all transactions. Its result includes the suspects of every form.
  let widest: readonly number[] | undefined;
  const suspectsIn = (order: number): Selection =>
    suspects(
      graph,
      data | order,
      (widest ??= suspects(graph, data | Dependency.process | Dependency.realtime).vertices),
    );
  for (const [form, order] of formsOf(known).entries()) {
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
          : judge(graph, { kinds: kinds | order, isSnapshot }, among);
    }
    for (const [base, { kinds, isSnapshot }] of bases.entries()) {
      const isWeakest = own[base] === false && weaker?.[base] !== false && own[base - 1] !== false;
      if (!isWeakest || among === undefined || isLate()) continue;
      const rules = { kinds: kinds | order, isSnapshot };
      const steps = closestCycle(graph, rules, among);
      const found = steps === undefined ? contestedCycle(graph, rules, among) : { steps };
      if (found !== undefined) cycles.push({ level: levelAt({ form, base }), ...found });
      // Ruling out snapshot isolation may take the version orders of several keys. Report the cycle that violates
      // serializability instead.
      const skew =
        found === undefined && isSnapshot ? closestCycle(graph, { ...rules, isSnapshot: false }, among) : undefined;
      if (skew !== undefined) cycles.push({ level: levelAt({ form, base: base + 1 }), steps: skew });
    }
  }
  return { levels: levelsBy(({ form, base }) => base < floor && verdicts[form]![base]!), cycles };
}

function judge(graph: VersionGraph, rules: Rules, among: Selection): LevelVerdict {
  if (among.vertices.length === 0) return true;
  if (!isAcyclic(graph, rules, among)) return false;
  return rules.isSnapshot ? hasUnreadOrder(graph, rules, among) : true;
}

function levelsBy(
  verdictOf: (rank: { readonly form: number; readonly base: number }) => LevelVerdict,
): ReadonlyMap<IsolationLevel, LevelVerdict> {
  return new Map(isolationLevels.map((level) => [level, verdictOf(rankOf.get(level)!)]));
}
