/**
 * Builds the report of each fault: which nodes it hit, whether it was confirmed, and how client operations fared during
 * and after it.
 */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import type { Link } from '../../environments/faults.ts';
import type { FaultReport, ServedOperations } from '../../report/run-report.ts';
import { affectsCall, type LoggedFault } from './fault-log.ts';
import { hasWritten } from './writes.ts';

/** `served` has the counts of each of the `faults`. */
export function faultReports(
  faults: readonly LoggedFault[],
  served: readonly ServedOperations[],
  operations: readonly Operation[],
  all: readonly string[],
): readonly FaultReport[] {
  if (faults.length === 0) return [];
  const writes = operations.filter(hasWritten).toSorted((one, other) => one.returned - other.returned);
  return faults.map((logged, index) => {
    const { id, nemesis, variant, targets, nodes, fault } = logged.begin;
    const { begunAt, endedAt, active, proof, healed, effects } = logged;
    return {
      id,
      nemesis,
      variant,
      kind: fault.kind,
      targets,
      nodes,
      ...(fault.kind === 'partition' ? { sides: partitionSides(fault.cut, all) } : {}),
      begunAt,
      endedAt,
      confirmed: proof.held ? { from: active.from, to: active.to === Infinity ? null : active.to } : null,
      proof,
      healed,
      ...(effects.length > 0 && { effects }),
      ...(affectsCall(logged) && { affectsCall: true }),
      served: served[index] as ServedOperations,
      recovery: measureRecovery(logged, writes),
    };
  });
}

/** `writes` must be sorted by completion. The first write after the healing may have been invoked before it. */
function measureRecovery({ healConfirmed, endedAt }: LoggedFault, writes: readonly Operation[]): number | null {
  const next = writes[findFirstIndex(writes.length, (index) => (writes[index] as Operation).returned > healConfirmed)];
  return endedAt === null || next === undefined ? null : next.completedAt - endedAt;
}

/**
 * Returns the groups of nodes that are connected, directly or indirectly, by links that work in both directions. The
 * result follows the order of `nodes`.
 */
export function partitionSides(cut: readonly Link[], nodes: readonly string[]): readonly (readonly string[])[] {
  const isCut = (one: string, other: string): boolean =>
    cut.some(([from, to]) => (from === one && to === other) || (from === other && to === one));
  const sides: string[][] = [];
  const left = new Set(nodes);
  for (const first of nodes) {
    if (!left.delete(first)) continue;
    const side = [first];
    for (const node of side) {
      for (const other of left) {
        if (isCut(node, other)) continue;
        left.delete(other);
        side.push(other);
      }
    }
    sides.push(nodes.filter((node) => side.includes(node)));
  }
  return sides;
}
