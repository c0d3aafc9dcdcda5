/**
 * Random transactions that read and update keys. The values of a key count up from 1, so a read identifies the
 * transaction whose value it saw.
 */
import { transactionModels } from 'knossos-ts';
import { noKey } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import type { Random } from '../src/core/random.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorStep } from '../src/generators/generator.ts';
import { KeyRotation } from '../src/generators/key-rotation.ts';
import { callsWith, integerInput, noInput, partsInput } from '../src/generators/inputs.ts';
import type { Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { recentKeys } from './rotating-keys.ts';

/** The properties in which the transactional workloads differ. */
interface Kind {
  /** The noun for a key in option summaries, such as `list`. */
  readonly noun: string;
  /** The function that updates a key. */
  readonly change: 'append' | 'write';
  /** The knossos-ts data type. */
  readonly dataModel: string;
  /** The option that limits the use of a key. Default: `operations-per-key`. */
  readonly limit?: 'max-writes-per-key';
}

const makeOptions = ({ noun, change, limit }: Kind): readonly OptionDefinition[] => [
  {
    name: 'keys',
    summary: `Number of ${noun}s in use at a time.`,
    fallback: 5,
    range: [1, 1000],
  },
  limit === undefined
    ? {
        name: 'operations-per-key',
        summary: `Number of reads and ${change}s of a ${noun} before it is replaced. Larger values make checking slower.`,
        fallback: 60,
        range: [2, 1000],
      }
    : {
        name: limit,
        summary: `Number of ${change}s to a ${noun} before it is replaced. Larger values make checking slower.`,
        fallback: 16,
        range: [1, 100_000],
      },
  {
    name: 'max-txn-length',
    summary: `Maximum number of reads and ${change}s in one transaction.`,
    fallback: 4,
    range: [1, 50],
  },
  {
    name: 'read-fraction',
    summary: "Fraction of a transaction's parts that are reads.",
    fallback: 0.5,
    range: [0, 0.95],
    fractions: true,
  },
  {
    name: 'read-all-fraction',
    summary: `Fraction of the transactions that read every ${noun} in use, and do nothing else. They do not count toward a ${noun}'s limit.`,
    fallback: 0,
    range: [0, 0.95],
    fractions: true,
  },
];

interface Settings {
  readonly change: Kind['change'];
  readonly maxParts: number;
  readonly readFraction: number;
  readonly readAllFraction: number;
  /** Whether reads count toward the limit of a key. */
  readonly countsReads: boolean;
}

class Transactions implements Generator {
  readonly #settings: Settings;
  /** The active keys, each with the last value issued for it. */
  readonly #keys: KeyRotation<number>;

  constructor(settings: Settings, keys: KeyRotation<number>) {
    this.#settings = settings;
    this.#keys = keys;
  }

  next({ free, random, keyEpoch }: GeneratorContext): GeneratorStep {
    const { process } = random.pick(free);
    const parts: Json[] = [];
    let keys = this.#keys.inEpoch(keyEpoch);
    const { maxParts, readAllFraction } = this.#settings;
    if (readAllFraction > 0 && random.chance(readAllFraction))
      parts.push(...keys.keys.map((key) => ['read', key, null]));
    else
      for (let left = 1 + random.below(maxParts); left > 0; left--) {
        const [part, after] = this.#draw(keys, random);
        parts.push(part);
        keys = after;
      }
    const call = { f: 'txn', key: noKey, value: parts };
    return { kind: 'call', process, call, rest: new Transactions(this.#settings, keys) };
  }

  #draw(keys: KeyRotation<number>, random: Random): readonly [Json, KeyRotation<number>] {
    const { key, state } = keys.draw(random, 0);
    const { change, readFraction, countsReads } = this.#settings;
    if (random.chance(readFraction)) return [['read', key, null], countsReads ? keys.use(key, state) : keys];
    return [[change, key, state + 1], keys.use(key, state + 1)];
  }
}

export const transactionsOver = (kind: Kind): Omit<Workload, 'name' | 'summary'> => ({
  options: makeOptions(kind),
  functions: () => ['txn'],
  accepts: callsWith({ txn: partsInput({ read: noInput, [kind.change]: integerInput }) }),
  decides: transactionModels.map((model) => ({ model, dataModel: kind.dataModel, operations: ['read', 'txn'] })),
  generator({ values }) {
    const number = (name: string): number => Number(values[name]);
    const settings = {
      change: kind.change,
      maxParts: number('max-txn-length'),
      readFraction: number('read-fraction'),
      readAllFraction: Number(values['read-all-fraction'] ?? 0),
      countsReads: kind.limit === undefined,
    };
    return new Transactions(settings, KeyRotation.of(number('keys'), number(kind.limit ?? 'operations-per-key'), 0));
  },
  hasRepeatableFinal: true,
  final: ({ values }) => finalReads({ ...recentKeys(values), f: 'txn' }),
});
