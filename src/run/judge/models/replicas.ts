/**
 * Checks whether the replicas converged, and measures how stale the reads were. This file selects the input; knossos-ts
 * does the checking.
 */
import {
  type ConvergenceVerdict,
  type Operation,
  type Peek,
  type Value,
  deltaAtomicity,
  judgeConvergence,
  lastPeeks,
  linearizability,
  readPeekRounds,
  stalenessOf,
  effectsOf,
} from 'knossos-ts';
import { formatCount, pluralize } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import { inMilliseconds, nanoseconds } from '../../../core/time.ts';
import type {
  ConvergenceReport,
  CoverageItem,
  DeltaReport,
  ModelReport,
  StalenessReport,
} from '../../../report/run-report.ts';
import { type ModelResult, undecided } from './model-result.ts';
import { type MarkEvent, sinceLastResume } from '../../history/marks.ts';
import { GroupHistory } from '../../facts/group-history.ts';

interface Replicas {
  readonly report: ConvergenceReport;
  readonly found: ModelResult;
  /** The acknowledged writes that were lost. `report.lost` is their number. */
  readonly lost: readonly Operation[];
  /** The last value that each node reported for the divergent key. Empty if the replicas agree. */
  readonly divergent: readonly Peek[];
  /**
   * The number of keys that more than one node holds. Null if every node holds every key. This field is set only if the
   * replicas agree.
   */
  readonly comparedKeys?: number | null;
}

/**
 * Checks whether the replicas converged. Returns null if their final values were never read. Ignores the nodes that did
 * not respond the last time the replicas were read.
 *
 * - `isComplete`: the run was not cut short, so the replicas had time to converge.
 * - `onlyCompare`: compare the replicas only with each other, because they do not store the written values verbatim.
 * - `keepsKeys`: a key with an acknowledged write must still exist at the end.
 * - `excuse`: if set, the replicas are allowed to differ, and this text says why.
 */
export function checkConvergence(
  operations: readonly Operation[],
  marks: readonly MarkEvent[],
  nodes: readonly string[],
  {
    isComplete,
    onlyCompare,
    keepsKeys = false,
    excuse = isComplete ? undefined : 'the run ended before the replicas had time to converge',
  }: Readonly<{ isComplete: boolean; onlyCompare: boolean; keepsKeys?: boolean; excuse?: string | undefined }>,
): Replicas | null {
  const peekMarks = sinceLastResume(marks).flatMap(({ at, mark }) =>
    mark.mark === 'peek' ? [{ ...mark, time: at }] : [],
  );
  const healed = marks.findLast(({ mark }) => mark.mark === 'phase' && mark.phase === 'quiesce');
  if (peekMarks.length === 0 || healed === undefined) return null;
  const { peeks, abstains, lastRound: present } = readPeekRounds(peekMarks);
  const judged = judgeConvergence(operations, peeks, {
    since: healed.at,
    replicas: nodes,
    abstains,
    excuse: () => excuse,
    ...(onlyCompare ? { onlyCompare } : {}),
  });
  const { agreed, timeToConverge, lost } = judged;
  const isAbsent = (key: string): boolean => [...present.values()].every((values) => (values[key] ?? null) === null);
  const absent =
    keepsKeys && isComplete && judged.verdict.valid === true ? findKeptKeys(operations).filter(isAbsent) : [];
  const verdict = refuteAbsence(absent, peeks) ?? judged.verdict;
  const lostByGroup = new GroupHistory(marks).countByGroup(lost);
  const report: ConvergenceReport = {
    valid: verdict.valid,
    keys: new Set(peeks.map(({ key }) => key)).size,
    nodes: nodes.length,
    agreed: agreed.size,
    after: timeToConverge ?? null,
    lost: lost.length,
    ...(lostByGroup.length === 0 ? {} : { lostByGroup }),
  };
  if (verdict.valid === 'unknown') return { report, lost, found: undecided(verdict.detail), divergent: [] };
  const empty = { keys: { proven: 0, violated: 0, undecided: 0 }, counterexamples: [] };
  if (!verdict.valid) {
    const refutation = { sentence: verdict.sentence, operations: [], cycle: [], verified: false };
    const summary =
      absent.length > 0
        ? `${pluralize(absent.length, 'key')} with acknowledged writes ended absent`
        : `the ${report.nodes} nodes agree on ${formatCount(report.agreed)} of ${pluralize(report.keys, 'key')}`;
    return {
      report,
      lost,
      found: { valid: false, summary, ...empty, refutation },
      divergent: lastPeeks(peeks, verdict.peeks, abstains),
    };
  }
  const compared = countCompared([...present.values()], report.keys);
  const copies = compared === null ? '' : `; ${pluralize(compared, 'key')} had more than one copy to compare`;
  const found = { valid: true, summary: describeConvergence(report) + copies, ...empty };
  return { report, lost, found, divergent: [], comparedKeys: nodes.length === 1 ? 0 : compared };
}

