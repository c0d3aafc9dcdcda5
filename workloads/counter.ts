/**
 * Grow-only counters, as in Jepsen's counter test: clients increment counters and read them. A read must return at
 * least the sum of the increments acknowledged before it started, and at most the sum of those attempted before it
 * ended. The report counts the reads outside these bounds.
 */
import { type CounterAnalysis, type FinalCount, type Operation, type Value, checkEventualCounter } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import type { Json } from '../src/core/json.ts';
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { settledReads } from '../src/generators/settled-reads.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { Workload, Settlement } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { countReaders } from './register.ts';
import { formatRatio, groupByKey, formatValue } from './remarks.ts';
import { recentKeys, rotationOptions } from './rotating-keys.ts';
import { mergeSettlements } from './settlement.ts';

const options: readonly OptionDefinition[] = [
  ...rotationOptions('counter'),
  {
    name: 'read-fraction',
    summary: 'Fraction of the operations that are reads, not counting read-only clients. The rest are increments.',
    fallback: 0.3,
    range: [0, 0.95],
    fractions: true,
  },
  {
    name: 'max-increment',
    summary: 'Maximum amount of an increment. The minimum is 1.',
    fallback: 5,
    range: [1, 1000],
  },
];

const functions = ['increment', 'count'];

export const counter: Workload = {
  name: 'counter',
  summary: 'Increments and reads of counters; every acknowledged increment must count exactly once.',
  options,
  readOption: 'read-fraction',
  functions: () => functions,
  accepts: callsWith({ increment: (amount) => integerInput(amount) && Number(amount) > 0, count: noInput }),
  updates: ['increment'],
  decides: [
    { model: 'linearizable', dataModel: 'counter', operations: functions },
    { model: 'eventual', dataModel: 'counter', operations: functions },
  ],
  remarks: (history) => describeReads(collectReads(history)),
  settlement: checkConvergence,
  generator(plan) {
    const { values } = plan;
    return changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readFraction: Number(values['read-fraction']),
      readers: values['read-fraction'] === 0 ? 0 : countReaders(plan),
      read: 'count',
      change: { f: 'increment', input: (_count, random) => 1 + random.below(Number(values['max-increment'])) },
    });
  },
  hasRepeatableFinal: true,
  final: ({ values, convergesWithin }) =>
    settledReads({
      ...recentKeys(values),
      timeout: convergesWithin,
      f: 'count',
      shows: (read: Json, increments) => Number(read) >= increments.reduce((sum, { value }) => sum + Number(value), 0),
    }),
};

/** A successful read of a counter, with the bounds that its value must lie within. */
interface CounterRead {
  readonly key: Value;
  readonly seen: number;
  /** The sum of the increments that were acknowledged before the read started. */
  readonly min: number;
  /** The sum of the increments that started before the read ended, excluding those that definitely failed. */
  readonly max: number;
}

function collectReads(history: readonly Operation[]): readonly CounterRead[] {
  const increments = groupByKey(history.filter(({ f, type }) => f === 'increment' && type !== 'fail'));
  return history
    .filter(({ f, type }) => f === 'count' && type === 'ok')
    .map((read): CounterRead => {
      const { key, called, returned, output } = read;
      const own = increments.get(key) ?? [];
      return {
        key,
        seen: Number(output),
        min: sumInputs(own.filter((increment) => increment.type === 'ok' && increment.returned < called)),
        max: sumInputs(own.filter((increment) => increment.called < returned)),
      };
    });
}

const sumInputs = (increments: readonly Operation[]): number =>
  increments.reduce((sum, { input }) => sum + Number(input), 0);

const isLow = ({ seen, min }: CounterRead): boolean => seen < min;
const isHigh = ({ seen, max }: CounterRead): boolean => seen > max;

function describeReads(counts: readonly CounterRead[]): readonly string[] {
  if (counts.length === 0) return ['No counter was read.'];
  const low = counts.filter(isLow);
  const high = counts.filter(isHigh);
  const ratio = (some: readonly CounterRead[]): string => formatRatio(some.length, counts.length, 'read');
  const sentences: string[] = [];
  if (low[0] !== undefined) sentences.push(`${ratio(low)} returned too low a value: ${describeLow(low[0])}.`);
  if (high[0] !== undefined) sentences.push(`${ratio(high)} returned too high a value: ${describeHigh(high[0])}.`);
  if (sentences.length > 0) return sentences;
  return [
    `Every read was between the acknowledged and the attempted total of increments (${pluralize(counts.length, 'read')}).`,
  ];
}

const describeLow = ({ key, seen, min }: CounterRead): string =>
  `${formatValue(key)} was ${seen}, but the acknowledged increments totaled ${min}`;

const describeHigh = ({ key, seen, max }: Omit<CounterRead, 'min'>): string =>
  `${formatValue(key)} was ${seen}, but the attempted increments totaled only ${max}`;

function checkConvergence(history: readonly Operation[], finalFrom: number): Settlement {
  const counters = [...groupByKey(history).values()].map((own) => checkEventualCounter(own, finalFrom));
  return mergeSettlements(counters, describeWrongCount, 'every acknowledged increment reached all nodes');
}

function describeWrongCount({ invented, counts }: CounterAnalysis): string {
  if (invented !== undefined) {
    const { read, value, bounds } = invented;
    return describeHigh({ key: read.key, seen: Number(value), max: Number(bounds[1]) });
  }
  const { read, value, acknowledged, allowed } = counts.find(({ isAllowed }) => !isAllowed) as FinalCount;
  const expected =
    value < acknowledged
      ? `the acknowledged increments totaled ${acknowledged}`
      : `the increments allow only ${allowed.toString()}`;
  return `in the final reads, ${formatValue(read.key)} was ${value}, but ${expected}`;
}
