/**
 * The client (4.1). It signs each request, sends it to all replicas, and accepts a result once f + 1 of them agree,
 * since at least one of those is correct. An error also needs f + 1 matching replies, or one Byzantine replica could
 * report an executed write as failed.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { type Now, inSeconds } from '../../src/core/time.ts';
import { Attempts } from '../../src/protocol/attempts.ts';
import type { Call, ClientContext, ClientEffects, ClientInput, ClientMachine } from '../../src/protocol/client.ts';
import { answerOf, isReadOnly, requestOf } from '../../src/protocol/key-value.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import type { RequestBody, ResponseBody } from '../../src/protocol/wire.ts';
import { encodeRequest } from './requests.ts';
import { maxFaulty, parseSettings } from './settings.ts';
import { Signer } from './signatures.ts';

/** The operation in progress. */
interface Progress {
  readonly call: Call;
  readonly body: RequestBody;
  /** Each replica's latest answer, as JSON. */
  readonly answers: Map<NodeId, string>;
}

export class PbftClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #signer: Signer;
  readonly #minReplies: number;
  readonly #attempts = new Attempts();
  #timestamp = 0;
  #progress: Progress | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#signer = new Signer(context.process);
    const { bugs } = parseSettings(context.options);
    this.#minReplies = bugs.has('first-reply-wins') ? 1 : maxFaulty(context.nodes.length) + 1;
  }

  step(now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') return this.#start(now, input.call, effects);
    const progress = this.#progress;
    if (progress === null) return;
    if (input.kind === 'timer')
      return input.timer === 'attempt' ? this.#send(progress, effects) : this.#giveUp(effects);
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'reply') this.#onReply(progress, this.#attempts.nodeOf(input.attempt), input.body, effects);
    else if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
  }

  #start(now: Now, call: Call, effects: ClientEffects): void {
    const { process, operationTimeout } = this.#context;
    // Derive the timestamp from the clock. A counter could repeat a timestamp, because `withObjects` runs two clients
    // in turn under one process number.
    this.#timestamp = Math.max(this.#timestamp + 1, Math.floor(now.monotonic));
    const request = this.#signer.request({ client: process, timestamp: this.#timestamp, operation: requestOf(call) });
    this.#attempts.beginOperation();
    this.#progress = { call, body: encodeRequest(request), answers: new Map() };
    effects.setTimer('operation', operationTimeout);
    this.#send(this.#progress, effects);
  }

  /** Sends the request to the replicas that have not answered. */
  #send({ call, body, answers }: Progress, effects: ClientEffects): void {
    const purpose = isReadOnly(call) ? 'harmless' : 'effect';
    effects.setTimer('attempt', this.#context.attemptTimeout);
    for (const node of this.#context.nodes)
      if (!answers.has(node)) effects.request(this.#attempts.open(node, purpose), node, body);
  }

  #onReply({ call, answers }: Progress, node: NodeId, body: ResponseBody, effects: ClientEffects): void {
    const answer = answerOf(call, body);
    if (answer.type === 'indefinite') return;
    const text = JSON.stringify(answer);
    answers.set(node, text);
    if ([...answers.values()].filter((other) => other === text).length < this.#minReplies) return;
    this.#end(answer.type === 'ok' ? answer : { type: 'fail', error: answer.error }, effects, node);
  }

  #giveUp(effects: ClientEffects): void {
    const text = `No result from f + 1 replicas within ${inSeconds(this.#context.operationTimeout)} s`;
    this.#end(this.#attempts.outcome({ code: null, text }), effects);
  }

  #end(outcome: Outcome, effects: ClientEffects, node?: NodeId): void {
    this.#progress = null;
    effects.clearTimer('operation');
    effects.clearTimer('attempt');
    effects.complete(outcome, node);
  }
}
