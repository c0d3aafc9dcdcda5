/** Maelstrom's echo: every reply must contain the text of its request. */
import type { Operation } from 'knossos-ts';
import { pluralize } from '../../src/core/format.ts';
import { noKey } from '../../src/core/ids.ts';
import { calls } from '../../src/generators/calls.ts';
import { readEverywhere } from '../../src/generators/final-reads.ts';
import { keylessCallsWith } from '../../src/generators/inputs.ts';
import type { ProgramWorkload, PropertyResult } from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';
import { formatRatio, locate, showReplied } from '../remarks.ts';

const operations = ['echo'];

const echoCall = (number: number): Call => ({ f: 'echo', key: noKey, value: `Please echo ${number}` });

export const echo: ProgramWorkload = {
  name: 'echo',
  summary: 'Sends texts to the nodes. Every reply must contain the text of its request.',
  options: [],
  functions: () => operations,
  accepts: keylessCallsWith({ echo: (text) => typeof text === 'string' }),
  decides: [],
  property: { name: 'echo-integrity', check: checkReplies },
  generator: () => calls(({ random }) => echoCall(random.below(128))),
  final: () => readEverywhere([echoCall(128)], 0),
  api: {
    claim: { model: 'echo-integrity', operations, assumes: {}, live: () => [] },
    request: ({ value }) => ({ type: 'echo', echo: value }),
    isReadOnly: () => true,
    checkReply: (_request, reply) => ('echo' in reply ? null : 'the field "echo" is missing'),
    result: (_call, reply) => reply['echo'] ?? null,
  },
  recorded: {
    converter: () => ({
      call: ({ f, value }) => (f === 'echo' && typeof value === 'string' ? { f, key: noKey, value } : null),
      // Maelstrom records the whole body of the reply.
      reply: ({ value }) => (typeof value === 'object' && value !== null && 'echo' in value ? value : {}),
    }),
  },
};

function checkReplies(history: readonly Operation[]): PropertyResult {
  const answered = history.filter(({ type }) => type === 'ok');
  if (answered.length === 0) return { valid: 'unknown', summary: 'no echo was answered' };
  const wrong = answered.filter(({ input, output }) => input !== output);
  const [offending] = wrong.toSorted((one, other) => one.returned - other.returned);
  if (offending === undefined)
    return {
      valid: true,
      summary: `every reply matches its request (${pluralize(answered.length, 'echo', 'echoes')})`,
    };
  const sentence = `The echo ${locate(offending)} returned ${showReplied(offending.output)} instead of ${showReplied(offending.input)}.`;
  return {
    valid: false,
    summary: `${formatRatio(wrong.length, answered.length, 'request')} got a wrong reply`,
    violation: { name: 'wrong reply', sentence, offending, others: [] },
  };
}