/**
 * Requires that replicas were compared, if the cluster has several nodes and the verdict depends on their convergence.
 */
export function checkReplicaCoverage(
  replicas: Replicas | null,
  models: readonly ModelReport[],
  nodeCount: number,
): readonly CoverageItem[] {
  const isRequired = nodeCount > 1 && models.some(({ model, judged }) => model === 'eventual' && judged);
  const keys = replicas?.comparedKeys ?? null;
  if (!isRequired || keys === null) return [];
  const text =
    keys === 0
      ? 'No key ended with more than one copy to compare, so convergence was not tested.'
      : `${pluralize(keys, 'key')} ended with more than one copy to compare.`;
  return [{ name: 'replicas compared', met: keys > 0, text }];
}

/**
 * Returns the keys that must exist at the end of the run. These have an acknowledged write, and no operation may have
 * set them to null.
 */
export function findKeptKeys(operations: readonly Operation[], onlyRegisters = true): readonly string[] {
  const written = new Set<Value>();
  const cleared = new Set<Value>();
  for (const operation of operations) {
    const effects = effectsOf(operation);
    if (onlyRegisters && effects.target !== 'register') continue;
    for (const { key, value } of effects.writes)
      if (value === null) cleared.add(key);
      else if (operation.type === 'ok') written.add(key);
  }
  return [...written].filter((key): key is string => typeof key === 'string' && !cleared.has(key));
}

function refuteAbsence([key]: readonly string[], peeks: readonly Peek[]): ConvergenceVerdict | null {
  if (key === undefined) return null;
  const sentence = `A write to key ${key} was acknowledged, but the key ended absent from all its replicas.`;
  return { valid: false, sentence, peeks: peeks.filter((peek) => peek.key === key) };
}

function describeConvergence({ keys, nodes, after, lost }: ConvergenceReport): string {
  const time = `${formatCount(Math.ceil(inMilliseconds(nanoseconds(after ?? 0))))} ms`;
  const losses = lost === 0 ? '' : `; at least ${pluralize(lost, 'acknowledged write')} lost`;
  return `${pluralize(nodes, 'node')} converged on ${pluralize(keys, 'key')} within ${time} in the final phase${losses}`;
}

/** Counts the keys that more than one node holds. Returns null if every node holds every key. */
function countCompared(finals: readonly object[], keys: number): number | null {
  const held = finals.flatMap((values) => Object.keys(values));
  if (held.length === finals.length * keys) return null;
  return [...groupBy(held, (key) => key).values()].filter(({ length }) => length > 1).length;
}

/**
 * The budget for computing Delta-atomicity: how much earlier the reads would have to start for the history to be
 * linearizable. Finding that time takes many linearizability checks.
 */
export interface DeltaLimits {
  /** Whether the run is already known to be linearizable, in which case no check is needed. */
  readonly isLinearizable: boolean;
  readonly milliseconds: number;
  readonly bytes: number;
}

/** Measures the staleness of reads. Returns undefined if no read can be traced to the write it observed. */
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
