/** Finds a read of a value that no operation tried to write. No isolation level or consistency model allows that. */
import { initialOf } from '../data-types/key-value.ts';
import { MalformedOperation } from '../data-types/malformed.ts';
import { elementsOf, strictEffectsOf, type KeyedValue } from '../data-types/effects.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { reportsNotFound } from '../history/results.ts';
import { sameValue, showKey, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { createOperation } from '../intake/packed-operations.ts';
import { undecided, violation } from '../invariants/invariant.ts';
import type { Verdict } from '../verdict.ts';
import type { ClientEvent } from './variants.ts';

export class UnwrittenReadFinder {
  readonly #initial: Value;
  readonly #isCollection: boolean;
  readonly #open = new Map<number, HistoryEvent>();
  readonly #written = new Set<ValueKey>();
  /** For each value that has been read but not yet written, the first read that returned it. */
  readonly #unwritten = new Map<ValueKey, KeyedValue & { readonly read: Operation }>();
  #problem: string | undefined;

  /** If `isCollection` is set, a read returns a list of the written values. */
  constructor(initial: Value, isCollection: boolean) {
    this.#initial = initial;
    this.#isCollection = isCollection;
  }

  /** Adds a client event with a canonical function name. */
  add(event: ClientEvent): void {
    if (event.type === 'invoke') this.#open.set(event.process, event);
    const invocation = this.#open.get(event.process) ?? event;
    const operation = createOperation(invocation, event, { called: invocation.index, returned: event.index });
    try {
      if (event.type === 'invoke') for (const written of strictEffectsOf(operation).attempts) this.#addWrite(written);
      else for (const seen of strictEffectsOf(operation).reads) this.#addRead(operation, seen);
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      this.#problem ??= error.message;
    }
  }

  #addWrite({ key, value }: KeyedValue): void {
    this.#written.add(valueKey([key, value]));
    this.#unwritten.delete(valueKey([key, value]));
  }

  #addRead(read: Operation, { key, value: result }: KeyedValue): void {
    if (result === null || reportsNotFound(result)) return;
    const split = (value: Value): readonly Value[] => (this.#isCollection ? elementsOf(value) : [value]);
    const initial = split(initialOf(this.#initial)(key));
    for (const value of split(result)) {
      const name = valueKey([key, value]);
      const isKnown = this.#written.has(name) || this.#unwritten.has(name);
      if (!isKnown && !initial.some((one) => sameValue(one, value))) this.#unwritten.set(name, { key, value, read });
    }
  }

  verdict(): Verdict {
    if (this.#problem !== undefined) return undecided(this.#problem);
    const [first] = this.#unwritten.values();
    if (first === undefined) return { valid: true };
    const { key, value, read } = first;
    const where = key === null ? '' : ` from key ${showKey(key)}`;
    return violation(
      'garbage-read',
      `Process ${read.process} read ${showValue(value)}${where}, but that value was never written.`,
      read,
    );
  }
}
