/**
 * Counters that only grow, as in Jepsen's counter test: clients add to counters and read them. A read must return at
 * least what was acknowledged before it began, and at most what was asked for before it ended. The report counts the
 * reads that did not.
 */
import type { Json } from '../src/core/json.ts';
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { settledReads } from '../src/generators/settled-reads.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';
import { countsIn, remarksOn, settlementOf } from './counter-reads.ts';
import { readersFor } from './register.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of counters that are in use at once.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Operations on a counter before a new counter replaces it. More make checking slower.',
    fallback: 100,
    range: [2, 1000],
  },
  {
    name: 'read-fraction',
    summary:
      'Share of the operations that read a counter, from 0 to 1; the others increment. Reserved readers come on top.',
    fallback: 0.3,
    range: [0, 0.95],
    fractions: true,
  },
  {
    name: 'max-increment',
    summary: 'The largest amount of an increment; the smallest is 1.',
    fallback: 5,
    range: [1, 1000],
  },
];

const operations = ['increment', 'count'];

export const counter: Workload = {
  name: 'counter',
  summary: 'Increments and reads of counters; every acknowledged increment must count exactly once.',
  options,
  functions: () => operations,
  decides: [
    { model: 'linearizable', dataModel: 'counter', operations },
    { model: 'eventual', dataModel: 'counter', operations },
  ],
  remarks: (history) => remarksOn(countsIn(history)),
  settlement: (history, finalFrom) => settlementOf(countsIn(history), finalFrom),
  generator(plan) {
    const { values } = plan;
    return changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readShare: Number(values['read-fraction']),
      readers: values['read-fraction'] === 0 ? 0 : readersFor(plan),
      read: 'count',
      change: { f: 'increment', input: (_count, random) => 1 + random.below(Number(values['max-increment'])) },
    });
  },
  final({ values }) {
    const keys = Number(values['keys']);
    return settledReads({
      f: 'count',
      newest: 2 * keys,
      sample: keys,
      repeats: 10,
      shows: (read: Json, increments) => Number(read) >= increments.reduce((sum, { value }) => sum + Number(value), 0),
    });
  },
};
