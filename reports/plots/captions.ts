/** The captions that summarize each plot. */
import { formatDuration, formatElapsed } from '../../src/core/time-format.ts';
import { quantile } from '../../src/core/quantile.ts';
import { formatPercent, pluralize } from '../../src/core/format.ts';
import { addServed } from '../../src/report/figures.ts';
import type { FaultReport, RunReport } from '../../src/report/run-report.ts';
import { type OperationColumns, outcomes } from '../operations/columns.ts';
import { lowerBound } from '../operations/lower-bound.ts';
import type { FaultSpan } from '../operations/run-operations.ts';
import { plottedFunctions } from './appearance.ts';
import type { PlottedRun } from './plotted-run.ts';

const ok = outcomes.indexOf('ok');
const info = outcomes.indexOf('info');

/**
 * Returns a caption such as `Median latency: 2.10 ms for reads, 3.40 ms for writes. 58 operations were indeterminate.`
 */
export function latencyCaption({ operations }: PlottedRun): string {
  const byFunction = plottedFunctions(operations.f).flatMap(({ name, index }) => {
    const median = quantile(
      successes(operations, (at) => operations.f.index[at] === index),
      0.5,
    );
    return median === null ? [] : [[plural(name), formatDuration(median * 1e9)] as const];
  });
  if (byFunction.length === 0) return 'No operation succeeded.';
  const medians = byFunction.slice(0, 4).map(([name, time]) => `${time} for ${name}`);
  let unknown = 0;
  for (const type of operations.type) if (type === info) unknown++;
  const end = unknown === 0 ? '' : ` ${pluralize(unknown, 'operation was', 'operations were')} indeterminate.`;
  return `Median latency: ${medians.join(', ')}.${end}`;
}

/**
 * Returns a caption such as `p99 latency: 5.00 ms without faults, 3.30 s during faults.` Operations are classified by
 * their invocation time. An operation that was invoked while a fault was being injected or healed counts for neither
 * figure.
 */
export function quantilesCaption({ operations, faults }: PlottedRun, run: Pick<RunReport, 'faults'>): string {
  const confirmed = run.faults.flatMap(({ confirmed: span }) =>
    span === null ? [] : { from: span.from / 1e9, to: span.to === null ? null : span.to / 1e9 },
  );
  const p99 = (spans: readonly Period[], isInside: boolean): string | null => {
    const inside = findInside(operations.invoked, spans);
    const part = successes(operations, (at) => inside[at] === Number(isInside));
    const time = quantile(part, 0.99);
    return time === null ? null : formatDuration(time * 1e9);
  };
  const healthy = p99([...faults, ...confirmed], false);
  const faulty = p99(confirmed, true);
  if (healthy !== null && faulty !== null) return `p99 latency: ${healthy} without faults, ${faulty} during faults.`;
  const overall = p99([], false);
  return overall === null ? 'No operation succeeded.' : `p99 latency: ${overall}.`;
}

/**
 * Returns a caption such as `31.0% of writes succeeded during partitions. The longest outage of all operations
 * lasted 3.4 s, starting at 5.51 s.`
 */
export function rateCaption({ counts, faults, outages }: Pick<RunReport, 'counts' | 'faults' | 'outages'>): string {
  if (counts.ok === 0) return 'No operation succeeded.';
  const worst = worstKind(faults);
  const writesText = worst === null ? '' : `${formatPercent(worst.ok, worst.all)} of writes succeeded ${worst.when}. `;
  if (outages?.all === undefined) return writesText.trim();
  const { from, to } = outages.all;
  const length = formatElapsed(to - from);
  const [where, whose] = outages.byGroup === undefined ? ['', ''] : [' in some group', ' in all groups at once'];
  return to - from < minOutage
    ? `${writesText}Clients never waited more than ${length} for the next success${where}.`
    : `${writesText}The longest outage of all operations${whose} lasted ${length}, starting at ${formatElapsed(from)}.`;
}

/** A period without a successful operation is called an outage if it lasts at least this many nanoseconds. */
const minOutage = 2e8;

const plurals: { readonly [f: string]: string | undefined } = {
  read: 'reads',
  write: 'writes',
  command: 'commands',
  dump: 'dumps',
  preparation: 'the preparation',
};
const plural = (f: string): string => plurals[f] ?? `${f} operations`;

/** Returns the sorted latencies of the successful operations that `isWanted` selects. */
const successes = ({ type, latency }: OperationColumns, isWanted: (index: number) => boolean): Float64Array =>
  sortedValues(
    (index) => latency[index] as number,
    latency.length,
    (index) => type[index] === ok && isWanted(index),
  );

/** Returns the sorted values of the selected operations. It avoids `filter`, which would box every number. */
function sortedValues(
  numberOf: (index: number) => number,
  length: number,
  isWanted: (index: number) => boolean,
): Float64Array {
  const found = new Float64Array(length);
  let count = 0;
  for (let index = 0; index < length; index++) if (isWanted(index)) found[count++] = numberOf(index);
  const wanted = found.subarray(0, count);
  wanted.sort();
  return wanted;
}

type Period = Pick<FaultSpan, 'from' | 'to'>;

/**
 * Returns an array with 1 for each of `times` that lies in one of the periods, and 0 otherwise. `times` must be sorted.
 */
function findInside(times: Float64Array, periods: readonly Period[]): Uint8Array {
  const found = new Uint8Array(times.length);
  for (const { from, to } of periods) found.fill(1, lowerBound(times, from), lowerBound(times, to ?? Infinity));
  return found;
}

const faultPhrases: { readonly [kind: string]: string | undefined } = {
  partition: 'during partitions',
  kill: 'while nodes were killed',
  pause: 'while nodes were paused',
  clock: 'during clock faults',
  packets: 'during packet faults',
  disk: 'during disk faults',
  corrupt: 'while data was corrupted',
  admin: 'during admin calls',
  membership: 'during membership changes',
};

/** The minimum number of writes for a meaningful success rate. */
const minWrites = 20;

interface Worst {
  readonly when: string;
  readonly ok: number;
  readonly all: number;
}

/** Returns the kind of fault with the lowest success rate for writes, from the figures in the table of faults. */
function worstKind(faults: readonly FaultReport[]): Worst | null {
  const kinds = [...new Set(faults.map(({ kind }) => kind))].map((kind): Worst => {
    const writes = faults.filter((fault) => fault.kind === kind).map(({ served }) => served.writes);
    return { when: faultPhrases[kind] ?? `during ${kind} faults`, ...addServed(writes) };
  });
  const known = kinds.filter(({ all }) => all >= minWrites);
  return known.toSorted((one, other) => one.ok / one.all - other.ok / other.all)[0] ?? null;
}
