/**
 * Put-if-absent: an insert sets a key to its value, and fails if the key already has another value. The first insert
 * wins, as with locks and unique names. Several clients compete for each key, and a linearizable store reports the same
 * winner to all of them and to every later reader. Values are unique per key, so a value identifies the insert that
 * wrote it.
 */
import { changesAndReads } from '../src/generators/changes-and-reads.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { OptionValues, Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { countReaders } from './register.ts';
import { recentKeys } from './rotating-keys.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of keys in use at a time.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Number of operations on a key before it is replaced. Only the first inserts of a key can race.',
    fallback: 30,
    range: [2, 100_000],
  },
  {
    name: 'read',
    summary: 'Relative weight of reads, not counting read-only clients. With 0, only the final phase reads.',
    fallback: 25,
    range: [0, 1000],
    shareOf: 'read',
  },
  {
    name: 'insert',
    summary: 'Relative weight of inserts.',
    fallback: 75,
    range: [1, 1000],
  },
  {
    name: 'hot-key-fraction',
    summary: 'Fraction of the operations that go to one hot key. The rest are spread evenly over all keys.',
    fallback: 0.5,
    range: [0, 1],
    fractions: true,
  },
];

const number = (values: OptionValues, name: string): number => Number(values[name]);

export const insert: Workload = {
  name: 'insert',
  summary: 'Inserts and reads of single keys. Only the first insert of each key may succeed.',
  options,
  readOption: 'read',
  functions: () => ['read', 'insert'],
  accepts: callsWith({ read: noInput, insert: integerInput }),
  decides: [{ model: 'linearizable', dataModel: 'put-if-absent', operations: ['read', 'insert'] }],
  generator(plan) {
    const { values } = plan;
    const read = number(values, 'read');
    const inserts = number(values, 'insert');
    return changesAndReads({
      keys: number(values, 'keys'),
      operationsPerKey: number(values, 'operations-per-key'),
      readFraction: read / (read + inserts),
      readers: read === 0 ? 0 : countReaders(plan),
      hotFraction: number(values, 'hot-key-fraction'),
      read: 'read',
      change: { f: 'insert', input: (count) => count },
    });
  },
  hasRepeatableFinal: true,
  final: ({ values }) => finalReads(recentKeys(values)),
};
