/**
 * One register per key, with read, write, cas and optionally delete. This is Maelstrom's lin-kv (maelstrom.workload.lin-kv), except that
 * values are unique per key, so a read identifies the write that it saw. A cas expects the last observed value of its
 * key, because otherwise it would rarely succeed; one in five deliberately expects a wrong value.
 */
import { consistencyModels } from 'knossos-ts';
import { UsageError } from '../src/core/errors.ts';
import type { Json } from '../src/core/json.ts';
import type { Random } from '../src/core/random.ts';
import { finalReads } from '../src/generators/final-reads.ts';
import type { Generator, GeneratorContext, GeneratorEvent, GeneratorStep } from '../src/generators/generator.ts';
import { KeyRotation } from '../src/generators/key-rotation.ts';
import { callsWith, integerInput, noInput } from '../src/generators/inputs.ts';
import type { OptionValues, Workload, WorkloadPlan } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';
import { recentKeys } from './rotating-keys.ts';

const weightOption = (f: string, fallback: number, more = ''): OptionDefinition => ({
  name: f,
  summary: `Relative weight of ${f} operations${more}.`,
  fallback,
  range: [0, 1000],
  shareOf: f,
});

const options: readonly OptionDefinition[] = [
  { name: 'keys', summary: 'Number of keys in use at a time.', fallback: 5, range: [1, 1000] },
  {
    name: 'operations-per-key',
    summary: 'Number of operations on a key before it is replaced. Larger values make checking slower.',
    fallback: 200,
    range: [2, 100_000],
  },
  weightOption('read', 50, ', not counting read-only clients. With 0, only the final phase reads'),
  weightOption('write', 25),
  weightOption('cas', 25),
  { ...weightOption('delete', 0), isOptIn: true },
  {
    name: 'scan',
    summary: "Read with the client's scan function. Each key in use, listed or missing, is checked as a read.",
    fallback: false,
  },
  {
    name: 'hot-key-fraction',
    summary: 'Fraction of the operations that go to one hot key. The rest are spread evenly over all keys.',
    fallback: 0,
    range: [0, 1],
    fractions: true,
  },
  {
    name: 'value-bytes',
    summary:
      'Size to which the values of a store are padded, so that they span disk blocks. With 0, they stay numbers.',
    fallback: 0,
    isOptIn: true,
    range: [0, 1_000_000],
  },
  {
    name: 'large-value-bytes',
    summary:
      "Size of every third value of a key, so that it overflows a store's buffers. With 0, it has value-bytes too.",
    fallback: 0,
    isOptIn: true,
    range: [0, 1_000_000],
  },
];

interface Weights {
  readonly read: number;
  readonly write: number;
  readonly cas: number;
  readonly delete: number;
}

const number = (values: OptionValues, name: string): number => Number(values[name]);

const usesScans = (values: OptionValues): boolean => values['scan'] === true;

const parseWeights = (values: OptionValues): Weights => ({
  read: number(values, 'read'),
  write: number(values, 'write'),
  cas: number(values, 'cas'),
  delete: Number(values['delete'] ?? 0),
});

/**
 * Returns the number of read-only threads. With at least two threads per node, each node gets one read-only thread, so
 * that stale reads are caught even while the writers at that node are blocked. With fewer threads, each node first gets
 * a thread that uses every function, and only the remaining threads are read-only.
 */
export const countReaders = ({ concurrency, nodeCount }: Pick<WorkloadPlan, 'concurrency' | 'nodeCount'>): number =>
  Math.min(nodeCount, Math.max(0, concurrency - nodeCount));

/** The generator's state for one key. */
interface Register {
  /** The last value issued. Values count up from 1. */
  readonly issued: number;
  /** The last observed value, or null if none has been observed since the last delete. */
  readonly seen: number | null;
}

const unwritten: Register = { issued: 0, seen: null };

interface Settings {
  readonly weights: Weights;
  readonly readers: number;
  readonly hotFraction: number;
  readonly scans: boolean;
}

/**
 * Generates the calls of all threads, including the read-only ones. Those cannot be split off with `reserve`, because
 * they share the keys and each key's operation budget with the other threads.
 */
class RegisterCalls implements Generator {
  readonly #settings: Settings;
  readonly #keys: KeyRotation<Register>;
  /**
   * The keys that were retired when `keyEpoch` last increased. Each stays in this list until it is read once more. That
   * read can reveal a lost write before a restart repairs the damage.
   */
  readonly #replaced: readonly string[];

  constructor(settings: Settings, keys: KeyRotation<Register>, replaced: readonly string[] = []) {
    this.#settings = settings;
    this.#keys = keys;
    this.#replaced = replaced;
  }

