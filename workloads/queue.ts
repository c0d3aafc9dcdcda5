/**
 * Queues, as in Jepsen's total-queue test: clients enqueue unique values and dequeue them, and all queues are drained
 * at the end. Under `linearizable`, every acknowledged value must be dequeued exactly once, in any order. `fifo-queue`
 * also checks the order, and `total-queue` allows redeliveries.
 */
import type { Operation, Value } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { groupByKey, formatValue } from './remarks.ts';
import { rotationOptions } from './rotating-keys.ts';

const maxOperations = 1_000_000;

const options: readonly OptionDefinition[] = [
  ...rotationOptions('queue', maxOperations),
  {
    name: 'dequeue-fraction',
    summary: 'Fraction of the operations that are dequeues. The rest are enqueues.',
    fallback: 0.45,
    range: [0.05, 0.95],
    fractions: true,
  },
];

const functions = ['enqueue', 'dequeue', 'drain'];

export const queue: Workload = {
  name: 'queue',
  summary:
    'Enqueues and dequeues. Every acknowledged value must be dequeued: once, or under total-queue at least once.',
  options,
  functions: () => functions,
  accepts: callsWith({ enqueue: integerInput, dequeue: noInput, drain: noInput }),
  decides: [
    { model: 'linearizable', dataModel: 'unordered-queue', operations: functions },
    { model: 'fifo-queue', dataModel: 'fifo-queue', operations: functions },
    // This check needs no search, so the queues can last for the whole run. Brokers often cannot create one during a fault.
    {
      model: 'total-queue',
      dataModel: 'total-queue',
      operations: functions,
      defaults: { 'operations-per-key': maxOperations },
    },
  ],
  remarks: (history) => describeAnomalies(analyzeQueues(history)),
  generator: ({ values }) =>
    changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readFraction: Number(values['dequeue-fraction']),
      readers: 0,
      read: 'dequeue',
      change: { f: 'enqueue', input: (count) => count },
    }),
  final: ({ values }) => finalReads({ f: 'drain', newest: Number(values['keys']), sample: 0, repeats: 10 }),
};

interface QueuedValue {
  readonly key: Value;
  readonly value: Value;
}

/** The anomalies among the queued values of a history. */
interface QueueAnalysis {
  /** Number of acknowledged enqueues. */
  readonly acknowledged: number;
  /** Acknowledged values that were never dequeued, and that no indeterminate dequeue can have removed. */
  readonly lost: readonly QueuedValue[];
  /** Values that were dequeued more than once. */
  readonly repeated: readonly QueuedValue[];
  /** Values that were dequeued but cannot have been enqueued. */
  readonly invented: readonly QueuedValue[];
}

function analyzeQueues(history: readonly Operation[]): QueueAnalysis {
  const byKey = groupByKey(history);
  const all = [...byKey].map(([key, own]) => analyzeQueue(key, own));
  return {
    acknowledged: all.reduce((sum, { acknowledged }) => sum + acknowledged, 0),
    lost: all.flatMap(({ lost }) => lost),
    repeated: all.flatMap(({ repeated }) => repeated),
    invented: all.flatMap(({ invented }) => invented),
  };
}

function analyzeQueue(key: Value, operations: readonly Operation[]): QueueAnalysis {
  const enqueues = operations.filter(({ f, type }) => f === 'enqueue' && type !== 'fail');
  const acknowledged = enqueues.filter(({ type }) => type === 'ok');
  const attempted = new Set(enqueues.map(({ input }) => input));
  const returned = new Map<Value, number>();
  for (const value of operations.flatMap(dequeuedValues)) returned.set(value, (returned.get(value) ?? 0) + 1);
  const named = (values: readonly Value[]): readonly QueuedValue[] => values.map((value) => ({ key, value }));
  const left = acknowledged.map(({ input }) => input).filter((value) => !returned.has(value));
  const found = [...returned.keys()];
  return {
    acknowledged: acknowledged.length,
    lost: isEmptied(operations) ? named(left) : [],
    repeated: named(found.filter((value) => (returned.get(value) ?? 0) > 1)),
    invented: named(found.filter((value) => !attempted.has(value))),
  };
}

function dequeuedValues({ f, type, output }: Operation): readonly Value[] {
  if (type !== 'ok') return [];
  if (f === 'drain') return output as readonly Value[];
  return f === 'dequeue' && output !== null ? [output] : [];
}

/**
 * Whether every acknowledged value must have been dequeued. This requires a successful drain that started after all
 * acknowledged enqueues, and no indeterminate dequeue or drain, which could have removed a value unseen.
 */
function isEmptied(operations: readonly Operation[]): boolean {
  if (operations.some(({ f, type }) => f !== 'enqueue' && type === 'info')) return false;
  const last = Math.max(
    ...operations.filter(({ f, type }) => f === 'enqueue' && type === 'ok').map((one) => one.returned),
  );
  return operations.some(({ f, type, called }) => f === 'drain' && type === 'ok' && called > last);
}

function describeAnomalies({ acknowledged, ...anomalies }: QueueAnalysis): readonly string[] {
  const sentences = (Object.keys(anomalies) as (keyof typeof anomalies)[]).flatMap((kind) => {
    const [first] = anomalies[kind];
    if (first === undefined) return [];
    const subject = pluralize(anomalies[kind].length, kind === 'lost' ? 'acknowledged value' : 'value');
    const verb = anomalies[kind].length === 1 ? 'was' : 'were';
    return [
      `${subject} ${verb} ${descriptions[kind]}, for example ${formatValue(first.value)} in ${formatValue(first.key)}.`,
    ];
  });
  if (sentences.length > 0) return sentences;
  return [
    `No value is known to be lost, and none was dequeued twice (${pluralize(acknowledged, 'acknowledged enqueue')}).`,
  ];
}

const descriptions = {
  lost: 'lost',
  repeated: 'dequeued more than once',
  invented: 'dequeued but never enqueued',
} as const;
