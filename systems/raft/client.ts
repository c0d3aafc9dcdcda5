/**
 * The Raft client. It contacts its home node, follows redirects to the leader, and tries the next node after a timeout.
 *
 * Before its first write or transaction, it opens a session (dissertation, 6.3). Every attempt carries the session ID
 * and the operation's sequence number, so the store can deduplicate retries. Single-key reads need no session.
 *
 * With reads=local, responses carry the log index that they reflect. The client sends the highest index it has seen
 * with each read, so it never reads an older state.
 *
 * If the session has expired, a retry in a new session would count as a new operation. The client therefore retries
 * only if no earlier attempt can have taken effect. Otherwise the outcome is indeterminate.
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
import type { OperationError } from '../../src/protocol/outcomes.ts';
import type { RequestBody, ResponseBody } from '../../src/protocol/wire.ts';

/** The operation in progress. */
interface Progress {
  readonly call: Call;
  /** The latest attempt and its target node. */
  attempt: Attempt;
  node: NodeId;
  /** Redirects followed since the last backoff. Limited, because nodes may redirect to each other in a loop. */
  redirects: number;
  lastError: OperationError | null;
}

/** The minimum backoff before trying the next node. Jitter extends it to at most twice this value. */
const minBackoff = milliseconds(50);

export class RaftClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #attempts = new Attempts();
  #session: number | null = null;
  #sequence = 0;
  /** The session token: the highest log index in any response so far. Stays 0 unless reads=local. */
  #sessionToken = 0;
  #progress: Progress | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') return this.#startOperation(input.call, effects);
    const progress = this.#progress;
    if (progress === null) return;
    if (input.kind === 'timer') return this.#onTimer(progress, input.timer, effects);
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'reply') return this.#onReply(progress, input.attempt, input.body, effects);
    if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
    if (input.attempt === progress.attempt) this.#backOff(progress, { code: null, text: input.why }, effects);
  }

  #startOperation(call: Call, effects: ClientEffects): void {
    this.#attempts.beginOperation();
    this.#sequence++;
    this.#progress = { call, attempt: 0, node: this.#context.home, redirects: 0, lastError: null };
    effects.setTimer('operation', this.#context.operationTimeout);
    this.#sendAttempt(this.#progress, this.#context.home, effects);
  }

  #sendAttempt(progress: Progress, node: NodeId, effects: ClientEffects): void {
    const body = this.#buildRequest(progress.call);
    const isHarmless = isReadOnly(progress.call) || body.type === 'open_session';
    progress.node = node;
    progress.attempt = this.#attempts.open(node, isHarmless ? 'harmless' : 'effect');
    effects.setTimer('attempt', this.#context.attemptTimeout);
    effects.request(progress.attempt, node, body);
  }

  #buildRequest(call: Call): RequestBody {
    if (call.f === 'read')
      return this.#sessionToken === 0 ? requestOf(call) : { ...requestOf(call), after: this.#sessionToken };
    if (this.#session === null) return { type: 'open_session' };
    return { ...requestOf(call), session: this.#session, sequence: this.#sequence };
  }

  #onReply(progress: Progress, attempt: Attempt, body: ResponseBody, effects: ClientEffects): void {
    if (body.type === 'open_session_ok') return this.#onSession(progress, attempt, body, effects);
    const answer = answerOf(progress.call, body);
    if (answer.type === 'ok') {
      if (typeof body['index'] === 'number') this.#sessionToken = Math.max(this.#sessionToken, body['index']);
      effects.complete({ type: 'ok', value: answer.value }, this.#attempts.nodeOf(attempt));
      return this.#end(effects);
    }
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(attempt);
    if (attempt === progress.attempt) this.#onError(progress, answer.error, body, effects);
  }

  /** Accepts a new session even from a late response, unless the client already has one. */
  #onSession(progress: Progress, attempt: Attempt, { session }: ResponseBody, effects: ClientEffects): void {
    if (this.#session !== null || typeof session !== 'number') return;
    this.#session = session;
    effects.clearTimer('pause');
    this.#sendAttempt(progress, this.#attempts.nodeOf(attempt), effects);
  }

  #onError(progress: Progress, error: OperationError, { leader }: ResponseBody, effects: ClientEffects): void {
    if (error.code === codes.abort) return this.#renewSession(progress, error, effects);
    if (error.code === codes.malformedRequest || error.code === codes.notSupported) return this.#giveUp(error, effects);
    const hint = this.#context.nodes.find((node) => node === leader);
    if (hint === undefined || hint === progress.node || progress.redirects >= this.#context.nodes.length)
      return this.#backOff(progress, error, effects);
    progress.redirects++;
    this.#sendAttempt(progress, hint, effects);
  }

  #renewSession(progress: Progress, error: OperationError, effects: ClientEffects): void {
    this.#session = null;
    if (this.#attempts.inDoubt) this.#giveUp(error, effects);
    else this.#sendAttempt(progress, progress.node, effects);
  }

  #backOff(progress: Progress, error: OperationError, effects: ClientEffects): void {
    progress.lastError = error;
    effects.clearTimer('attempt');
    effects.setTimer('pause', nanoseconds(minBackoff + this.#context.random.below(minBackoff)));
  }

  #onTimer(progress: Progress, timer: string, effects: ClientEffects): void {
    if (timer === 'operation') return this.#giveUp(this.#timeout(progress), effects);
    progress.redirects = 0;
    const { nodes } = this.#context;
    const next = nodes[(nodes.indexOf(progress.node) + 1) % nodes.length] ?? progress.node;
    this.#sendAttempt(progress, next, effects);
  }

  #timeout({ lastError }: Progress): OperationError {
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
    this.#progress = null;
    for (const timer of ['operation', 'attempt', 'pause']) effects.clearTimer(timer);
  }
}
