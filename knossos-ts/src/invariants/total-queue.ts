/**
 * A queue with at-least-once delivery in any order, as in Jepsen's `total-queue` checker: every acknowledged enqueue
 * must be dequeued, and every dequeued value must have been enqueued. Unlike in Jepsen, a missing value is lost only if
 * the queue was drained and no indeterminate dequeue can have taken the value.
 */
import { drained } from '../data-types/drains.ts';
import { contentsOf, queueReader } from '../data-types/fifo-queue.ts';
import { vocabularies } from '../data-types/function-names.ts';
import { MalformedOperation } from '../data-types/malformed.ts';
import { describeLocation } from '../data-types/phrase.ts';
import type { Operation, Value } from '../history/operation.ts';
import { isList, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { formatTimes, pluralize } from '../wording.ts';
import type { Verdict } from '../verdict.ts';
import type { FinalPhase } from './final-phase.ts';
import { undecided, violation, type Invariant, type InvariantOptions, type KeyChecker } from './invariant.ts';

/** The initial value may be null or a list of values. */
export const totalQueue: Invariant = {
  vocabulary: vocabularies['unordered-queue'],
  rule: 'no value may be lost or invented, and values may be delivered in any order and more than once',
  checker: (options) => new TotalQueue(options),
};

const drainAdvice =
  'end the test with a drain, or use --final-reads if it ends with a dequeue that shows that no value is left';

interface Item {
  readonly value: Value;
  /** The number of copies that the queue started with. */
  initial: number;
  readonly enqueues: Operation[];
  /** The dequeues and drains that returned the value, in the order of their completion. */
  readonly deliveries: Operation[];
}

class TotalQueue implements KeyChecker {
  readonly #options: InvariantOptions;
  readonly #operations: Operation[] = [];
  readonly #items = new Map<ValueKey, Item>();
  /** The successful drains, and the dequeues that found the queue empty. */
  readonly #empties: Operation[] = [];
  #lastDequeue: Operation | undefined;
  #hasBatches = false;
  /** The dequeues and drains whose result is unknown. */
  readonly #indeterminate: Operation[] = [];
  #unreadable: string | undefined;

  constructor(options: InvariantOptions) {
    this.#options = options;
    for (const value of contentsOf(options.initial)) this.#item(value).initial++;
  }

  add(operation: Operation): void {
    if (operation.f !== 'enqueue') this.#operations.push(operation);
    else {
      const enqueue = operation.type === 'fail' ? operation : queueReader([])(operation);
      this.#operations.push(enqueue);
      this.#item(enqueue.input).enqueues.push(enqueue);
    }
  }

  #item(value: Value): Item {
    let item = this.#items.get(valueKey(value));
    if (item === undefined)
      this.#items.set(valueKey(value), (item = { value, initial: 0, enqueues: [], deliveries: [] }));
    return item;
  }

  /**
   * Interprets the results of dequeues and drains. This happens only at the end, because the meaning of a result
   * depends on all enqueued values.
   */
  #readResults(): void {
    const operations = this.#operations.splice(0);
    const read = queueReader(operations);
    for (const operation of operations) {
      if (operation.f === 'enqueue' || operation.type === 'fail') continue;
      try {
        if (operation.type === 'info') this.#indeterminate.push(operation);
        else this.#addResult(read(operation));
      } catch (error) {
        if (!(error instanceof MalformedOperation)) throw error;
        this.#unreadable ??= error.message;
      }
    }
  }

  #addResult(operation: Operation): void {
    const { f, output, called } = operation;
    const isBatch = f === 'dequeue' && isList(output) && !this.#items.has(valueKey(output));
    this.#hasBatches ||= isBatch;
    for (const value of drained(operation) ?? (isBatch ? output : output === null ? [] : [output]))
      this.#item(value).deliveries.push(operation);
    if (f === 'drain' || output === null) this.#empties.push(operation);
    else if (called > (this.#lastDequeue?.called ?? -1)) this.#lastDequeue = operation;
  }

  verdict(phase: FinalPhase): Verdict {
    this.#readResults();
    const items = [...this.#items.values()];
    for (const item of items) {
      const invented = this.#reportInvented(item);
      if (invented !== undefined) return invented;
    }
    if (this.#unreadable !== undefined) return undecided(this.#unreadable);
    const missing = items.filter((item) => countMissing(item, () => true) > 0);
    if (missing.length > 0) return this.#reportMissing(missing, this.#findEnd(phase));
    const isTested = items.some(({ initial, enqueues }) => initial > 0 || enqueues.some(({ type }) => type === 'ok'));
    return isTested ? { valid: true } : undecided('no enqueue was acknowledged, so no value could be lost');
  }

  warnings(): readonly string[] {
    const items = [...this.#items.values()];
    const repeated = items.filter(({ initial, enqueues, deliveries }) => deliveries.length > initial + enqueues.length);
    const failed = items.find(
      ({ initial, enqueues, deliveries }) =>
        initial === 0 && deliveries.length > 0 && enqueues.every(({ type }) => type === 'fail'),
    );
    return [
      repeated[0] &&
        `${pluralize(repeated.length, 'value')} came out more than once, for example ${showValue(repeated[0].value)}.`,
      failed && `${showValue(failed.value)} was delivered although its enqueue failed.`,
    ].filter((warning) => warning !== undefined);
  }

  #reportInvented({ value, initial, enqueues, deliveries: [delivery] }: Item): Verdict | undefined {
    if (delivery === undefined || initial > 0) return undefined;
    const start = `Process ${delivery.process} dequeued ${showValue(value)}${describeLocation(delivery)}, but`;
    if (enqueues.length === 0)
      return violation('garbage-read', `${start} no enqueue of it was ever invoked.`, delivery);
    const earlier = enqueues.filter((enqueue) => !this.#options.precedes(delivery, enqueue));
    if (this.#options.needsPriorEnqueue !== true || earlier.some(({ type }) => type !== 'fail')) return undefined;
    const [failed] = earlier;
    return failed === undefined
      ? violation('future-read', `${start} no enqueue of it had been invoked yet.`, delivery)
      : violation('aborted-read', `${start} process ${failed.process}'s enqueue of it failed.`, delivery, [failed], {
          failed: failed.id,
        });
  }

  #reportMissing(missing: readonly Item[], end: Operation | undefined): Verdict {
    const { precedes, advice = true } = this.#options;
    const isDue = (enqueue: Operation): boolean => end !== undefined && precedes(enqueue, end);
    const lost = missing.filter((item) => countMissing(item, isDue) > 0);
    const [first] = lost;
    const problem = `${pluralize(missing.length, 'value')} ${describeShortfall(missing)}`;
    if (end === undefined || first === undefined)
      return undecided(`${problem}, but the queue was not drained afterward${advice ? `; ${drainAdvice}` : ''}`);
    const total = lost.reduce((sum, item) => sum + countMissing(item, isDue), 0);
    const capacity = this.#indeterminate.reduce(
      (sum, { f }) => sum + (f === 'drain' || this.#hasBatches ? Infinity : 1),
      0,
    );
    if (total <= capacity) return undecided(`${problem}, but an indeterminate dequeue or drain may be the reason`);
    const enqueue = first.enqueues.findLast((one) => one.type === 'ok' && isDue(one));
    const known =
      enqueue === undefined
        ? 'the queue started with it'
        : `process ${enqueue.process}'s enqueue of it was acknowledged`;
    const taken = capacity === 0 ? '' : `, and indeterminate dequeues explain at most ${capacity}`;
    const others =
      total > 1
        ? ` In all, ${pluralize(total, 'value')} ${lost.some(isPartlyDelivered) ? 'are missing, counting each copy' : 'never came out'}${taken}.`
        : '';
    const drain = `process ${end.process} found the queue${describeLocation(end)} empty`;
    const acknowledged = first.enqueues.filter((one) => one.type === 'ok' && isDue(one));
    const evidence = isPartlyDelivered(first)
      ? `it was in the queue ${formatTimes(first.initial + acknowledged.length)}, but was delivered only ${formatTimes(first.deliveries.length)}, and ${drain}`
      : `${known}, but it had not been delivered when ${drain}, nor later`;
    const shown = isPartlyDelivered(first)
      ? [...acknowledged, ...first.deliveries]
      : enqueue === undefined
        ? []
        : [enqueue];
    const sentence = `Value ${showValue(first.value)} was lost: ${evidence}.${others}`;
    return violation(
      'lost-write',
      sentence,
      end,
      [...new Set(shown)].filter((one) => one !== end),
    );
  }

  /**
   * Returns the last operation that drained the queue. A dequeue that found the queue empty may be followed by late
   * deliveries. It therefore counts only if it is final, and nothing was enqueued or dequeued after it.
   */
  #findEnd(phase: FinalPhase): Operation | undefined {
    let last = this.#lastDequeue?.called ?? -1;
    for (const { enqueues } of this.#items.values())
      for (const { type, called } of enqueues) if (type !== 'fail') last = Math.max(last, called);
    const ends = this.#empties.filter(({ f, called }) => f === 'drain' || called > last);
    return phase(ends.toSorted((one, other) => one.called - other.called)).at(-1);
  }
}

const isPartlyDelivered = ({ deliveries }: Item): boolean => deliveries.length > 0;

const describeShortfall = (missing: readonly Item[]): string =>
  missing.some(isPartlyDelivered) ? 'came out less often than enqueued' : 'never came out';

const countMissing = ({ initial, enqueues, deliveries }: Item, isDue: (enqueue: Operation) => boolean): number =>
  initial + enqueues.filter((one) => one.type === 'ok' && isDue(one)).length - deliveries.length;
