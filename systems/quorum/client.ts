/**
 * The client of the quorum store. Any node can coordinate a request, so the client starts at its home node and moves to
 * the next node if an attempt times out or finds no quorum.
 *
 * A write first requests a stamp, which has no side effects. Every attempt of the write then carries that stamp, so
 * retries are idempotent. A second stamp would turn the operation into two writes, and its value could reappear after
 * another client had overwritten it.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { milliseconds, nanoseconds } from '../../src/core/time.ts';
import type { Now } from '../../src/core/time.ts';
import { Attempts } from '../../src/protocol/attempts.ts';
import type {
  Attempt,
  Call,
  ClientContext,
  ClientEffects,
  ClientInput,
  ClientMachine,
} from '../../src/protocol/client.ts';
import { answerOf, requestOf } from '../../src/protocol/key-value.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { OperationError } from '../../src/protocol/outcomes.ts';
import type { RequestBody, ResponseBody } from '../../src/protocol/wire.ts';

/** The operation in progress. */
interface Pending {
  readonly call: Call;
  /** The stamp of a write, or null until it has been issued. */
  stamp: Json;
  /** The latest attempt, which was sent to `node`. */
  attempt: Attempt;
  node: NodeId;
  lastError: OperationError | null;
}

/** The minimum backoff before the next node is tried. Jitter adds up to the same amount again. */
const minBackoff = milliseconds(50);

export class QuorumClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #attempts = new Attempts();
  #pending: Pending | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') return this.#start(input.call, effects);
    const pending = this.#pending;
    if (pending === null) return;
    if (input.kind === 'timer') return this.#onTimer(pending, input.timer, effects);
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'reply') return this.#onReply(pending, input.attempt, input.body, effects);
    if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
    if (input.attempt === pending.attempt) this.#backOff(pending, { code: null, text: input.why }, effects);
  }

  #start(call: Call, effects: ClientEffects): void {
    const { home, operationTimeout } = this.#context;
    this.#attempts.beginOperation();
    this.#pending = { call, stamp: null, attempt: 0, node: home, lastError: null };
    effects.setTimer('operation', operationTimeout);
    this.#attempt(this.#pending, home, effects);
  }

  #attempt(pending: Pending, node: NodeId, effects: ClientEffects): void {
    const body = buildRequest(pending);
    pending.node = node;
    pending.attempt = this.#attempts.open(node, body.type === 'write' ? 'effect' : 'harmless');
    effects.setTimer('attempt', this.#context.attemptTimeout);
    effects.request(pending.attempt, node, body);
  }

  #onReply(pending: Pending, attempt: Attempt, body: ResponseBody, effects: ClientEffects): void {
    if (body.type === 'stamp_ok') return this.#onStamp(pending, attempt, body, effects);
    const answer = answerOf(pending.call, body);
    if (answer.type === 'ok') {
      effects.complete({ type: 'ok', value: answer.value }, this.#attempts.nodeOf(attempt));
      return this.#end(effects);
    }
    const { error } = answer;
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(attempt);
    if (attempt !== pending.attempt) return;
    if (error.code === codes.notSupported || error.code === codes.malformedRequest) this.#giveUp(error, effects);
    else this.#backOff(pending, error, effects);
  }

  /** Accepts the first stamp that arrives, even from an earlier attempt, and sends the write. */
  #onStamp(pending: Pending, attempt: Attempt, { stamp }: ResponseBody, effects: ClientEffects): void {
    if (pending.call.f !== 'write' || pending.stamp !== null || stamp === undefined) return;
    pending.stamp = stamp;
    effects.clearTimer('pause');
    this.#attempt(pending, this.#attempts.nodeOf(attempt), effects);
  }

  #backOff(pending: Pending, error: OperationError, effects: ClientEffects): void {
    pending.lastError = error;
    effects.clearTimer('attempt');
    effects.setTimer('pause', nanoseconds(minBackoff + this.#context.random.below(minBackoff)));
  }

  #onTimer(pending: Pending, timer: string, effects: ClientEffects): void {
    if (timer === 'operation') return this.#giveUp(this.#timeoutError(pending), effects);
    const { nodes } = this.#context;
    const next = nodes[(nodes.indexOf(pending.node) + 1) % nodes.length] ?? pending.node;
    this.#attempt(pending, next, effects);
  }

  #timeoutError({ lastError }: Pending): OperationError {
    const text = `No result within ${this.#context.operationTimeout / 1e9} s`;
    return lastError === null
      ? { code: null, text }
      : { code: lastError.code, text: `${text}; last error: ${lastError.text}` };
  }

  #giveUp(error: OperationError, effects: ClientEffects): void {
    effects.complete(this.#attempts.outcome(error));
    this.#end(effects);
  }

  #end(effects: ClientEffects): void {
    this.#pending = null;
    for (const timer of ['operation', 'attempt', 'pause']) effects.clearTimer(timer);
  }
}

const buildRequest = ({ call, stamp }: Pending): RequestBody => {
  if (call.f !== 'write') return requestOf(call);
  return stamp === null ? { type: 'stamp', key: call.key } : { ...requestOf(call), stamp };
};
