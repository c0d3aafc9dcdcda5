/**
 * Maelstrom's g-counter and pn-counter workloads, each on a single counter. Every final read must be the sum of the
 * acknowledged adds and any subset of the indeterminate ones. Unlike in Maelstrom, earlier reads are checked too: they
 * must not exceed the range of sums that the adds so far can produce.
 */
import { type CounterAnalysis, type Operation, PossibleSums, checkEventualCounter } from 'knossos-ts';
import { formatCount, pluralize } from '../../src/core/format.ts';
import { brief } from '../../src/core/json.ts';
import { integerInput, keylessCallsWith, noInput } from '../../src/generators/inputs.ts';
import type { Completion, IsSettled } from '../../src/generators/settled-reads.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { formatRatio, locate } from '../remarks.ts';
import {
  allowForBacklog,
  lateConvergenceRemarks,
  readUntilSettled,
  recordedUpdatesAndReads,
  updatesAndReads,
} from './eventual.ts';

const operations = ['add', 'read'];

const maxDelta = 4;

/** Builds a counter workload. `fraction` is the fraction of the calls that are adds. */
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
  final: (plan) => readUntilSettled(expectSum, plan),
  recorded: recordedUpdatesAndReads('add', 'value'),
  api: {
    claim: { model: 'eventual', operations, assumes: {}, live: () => [] },
    request: ({ f, value }) => (f === 'read' ? { type: f } : { type: f, delta: value }),
    isReadOnly: ({ f }) => f === 'read',
    checkReply: ({ type }, reply) => (type === 'read' ? checkValue(reply) : null),
    result: ({ f, value }, reply) => (f === 'read' ? (reply['value'] ?? null) : value),
  },
});

/**
 * One third of the calls are adds, as in Maelstrom. It derives g-counter by dropping the negative adds from pn-counter,
 * which leaves two reads per add.
 */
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

function expectSum(completions: readonly Completion[]): IsSettled {
  const deltas = (type: 'ok' | 'info'): readonly number[] =>
    completions.flatMap(({ call, outcome }) => (call.f === 'add' && outcome.type === type ? Number(call.value) : []));
  const sum = deltas('ok').reduce((total, delta) => total + delta, 0);
  const allowed = new PossibleSums(sum, deltas('info'));
  return (read) => allowed.distance(Number(read)) === 0;
}

const maxListed = 8;

function checkCounter(history: readonly Operation[], finalFrom: number | null): PropertyResult {
  const analysis = checkEventualCounter(history, finalFrom);
  const result = describeCounter(analysis, history);
  const values = analysis.counts.map(({ value }) => Number(value));
  const allowed = analysis.counts.at(-1)?.allowed;
  if (allowed?.isExact !== true) return result;
  const more = values.length > maxListed ? ` and ${formatCount(values.length - maxListed)} more` : '';
  const figures = {
    values: { finalReads: values, allowed: allowed.ranges.map((range) => range.map(Number)) },
    lines: [`final reads: ${values.slice(0, maxListed).join(', ')}${more}; allowed: ${allowed.toString()}`],
  };
  return { ...result, figures };
}

function describeCounter(analysis: CounterAnalysis, history: readonly Operation[]): PropertyResult {
  const { verdict, invented, counts, backlog } = analysis;
  if (verdict.valid === 'unknown' && backlog === undefined) return { valid: 'unknown', summary: verdict.detail };
  const adds = history.filter(({ f, input }) => f === 'add' && input !== 0);
  // The history does not show which add is at fault, so list all adds if there are few, and otherwise none.
  const others = adds.length <= maxListed ? adds : [];
  const wrong = counts.filter(({ isAllowed }) => !isAllowed);
  const shown = invented === undefined ? wrong[0] : wrong.find(({ read }) => read.id === invented.read.id);
  if (shown !== undefined) {
    const { read, value, acknowledged, allowed } = shown;
    const sums = allowed.toString();
    const leeway = sums === `${acknowledged}` ? '' : `, and the indeterminate adds allow only ${sums}`;
    const sentence = `The final read ${locate(read)} returned ${value}, but the acknowledged adds total ${acknowledged}${leeway}.`;
    const overdue = invented === undefined ? ({ isOverdue: true } as const) : {};
    const violation = {
      name: 'wrong final count',
      sentence,
      offending: read,
      others,
      needsFinalPhase: true as const,
      ...overdue,
    };
    const summary = `${formatRatio(wrong.length, counts.length, 'final read')} returned an impossible sum`;
    return allowForBacklog({ valid: false, summary, violation }, analysis);
  }
  if (invented === undefined)
    return {
      valid: true,
      summary: `every final read is a possible sum of the adds (${pluralize(counts.length, 'final read')})`,
    };
  const { read, value, bounds } = invented;
  const sentence = `The read ${locate(read)} returned ${value}, but the adds up to that point allow only ${[...new Set(bounds)].join(' to ')}.`;
  const violation = { name: 'impossible count', sentence, offending: read, others };
  return { valid: false, summary: 'a read returned a count that the adds cannot reach', violation };
}
