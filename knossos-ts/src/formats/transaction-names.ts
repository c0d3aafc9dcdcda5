/** Recognizes transactions by their parts, since some clients name them `:read` or `:write` instead of `:txn`. */
import type { EventType, HistoryEvent, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';

const functions: ReadonlySet<Value> = new Set(
  ['r', 'w', 'c', 'read', 'write', 'append'].flatMap((name) => [name, `:${name}`]),
);

/** Whether the value is a non-empty list of `[f key value]`. */
export const hasParts = (value: Value): boolean =>
  isList(value) &&
  isList(value[0] ?? null) &&
  value.every((part) => isList(part) && (part.length === 2 || part.length === 3) && functions.has(part[0] ?? null));

export class TransactionNames {
  /** The name of the current transaction of each process, if it is not `txn`. */
  readonly #given = new Map<HistoryEvent['process'], string>();

  /** Returns `txn` if the invocation has parts, and otherwise `f`. */
  functionOf(process: HistoryEvent['process'], type: EventType, f: string, value: Value): string {
    if (type !== 'invoke') return this.#given.size > 0 && this.#given.get(process) === f ? 'txn' : f;
    const isNamed = f !== 'txn' && process !== 'nemesis' && hasParts(value);
    if (isNamed) this.#given.set(process, f);
    else if (this.#given.size > 0) this.#given.delete(process);
    return isNamed ? 'txn' : f;
  }
}
