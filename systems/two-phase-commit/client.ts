/**
 * The client of two-phase commit. Any node can coordinate a transaction or serve a read, so the client starts at its
 * home node. After a definite failure, such as a lock conflict, it retries at the next node. Randomized exponential
 * backoff keeps clients that compete for a key from livelocking.
 *
 * A write with an unknown outcome is never retried, because the nodes do not deduplicate requests. The client waits for
 * the reply until the operation times out. Reads and read-only transactions can always be retried.
 */
import type { NodeId } from '../../src/core/ids.ts';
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
import { answerOf, isReadOnly, requestOf } from '../../src/protocol/key-value.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { OperationError, Outcome } from '../../src/protocol/outcomes.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';

/** The operation in progress. */
interface Pending {
  readonly call: Call;
  /** The latest attempt, which was sent to `node`. */
  attempt: Attempt;
  node: NodeId;
  tries: number;
  lastError: OperationError | null;
}

/** The backoff doubles with each attempt, between these limits. Jitter adds up to the same amount again. */
const minBackoff = milliseconds(10);
const maxBackoff = milliseconds(320);

export class TwoPhaseClient implements ClientMachine {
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
    if (input.attempt === pending.attempt) this.#retry(pending, { code: null, text: input.why }, effects);
  }

  #start(call: Call, effects: ClientEffects): void {
    const { home, operationTimeout } = this.#context;
    this.#attempts.beginOperation();
    this.#pending = { call, attempt: 0, node: home, tries: 0, lastError: null };
    effects.setTimer('operation', operationTimeout);
    this.#attempt(this.#pending, home, effects);
  }

  #attempt(pending: Pending, node: NodeId, effects: ClientEffects): void {
    const isRead = isReadOnly(pending.call);
    pending.node = node;
    pending.tries++;
    pending.attempt = this.#attempts.open(node, isRead ? 'harmless' : 'effect');
    if (isRead) effects.setTimer('attempt', this.#context.attemptTimeout);
    effects.request(pending.attempt, node, requestOf(pending.call));
  }

  #onReply(pending: Pending, attempt: Attempt, body: ResponseBody, effects: ClientEffects): void {
    const answer = answerOf(pending.call, body);
    if (answer.type === 'ok')
      return this.#end({ type: 'ok', value: answer.value }, effects, this.#attempts.nodeOf(attempt));
    const { error } = answer;
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(attempt);
    if (attempt !== pending.attempt) return;
    if (error.code === codes.notSupported || error.code === codes.malformedRequest) this.#giveUp(error, effects);
    else this.#retry(pending, error, effects);
  }

  /** Schedules a retry after a failed attempt, unless the operation may already have taken effect. */
  #retry(pending: Pending, error: OperationError, effects: ClientEffects): void {
    if (this.#attempts.inDoubt) return this.#giveUp(error, effects);
    pending.lastError = error;
    effects.clearTimer('attempt');
    const pause = Math.min(maxBackoff, minBackoff * 2 ** (pending.tries - 1));
    effects.setTimer('pause', nanoseconds(pause + this.#context.random.below(pause)));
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
    this.#end(this.#attempts.outcome(error), effects);
  }

  #end(outcome: Outcome, effects: ClientEffects, node?: NodeId): void {
    this.#pending = null;
    for (const timer of ['operation', 'attempt', 'pause']) effects.clearTimer(timer);
    effects.complete(outcome, node);
  }
}
