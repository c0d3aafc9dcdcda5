/**
 * Checks that the replicas converge once writes and faults have stopped. Clients read and write a few registers during
 * faults. After all faults have healed, every key is read once at every node. Finally, the nodes' local contents are
 * polled until they agree twice in a row or a deadline passes (Vogels, "Eventually consistent", 2009: if no new updates
 * are made, all accesses will return the last updated value). Values are unique per key, so a final value identifies
 * its write.
 */
import { consistencyModels } from 'knossos-ts';
import type { Generator, GeneratorStep, GeneratorContext } from '../src/generators/generator.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import { keyName } from '../src/generators/key-rotation.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { OptionValues, Workload } from '../src/generators/workload.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of keys. All are in use for the whole run.', fallback: 10, range: [1, 200] },
  {
    name: 'write-fraction',
    summary: 'Fraction of the operations that are writes. The rest are reads.',
    fallback: 0.5,
    range: [0.01, 1],
    fractions: true,
  },
];

const operations = ['read', 'write'];

const keyCount = (values: OptionValues): number => Number(values['keys']);

/** The n-th write to a key writes n. `issued` counts the writes to each key. */
class WritesAndReads implements Generator {
  readonly #issued: readonly number[];
  readonly #writeFraction: number;

  constructor(issued: readonly number[], writeFraction: number) {
    this.#issued = issued;
    this.#writeFraction = writeFraction;
  }

  next({ free, random }: GeneratorContext): GeneratorStep {
    const { process } = random.pick(free);
    const index = random.below(this.#issued.length);
    const key = keyName(index + 1);
    if (!random.chance(this.#writeFraction))
      return { kind: 'call', process, call: { f: 'read', key, value: null }, rest: this };
    const value = (this.#issued[index] ?? 0) + 1;
    const rest = new WritesAndReads(this.#issued.with(index, value), this.#writeFraction);
    return { kind: 'call', process, call: { f: 'write', key, value }, rest };
  }
}

export const converge: Workload = {
  name: 'converge',
  summary: 'Reads and writes of single keys. At the end, all nodes must converge on the same contents.',
  options,
  functions: (values) => (Number(values['write-fraction']) === 1 ? ['write'] : operations),
  accepts: callsWith({ read: noInput, write: integerInput }),
  decides: [
    ...consistencyModels.map((model) => ({ model, dataModel: 'cas-register', operations })),
    { model: 'eventual', dataModel: 'cas-register', operations },
  ],
  peeks: true,
  generator: ({ values }) =>
    new WritesAndReads(
      Array.from({ length: keyCount(values) }, () => 0),
      Number(values['write-fraction']),
    ),
  hasRepeatableFinal: true,
  final: ({ values }) => finalReads({ newest: keyCount(values), sample: 0, repeats: 10 }),
};
