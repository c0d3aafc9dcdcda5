/** Describes a node program as a system, with the claim and the client of one workload. */
import type { Now } from '../../core/time.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from '../client.ts';
import type { OptionDefinition } from '../option-definition.ts';
import { type Outcome, classifyCode } from '../outcomes.ts';
import type { ProgramSystem, ProgramApi } from '../system.ts';
import type { ResponseBody } from '../wire.ts';
import { topologyNames } from './topologies.ts';

const options: readonly OptionDefinition[] = [
  {
    name: 'topology',
    summary: 'The neighbors that the broadcast workload suggests to each node.',
    fallback: 'grid',
    choices: topologyNames,
  },
  {
    name: 'timeout',
    summary: "The program's longest timeout, from which explore derives the timing of faults. With 0, it is measured.",
    fallback: 0,
    range: [0, 60_000],
    unit: 'ms',
  },
  {
    name: 'leader-message',
    summary: 'The type of a message that only a leader sends. By default, types such as append_entries are recognized.',
    fallback: '',
  },
  { name: 'term-field', summary: "The field of a message's body that holds the sender's term.", fallback: 'term' },
];

export const programSystem = (name: string, command: ProgramSystem['command'], api: ProgramApi): ProgramSystem => ({
  kind: 'program',
  name,
  title: name,
  summary: "A node program that speaks Maelstrom's protocol.",
  command,
  api,
  withApi: (other) => programSystem(name, command, other),
  client: (context) => new ProgramClient(api, context),
  claims: () => [api.claim],
  likelyCause: (violation) => api.likelyCause?.(violation),
  options,
  bugs: [],
  operations: api.claim.operations,
});

/** Sends each call once, to its home node. A retry would be a duplicate, which programs need not expect. */
class ProgramClient implements ClientMachine {
  readonly #api: ProgramApi;
  readonly #context: ClientContext;
  #attempt = 0;
  #call: Call | null = null;

  constructor(api: ProgramApi, context: ClientContext) {
    this.#api = api;
    this.#context = context;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    const { home, operationTimeout } = this.#context;
    if (input.kind === 'invoke') {
      this.#call = input.call;
      effects.setTimer('answer', operationTimeout);
      return effects.request(++this.#attempt, home, this.#api.request(input.call));
    }
    const call = this.#call;
    if (call === null || (input.kind !== 'timer' && input.attempt !== this.#attempt)) return;
    this.#call = null;
    effects.clearTimer('answer');
    if (input.kind === 'reply') return effects.complete(this.#interpret(call, input.body), home);
    const text = input.kind === 'timer' ? 'no response in time' : input.why;
    const isDefinite = this.#api.isReadOnly(call) || (input.kind === 'undeliverable' && input.when === 'before');
    effects.complete({ type: isDefinite ? 'fail' : 'info', error: { code: null, text } }, home);
  }

  #interpret(call: Call, reply: ResponseBody): Outcome {
    if (reply.type !== 'error') return { type: 'ok', value: this.#api.result(call, reply) };
    // A missing code means 0 (timeout), because Maelstrom's Go library omits the field when it is 0.
    const code = typeof reply['code'] === 'number' ? reply['code'] : 0;
    const kind = classifyCode(code);
    const value = kind === 'observation' ? this.#api.observation?.(call, code) : undefined;
    if (value !== undefined) return { type: 'ok', value };
    const error = { code, text: typeof reply['text'] === 'string' ? reply['text'] : `error ${code}` };
    return { type: kind !== 'indefinite' || this.#api.isReadOnly(call) ? 'fail' : 'info', error };
  }
}
