/** Maelstrom's unique-ids: nodes generate ids, and no id may be returned twice. An id is any JSON value. */
import { type Operation, valueKey } from 'knossos-ts';
import { formatCount } from '../../src/core/format.ts';
import { noKey } from '../../src/core/ids.ts';
import { calls } from '../../src/generators/calls.ts';
import { readEverywhere } from '../../src/generators/final-reads.ts';
import { keylessCallsWith, noInput } from '../../src/generators/inputs.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';
import { formatRatio, locate, showReplied } from '../remarks.ts';

const operations = ['generate'];

const generate: Call = { f: 'generate', key: noKey, value: null };

export const uniqueIds: ProgramWorkload = {
  name: 'unique-ids',
  summary: 'Asks the nodes to generate ids. No id may be returned twice.',
  options: [],
  functions: () => operations,
  accepts: keylessCallsWith({ generate: noInput }),
  updates: operations,
  decides: [],
  property: { name: 'uniqueness', check: checkIds },
  generator: () => calls(() => generate),
  final: () => readEverywhere([generate], 0),
  api: {
    claim: { model: 'uniqueness', operations, assumes: {}, live: () => [] },
    request: () => ({ type: 'generate' }),
    isReadOnly: () => false,
    checkReply: (_request, reply) => ('id' in reply ? null : 'the field "id" is missing'),
    result: (_call, reply) => reply['id'] ?? null,
  },
  recorded: {
    converter: () => ({ call: ({ f }) => (f === 'generate' ? generate : null), reply: ({ value }) => ({ id: value }) }),
  },
};

function checkIds(history: readonly Operation[]): PropertyResult {
  const answered = history.filter(({ type }) => type === 'ok').toSorted((one, other) => one.returned - other.returned);
  if (answered.length < 2) return { valid: 'unknown', summary: 'fewer than two ids were generated' };
  const firstById = new Map<string | number, Operation>();
  let duplicate: readonly [first: Operation, second: Operation] | undefined;
  for (const operation of answered) {
    const id = valueKey(operation.output);
    const first = firstById.get(id);
    if (first === undefined) firstById.set(id, operation);
    else duplicate ??= [first, operation];
  }
  if (duplicate === undefined) return { valid: true, summary: `all ${formatCount(answered.length)} ids are distinct` };
  const [first, offending] = duplicate;
  const sentence = `The id ${showReplied(offending.output)} was returned twice: by the generate ${locate(first)} and by the generate ${locate(offending)}.`;
  return {
    valid: false,
    summary: `${formatRatio(answered.length - firstById.size, answered.length, 'id')} had been returned before`,
    violation: { name: 'duplicate id', sentence, offending, others: [first] },
  };
}
