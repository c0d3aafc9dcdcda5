/**
 * Put-if-absent: an insert sets a key to its value, and fails if the key already has another value. The first insert
 * wins, as with locks and unique names. Several clients compete for each key, and a linearizable store reports the same
 * winner to all of them and to every later reader. Values are unique per key, so a value identifies the insert that
 * wrote it.
 */
import { finalReads } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorStep } from '../src/generators/generator.ts';
import { KeyRotation } from '../src/generators/key-rotation.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { OptionValues, Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';
import { countReaders } from './register.ts';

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

interface Settings {
  /** Fraction of the operations that are reads, on threads that also insert. */
  readonly readFraction: number;
  readonly readers: number;
  readonly hotFraction: number;
}

/** Generates inserts and reads. For each key, `#keys` stores the last value issued. Values count up from 1. */
class InsertCalls implements Generator {
  readonly #settings: Settings;
  readonly #keys: KeyRotation<number>;

  constructor(settings: Settings, keys: KeyRotation<number>) {
    this.#settings = settings;
    this.#keys = keys;
  }

  next({ free, random }: GeneratorContext): GeneratorStep {
    const { readFraction, readers, hotFraction } = this.#settings;
    const { index, process } = random.pick(free);
    const { key, state: issued } = this.#keys.draw(random, hotFraction);
    const reads = index < readers || random.chance(readFraction);
    const value = issued + 1;
    const call = reads ? { f: 'read', key, value: null } : { f: 'insert', key, value };
    const rest = new InsertCalls(this.#settings, this.#keys.use(key, reads ? issued : value));
    return { kind: 'call', process, call, rest };
  }
}

export const insert: Workload = {
  name: 'insert',
  summary: 'Inserts and reads of single keys. Only the first insert of each key may succeed.',
  options,
  functions: () => ['read', 'insert'],
  accepts: callsWith({ read: noInput, insert: integerInput }),
  decides: [{ model: 'linearizable', dataModel: 'put-if-absent', operations: ['read', 'insert'] }],
  generator(plan) {
    const { values } = plan;
    const [read, inserts] = [number(values, 'read'), number(values, 'insert')];
    const settings = {
      readFraction: read / (read + inserts),
      readers: read === 0 ? 0 : countReaders(plan),
      hotFraction: number(values, 'hot-key-fraction'),
    };
    return new InsertCalls(settings, KeyRotation.of(number(values, 'keys'), number(values, 'operations-per-key'), 0));
  },
  final({ values }) {
    const keys = number(values, 'keys');
    return finalReads({ newest: 2 * keys, sample: keys, repeats: 10 });
  },
};
