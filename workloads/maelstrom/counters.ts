/**
 * Maelstrom's g-counter and pn-counter: one counter. Every final read must be the sum of the acknowledged adds and any
 * subset of the indeterminate ones. Earlier reads are not checked.
 */
import { type Operation, showValue } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { brief } from '../../src/core/json.ts';
import { integerInput, keylessCallsWith, noInput } from '../../src/generators/inputs.ts';
import type { Completion, IsSettled } from '../../src/generators/settled-reads.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { formatRatio, locate } from '../remarks.ts';
import {
  allowForBacklog,
  finalReadsIn,
  lateConvergenceRemarks,
  noFinalRead,
  readUntilSettled,
  recordedUpdatesAndReads,
  updatesAndReads,
} from './eventual.ts';

const operations = ['add', 'read'];

const maxDelta = 4;

/** `fraction` is the fraction of the calls that are adds. */
const counterWorkload = (name: string, summary: string, minDelta: number, fraction: number): ProgramWorkload => ({
  name,
  summary,
  options: [],
  functions: () => operations,
  accepts: keylessCallsWith({
    add: (delta) => integerInput(delta) && (minDelta < 0 || Number(delta) >= 0),
    read: noInput,
  }),
  decides: [],
  property: { name: 'eventual', check: checkCounter },
  remarks: (history, _values, finalFrom) => lateConvergenceRemarks(history, finalFrom ?? null, checkCounter),
  generator: () =>
    updatesAndReads({
      f: 'add',
      fraction,
      input: (_count, random) => minDelta + random.below(maxDelta - minDelta + 1),
    }),
  final: () => readUntilSettled(expectSum),
  recorded: recordedUpdatesAndReads('add', 'value'),
  api: {
    claim: { model: 'eventual', operations, assumes: {}, live: () => [] },
    request: ({ f, value }) => (f === 'read' ? { type: f } : { type: f, delta: value }),
    isReadOnly: ({ f }) => f === 'read',
    checkReply: ({ type }, reply) => (type === 'read' ? checkValue(reply) : null),
    result: ({ f, value }, reply) => (f === 'read' ? (reply['value'] ?? null) : value),
  },
});

/** Maelstrom drops the negative adds of pn-counter's calls, which leaves two reads for each add. */
export const gCounter: ProgramWorkload = counterWorkload(
  'g-counter',
  'Adds 0 to 4 to one counter and reads it. Every node must end with the sum of the adds.',
  0,
  1 / 3,
);

export const pnCounter: ProgramWorkload = counterWorkload(
  'pn-counter',
  'Adds -5 to 4 to one counter and reads it. Every node must end with the sum of the adds.',
  -5,
  1 / 2,
);

function checkValue({ value }: ResponseBody): string | null {
  if (value === undefined) return 'the field "value" is missing';
  return integerInput(value) ? null : `the field "value" must be an integer of at most 53 bits, but is ${brief(value)}`;
}

type Range = readonly [min: number, max: number];

/** Large amounts can make the number of ranges exponential. The amounts that the workloads generate soon merge. */
const maxRanges = 4096;

/** Returns the sums of `base` and any subset of `deltas`, as ascending ranges. Null if there are too many ranges. */
function possibleSums(base: number, deltas: readonly number[]): readonly Range[] | null {
  let ranges: readonly Range[] = [[base, base]];
  for (const delta of deltas.toSorted((one, other) => Math.abs(one) - Math.abs(other))) {
    ranges = mergeRanges([...ranges, ...ranges.map(([min, max]): Range => [min + delta, max + delta])]);
    if (ranges.length > maxRanges) return null;
  }
  return ranges;
}

function mergeRanges(ranges: readonly Range[]): readonly Range[] {
  const merged: [min: number, max: number][] = [];
  for (const [min, max] of ranges.toSorted((one, other) => one[0] - other[0])) {
    const last = merged.at(-1);
    if (last !== undefined && min <= last[1] + 1) last[1] = Math.max(last[1], max);
    else merged.push([min, max]);
  }
  return merged;
}

