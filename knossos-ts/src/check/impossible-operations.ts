/**
 * Finds every operation that no legal order explains, for example to mark them in a drawing. Each check reports the
 * first offending operation. That operation is then treated as indeterminate, and the history is checked again.
 */
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { checkSync } from './check.ts';

export interface ImpossibleOptions {
  readonly model: DataTypeName;
  /** The initial value of every key, as in `check`. */
  readonly initial?: Value;
  /** The maximum number of operations to find. Default 100. */
  readonly most?: number;
  /** The time limit in milliseconds. Default 1,000. */
  readonly milliseconds?: number;
}

/**
 * Returns the ids of the impossible operations, in the order in which they returned. The list is incomplete if a limit
 * is reached. `operations` must come from `pairOperations`, and must belong to a single key or to keys that
 * transactions connect.
 */
export function impossibleOperations(
  operations: readonly Operation[],
  { model, initial = null, most = 100, milliseconds = 1_000 }: ImpossibleOptions,
): readonly number[] {
  const deadline = performance.now() + milliseconds;
  const history = operations.filter(({ type }) => type !== 'fail');
  const found = new Set<Operation>();
  while (found.size < most) {
    const { events, invoked } = eventsOf(history, found);
    const budget = { milliseconds: deadline - performance.now() };
    if (budget.milliseconds <= 0) break;
    const { verdict } = checkSync(events, { model, initial, ties: 'ordered', budget });
    if (verdict.valid !== false) break;
    // A drain is checked as several dequeues with ids such as 7.1 and 7.2. Rounding down yields the id of the drain.
    const operation = invoked.get(Math.floor(verdict.counterexample.impossible));
    if (operation === undefined || found.has(operation)) break;
    found.add(operation);
  }
  return [...found].toSorted((one, other) => one.returned - other.returned).map(({ id }) => id);
}

/**
 * Converts operations to events, omitting the completions of the operations in `setAside`. Each operation gets its own
 * process, because an indeterminate operation may overlap the next operation of the same process.
 */
export function eventsOf(
  operations: readonly Operation[],
  setAside: ReadonlySet<Operation>,
): { readonly events: readonly HistoryEvent[]; readonly invoked: ReadonlyMap<number, Operation> } {
  const ends = operations.flatMap((operation, process) => [
    { operation, process, at: operation.called, isReturn: false },
    ...(operation.type === 'ok' && !setAside.has(operation)
      ? [{ operation, process, at: operation.returned, isReturn: true }]
      : []),
  ]);
  const inOrder = ends.toSorted((one, other) => one.at - other.at || Number(one.isReturn) - Number(other.isReturn));
  const events = inOrder.map(({ operation, process, isReturn }, index): HistoryEvent => {
    const { f, key, input, output, invokedAt, completedAt } = operation;
    return isReturn
      ? { index, process, type: 'ok', f, key, value: output, time: completedAt }
      : { index, process, type: 'invoke', f, key, value: input, time: invokedAt };
  });
  const invoked = inOrder.flatMap(({ operation, isReturn }, index) => (isReturn ? [] : [[index, operation] as const]));
  return { events, invoked: new Map(invoked) };
}
