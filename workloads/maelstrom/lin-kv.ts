/** Maelstrom's lin-kv: the `register` workload with integer keys. */
import type { Json } from '../../src/core/json.ts';
import type { ProgramWorkload } from '../../src/generators/workload.ts';
import { register } from '../register.ts';

const operations = ['read', 'write', 'cas'];

export const linKv: ProgramWorkload = {
  ...register,
  name: 'lin-kv',
  summary: 'Reads, writes and compare-and-sets of integer keys, which must be linearizable.',
  api: {
    claim: { model: 'linearizable', operations, assumes: {}, live: () => [] },
    request({ f, key: name, value }) {
      const key = Number(name.slice(1));
      if (f === 'read') return { type: f, key };
      if (f === 'write') return { type: f, key, value };
      const [from, to] = value as readonly [Json, Json];
      return { type: f, key, from, to };
    },
    isReadOnly: ({ f }) => f === 'read',
    checkReply: ({ type }, reply) => (type === 'read' && !('value' in reply) ? 'the field "value" is missing' : null),
    result: ({ f, value }, reply) =>
      f === 'read' ? (reply['value'] ?? null) : f === 'cas' ? { swapped: true } : value,
    observation({ f }, code) {
      if (f === 'read') return code === 20 ? null : undefined;
      if (f !== 'cas' || code === 21) return undefined;
      return code === 20 ? { swapped: false, current: null } : { swapped: false };
    },
  },
};
