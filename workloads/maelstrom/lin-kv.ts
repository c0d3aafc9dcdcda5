/**
 * Maelstrom's lin-kv: the `register` workload with integer keys. A cas never expects null, because the protocol does
 * not specify whether null matches a missing key.
 */
import { type Json, brief } from '../../src/core/json.ts';
import { keyName, keyNumber } from '../../src/generators/key-rotation.ts';
import type { ProgramWorkload, RecordedConverter } from '../../src/generators/workload.ts';
import type { ProgramApi } from '../../src/protocol/system.ts';
import { register } from '../register.ts';

const keyDoesNotExist = 20;
const preconditionFailed = 22;

const api: ProgramApi = {
  claim: { model: 'linearizable', operations: ['read', 'write', 'cas'], assumes: {}, live: () => [] },
  request({ f, key: name, value }) {
    const key = keyNumber(name);
    if (f === 'read') return { type: f, key };
    if (f === 'write') return { type: f, key, value };
    const [from, to] = value as readonly [Json, Json];
    return { type: f, key, from, to };
  },
  isReadOnly: ({ f }) => f === 'read',
  checkReply({ type }, { value }) {
    // Accept null as a missing key, equivalent to error 20 (key does not exist).
    if (type !== 'read' || value === null || Number.isInteger(value)) return null;
    if (value === undefined) return 'the field "value" is missing';
    return `the field "value" must be an integer, as it was written, but is ${brief(value)}`;
  },
  result: ({ f, value }, reply) => (f === 'read' ? (reply['value'] ?? null) : f === 'cas' ? { swapped: true } : value),
  // An error reveals the key's state only if Maelstrom's workload defines that error for the function. Any other error
  // is a plain failure.
  observation({ f }, code) {
    if (f === 'read') return code === keyDoesNotExist ? null : undefined;
    if (f !== 'cas') return undefined;
    if (code === keyDoesNotExist) return { swapped: false, current: null };
    return code === preconditionFailed ? { swapped: false } : undefined;
  },
};

/** Maelstrom records each value as `[key value]`. */
const splitPair = (pair: Json): readonly Json[] => (Array.isArray(pair) && pair.length === 2 ? pair : []);

const converter: RecordedConverter = {
  call({ f, value: pair }) {
    const [key, value = null] = splitPair(pair);
    if (typeof key !== 'number') return null;
    const call = { f, key: keyName(key), value };
    return register.accepts?.(call) === true ? call : null;
  },
  reply({ value: pair }) {
    const [, value] = splitPair(pair);
    return value === undefined ? {} : { value };
  },
};

/**
 * Favor cas. Half of the clients only read, so with the weights of `register`, a short run at 5 calls per second might
 * have no cas at all.
 */
const weights: { readonly [f: string]: number } = { read: 25, write: 25, cas: 50 };

export const linKv: ProgramWorkload = {
  ...register,
  name: 'lin-kv',
  summary: 'Reads, writes and compare-and-sets of integer keys, which must be linearizable.',
  options: register.options
    .filter(({ name }) => !name.endsWith('value-bytes') && name !== 'scan')
    .map((option) => ({ ...option, fallback: weights[option.name] ?? option.fallback })),
  mayFailOften: true,
  api,
  recorded: { converter: () => converter },
};
