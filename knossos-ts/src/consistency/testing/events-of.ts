import type { HistoryEvent, Operation } from '../../history/operation.ts';

/** Converts operations to events. Each operation completes directly after its invocation. */
export function toEvents(operations: readonly Operation[]): HistoryEvent[] {
  const events = operations.flatMap(({ process, f, key, input, output, type, called }) => [
    { at: called, process, type: 'invoke' as const, f, key, value: input },
    { at: called + 1, process, type, f, key, value: output },
  ]);
  return events
    .toSorted((one, other) => one.at - other.at)
    .map(({ at, process, type, f, key, value }, index) => ({ index, time: at, process, type, f, key, value }));
}
