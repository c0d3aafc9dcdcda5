/** Merges node logs with the faults and the failure of a run, for the page and for `harness logs`. */
import type { Incident, LogLine } from '../src/report/incident.ts';
import type { FaultReport } from '../src/report/run-report.ts';
import { describeCrash, faultName, formatOperation } from './wording.ts';

export type LogEntry =
  | (LogLine & { readonly kind: 'line' })
  | { readonly kind: 'fault'; readonly at: number; readonly text: string; readonly fault: FaultReport }
  | { readonly kind: 'failure'; readonly at: number; readonly text: string };

/** Returns the entries in time order. Faults are followed up to the time `until`. The texts are not escaped. */
export function mergeLog(
  lines: readonly LogLine[],
  faults: readonly FaultReport[],
  incidents: readonly Incident[],
  until: number,
): readonly LogEntry[] {
  return [
    ...lines.map((line): LogEntry => ({ ...line, kind: 'line' })),
    ...faults.flatMap(faultEntries).filter(({ at }) => at <= until),
    ...incidents.map((one): LogEntry => ({ kind: 'failure', at: one.window.to, text: labelFailure(one) })),
  ].toSorted((one, other) => one.at - other.at);
}

function faultEntries(fault: FaultReport): readonly LogEntry[] {
  const entry = (at: number, verb: string): LogEntry => ({
    kind: 'fault',
    at,
    text: `${faultName(fault)} ${verb}`,
    fault,
  });
  // A node cannot log that it has lost data, so the fault's line says that.
  const start = fault.effects?.some(({ kind }) => kind === 'lost-data') ? `starts (${fault.proof.text})` : 'starts';
  return [entry(fault.begunAt, start), ...(fault.endedAt === null ? [] : [entry(fault.endedAt, 'ends')])];
}

function labelFailure({ evidence, nodes, anomaly }: Incident): string {
  if (evidence.kind === 'crash')
    return nodes[0] === undefined ? (anomaly ?? 'crash') : `${nodes[0]} ${describeCrash(evidence)}`;
  if (evidence.kind === 'progress') return 'still no progress';
  if (evidence.kind === 'replicas') return `${nodes.join(', ')} diverged from the other replicas`;
  const operation = evidence.operations.find(({ id }) => id === evidence.impossible);
  return operation === undefined
    ? 'impossible'
    : `process ${operation.process}: ${formatOperation(operation, 120)}, which is impossible`;
}