/** Returns how far a value is from the nearest range, or 0 if it is in one. */
const distance = (ranges: readonly Range[], value: number): number =>
  Math.min(...ranges.map(([min, max]) => Math.max(0, min - value, value - max)));

function expectSum(completions: readonly Completion[]): IsSettled {
  const deltas = (type: 'ok' | 'info'): readonly number[] =>
    completions.flatMap(({ call, outcome }) => (call.f === 'add' && outcome.type === type ? Number(call.value) : []));
  const sum = deltas('ok').reduce((total, delta) => total + delta, 0);
  const allowed = possibleSums(sum, deltas('info'));
  return (read) => allowed === null || distance(allowed, Number(read)) === 0;
}

const maxListed = 8;

const listSome = (items: readonly string[], separator: string): string =>
  `${items.slice(0, maxListed).join(separator)}${items.length > maxListed ? ` and ${formatCount(items.length - maxListed)} more` : ''}`;

const formatRanges = (ranges: readonly Range[]): string =>
  listSome(
    ranges.map(([min, max]) => (min === max ? `${min}` : `${min} to ${max}`)),
    ' or ',
  );

function checkCounter(history: readonly Operation[], finalFrom: number | null): PropertyResult {
  const reads = finalReadsIn(history, finalFrom);
  if (reads.length === 0) return noFinalRead;
  const adds = history.filter(({ f, input }) => f === 'add' && input !== 0);
  const acknowledged = adds.filter(({ type }) => type === 'ok');
  const indeterminate = adds.filter(({ type }) => type === 'info').map(({ input }) => Number(input));
  const sum = acknowledged.reduce((total, { input }) => total + Number(input), 0);
  const allowed = possibleSums(sum, indeterminate);
  if (allowed === null)
    return {
      valid: 'unknown',
      summary: `the indeterminate adds allow more than ${formatCount(maxRanges)} ranges of sums`,
    };
  const figures = {
    values: { finalReads: reads.map(({ output }) => Number(output)), allowed },
    lines: [
      `final reads: ${listSome(
        reads.map(({ output }) => showValue(output)),
        ', ',
      )}; allowed: ${formatRanges(allowed)}`,
    ],
  };
  const wrong = reads.filter(({ output }) => distance(allowed, Number(output)) > 0);
  // Without negative adds, waiting cannot correct a count that is too high.
  const limit = adds.some(({ input }) => Number(input) < 0) ? Infinity : (allowed.at(-1)?.[1] ?? sum);
  const excessive = wrong.find(({ output }) => Number(output) > limit);
  const offending = excessive ?? wrong[0];
  if (offending === undefined) {
    if (acknowledged.length === 0)
      return { valid: 'unknown', summary: 'no add other than 0 was acknowledged', figures };
    const counts = pluralize(reads.length, 'final read');
    return { valid: true, summary: `every final read is a possible sum of the adds (${counts})`, figures };
  }
  const leeway = indeterminate.length === 0 ? '' : `, and the indeterminate adds allow only ${formatRanges(allowed)}`;
  const sentence = `The final read ${locate(offending)} returned ${showValue(offending.output)}, but the acknowledged adds total ${sum}${leeway}.`;
  // The history does not show which add is at fault, unless there are so few that all can be shown.
  const others = adds.length <= maxListed ? adds : [];
  const overdue = excessive === undefined ? ({ isOverdue: true } as const) : {};
  const result: PropertyResult = {
    valid: false,
    summary: `${formatRatio(wrong.length, reads.length, 'final read')} returned an impossible sum`,
    violation: { name: 'wrong final count', sentence, offending, others, needsFinalPhase: true, ...overdue },
    figures,
  };
  return allowForBacklog(result, history, finalFrom, ({ output }) => -distance(allowed, Number(output)));
}
