/** The data behind the plots of a run. All times are in seconds since the start of the run. */
import { printable } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import type { Incident } from '../../src/report/incident.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import type { RunOperations } from '../operations/run-operations.ts';
import { clip, describeCrash, formatKey } from '../wording.ts';

export interface TimeSpan {
  readonly from: number;
  readonly to: number;
}

export interface PlottedRun extends RunOperations, Outline {}

/** The data that the plots need in addition to the operations embedded in the page. */
export interface Outline extends Pick<RunOperations, 'finalReadsAt'> {
  /** A time just after the end of the last operation or fault. */
  readonly end: number;
  /** The incidents, sorted by start time. */
  readonly incidents: readonly IncidentSpan[];
  /** The number of operations in the run. The page may include fewer. */
  readonly total: number;
  /** The statistics of all operations if the page includes only some; otherwise null. */
  readonly summary: Summary | null;
}

/** The boundaries of the time buckets: the start of each bucket, followed by the end of the last. */
export type Edges = readonly number[];

/** Statistics per time bucket. */
export interface Summary {
  readonly edges: Edges;
  /** The number of completed operations, indexed by operation type, outcome and bucket. */
  readonly completed: readonly (readonly (readonly number[])[])[];
  /** The availability from 0 to 1, indexed by operation type and bucket. Null if there were no operations. */
  readonly availability: readonly (readonly (number | null)[])[];
  /**
   * The latency in seconds of successful operations, indexed by quantile and by bucket of invocation. Null if there
   * were none.
   */
  readonly latencies: readonly (readonly (number | null)[])[];
}

/** The interval from the last correct state to the first incorrect one. A crash or a failed assertion is an instant. */
export interface IncidentSpan extends TimeSpan {
  /** A short label, such as `key 17` or `n2 crashed`. */
  readonly name: string;
}

export const plottedRun = (run: RunReport, all: RunOperations): PlottedRun => ({ ...all, ...buildOutline(run, all) });

/** Returns a time just after the end of the last operation or fault. */
export function findEnd({ operations, faults }: RunOperations): number {
  let end = 0;
  for (const [index, invoked] of operations.invoked.entries()) {
    const latency = operations.latency[index] as number;
    end = Math.max(end, latency === Infinity ? invoked : invoked + latency);
  }
  for (const { from, to } of faults) end = Math.max(end, to ?? from);
  // Round up, so that the last operation is inside the plots.
  return Math.floor(end * 1e3 + 1) / 1e3;
}

export const buildOutline = (run: RunReport, all: RunOperations): Outline => ({
  end: findEnd(all),
  incidents: run.incidents.map(incidentSpan).toSorted((one, other) => one.from - other.from),
  total: all.operations.length,
  summary: null,
});

export const incidentSpan = (incident: Incident): IncidentSpan => ({
  from: incident.window[incident.evidence.kind === 'crash' ? 'to' : 'from'] / 1e9,
  to: incident.window.to / 1e9,
  name: incidentLabel(incident),
});

function incidentLabel({ evidence, keys, keyCount, nodes }: Incident): string {
  const [key = null] = keys;
  const where = keyCount === 1 ? `key ${formatKey(key, 20)}` : pluralize(keyCount, 'key');
  const who = clip(printable(nodes.slice(0, 3).join(', ')), 30);
  if (evidence.kind === 'crash') return `${who} ${describeCrash(evidence)}`;
  if (evidence.kind === 'progress') return 'no progress';
  if (evidence.kind === 'replicas') return `${where} diverged`;
  return keyCount === 0 ? 'impossible' : where;
}
