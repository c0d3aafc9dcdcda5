/** Extracts the keys and values that an operation wrote or read. */
import type { Operation, Value } from 'knossos-ts';

export interface KeyedValue {
  readonly key: Value;
  readonly value: Value;
}

type OperationData = Pick<Operation, 'f' | 'type' | 'key' | 'input' | 'output'>;

/** Returns the values that the operation writes if it takes effect. A rejected operation writes nothing. */
export const writtenBy = (operation: OperationData): readonly KeyedValue[] =>
  isRefused(operation) ? [] : attemptedWrites(operation);

/** Whether the operation attempts to write. */
export const isWrite = (operation: Operation): boolean => attemptedWrites(operation).length > 0;

/** Returns the values that the operation tries to write, whatever its outcome. */
export function attemptedWrites({ f, key, input }: OperationData): readonly KeyedValue[] {
  switch (f) {
    case 'write':
    case 'insert':
    case 'add':
    case 'broadcast':
    case 'send':
    case 'enqueue':
      return [{ key, value: input }];
    case 'cas':
      return Array.isArray(input) ? [{ key, value: input[1] as Value }] : [];
    case 'txn':
      return [...selectParts(input, 'w'), ...selectParts(input, 'append'), ...selectParts(input, 'write')];
    default:
      return [];
  }
}

/** Returns the values that the operation read. A transaction may return plain values or `{ value, version }`. */
export function seenBy({ f, type, key, output }: Operation): readonly KeyedValue[] {
  if (type !== 'ok') return [];
  if (f === 'read' || f === 'dequeue') return [{ key, value: output }];
  if (f === 'elements') return Array.isArray(output) ? output.map((value: Value) => ({ key, value })) : [];
  if (f !== 'txn') return [];
  const parts = fieldOf(output, 'parts') ?? null;
  const registers = selectParts(parts, 'r').map(({ key: of, value }) => ({
    key: of,
    value: fieldOf(value, 'value') ?? value,
  }));
  const elements = selectParts(parts, 'read').flatMap(({ key: of, value }) =>
    Array.isArray(value) ? value.map((element: Value) => ({ key: of, value: element })) : [{ key: of, value }],
  );
  return [...registers, ...elements];
}

/** Returns the parts of a transaction as `[function, key, value]`, with the results of its reads if it has any. */
export function transactionParts({ input, output }: Operation): readonly (readonly Value[])[] {
  const parts = [output, fieldOf(output, 'parts'), input].find((one) => Array.isArray(one)) ?? [];
  return (parts as readonly Value[]).filter((part) => Array.isArray(part));
}

/** Returns the keys of an operation. Only transactions have more than one. */
export const operationKeys = (operation: Operation): readonly Value[] =>
  operation.f === 'txn' ? [...new Set(transactionParts(operation).map(([, key = null]) => key))] : [operation.key];

/** Returns a string that is equal for equal values, for use as a map key. */
export const valueId = (value: Value): string =>
  JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}n` : part));

const successFields: ReadonlyMap<string, string> = new Map([
  ['cas', 'swapped'],
  ['insert', 'inserted'],
  ['txn', 'committed'],
]);

/** Whether the store rejected the operation because of the key's current value, as in a failed cas. */
export function isRefused({ f, type, output }: Pick<OperationData, 'f' | 'type' | 'output'>): boolean {
  if (type !== 'ok') return false;
  if (f === 'acquire' || f === 'release') return output === false;
  // The operations of a counterexample hold the result of a committed transaction as a plain list of parts.
  if (f === 'txn' && Array.isArray(output)) return false;
  const result = successFields.get(f);
  return result !== undefined && fieldOf(output, result) !== true;
}

const fieldOf = (value: Value, name: string): Value | undefined =>
  typeof value === 'object' && value !== null && name in value ? (value as Record<string, Value>)[name] : undefined;

const selectParts = (parts: Value, kind: 'r' | 'w' | 'read' | 'append' | 'write'): readonly KeyedValue[] =>
  Array.isArray(parts)
    ? parts.flatMap((part: Value) => {
        const [f, key = null, value = null] = Array.isArray(part) ? (part as readonly Value[]) : [];
        return f === kind ? [{ key, value }] : [];
      })
    : [];
