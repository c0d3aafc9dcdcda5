/**
 * The linearizability check that is used to compute delta-atomicity. That computation moves the start of each read to
 * an earlier time before each check.
 */
import { checkSync } from '../check/check.ts';
import type { Budget } from '../check/options.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { LinearizabilityDecision } from './staleness/delta.ts';

/**
 * Returns a linearizability check that treats each operation as a separate process. This is necessary because a read
 * whose start was moved may overlap earlier operations of its process.
 */
export const linearizability =
  (budget: Partial<Budget> = {}): LinearizabilityDecision =>
  (operations: readonly Operation[], initial: Value) => {
    const options = operations.some(({ f }) => f === 'append')
      ? ({ model: 'list-append', initial: isList(initial) ? initial : null } as const)
      : ({ model: 'cas-register', initial } as const);
    const { valid } = checkSync(toEvents(operations), { ...options, ties: 'ordered', budget }).verdict;
    return valid === 'unknown' ? undefined : valid;
  };

function toEvents(operations: readonly Operation[]): HistoryEvent[] {
  const events: (Omit<HistoryEvent, 'index'> | undefined)[] = [];
  operations.forEach(({ f, key, input, output, type, called, returned, invokedAt, completedAt }, process) => {
    events[called] = { time: invokedAt, process, type: 'invoke', f, key, value: input };
    if (returned === Infinity) return;
    events[returned] = { time: completedAt, process, type, f, key, value: output };
  });
  return events.flatMap((event) => (event === undefined ? [] : [event])).map((event, index) => ({ index, ...event }));
}
