/** What each plot shows, in one sentence. */
import { formatPercent, pluralize } from '../../src/core/format.ts';
import type { FaultReport } from '../../src/report/run-report.ts';
import { type OperationColumns, outcomes } from '../operations/columns.ts';
import type { FaultSpan } from '../operations/run-operations.ts';
import { duration, moment } from '../wording.ts';
import { functionsOf } from './look.ts';
import type { PlottedRun } from './plotted-run.ts';
import { quantileOf } from './summary.ts';

const [ok, info] = [outcomes.indexOf('ok'), outcomes.indexOf('info')] as const;

/** `Half of the reads took 2.1 ms or less, half of the writes 3.4 ms; 58 operations got no answer.` */
export function latencyFinding({ operations }: PlottedRun): string {
  const halves = functionsOf(operations.f).flatMap(({ name, index }) => {
    const half = quantileOf(
      successes(operations, (at) => operations.f.index[at] === index),
      0.5,
    );
    return half === null ? [] : [[plural(name), duration(half * 1e9)] as const];
  });
  const [first, ...others] = halves;
  if (first === undefined) return 'No operation succeeded.';
  const more = others.slice(0, 3).map(([name, time]) => `, half of the ${name} ${time}`);
  let unanswered = 0;
  for (const type of operations.type) if (type === info) unanswered++;
  const end = unanswered === 0 ? '' : `; ${pluralize(unanswered, 'operation')} got no answer`;
  return `Half of the ${first[0]} took ${first[1]} or less${more.join('')}${end}.`;
}

/** `99 % of the successful operations took 5.0 ms or less without faults, and 3.3 s or less during them.` */
export function quantilesFinding({ operations, faults }: PlottedRun): string {
  const isFaulty = during(faults);
  const most = (wanted: boolean): string | null => {
    const part = successes(operations, (at) => isFaulty(operations.invoked[at] as number) === wanted);
    const time = quantileOf(part, 0.99);
    return time === null ? null : `${duration(time * 1e9)} or less`;
  };
  const [calm, faulty] = [most(false), most(true)];
  if (calm === null && faulty === null) return 'No operation succeeded.';
  const begin = '99 % of the successful operations took';
  if (faulty === null) return `${begin} ${calm}.`;
  return calm === null
    ? `${begin} ${faulty}, all of them during faults.`
    : `${begin} ${calm} without faults, and ${faulty} during them.`;
}

/** `31 % of the writes succeeded during partitions. Clients waited up to 3.4 s without any success, from 5.51 s on.` */
export function rateFinding({ operations, end }: PlottedRun, faults: readonly FaultReport[]): string {
  const worst = worstKind(faults);
  const gap = longestGap(operations, end);
  if (gap === null) return 'No operation succeeded.';
  const share = worst === null ? '' : `${formatPercent(worst.ok, worst.all)} of the writes succeeded ${worst.when}. `;
  const { from, to } = gap;
  const length = duration((to - from) * 1e9);
  return to - from < shortPause
    ? `${share}Successes were never more than ${length} apart.`
    : `${share}Clients waited up to ${length} without any success, from ${moment(from * 1e9, 2)} on.`;
}

/** Seconds. */
const shortPause = 0.2;

const plurals: { readonly [f: string]: string | undefined } = { read: 'reads', write: 'writes' };
const plural = (f: string): string => plurals[f] ?? `${f} operations`;

/** The latencies of the successful operations that are wanted, ascending. */
const successes = ({ type, latency }: OperationColumns, isWanted: (index: number) => boolean): Float64Array =>
  ascending(
    (index) => latency[index] as number,
    latency.length,
    (index) => type[index] === ok && isWanted(index),
  );

/** The numbers of some operations in ascending order. `filter` would make an object of each. */
function ascending(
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

/** Whether a fault was active at a time. Must be asked in ascending order. */
function during(faults: readonly FaultSpan[]): (time: number) => boolean {
  let next = 0;
  let until = -Infinity;
  return (time) => {
    for (let fault = faults[next]; fault !== undefined && fault.from <= time; fault = faults[++next]) {
      until = Math.max(until, fault.to ?? Infinity);
    }
    return time < until;
  };
}

const times: { readonly [kind: string]: string | undefined } = {
  partition: 'during partitions',
  kill: 'while nodes were killed',
  pause: 'while nodes were paused',
  clock: 'while clocks were wrong',
  packets: 'while packets were disturbed',
  disk: 'while disks failed',
  membership: 'during changes of the members',
};

/** Fewer writes say too little. */
const fewestWrites = 20;

interface Worst {
  readonly when: string;
  readonly ok: number;
  readonly all: number;
}

/** The kind of fault during which the smallest share of the writes succeeded. */
function worstKind(faults: readonly FaultReport[]): Worst | null {
  const kinds = [...new Set(faults.map(({ kind }) => kind))].map((kind): Worst => {
    const writes = faults
      .filter((fault) => fault.kind === kind)
      .map(({ served, writes: known }) => served?.writes ?? known);
    const sum = (of: 'ok' | 'all'): number => writes.reduce((total, one) => total + one[of], 0);
    return { when: times[kind] ?? `during faults of the kind ${kind}`, ok: sum('ok'), all: sum('all') };
  });
  const known = kinds.filter(({ all }) => all >= fewestWrites);
  return known.toSorted((one, other) => one.ok / one.all - other.ok / other.all)[0] ?? null;
}

/** The longest time in which operations waited and none succeeded; null if none ever did. */
function longestGap(operations: OperationColumns, end: number): { from: number; to: number } | null {
  const { invoked, latency, type } = operations;
  const ended = (index: number): number => (invoked[index] as number) + (latency[index] as number);
  const answers = ascending(ended, invoked.length, (index) => type[index] === ok);
  if (answers.length === 0) return null;
  let lastEnd = 0;
  for (let index = 0; index < invoked.length; index++) lastEnd = Math.max(lastEnd, ended(index));
  let longest = { from: 0, to: 0 };
  let last = -Infinity;
  // How many operations had begun at the last answer, and when the last of them ended.
  let [begun, waitingUntil] = [0, -Infinity];
  for (let answer = 0; answer <= answers.length; answer++) {
    for (; (invoked[begun] ?? Infinity) <= last; begun++) waitingUntil = Math.max(waitingUntil, ended(begun));
    const to = answers[answer] ?? Math.min(lastEnd, end);
    // Where nobody waits for an answer, the time begins with the next operation.
    const from = waitingUntil > last ? last : Math.min(invoked[begun] ?? to, to);
    if (to - from > longest.to - longest.from) longest = { from, to };
    last = to;
  }
  return longest;
}
