/**
 * The client of a store in which several nodes can take a request. It contacts its home node first, follows redirects,
 * and tries the next node after a timeout or an error. Jittered backoff keeps competing clients from livelocking.
 *
 * By default, a write whose outcome is unknown is never retried, because a store that does not deduplicate requests
 * would apply it twice. The client waits for the reply until the operation times out. Reads can always be retried.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { type Duration, type Now, milliseconds, nanoseconds } from '../../src/core/time.ts';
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
import { type OperationError, type Outcome, codes } from '../../src/protocol/outcomes.ts';
import type { RequestBody, ResponseBody } from '../../src/protocol/wire.ts';

/** How a client builds and repeats its requests. A policy may keep state, so each client needs its own. */
export interface ClientPolicy {
  /**
   * Whether to retry a write that may already have taken effect. Safe only if writes are idempotent or deduplicated.
   */
  readonly retriesInDoubt?: boolean;
  /** Whether a call changes nothing, so that it can always be retried. Default: reads and read-only transactions. */
  readonly isReadOnly?: (call: Call) => boolean;
  /** Whether every attempt goes to the home node. */
  readonly staysAtHome?: boolean;
  /** Returns the minimum backoff after this many attempts. Jitter adds up to the same amount again. Default: 50 ms. */
  backoff?(attempts: number): Duration;
  /** Called at the start of each operation. */
  onInvoke?(call: Call): void;
  /** Returns the request for the next attempt. Default: `requestOf(call)`. */
  request?(call: Call): RequestBody;
  /**
   * Describes a harmless request that must precede the operation's own request, for example to open a session. The
   * policy's `request` must return that request first. `accept` is called with each `<type>_ok` reply, even a late one,
   * and returns whether the client should now send the next request.
   */
  readonly preparation?: { readonly type: string; accept(call: Call, reply: ResponseBody): boolean };
  /** Called with the reply that completes an operation. */
  onResult?(call: Call, reply: ResponseBody): void;
  /**
   * Called with an error, so that the policy can discard state that is no longer valid, such as a session. Returns
   * whether it discarded any. If so, the operation starts again, unless an earlier attempt may have taken effect.
   */
  resets?(error: OperationError): boolean;
}

/** A backoff that doubles with each attempt, from 10 to 320 ms, for stores in which conflicting operations abort. */
export const exponentialBackoff = (attempts: number): Duration => milliseconds(Math.min(320, 10 * 2 ** (attempts - 1)));

const defaultBackoff = milliseconds(50);

/** The operation in progress. */
interface Progress {
  readonly call: Call;
  /** The latest attempt, which was sent to `node`. */
  attempt: Attempt;
  node: NodeId;
  attemptCount: number;
  /** Redirects followed since the last backoff. Limited, because nodes may redirect to each other in a loop. */
  redirects: number;
  lastError: OperationError | null;
}

