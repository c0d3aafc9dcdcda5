import type { DataType } from '../data-types/data-type.ts';
import type { Grouped } from '../engines/chain-zone/grouped.ts';
import type { Place } from '../engines/chain-zone/place.ts';
import type { RegisterColumns } from '../engines/chain-zone/register-columns.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { EventColumns } from '../intake/event-columns.ts';

export interface RegisterKey {
  readonly key: Value;
  /** The index of the key's first operation among the grouped operations. */
  readonly from: number;
  readonly size: number;
}

/** Gives the chain-zone engine access to the operations of one key. Returns undefined if the key is not a register. */
export function registerPlace(
  ofHistory: DataType<unknown>,
  events: EventColumns,
  { codes }: RegisterColumns,
  operations: Grouped,
  { from, size, key }: RegisterKey,
): Place | undefined {
  const first = operations.source?.[from] ?? from;
  const dataType = ofHistory.isRegister === true ? ofHistory : ofHistory.narrowed?.([events.operation(first)]);
  if (dataType?.isRegister !== true) return undefined;
  // The functions that the engine supports can be interpreted without the rest of the history.
  const read = dataType.reader?.([]);
  const operation = (number: number): Operation => {
    const recorded = events.operation(number);
    return recorded.type === 'fail' ? recorded : (read?.(recorded) ?? recorded);
  };
  const codeOf = (value: Value): number => codes.codeOf(value);
  return { dataType: dataType as DataType<Value>, key, operations, from, to: from + size, operation, codeOf };
}
