/**
 * The operations of all registers. A cas that did not swap is an observation: of the current value if the store
 * returned it, otherwise of the fact that the value was not the expected one. An insert is a cas from null, which means
 * absent.
 */
import type { Operation, Value } from '../history/operation.ts';
import { sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { malformed, unknownFunction } from './malformed.ts';
import { Rejection, type DataType } from './data-type.ts';
import { registerReader } from './register-reader.ts';
import {
  casInput,
  casResult,
  expectedValue,
  insertResult,
  leftValue,
  observedValue,
  producedValue,
  refusal,
} from './register-values.ts';
import { withoutUnobserved } from './unobserved.ts';

export type RegisterFunction = 'read' | 'write' | 'delete' | 'cas' | 'insert';

/** Creates a register that supports the given functions. */
export function registerDataType(
  name: string,
  initial: Value,
  functions: readonly RegisterFunction[],
): DataType<Value> {
  const has: ReadonlySet<string> = new Set(functions);
  const known = `${functions.slice(0, -1).join(', ')} and ${functions.at(-1)}`;
  return {
    name,
    init: initial,
    step: (state, operation) => {
      if (!has.has(operation.f)) throw unknownFunction(operation, `A ${name}`, known);
      return stepRegister(state, operation);
    },
    key: valueKey,
    reader: (history) => {
      const read = registerReader(history);
      return (operation) => {
        if (!has.has(operation.f)) throw unknownFunction(operation, `A ${name}`, known);
        return read(operation);
      };
    },
    readOnly: isReadOnly,
    overwrites: true,
    isRegister: true,
    leaves: leftValue,
    effect,
    total: isPlainWrite,
    blind: isPlainWrite,
    relevant: withoutUnobserved,
    describe: showValue,
  };
}

/**
 * Returns the effect key. A write and a cas to the same value differ in their preconditions, but an ok and an
 * indeterminate operation with the same input are equivalent.
 */
function effect(operation: Operation): ValueKey {
  const [seen, left] = [observedValue(operation), producedValue(operation)];
  const refused = refusal(operation) === undefined ? undefined : expectedValue(operation);
  return `${part(seen)} ${part(left)} ${part(refused)}`;
}

/** Strings are quoted, because otherwise different effects could have the same key. */
const part = (value: Value | undefined): string => (value === undefined ? '' : String(valueKey([value])));

export const isPlainWrite = (operation: Operation): boolean =>
  (operation.f === 'write' || operation.f === 'delete') && refusal(operation) === undefined;

export function isReadOnly(operation: Operation): boolean {
  if (operation.f === 'insert') return insertResult(operation)?.inserted === false;
  if (operation.f !== 'cas') return operation.f === 'read' || refusal(operation) !== undefined;
  if (casResult(operation)?.swapped === false) return true;
  const [from, to] = casInput(operation);
  return sameValue(from, to);
}

export function stepRegister(state: Value, operation: Operation): Value | Rejection {
  const { f, input, output, type } = operation;
  if (f === 'write' || f === 'delete') {
    const refused = refusal(operation);
    if (refused?.current !== undefined) return expectState(state, refused.current, `refused ${f}`);
    if (refused !== undefined) return state;
    return f === 'write' ? input : null;
  }
  // A read that is not ok observed nothing.
  if (f === 'read') return type === 'ok' ? expectState(state, output, 'read') : state;
  return f === 'insert' ? stepInsert(state, operation) : stepCas(state, operation);
}

function stepCas(state: Value, operation: Operation): Value | Rejection {
  const [from, to] = casInput(operation);
  const result = casResult(operation);
  if (result?.swapped !== false) {
    if (sameValue(state, from)) return to;
    return new Rejection(() => `the value is ${showValue(state)} here, and the cas expected ${showValue(from)}`);
  }
  if (sameValue(state, from)) {
    return new Rejection(() => `the value is ${showValue(state)} here, and the cas from that value was refused`);
  }
  return result.current === undefined ? state : expectState(state, result.current, 'refused cas');
}

function stepInsert(state: Value, operation: Operation): Value | Rejection {
  const { input } = operation;
  if (input === null) throw malformed(operation, 'the input of an insert', 'a value other than null', input);
  const result = insertResult(operation);
  if (result?.inserted !== false) {
    if (state === null) return input;
    return new Rejection(() => `the value is ${showValue(state)} here, and the insert requires that there is none`);
  }
  if (state === null) return new Rejection(() => 'there is no value here, and the insert was refused');
  return result.current === undefined ? state : expectState(state, result.current, 'refused insert');
}

/** The state if it equals the observed value, otherwise a rejection. */
const expectState = (state: Value, seen: Value, what: string): Value | Rejection =>
  sameValue(state, seen)
    ? state
    : new Rejection(() => `the value is ${showValue(state)} here, and the ${what} saw ${showValue(seen)}`);
