/**
 * Determines which values a register operation writes and which it expects. Null means that the register is empty, so
 * an insert is a cas from null, and a delete is a write of null.
 */
import type { InsertResult } from '../history/results.ts';
import type { CasResult, Operation, Value } from '../history/operation.ts';
import { fieldOf, isList, showValue } from '../history/value.ts';
import { MalformedOperation, malformed } from './malformed.ts';

/** The value after the operation, if it takes effect; undefined if it writes nothing. */
export function producedValue(operation: Operation): Value | undefined {
  return refusal(operation) === undefined ? attemptedValue(operation) : undefined;
}

/** The value that the operation tries to write, whether it takes effect or not; undefined if it writes nothing. */
export function attemptedValue({ f, input }: Pick<Operation, 'f' | 'input'>): Value | undefined {
  if (f === 'write' || f === 'insert') return input;
  if (f === 'delete') return null;
  return f === 'cas' && isList(input) ? (input[1] ?? null) : undefined;
}

/** Returns the value after an operation, which must be a mutator. */
export function leftValue(mutator: Operation): Value {
  const value = producedValue(mutator);
  if (value === undefined)
    throw new MalformedOperation(`Operation ${mutator.id} (${mutator.f}) does not write a value`);
  return value;
}

/** The value that a conditional operation expects to replace; undefined for other operations. */
export function expectedValue({ f, input }: Pick<Operation, 'f' | 'input'>): Value | undefined {
  if (f === 'insert') return null;
  return f === 'cas' && isList(input) ? (input[0] ?? null) : undefined;
}

/**
 * Returns the value that the register must have held for the operation to produce its result. Returns undefined if the
 * result implies no particular value.
 */
export function observedValue(operation: Operation): Value | undefined {
  if (operation.f === 'read') return operation.type === 'ok' ? operation.output : undefined;
  const refused = refusal(operation);
  return refused === undefined ? expectedValue(operation) : refused.current;
}

/**
 * Whether the operation observed only that the register did not hold a particular value. An example is a refused cas
 * that does not return the current value.
 */
export const seesAbsence = (operation: Operation): boolean => {
  const refused = refusal(operation);
  return refused !== undefined && refused.current === undefined && expectedValue(operation) !== undefined;
};

export interface Refusal {
  readonly swapped: false;
  readonly current?: Value;
}

/**
 * Returns the details of the refusal, or undefined if the operation was not refused. A refused operation is a cas that
 * did not swap, an insert that found a value, or a write or delete that had no effect, for example because the key did
 * not exist.
 */
export function refusal(operation: Operation): Refusal | undefined {
  if (operation.type !== 'ok') return undefined;
  if (operation.f === 'write' || operation.f === 'delete') return undone(operation);
  if (operation.f === 'cas') {
    const result = operation.output as unknown as CasResult;
    return result.swapped ? undefined : result;
  }
  if (operation.f !== 'insert') return undefined;
  const result = insertResult(operation);
  if (result === undefined || result.inserted) return undefined;
  return result.current === undefined ? { swapped: false } : { swapped: false, current: result.current };
}

/**
 * Parses the result of a refused write or delete: `{written: false}` or `{deleted: false}`, optionally with the
 * `current` value. Returns undefined for other results.
 */
function undone({ f, output }: Operation): Refusal | undefined {
  if (typeof output !== 'object' || output === null || isList(output)) return undefined;
  if (output[f === 'write' ? 'written' : 'deleted'] !== false) return undefined;
  const { current } = output;
  return current === undefined ? { swapped: false } : { swapped: false, current };
}

/** Returns the `[from, to]` of a cas. Throws if the input is malformed. */
export function casInput(operation: Operation): readonly [Value, Value] {
  const { input } = operation;
  if (isList(input) && input.length === 2) return input as readonly [Value, Value];
  throw new MalformedOperation(
    `Operation ${operation.id}: expected the input of a cas to be [from, to], found ${showValue(input)}`,
  );
}

/**
 * Returns the result of a cas, or undefined if the operation's type is not `ok`. If an indeterminate cas takes effect,
 * it always counts as having swapped.
 */
export function casResult(operation: Operation): CasResult | undefined {
  if (operation.type !== 'ok') return undefined;
  const { output } = operation;
  if (typeof fieldOf(output, 'swapped') === 'boolean') return output as unknown as CasResult;
  throw malformed(operation, 'the result of a cas', '{"swapped": ...}', output);
}

/**
 * Returns the result of an insert, or undefined if the operation's type is not `ok`. If an indeterminate insert takes
 * effect, it always counts as having inserted.
 */
export function insertResult(operation: Operation): InsertResult | undefined {
  if (operation.type !== 'ok') return undefined;
  const { output } = operation;
  if (typeof fieldOf(output, 'inserted') === 'boolean') return output as unknown as InsertResult;
  throw malformed(operation, 'the result of an insert', '{"inserted": ...}', output);
}
