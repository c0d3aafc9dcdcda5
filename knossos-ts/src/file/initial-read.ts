/**
 * Finds a read that suggests that the initial value is not null. Such a read violates every model, and the usual
 * cause is a missing `--init`. Events are examined while the file is read, because the check of consistency models does
 * not keep transactions in memory.
 */
import { isRead } from '../consistency/convergence/final-values.ts';
import { withAliases } from '../data-types/function-names.ts';
import { strictEffectsOf, type KeyedValue } from '../data-types/effects.ts';
import { FirstWrites } from '../explain/recording-mistakes.ts';
import { reportsNotFound } from '../history/results.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../history/value.ts';
import { createOperation } from '../intake/packed-operations.ts';
import { MalformedOperation } from '../data-types/malformed.ts';

/** The number of leading events to examine. A wrong initial value shows up early in a history. */
const maxEvents = 10_000;

const increments = withAliases(['add'], ['insert']);

export interface InitialRead {
  readonly process: number;
  readonly key: Value;
  readonly value: Value;
}

export class InitialReadFinder {
  readonly #invocations = new Map<number, HistoryEvent>();
  readonly #writes = new FirstWrites();
  /** The keys with an update that does not say which value it writes, such as an increment or a dequeue. */
  readonly #changed = new Set<ValueKey>();
  #events = 0;
  #hasIncrements = false;
  #found: { readonly operation: Operation; readonly seen: KeyedValue } | undefined;
  /** Whether the user has specified the initial value, or a read has confirmed the default of null. */
  #isKnown: boolean;

  constructor(isSpecified: boolean) {
    this.#isKnown = isSpecified;
  }

  add(event: HistoryEvent): void {
    const { process, type } = event;
    if (process === 'nemesis' || this.#isKnown) return;
    try {
      if (this.#events++ >= maxEvents) {
        if (this.#found !== undefined && type === 'invoke' && event.f === 'txn') this.#addLate(event, this.#found.seen);
      } else if (type === 'invoke') this.#invoke(process, event);
      else if (type === 'ok') this.#complete(this.#invocations.get(process) as HistoryEvent, event);
      else if (type === 'fail' && event.f !== 'txn') this.#retract(this.#invocations.get(process) as HistoryEvent);
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      // Ignore the malformed event here; the check reports it.
    }
  }

  summary(): { readonly initialRead?: InitialRead } {
    if (this.#found === undefined || this.#isKnown) return {};
    const { operation, seen } = this.#found;
    // A counter starts at 0 by default, so a read of 0 needs no other initial value.
    if (this.#hasIncrements && seen.value === 0) return {};
    return this.#writes.isInitialRead(operation, seen) ? { initialRead: { process: operation.process, ...seen } } : {};
  }

  #invoke(process: number, event: HistoryEvent): void {
    this.#invocations.set(process, event);
    this.#hasIncrements ||= increments.has(event.f);
    const operation = operationFrom(event);
    const { attempts, readOnly } = strictEffectsOf(operation);
    if (attempts.length === 0 && !readOnly && !isRead(event.f)) this.#changed.add(valueKey(event.key));
    for (const written of attempts) this.#writes.add(operation, written);
  }

  #retract(invocation: HistoryEvent): void {
    const operation = operationFrom(invocation);
    for (const written of strictEffectsOf(operation).attempts) this.#writes.retract(operation, written);
  }

  #complete(invocation: HistoryEvent, completion: HistoryEvent): void {
    const operation = operationFrom(invocation, completion);
    for (const seen of strictEffectsOf(operation).reads) {
      if (this.#changed.has(valueKey(seen.key)) || !this.#writes.isInitialRead(operation, seen)) continue;
      if (seen.value === null) this.#isKnown = true;
      else if (typeof seen.value !== 'object' && !reportsNotFound(seen.value)) this.#found ??= { operation, seen };
    }
    for (const written of strictEffectsOf(operation).attempts) this.#writes.add(operation, written);
  }

  /**
   * Records a write that comes after the first `maxEvents` events. Such writes still matter: if a file lists one
   * session after another, a write may appear long after the read that saw it.
   */
  #addLate(invocation: HistoryEvent, { key, value }: KeyedValue): void {
    const operation = operationFrom(invocation);
    for (const written of strictEffectsOf(operation).attempts)
      if (sameValue(written.key, key) && sameValue(written.value, value)) this.#writes.add(operation, written);
  }
}

/** Builds an operation that uses the event indices as positions. */
const operationFrom = (invocation: HistoryEvent, completion?: HistoryEvent): Operation =>
  createOperation(invocation, completion, { called: invocation.index, returned: completion?.index ?? Infinity });
