/** Normalizes the results that clients recorded, before the index interprets them. */
import type { Operation } from '../../history/operation.ts';
import { keyValue } from '../../data-types/key-value.ts';
import { listAppend } from '../../data-types/list-append.ts';
import { refusal } from '../../data-types/register-values.ts';
import { isListHistory } from './build-index.ts';
import { MalformedOperation } from '../../data-types/malformed.ts';

/** @throws Error for the first unsupported operation. */
export function normalizeResults(operations: readonly Operation[]): readonly Operation[] {
  // Reject a history that has only reads and failed unsupported operations. Otherwise a bank history whose transfers
  // all failed would look like a register that was never written.
  const unsupported = operations.find(({ type, f }) => type === 'fail' && !indexedFunctions.has(f));
  if (
    unsupported !== undefined &&
    operations.every(({ type, f }) => f === 'read' || (type === 'fail' && !indexedFunctions.has(f)))
  )
    throw new MalformedOperation(
      `Expected read, write, delete, cas or append, found ${unsupported.f} in operation ${unsupported.id}`,
    );
  const isList = isListHistory(operations);
  if (isList && operations.some(({ f }) => f !== 'append' && f !== 'read')) return operations;
  const dataType = isList ? listAppend(null) : keyValue(null);
  const read = dataType.reader?.(operations) ?? ((operation: Operation) => operation);
  return operations.map((operation) =>
    operation.type === 'fail' || !indexedFunctions.has(operation.f) ? operation : rejectedWriteAsRead(read(operation)),
  );
}

/** The operation types (`f`) that the index supports. Any other type is an error. */
export const indexedFunctions: ReadonlySet<string> = new Set(['read', 'write', 'delete', 'cas', 'append']);

/** If a write or delete was rejected and reported the current value, converts it into a read of that value. */
function rejectedWriteAsRead(operation: Operation): Operation {
  if (operation.f !== 'write' && operation.f !== 'delete') return operation;
  const { current } = refusal(operation) ?? {};
  return current === undefined ? operation : { ...operation, f: 'read', input: null, output: current };
}
