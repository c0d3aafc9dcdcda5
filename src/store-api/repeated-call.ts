/**
 * One call of an idempotent function, which may be sent several times with the same id. All attempts count as one
 * operation. The first reply acknowledges the operation, and it fails only if every attempt definitely failed. The
 * client stays busy until the last attempt has ended, so that the final reads come after all attempts.
 */
import type { NodeId } from '../core/ids.ts';
import type { Repetition } from '../core/observed/observations.ts';
import { type Duration, type Instant, milliseconds, nanoseconds } from '../core/time.ts';
import type { Attempts } from '../protocol/attempts.ts';
import type { Attempt, Call, ClientContext, ClientEffects, ClientInput, PlannedRepeat } from '../protocol/client.ts';
import { type Answer, requestOf } from '../protocol/key-value.ts';
import type { Outcome } from '../protocol/outcomes.ts';
import { readAnswer } from './store-answer.ts';

export interface RepeatedCallOptions {
  readonly context: ClientContext;
  readonly attempts: Attempts;
  readonly call: Call;
  readonly id: string;
  /** The time for which the service promises to remember the id. */
  readonly within: Duration;
  /** The nodes that serve clients, starting with the client's own. */
  readonly servers: readonly NodeId[];
}

/**
 * The probabilities that a call is repeated although no attempt has failed: concurrently with the first attempt
 * (`atOnce`), or after the reply (`later`).
 */
const probabilities = { atOnce: 0.2, later: 0.2 };
const maxAttempts = 4;
const firstBackoff = milliseconds(100);
/**
 * The range of the delay between a reply and the repeat of its call. The delay is log-uniform, so that most delays are
 * short and keep the client busy only briefly.
 */
const laterDelay = { min: milliseconds(2), max: milliseconds(2_000) };
const repeatTimer = 'repeat';

const chooseRepeat = (draw: number): PlannedRepeat =>
  draw < probabilities.atOnce ? 'at the same time' : draw > 1 - probabilities.later ? 'after its reply' : 'never';

export class RepeatedCall {
  readonly #options: RepeatedCallOptions;
  readonly #startedAt: Instant;
  /** The attempts in flight, each with its position among the attempts of this call. */
  readonly #pending = new Map<Attempt, number>();
  #count = 0;
  /** The kind of repeat that is scheduled, or null if the repeat timer is not running. */
  #next: Repetition | null = null;
  #acknowledgment: Outcome | null = null;
  #repeatsLater = false;

  constructor(options: RepeatedCallOptions, now: Instant) {
    this.#options = options;
    this.#startedAt = now;
  }

  step(now: Instant, input: ClientInput, effects: ClientEffects): void {
    if (input.kind === 'invoke') {
      const { repeat = chooseRepeat(this.#options.context.random.unit()) } = this.#options.call;
      this.#repeatsLater = repeat === 'after its reply';
      this.#send(now, null, effects);
      if (repeat === 'at the same time') this.#send(now, 'at the same time', effects);
    } else if (input.kind === 'timer' && input.timer === repeatTimer) this.#send(now, this.#next, effects);
    else this.#end(now, input.kind === 'timer' ? Number(input.timer) : input.attempt, this.#read(input), effects);
  }

  #read(input: Exclude<ClientInput, { kind: 'invoke' }>): Answer & { readonly isUnsent?: boolean } {
    if (input.kind === 'reply')
      return { ...readAnswer(this.#options.call, input.body), isUnsent: 'redirect' in input.body };
    if (input.kind === 'timer') return { type: 'indefinite', error: { code: null, text: 'no response in time' } };
    const isUnsent = input.when === 'before';
    return { type: isUnsent ? 'definite' : 'indefinite', error: { code: null, text: input.why }, isUnsent };
  }

  #send(now: Instant, when: Repetition | null, effects: ClientEffects): void {
    const { context, attempts, call, id, within, servers } = this.#options;
    const isLater = when === 'after its reply';
    const node = isLater ? context.random.pick(servers) : (servers[this.#count % servers.length] as NodeId);
    const attempt = attempts.open(node, 'effect');
    const left = isLater ? Infinity : this.#startedAt + context.operationTimeout - now;
    this.#next = null;
    this.#pending.set(attempt, ++this.#count);
    if (when !== null) effects.repeats?.sent(when, node, within);
    effects.setTimer(String(attempt), nanoseconds(Math.min(context.attemptTimeout, left)));
    effects.request(attempt, node, { ...requestOf(call), id, ...(when === 'at the same time' && { overlaps: true }) });
  }

  #end(now: Instant, attempt: Attempt, answer: Answer & { readonly isUnsent?: boolean }, effects: ClientEffects): void {
    const position = this.#pending.get(attempt);
    if (position === undefined) return;
    this.#pending.delete(attempt);
    const { context, attempts, within } = this.#options;
    const node = attempts.nodeOf(attempt);
    effects.clearTimer(String(attempt));
    const ending = answer.type === 'ok' ? { result: answer.value } : { result: null, error: answer.error.text };
    if (answer.type !== 'ok' || this.#count > 1) effects.repeats?.ended({ attempt: position, node, ...ending });
    if (answer.type !== 'indefinite') attempts.settleAsDefinite(attempt);
    const schedule = (when: Repetition, delay: number, limit: number): void => {
      // Repeat only in the first half of `within`, so that the attempt arrives while the service still remembers the
      // id.
      if (now + delay - this.#startedAt >= Math.min(limit, within / 2)) return;
      this.#next = when;
      effects.setTimer(repeatTimer, nanoseconds(Math.ceil(delay)));
    };
    if (this.#acknowledgment === null && answer.type === 'ok') {
      this.#acknowledgment = { type: 'ok', value: answer.value };
      effects.repeats?.acknowledge(this.#acknowledgment, node);
      const { min, max } = laterDelay;
      if (this.#repeatsLater) schedule('after its reply', min * (max / min) ** context.random.unit(), Infinity);
    }
    if (this.#pending.size > 0) return;
    if (this.#acknowledgment === null && (attempts.inDoubt || answer.isUnsent === true) && this.#count < maxAttempts)
      schedule('after an error', firstBackoff * 3 ** (this.#count - 1), context.operationTimeout);
    if (this.#next !== null) return;
    if (!attempts.inDoubt) effects.repeats?.settle();
    effects.complete(this.#acknowledgment ?? attempts.outcome((answer as Exclude<Answer, { type: 'ok' }>).error), node);
  }
}
