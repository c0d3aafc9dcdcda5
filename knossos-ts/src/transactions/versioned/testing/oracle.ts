/**
 * A brute-force oracle that tries every order of every subset of the transactions that may have committed. A state
 * holds a version and a value for each key. An indeterminate transaction whose compares fail has no effect, so the
 * search simply omits that transaction.
 */
import type { Operation, Value } from '../../../history/operation.ts';
import { isList, sameValue, valueKey, type ValueKey } from '../../../history/value.ts';
import type { TransactionModel } from '../../models.ts';

interface Cell {
  readonly version: number;
  readonly value: Value;
}

type State = ReadonlyMap<ValueKey, Cell>;

/** Whether a legal order exists. Feasible for up to about a dozen operations. */
export function satisfies(model: TransactionModel, operations: readonly Operation[], initial: Value): boolean {
  const candidates = operations.filter(({ type, f }) => type === 'ok' || (type === 'info' && f === 'txn'));
  const failed = new Set<string>();

  function search(done: number, state: State): boolean {
    if (candidates.every(({ type }, position) => type === 'info' || isIn(done, position))) return true;
    const position = `${done} ${[...state]
      .map(([key, { version, value }]) => `${key}:${version}:${valueKey(value)}`)
      .toSorted()
      .join()}`;
    if (failed.has(position)) return false;
    const found = candidates.some((operation, number) => {
      if (
        isIn(done, number) ||
        candidates.some((other, one) => violatesOrder(model, other, operation, isIn(done, one)))
      )
        return false;
      const next = step(state, operation, initial);
      return next !== null && search(done | (1 << number), next);
    });
    if (!found) failed.add(position);
    return found;
  }
  return search(0, new Map());
}

const isIn = (set: number, position: number): boolean => (set & (1 << position)) !== 0;

/** Whether running `next` now would violate its required order relative to `other`. */
function violatesOrder(model: TransactionModel, other: Operation, next: Operation, isDone: boolean): boolean {
  // `next` need not wait for an indeterminate transaction, because that transaction may never run. But once it has run,
  // it must respect the required order like any other.
  return isDone ? mustPrecede(model, next, other) : other.type !== 'info' && mustPrecede(model, other, next);
}

function mustPrecede(model: TransactionModel, one: Operation, other: Operation): boolean {
  if (one === other || model === 'serializable') return false;
  if (model === 'session-serializable') return one.process === other.process && one.called < other.called;
  return one.returned < other.called;
}

/** Returns the state after the operation, or null if its result is impossible in this state. */
export function step(state: State, operation: Operation, initial: Value): State | null {
  const at = (key: Value): Cell => state.get(valueKey(key)) ?? { version: 0, value: initial };
  const { f, type, key, input, output } = operation;
  if (f === 'read') return sameValue(at(key).value, output) ? state : null;
  const rows = input as readonly (readonly [string, Value, Value])[];
  const holds = rows.every(([what, of, version]) => what !== 'c' || at(of).version === version);
  const result = output as { readonly committed?: boolean; readonly current?: Value; readonly parts?: Value } | null;
  if (type === 'ok' && result?.committed === false) {
    const current = result.current as readonly (readonly [string, Value, number])[];
    return !holds && current.every(([, of, version]) => at(of).version === version) ? state : null;
  }
  if (!holds) return null;
  const answered = type === 'ok' ? (result?.parts as readonly (readonly [string, Value, Value])[]) : [];
  const agrees = answered.every(([what, of, seen]) => what !== 'r' || matchesCell(seen, at(of)));
  if (!agrees) return null;
  const next = new Map(state);
  for (const [what, of, value] of rows)
    if (what === 'w') next.set(valueKey(of), { version: at(of).version + 1, value });
  return next;
}

function matchesCell(seen: Value, cell: Cell): boolean {
  if (typeof seen !== 'object' || seen === null || isList(seen)) return sameValue(seen, cell.value);
  const { value = null, version } = seen;
  return sameValue(value, cell.value) && version === cell.version;
}
