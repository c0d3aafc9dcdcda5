/**
 * Queues, as in Jepsen's total-queue test: clients enqueue unique values and dequeue them, and in the end all queues are
 * drained. Every acknowledged value must come out exactly once. The order does not matter, since many queues promise
 * none.
 */
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';
import { remarksOn, valuesIn } from './queue-values.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of queues that are in use at once.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Operations on a queue before a new queue replaces it. More make checking slower.',
    fallback: 100,
    range: [2, 1000],
  },
  {
    name: 'dequeue-fraction',
    summary: 'Share of the operations that dequeue, from 0 to 1; the others enqueue.',
    fallback: 0.45,
    range: [0.05, 0.95],
    fractions: true,
  },
];

const operations = ['enqueue', 'dequeue', 'drain'];

export const queue: Workload = {
  name: 'queue',
  summary: 'Enqueues and dequeues; every acknowledged value must come out exactly once, in any order.',
  options,
  functions: () => operations,
  decides: [{ model: 'linearizable', dataModel: 'unordered-queue', operations }],
  remarks: (history) => remarksOn(valuesIn(history)),
  generator: ({ values }) =>
    changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readShare: Number(values['dequeue-fraction']),
      readers: 0,
      read: 'dequeue',
      change: { f: 'enqueue', input: (count) => count },
    }),
  final: ({ values }) => finalReads({ f: 'drain', newest: Number(values['keys']), sample: 0, repeats: 10 }),
};
