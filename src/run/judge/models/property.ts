/**
 * Runs the checks that a workload provides itself: its own invariant, such as `data-integrity` in the workload
 * `commands`, and the check that its final reads have converged.
 */
import type { Operation } from 'knossos-ts';
import {
  type Property,
  type PropertyResult,
  type RunContext,
  type Workload,
  excuseOverdue,
} from '../../../generators/workload.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { type ModelResult, noKeys, undecided } from './model-result.ts';

/**
 * Checks the workload's own invariant, if it has one. `finalFrom` is the history index at which the final reads
 * started, or null if they did not start or finish. `fellBehind` means that the machine was too slow for the run, so a
 * late update is not the system's fault.
 */
export function checkProperty(
  { property }: { readonly property?: Property | undefined },
  operations: readonly Operation[],
  finalFrom: number | null,
  fellBehind: boolean,
  run?: RunContext,
): { readonly property?: ModelResult } & Pick<
  RunReport,
  'workloadFigures' | 'commandSteps' | 'commandTally' | 'commandEvidence'
> {
  if (property === undefined) return {};
  const checked = property.check(operations, finalFrom, run);
  const isExcused = fellBehind && checked.valid === false && checked.violation.isOverdue === true;
  const result = isExcused ? excuseOverdue(checked, 'the run fell far behind the real clock') : checked;
  const { figures, steps, tally, evidence } = result;
  return {
    property: toModelResult(result),
    ...(figures && { workloadFigures: figures }),
    ...(steps && { commandSteps: steps }),
    ...(tally && { commandTally: tally }),
    ...(evidence && { commandEvidence: evidence }),
  };
}

function toModelResult(result: PropertyResult): ModelResult {
  const verdict = { valid: result.valid, summary: result.summary, keys: noKeys, counterexamples: [] };
  if (result.valid !== false) return verdict;
  const { offending, others, isOverdue: _, isProvisional: _provisional, ...description } = result.violation;
  const operations = [...new Set([offending, ...others])].toSorted((one, other) => one.called - other.called);
  return {
    ...verdict,
    refutation: { ...description, operations, impossible: offending.id, cycle: [], verified: false },
  };
}

/**
 * Checks convergence from the final reads, for workloads that do not read the nodes' values directly. `excuse` is the
 * reason why those reads may still be stale.
 */
export function checkSettlement(
  workload: Workload,
  operations: readonly Operation[],
  isComplete: boolean,
  finalFrom: number,
  excuse?: string,
): { readonly eventual?: ModelResult } {
  if (workload.settlement === undefined) return {};
  if (!isComplete) return { eventual: undecided('the run ended before the final reads finished') };
  const { valid, summary } = workload.settlement(operations, finalFrom);
  if (valid !== false) return { eventual: { valid, summary, keys: noKeys, counterexamples: [] } };
  // Check again without treating any read as final. A violation that remains, such as a read of a value that was never
  // written, counts even if the run did not wait long enough for the replicas.
  if (excuse !== undefined && workload.settlement(operations, Infinity).valid !== false)
    return { eventual: undecided(`${summary}, but ${excuse}`) };
  const refutation = { sentence: `${summary}.`, operations: [], cycle: [], verified: false };
  return { eventual: { valid, summary, keys: noKeys, counterexamples: [], refutation } };
}
