/**
 * Checks from a history whether the replicas agreed in the end, and how stale its reads were. knossos-ts does the checking;
 * this file selects its input.
 */
import {
  type ConvergenceVerdict,
  type Operation,
  type Peek,
  deltaAtomicity,
  judgeConvergence,
  linearizability,
  stalenessOf,
} from 'knossos-ts';
import { formatCount, pluralize } from '../../core/format.ts';
import { inMilliseconds, nanoseconds } from '../../core/time.ts';
import type { ConvergenceReport, DeltaReport, StalenessReport } from '../../report/run-report.ts';
import { type Found, undecided } from './model-finding.ts';
import type { MarkEvent, MarkOf } from '../results/marks.ts';

type PeekMark = { readonly at: number; readonly mark: MarkOf<'peek'> };

interface Replicas {
  readonly report: ConvergenceReport;
  readonly found: Found;
  /** The last answer of each node for the key that the verdict is about; empty unless replicas differ. */
  readonly apart: readonly Peek[];
}

/**
 * Null if no node was asked. A node that did not answer in the last round is left out. `isWhole`: the run was not cut
 * short, so the replicas had their time to agree. `onlyCompare`: nodes do not hold what operations write.
 */
export function replicasOf(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  nodes: readonly string[],
  { isWhole, onlyCompare }: { readonly isWhole: boolean; readonly onlyCompare: boolean },
): Replicas | null {
  const all = marks.flatMap(({ at, mark }): PeekMark[] => (mark.mark === 'peek' ? [{ at, mark }] : []));
  const last = Math.max(0, ...all.map(({ mark }) => mark.round));
  const present = new Set(all.filter(({ mark }) => mark.round === last).map(({ mark }) => mark.node));
  const peeks = all
    .filter(({ mark }) => present.has(mark.node))
    .flatMap(({ at, mark }) =>
      Object.entries(mark.values).map(([key, value]): Peek => ({ replica: mark.node, key, value, time: at })),
    );
  const healed = marks.findLast(({ mark }) => mark.mark === 'phase' && mark.phase === 'quiesce');
  if (all.length === 0 || healed === undefined) return null;
  const judged = judgeConvergence(operations, peeks, {
    since: healed.at,
    replicas: nodes,
    ...(onlyCompare ? { onlyCompare } : {}),
  });
  const { agreed, timeToConverge, lost } = judged;
  const verdict = isWhole ? judged.verdict : excused(judged.verdict);
  const report: ConvergenceReport = {
    valid: verdict.valid,
    keys: new Set(peeks.map(({ key }) => key)).size,
    nodes: nodes.length,
    agreed: agreed.size,
    after: timeToConverge ?? null,
    lost: lost.length,
  };
  if (verdict.valid === 'unknown') return { report, found: undecided(verdict.detail), apart: [] };
  const empty = { keys: { proven: 0, violated: 0, undecided: 0 }, counterexamples: [] };
  if (!verdict.valid) {
    const refutation = { sentence: verdict.sentence, operations: [], cycle: [], verified: false };
    const summary = `the ${report.nodes} nodes agree on ${formatCount(report.agreed)} of ${pluralize(report.keys, 'key')}`;
    return { report, found: { valid: false, summary, ...empty, refutation }, apart: lastPeeks(peeks, verdict.peeks) };
  }
  return { report, found: { valid: true, summary: summaryOf(report), ...empty }, apart: [] };
}

/** `about`: the peeks that the verdict names, all for the same key. */
const lastPeeks = (peeks: readonly Peek[], about: readonly Peek[]): readonly Peek[] => [
  ...new Map(peeks.filter(({ key }) => key === about[0]?.key).map((peek) => [peek.replica, peek])).values(),
];

/** In a run that was cut short, replicas that differ prove nothing. A value that nobody wrote is still wrong. */
const excused = (verdict: ConvergenceVerdict): ConvergenceVerdict =>
  verdict.valid === false && verdict.peeks.length > 1
    ? {
        valid: 'unknown',
        detail: 'the run ended before the replicas had time to converge',
      }
    : verdict;

function summaryOf({ keys, nodes, after, lost }: ConvergenceReport): string {
  const time = `${formatCount(Math.ceil(inMilliseconds(nanoseconds(after ?? 0))))} ms`;
  return `${pluralize(nodes, 'node')} converged on ${pluralize(keys, 'key')} within ${time} of healing; ${pluralize(lost, 'acknowledged write')} lost`;
}

/** The limits for Delta-atomicity, which checks linearizability many times. */
export interface DeltaLimits {
  /** Whether the run is known to be linearizable, so that nothing has to be checked. */
  readonly isLinearizable: boolean;
  readonly milliseconds: number;
  readonly bytes: number;
}

/** Undefined if there were no reads that name the write they saw. */
export function stalenessReport(operations: readonly Operation[], limits: DeltaLimits): StalenessReport | undefined {
  const { reads, undecided: unclear } = stalenessOf(operations);
  if (reads.count === 0) return undefined;
  const { k, t } = reads;
  return {
    reads: reads.count,
    stale: reads.stale,
    undecided: unclear,
    writes: k,
    age: t,
    delta: deltaReport(operations, limits),
  };
}

function deltaReport(
  operations: readonly Operation[],
  { isLinearizable, milliseconds, bytes }: DeltaLimits,
): DeltaReport {
  if (isLinearizable) return { kind: 'delta', nanoseconds: 0 };
  const end = performance.now() + milliseconds;
  const found = deltaAtomicity(operations, (moved, initial) => {
    const left = end - performance.now();
    return left <= 0 ? undefined : linearizability({ milliseconds: left, bytes })(moved, initial);
  });
  if (found.kind === 'unknown') return { kind: 'unknown', seconds: milliseconds / 1_000 };
  return found.kind === 'none' ? found : { kind: 'delta', nanoseconds: found.delta };
}
