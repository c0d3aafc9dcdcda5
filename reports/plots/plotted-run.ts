/** What the plots of a run show. All times are in seconds since the run began. */
import { printable } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import type { Incident } from '../../src/report/incident.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { incidentsOf } from '../incidents.ts';
import type { RunOperations } from '../operations/run-operations.ts';
import { clip, shownKey } from '../wording.ts';

export interface TimeSpan {
  readonly from: number;
  readonly to: number;
}

export interface PlottedRun extends RunOperations, Outline {}

/** What the page needs besides the operations that it carries for its list. */
export interface Outline {
  /** Just after the last operation or fault ended. */
  readonly end: number;
  /** By their beginning. */
  readonly incidents: readonly IncidentSpan[];
  /** Whether the system promised that no read is stale. */
  readonly promisesFreshReads: boolean;
  /** The number of operations, of which only some may be at hand. */
  readonly total: number;
  /** Of all operations, for where only some of them are at hand; null where all are. */
  readonly summary: Summary | null;
}

/** Where parts of the time begin, and last where the last one ends. */
export type Edges = readonly number[];

/** What happened in each part of the time. */
export interface Summary {
  readonly edges: Edges;
  /** By function, outcome and part: the number of operations that ended. */
  readonly ended: readonly (readonly (readonly number[])[])[];
  /** By function and part: the share of the operations that was served; null if there was none. */
  readonly served: readonly (readonly (number | null)[])[];
  /** By quantile and part: the seconds that successful operations took that began in it; null if there are none. */
  readonly latencies: readonly (readonly (number | null)[])[];
}

/** From the last correct state to the first wrong one. */
export interface IncidentSpan extends TimeSpan {
  /** `key 17`, `n2 crashed`. */
  readonly name: string;
}

export const plottedRun = (run: RunReport, all: RunOperations): PlottedRun => ({ ...all, ...outlineOf(run, all) });

export function outlineOf(run: RunReport, { operations, faults }: RunOperations): Outline {
  let end = 0;
  for (const [index, invoked] of operations.invoked.entries()) {
    const latency = operations.latency[index] as number;
    end = Math.max(end, latency === Infinity ? invoked : invoked + latency);
  }
  for (const { from, to } of faults) end = Math.max(end, to ?? from);
  const incidents = incidentsOf(run).map((incident) => ({
    from: incident.window.from / 1e9,
    to: incident.window.to / 1e9,
    name: nameOf(incident),
  }));
  return {
    // A little later, so that the last operation lies within the plots.
    end: Math.floor(end * 1e3 + 1) / 1e3,
    incidents: incidents.toSorted((one, other) => one.from - other.from),
    promisesFreshReads: run.models.some(({ model, claimed }) => model === 'linearizable' && claimed),
    total: operations.length,
    summary: null,
  };
}

function nameOf({ evidence, keys, keyCount, nodes }: Incident): string {
  const [key = null] = keys;
  const where = keyCount === 1 ? `key ${shownKey(key, 20)}` : pluralize(keyCount, 'key');
  const who = clip(printable(nodes.slice(0, 3).join(', ')), 30);
  if (evidence.kind === 'crash') return `${who} failed`;
  if (evidence.kind === 'progress') return 'no progress';
  if (evidence.kind === 'replicas') return `${where} differs`;
  return keyCount === 0 ? 'impossible' : where;
}
