/**
 * Recognizes a queue whose client returns each message inside an envelope, as `BRPOP` and the clients of AMQP and SQS do.
 * Every message would count as invented.
 */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, showValue, valueKey, type ValueKey } from '../history/value.ts';

export class EnvelopeFinder {
  readonly #enqueued = new Set<ValueKey>();
  #envelope: Value | undefined;
  #hasPlainResult = false;

  /** Adds a client event, with the function names of a queue. */
  add({ type, f, value }: HistoryEvent): void {
    if (type === 'invoke' && f === 'enqueue') this.#enqueued.add(valueKey(value));
    if (type !== 'ok' || f !== 'dequeue' || value === null) return;
    const isEnqueued = (one: Value): boolean => this.#enqueued.has(valueKey(one));
    if (isList(value) && value.length === 0) return;
    // A list of enqueued values is a batch.
    if (isEnqueued(value) || (isList(value) && value.every(isEnqueued))) this.#hasPlainResult = true;
    else if (typeof value === 'object') this.#envelope ??= value;
  }

  /** Returns why a violation is uncertain, or undefined if some message came back as it was enqueued. */
  get doubt(): string | undefined {
    if (this.#envelope === undefined || this.#hasPlainResult) return undefined;
    return `No dequeue returned a value as it was enqueued. If ${showValue(this.#envelope)} wraps the message, record only the message as the result`;
  }
}
