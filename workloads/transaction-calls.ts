/**
 * Transactions that read keys and change them, drawn at random. The values of a key are 1, 2, ..., so that a read names the
 * transaction whose value it saw.
 */
import { transactionModels } from 'knossos-ts';
import { capitalize } from '../src/core/format.ts';
import { noKey } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import type { Random } from '../src/core/random.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorStep } from '../src/generators/generator.ts';
import { KeyRotation } from '../src/generators/key-rotation.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/system.ts';

/** What distinguishes workloads of such transactions. */
interface Kind {
  /** What a key holds: `list`. */
  readonly thing: string;
  /** The part that changes it. */
  readonly change: 'append' | 'write';
  /** The data type of knossos-ts. */
  readonly dataModel: string;
}

const optionsOf = ({ thing, change }: Kind): readonly OptionDefinition[] => [
  {
    name: 'keys',
    summary: `${capitalize(thing)}s that are in use at once.`,
    fallback: 5,
    range: [1, 1000],
  },
  {
    name: 'operations-per-key',
    summary: `Reads and ${change}s of a ${thing} before a new ${thing} replaces it. More make checking slower.`,
    fallback: 60,
    range: [2, 1000],
  },
  {
    name: 'max-txn-length',
    summary: `The most reads and ${change}s that one transaction has.`,
    fallback: 4,
    range: [1, 50],
  },
  {
    name: 'read-fraction',
    summary: 'Share of reads among them, from 0 to 0.95.',
    fallback: 0.5,
    range: [0, 0.95],
    fractions: true,
  },
];

interface Settings {
  readonly change: Kind['change'];
  readonly most: number;
  readonly readShare: number;
}

class Transactions implements Generator {
  readonly #settings: Settings;
  /** With the last value that was given to each key. */
  readonly #keys: KeyRotation<number>;

  constructor(settings: Settings, keys: KeyRotation<number>) {
    this.#settings = settings;
    this.#keys = keys;
  }

  next({ free, random }: GeneratorContext): GeneratorStep {
    const { process } = random.pick(free);
    const parts: Json[] = [];
    let keys = this.#keys;
    for (let left = 1 + random.below(this.#settings.most); left > 0; left--) {
      const [part, after] = this.#draw(keys, random);
      parts.push(part);
      keys = after;
    }
    const call = { f: 'txn', key: noKey, value: parts };
    return { kind: 'call', process, call, rest: new Transactions(this.#settings, keys) };
  }

  update(): Generator {
    return this;
  }

  #draw(keys: KeyRotation<number>, random: Random): readonly [Json, KeyRotation<number>] {
    const { key, state } = keys.draw(random, 0);
    if (random.chance(this.#settings.readShare)) return [['read', key, null], keys.use(key, state)];
    return [[this.#settings.change, key, state + 1], keys.use(key, state + 1)];
  }
}

export const transactionsOver = (kind: Kind): Omit<Workload, 'name' | 'summary'> => ({
  options: optionsOf(kind),
  functions: () => ['txn'],
  decides: transactionModels.map((model) => ({ model, dataModel: kind.dataModel, operations: ['read', 'txn'] })),
  generator({ values }) {
    const number = (name: string): number => Number(values[name]);
    const settings = { change: kind.change, most: number('max-txn-length'), readShare: number('read-fraction') };
    return new Transactions(settings, KeyRotation.of(number('keys'), number('operations-per-key'), 0));
  },
  final({ values }) {
    const keys = Number(values['keys']);
    return finalReads({ newest: 2 * keys, sample: keys, repeats: 10, f: 'txn' });
  },
});
