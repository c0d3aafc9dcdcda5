/** The client state machine for stores from `defineStore`. It makes one attempt per operation, at its home node. */
import type { NodeId } from '../core/ids.ts';
import type { Now } from '../core/time.ts';
import { Attempts } from '../protocol/attempts.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from '../protocol/client.ts';
import { answerOf, isReadOnly, requestOf } from '../protocol/key-value.ts';
import type { Outcome } from '../protocol/outcomes.ts';

const readOnlyFunctions: ReadonlySet<string> = new Set(['elements', 'count']);

export class SingleAttemptClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #attempts = new Attempts();
  #call: Call | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') return this.#start(input.call, effects);
    const call = this.#call;
    if (call === null) return;
    if (input.kind === 'timer')
      return this.#end(this.#attempts.outcome({ code: null, text: 'no response in time' }), effects);
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'undeliverable') {
      if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
      return this.#end(this.#attempts.outcome({ code: null, text: input.why }), effects);
    }
    const answer = answerOf(call, input.body);
    const node = input.body['answered_by'] as NodeId | undefined;
    if (answer.type === 'ok') return this.#end({ type: 'ok', value: answer.value }, effects, node);
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(input.attempt);
    this.#end(this.#attempts.outcome(answer.error), effects);
  }

  #start(call: Call, effects: ClientEffects): void {
    const { home, attemptTimeout } = this.#context;
    this.#call = call;
    this.#attempts.beginOperation();
    const attempt = this.#attempts.open(
      home,
      readOnlyFunctions.has(call.f) || isReadOnly(call) ? 'harmless' : 'effect',
    );
    effects.setTimer('answer', attemptTimeout);
    effects.request(attempt, home, requestOf(call));
  }

  #end(outcome: Outcome, effects: ClientEffects, node: NodeId = this.#context.home): void {
    this.#call = null;
    effects.clearTimer('answer');
    effects.complete(outcome, node);
  }
}
