/**
 * Recognizes a queue history whose dequeues return each message inside an envelope: a list or a record with metadata,
 * as `BRPOP` and the clients of AMQP and SQS return it. The checker would otherwise report that the dequeued values
 * were never enqueued.
 */
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, showValue, valueKey, type ValueKey } from '../history/value.ts';

export class EnvelopeFinder {
  readonly #enqueued = new Set<ValueKey>();
  #envelope: Value | undefined;
  #hasPlainResult = false;

  /** Adds a client event. Its function must already have the standard name, such as `enqueue` or `dequeue`. */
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
