/**
 * Recognizes transactions by the shape of their value, a list of `[f key value]`. The function name is not enough,
 * since some clients call transactions `:read` or `:write` instead of `:txn`.
 */
import type { EventType, HistoryEvent, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';

const functions: ReadonlySet<Value> = new Set(
  ['r', 'w', 'c', 'read', 'write', 'append'].flatMap((name) => [name, `:${name}`]),
);

/** Whether the value is a non-empty list of `[f key value]`. */
export const hasParts = (value: Value): boolean =>
  isList(value) &&
  isList(value[0] ?? null) &&
  value.every((part) => isList(part) && (part.length === 2 || part.length === 3) && functions.has(part[0] ?? null));

export class TransactionNames {
  /**
   * For each process, the function name under which its current transaction was recorded, if that name is not `txn`.
   */
  readonly #given = new Map<HistoryEvent['process'], string>();

  /** Returns `txn` if the invocation's value is a list of `[f key value]`, and otherwise `f`. */
  functionOf(process: HistoryEvent['process'], type: EventType, f: string, value: Value): string {
    if (type !== 'invoke') return this.#given.size > 0 && this.#given.get(process) === f ? 'txn' : f;
    const isNamed = f !== 'txn' && process !== 'nemesis' && hasParts(value);
    if (isNamed) this.#given.set(process, f);
    else if (this.#given.size > 0) this.#given.delete(process);
    return isNamed ? 'txn' : f;
  }
}
