/**
 * The client for iterative queries. It looks up the key's entry at the directory and caches it, then reads from one
 * replica or writes to all. After an error, it looks the entry up again and retries. It does not retry a write that may
 * have taken effect, because replicas do not deduplicate.
 */
import { type Duration, type Now, inSeconds } from '../../src/core/time.ts';
import { Attempts } from '../../src/protocol/attempts.ts';
import type {
  Attempt,
  Call,
  ClientContext,
  ClientEffects,
  ClientInput,
  ClientMachine,
} from '../../src/protocol/client.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { answerOf, isReadOnly, requestOf } from '../../src/protocol/key-value.ts';
import type { OperationError, Outcome } from '../../src/protocol/outcomes.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import type { Entry } from './messages.ts';
import { directoryOf, slotOf } from './placement.ts';
import { parseSettings } from './settings.ts';

export class IterativeClient implements ClientMachine {
  readonly #context: ClientContext;
  readonly #backoff: Duration;
  readonly #entries = new Map<number, Entry>();
  readonly #attempts = new Attempts();
  /** The unanswered attempts of the current round. */
  readonly #pending = new Set<Attempt>();
  #call: Call | null = null;
  /** The latest error of the current round. */
  #error: OperationError | null = null;

  constructor(context: ClientContext) {
    this.#context = context;
    this.#backoff = parseSettings(context.options).resend;
  }

  step(_now: Now, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') {
      this.#call = input.call;
      this.#attempts.beginOperation();
      effects.setTimer('operation', this.#context.operationTimeout);
      return this.#startRound(input.call, effects);
    }
    const call = this.#call;
    if (call === null) return;
    if (input.kind === 'timer') return this.#onTimer(call, input.timer, effects);
    if (!this.#pending.delete(input.attempt)) return;
    if (input.kind === 'reply') return this.#onReply(call, input.attempt, input.body, effects);
    if (input.when === 'before') this.#attempts.settleAsDefinite(input.attempt);
    this.#onError({ code: null, text: input.why }, effects);
  }

  #startRound(call: Call, effects: ClientEffects): void {
    const { nodes, random, attemptTimeout } = this.#context;
    const entry = this.#entries.get(slotOf(call.key));
    const isWrite = entry !== undefined && !isReadOnly(call);
    const body = entry === undefined ? { type: 'lookup', key: call.key } : { ...requestOf(call), epoch: entry.epoch };
    const candidates = entry?.replicas ?? [directoryOf(nodes)];
    this.#pending.clear();
    this.#error = null;
    if (isWrite) effects.clearTimer('retry');
    else effects.setTimer('retry', attemptTimeout);
    for (const node of isWrite ? candidates : [random.pick(candidates)]) {
      const attempt = this.#attempts.open(node, isWrite ? 'effect' : 'harmless');
      this.#pending.add(attempt);
      effects.request(attempt, node, body);
    }
  }

  #onReply(call: Call, attempt: Attempt, body: ResponseBody, effects: ClientEffects): void {
    if (body.type === 'lookup_ok') {
      this.#entries.set(slotOf(call.key), body as ResponseBody & Entry);
      return this.#startRound(call, effects);
    }
    const answer = answerOf(call, body);
    if (answer.type === 'definite') this.#attempts.settleAsDefinite(attempt);
    if (answer.type !== 'ok') this.#onError(answer.error, effects);
    else if (this.#error !== null) this.#onError(this.#error, effects);
    else if (this.#pending.size === 0) this.#end(answer, effects, this.#attempts.nodeOf(attempt));
  }

  /**
   * Handles a failed attempt. Waits for the round's other attempts, because a write can be retried only if every
   * replica has refused it.
   */
  #onError(error: OperationError, effects: ClientEffects): void {
    this.#error = error;
    if (this.#pending.size > 0) return;
    if (this.#attempts.inDoubt) this.#end(this.#attempts.outcome(error), effects);
    else effects.setTimer('retry', this.#backoff);
  }

  #onTimer(call: Call, timer: string, effects: ClientEffects): void {
    this.#entries.delete(slotOf(call.key));
    if (timer === 'retry') return this.#startRound(call, effects);
    const text = `No result within ${inSeconds(this.#context.operationTimeout)} s`;
    this.#end(this.#attempts.outcome(this.#error ?? { code: null, text }), effects);
  }

  #end(outcome: Outcome, effects: ClientEffects, node?: NodeId): void {
    this.#call = null;
    effects.complete(outcome, node);
    for (const timer of ['operation', 'retry']) effects.clearTimer(timer);
  }
}
