/**
 * Sets that only grow, as in Jepsen's set-full test: clients add elements and read whole sets. Every acknowledged element
 * must be present at the end. Elements are unique for each key, so that a read shows exactly which adds it saw. The
 * report counts elements that were lost, that came late, and that disappeared and came back.
 */
import type { Json } from '../src/core/json.ts';
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { settledReads } from '../src/generators/settled-reads.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';
import { readersFor } from './register.ts';
import { elementsIn, remarksOn, settlementOf } from './set-elements.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of sets that are in use at once.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Operations on a set before a new set replaces it. More make checking slower.',
    fallback: 100,
    range: [2, 1000],
  },
  {
    name: 'read-fraction',
    summary: 'Share of the operations that read a set, from 0 to 1; the others add. Reserved readers come on top.',
    fallback: 0.3,
    range: [0, 0.95],
    fractions: true,
  },
];

const operations = ['add', 'elements'];

export const set: Workload = {
  name: 'set',
  summary: 'Adds of elements to sets, and reads of whole sets; every acknowledged element must be present at the end.',
  options,
  functions: () => operations,
  decides: [
    { model: 'linearizable', dataModel: 'set', operations },
    { model: 'eventual', dataModel: 'set', operations },
  ],
  remarks: (history, _values, finalFrom = Infinity) => remarksOn(elementsIn(history, finalFrom)),
  settlement: (history, finalFrom) => settlementOf(elementsIn(history, finalFrom)),
  generator(plan) {
    const { values } = plan;
    return changesAndReads({
      keys: Number(values['keys']),
      operationsPerKey: Number(values['operations-per-key']),
      readShare: Number(values['read-fraction']),
      readers: values['read-fraction'] === 0 ? 0 : readersFor(plan),
      read: 'elements',
      change: { f: 'add', input: (count) => count },
    });
  },
  final({ values }) {
    const keys = Number(values['keys']);
    return settledReads({
      f: 'elements',
      newest: 2 * keys,
      sample: keys,
      repeats: 10,
      shows: (read, adds) => {
        const present = new Set(read as readonly Json[]);
        return adds.every(({ value }) => present.has(value));
      },
    });
  },
};