export class RetryingClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #policy: ClientPolicy;
  readonly #attempts = new Attempts();
  #progress: Progress | null = null;

  constructor(context: ClientContext, policy: ClientPolicy = {}) {
    this.#context = context;
    this.#policy = policy;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') return this.#start(input.call, effects);
    const progress = this.#progress;
    if (progress === null) return;
    if (input.kind === 'timer') return this.#onTimer(progress, input.timer, effects);
    if (!this.#attempts.has(input.attempt)) return;
    if (input.kind === 'reply') return this.#onReply(progress, input.attempt, input.body, effects);
    if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
    if (input.attempt === progress.attempt) this.#onError(progress, { code: null, text: input.why }, null, effects);
  }

  #start(call: Call, effects: ClientEffects): void {
    const { home, operationTimeout } = this.#context;
    this.#attempts.beginOperation();
    this.#policy.onInvoke?.(call);
    this.#progress = { call, attempt: 0, node: home, attemptCount: 0, redirects: 0, lastError: null };
    effects.setTimer('operation', operationTimeout);
    this.#send(this.#progress, home, effects);
  }

  #send(progress: Progress, node: NodeId, effects: ClientEffects): void {
    const { call } = progress;
    const body = this.#policy.request?.(call) ?? requestOf(call);
    const isHarmless = (this.#policy.isReadOnly ?? isReadOnly)(call) || body.type === this.#policy.preparation?.type;
    progress.node = node;
    progress.attemptCount++;
    progress.attempt = this.#attempts.open(node, isHarmless ? 'harmless' : 'effect');
    if (isHarmless || this.#policy.retriesInDoubt === true) effects.setTimer('attempt', this.#context.attemptTimeout);
    else if (progress.attemptCount > 1) effects.clearTimer('attempt');
    effects.request(progress.attempt, node, body);
  }

  #onReply(progress: Progress, attempt: Attempt, body: ResponseBody, effects: ClientEffects): void {
    const { preparation } = this.#policy;
    if (preparation !== undefined && body.type === `${preparation.type}_ok`) {
      if (!preparation.accept(progress.call, body)) return;
      effects.clearTimer('pause');
      return this.#send(progress, this.#attempts.nodeOf(attempt), effects);
    }
    const answer = answerOf(progress.call, body);
    if (answer.type === 'ok') {
      this.#policy.onResult?.(progress.call, body);
      return this.#end({ type: 'ok', value: answer.value }, effects, this.#attempts.nodeOf(attempt));
    }
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(attempt);
    if (attempt !== progress.attempt) return;
    const hint = this.#context.nodes.find((node) => node === body['leader']) ?? null;
    this.#onError(progress, answer.error, hint, effects);
  }

  /** Handles the failure of the latest attempt. `hint` is the node to which the reply redirects the client. */
  #onError(progress: Progress, error: OperationError, hint: NodeId | null, effects: ClientEffects): void {
    const { inDoubt } = this.#attempts;
    if (this.#policy.resets?.(error) === true)
      return inDoubt ? this.#giveUp(error, effects) : this.#send(progress, progress.node, effects);
    const isPermanent = error.code === codes.malformedRequest || error.code === codes.notSupported;
    if (isPermanent || (inDoubt && this.#policy.retriesInDoubt !== true)) return this.#giveUp(error, effects);
    if (hint === null || hint === progress.node || progress.redirects >= this.#context.nodes.length)
      return this.#backOff(progress, error, effects);
    progress.redirects++;
    this.#send(progress, hint, effects);
  }

  #backOff(progress: Progress, error: OperationError, effects: ClientEffects): void {
    const backoff = this.#policy.backoff?.(progress.attemptCount) ?? defaultBackoff;
    progress.lastError = error;
    effects.clearTimer('attempt');
    effects.setTimer('pause', nanoseconds(backoff + this.#context.random.below(backoff)));
  }

  #onTimer(progress: Progress, timer: string, effects: ClientEffects): void {
    if (timer === 'operation') return this.#giveUp(this.#timeoutError(progress), effects);
    const { nodes, home } = this.#context;
    const next = nodes[(nodes.indexOf(progress.node) + 1) % nodes.length] ?? progress.node;
    progress.redirects = 0;
    this.#send(progress, this.#policy.staysAtHome === true ? home : next, effects);
  }

  #timeoutError({ lastError }: Progress): OperationError {
    const text = `No result within ${this.#context.operationTimeout / 1e9} s`;
    return lastError === null
      ? { code: null, text }
      : { code: lastError.code, text: `${text}; last error: ${lastError.text}` };
  }

  #giveUp(error: OperationError, effects: ClientEffects): void {
    this.#end(this.#attempts.outcome(error), effects);
  }

  #end(outcome: Outcome, effects: ClientEffects, node?: NodeId): void {
    this.#progress = null;
    effects.complete(outcome, node);
    for (const timer of ['operation', 'attempt', 'pause']) effects.clearTimer(timer);
  }
}