  next({ free, random, keyEpoch, keyToRead }: GeneratorContext): GeneratorStep {
    const { weights, readers, hotFraction, scans } = this.#settings;
    const thread = random.pick(free);
    if (keyToRead !== undefined && !scans)
      return { kind: 'call', process: thread.process, call: { f: 'read', key: keyToRead, value: null }, rest: this };
    const keys = this.#keys.inEpoch(keyEpoch);
    const replaced = keys === this.#keys ? this.#replaced : this.#keys.keys.filter((one) => !keys.keys.includes(one));
    if (thread.index < readers && replaced[0] !== undefined) {
      const rest = new RegisterCalls(this.#settings, keys, replaced.slice(1));
      return { kind: 'call', process: thread.process, call: { f: 'read', key: replaced[0], value: null }, rest };
    }
    const { key, state } = keys.draw(random, hotFraction);
    const f = thread.index < readers ? 'read' : drawFunction(weights, random);
    const { call, state: next } =
      f === 'read' && scans ? { call: { f: 'scan', key, value: keys.keys }, state } : makeCall(f, key, state, random);
    const rest = new RegisterCalls(this.#settings, keys.use(key, next), replaced);
    return { kind: 'call', process: thread.process, call, rest };
  }

  update(event: GeneratorEvent): Generator {
    if (event.kind !== 'complete' || event.outcome.type !== 'ok') return this;
    const seen = observedValue(event.call, event.outcome.value);
    if (seen === null && event.call.f !== 'delete') return this;
    const keys = this.#keys.learn(event.call.key, (state) =>
      state.seen === seen ? state : { issued: state.issued, seen },
    );
    return keys === this.#keys ? this : new RegisterCalls(this.#settings, keys, this.#replaced);
  }
}

function drawFunction({ read, write, cas, delete: deletes }: Weights, random: Random): keyof Weights {
  const drawn = random.unit() * (read + write + cas + deletes);
  if (drawn < read + write) return drawn < read ? 'read' : 'write';
  return drawn < read + write + cas ? 'cas' : 'delete';
}

function makeCall(f: keyof Weights, key: string, state: Register, random: Random): { call: Call; state: Register } {
  if (f === 'read' || f === 'delete') return { call: { f, key, value: null }, state };
  const value = state.issued + 1;
  const next = { issued: value, seen: state.seen };
  // A cas needs an expected value, so write instead until a value has been observed.
  if (f === 'write' || state.seen === null) return { call: { f: 'write', key, value }, state: next };
  const from = random.chance(0.2) ? drawWrongValue(state, state.seen, random) : state.seen;
  return { call: { f, key, value: [from, value] }, state: next };
}

/** Draws a wrong expected value: an older value, a value still being written, or 0, which no key ever holds. */
function drawWrongValue({ issued }: Register, seen: number, random: Random): number {
  const other = random.below(issued + 1);
  return other === seen ? 0 : other;
}

/** Returns the value of the key as revealed by a successful operation, or null if it reveals none. */
function observedValue({ f, key, value: input }: Call, output: Json): number | null {
  if (f === 'write' || f === 'delete') return input as number | null;
  if (f === 'read') return output as number | null;
  if (f === 'scan') return (output as readonly (number | null)[])[(input as readonly string[]).indexOf(key)] ?? null;
  const { swapped, current } = output as { readonly swapped: boolean; readonly current?: number | null };
  return swapped ? (input as readonly [number, number])[1] : (current ?? null);
}

export const register: Workload = {
  name: 'register',
  summary: 'Reads, writes, compare-and-sets and optional deletes of single keys. Keys are replaced as the run goes on.',
  options,
  readOption: 'read',
  functions: (values) => ['read', ...(['write', 'cas', 'delete'] as const).filter((f) => parseWeights(values)[f] > 0)],
  needs: (values) => (usesScans(values) ? ['scan'] : []),
  accepts: callsWith({
    read: noInput,
    scan: (keys) =>
      Array.isArray(keys) && keys.length > 0 && keys.every((key) => typeof key === 'string' && key !== ''),
    write: integerInput,
    delete: noInput,
    cas: (pair) => Array.isArray(pair) && pair.length === 2 && pair.every(integerInput),
  }),
  check(values) {
    const { read, write, cas, delete: deletes } = parseWeights(values);
    if (deletes > 0 && write === 0)
      throw new UsageError('delete needs a written value to remove. Set the weight of write above 0.');
    if (Number(values['large-value-bytes'] ?? 0) > 0 && number(values, 'value-bytes') === 0)
      throw new UsageError('large-value-bytes needs padded values. Set value-bytes above 0.');
    if (read === 0 && usesScans(values))
      throw new UsageError('Scans replace the reads, so there would be none. Set the weight of read above 0.');
    if (read + write + cas === 0)
      throw new UsageError(
        'The weights of read, write and cas are all 0, so there is nothing to run. Set at least one above 0.',
      );
    if (cas > 0 && write === 0)
      throw new UsageError('cas needs a written value to compare against. Set the weight of write above 0.');
  },
  decides: consistencyModels.map((model) => ({
    model,
    dataModel: 'cas-register',
    operations: ['read', 'write', 'cas', 'delete'],
  })),
  generator(plan) {
    const { values } = plan;
    const weights = parseWeights(values);
    const settings = {
      weights,
      readers: weights.read === 0 ? 0 : countReaders(plan),
      hotFraction: number(values, 'hot-key-fraction'),
      scans: usesScans(values),
    };
    const keys = KeyRotation.of(number(values, 'keys'), number(values, 'operations-per-key'), unwritten);
    return new RegisterCalls(settings, keys);
  },
  remarks: (_, values) =>
    usesScans(values)
      ? ['Before the final phase, each read is one key of a scan. A read of null means that the key was not listed.']
      : [],
  hasRepeatableFinal: true,
  final: ({ values }) => finalReads(recentKeys(values)),
};
