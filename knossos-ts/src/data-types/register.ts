/**
 * The register data types. A cas that did not swap still observes the register. If the store returned the current
 * value, the cas acts as a read of that value. Otherwise it shows only that the register did not hold the expected
 * value. An insert is a cas from null, which means that the register is empty.
 */
import { addToGroup } from '../grouping.ts';
import { parseCasResult, parseInsertResult, reportsNotFound, reportsNoEffect } from '../history/results.ts';
import type { Value, Operation } from '../history/operation.ts';
import { sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { type DataType, Rejection } from './data-type.ts';
import { malformed, unknownFunction, failed } from './malformed.ts';
import {
  casInput,
  casResult,
  expectedValue,
  insertResult,
  leftValue,
  observedValue,
  producedValue,
  refusal,
  attemptedValue,
  seesAbsence,
} from './register-values.ts';

/**
 * A single value that is read and written as a whole. "Not found" is a read of null, and a delete is a write of null.
 */
export const register = (initial: Value): DataType<Value> =>
  registerDataType('register', initial, ['read', 'write', 'delete']);

/** A register with compare-and-set. */
export const casRegister = (initial: Value): DataType<Value> =>
  registerDataType('cas-register', initial, ['read', 'write', 'delete', 'cas']);

/** A register whose insert succeeds only if it is empty, as in a lock service or a registry of unique names. */
export const putIfAbsent = (initial: Value): DataType<Value> =>
  registerDataType('put-if-absent', initial, ['read', 'insert', 'write', 'delete']);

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
 * Implements `DataType.effect`. A write and a cas to the same value get different keys, because the cas has a
 * precondition. An ok and an indeterminate operation with the same input get the same key.
 */
function effect(operation: Operation): ValueKey {
  const seen = observedValue(operation);
  const left = producedValue(operation);
  const refused = refusal(operation) === undefined ? undefined : expectedValue(operation);
  return `${part(seen)} ${part(left)} ${part(refused)}`;
}

/** Formats a value for an effect key. Strings are quoted, so that different effects never have the same key. */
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

function stepRegister(state: Value, operation: Operation): Value | Rejection {
  const { f, input, output, type } = operation;
  if (f === 'write' || f === 'delete') {
    const refused = refusal(operation);
    if (refused?.current !== undefined) return expectState(state, refused.current, `refused ${f}`);
    if (refused !== undefined) return state;
    return f === 'write' ? input : null;
  }
  // A read whose type is not `ok` observed nothing, so it is legal in every state.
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

/** Returns the state if it equals the observed value, and a rejection otherwise. */
const expectState = (state: Value, seen: Value, what: string): Value | Rejection =>
  sameValue(state, seen)
    ? state
    : new Rejection(() => `the value is ${showValue(state)} here, and the ${what} saw ${showValue(seen)}`);

/**
 * Returns a function that normalizes results, and throws if it does not recognize one. `history` holds all operations
 * on the register.
 */
function registerReader(history: readonly Operation[]): (operation: Operation) => Operation {
  /**
   * Throws if some operation tried to write a value that equals this operation's result. A result such as "not found"
   * could then be either a status or a stored value.
   */
  const assertNeverWritten = (operation: Operation): void => {
    const { f, output } = operation;
    if (!history.some((other) => sameValue(attemptedValue(other) ?? null, output))) return;
    throw malformed(operation, `the result of a ${f}`, 'different from every written value', output);
  };
  return (operation) => {
    const { f, type, input, output } = operation;
    if (f === 'cas') casInput(operation);
    if (f === 'insert' && input === null)
      throw malformed(operation, 'the input of an insert', 'a value other than null', input);
    if (type !== 'ok') return operation;
    if (f === 'cas') return withResult(operation, parseCasResult(output, input), '{"swapped": ...}');
    if (f === 'insert') return withResult(operation, parseInsertResult(output, input), '{"inserted": ...}');
    if (f === 'read') {
      if (!reportsNotFound(output)) return operation;
      assertNeverWritten(operation);
      return { ...operation, output: null };
    }
    if (refusal(operation) !== undefined || !reportsNoEffect(output)) return withoutEffect(operation);
    assertNeverWritten(operation);
    return failed(operation);
  };
}

/** Turns a refused write or delete into a `fail`, unless it reports the current value. */
function withoutEffect(operation: Operation): Operation {
  const refused = refusal(operation);
  return refused === undefined || refused.current !== undefined ? operation : failed(operation);
}

function withResult(operation: Operation, result: object | undefined, expected: string): Operation {
  if (result === operation.output) return operation;
  if (result === undefined)
    throw malformed(operation, `the result of ${article(operation.f)}`, expected, operation.output);
  return { ...operation, output: result as Value };
}

const article = (f: string): string => (f === 'insert' ? 'an insert' : `a ${f}`);

/**
 * Drops indeterminate writes whose value was never observed. In any legal order such a write is overwritten before the
 * next read, so the order stays legal without it. Keeping these writes would make the search exponentially slower.
 *
 * This is sound only if `seesAbsence` is false for every operation. For example, suppose that the initial value is 0,
 * and an `info` write of 1 is followed by a refused cas from 0. The write must then have happened, although no
 * operation saw the value 1.
 *
 * `operations` must be register operations, without any `fail`.
 */
function withoutUnobserved(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some((operation) => operation.type === 'info') || operations.some(seesAbsence)) return operations;
  const observers = new Map<ValueKey, number>();
  const indeterminate = new Map<ValueKey, Operation[]>();
  for (const operation of operations) {
    const observed = keyOf(observedValue(operation));
    if (observed !== undefined) observers.set(observed, (observers.get(observed) ?? 0) + 1);
    const produced = operation.type === 'info' ? keyOf(producedValue(operation)) : undefined;
    if (produced !== undefined) addToGroup(indeterminate, produced, operation);
  }
  const dropped = new Set<Operation>();
  const unseen = [...indeterminate.keys()].filter((value) => !observers.has(value));
  // Once a cas is dropped, it no longer observes its expected value. The write of that value may then be unobserved
  // too.
  for (const value of unseen) {
    for (const writer of indeterminate.get(value) ?? []) {
      dropped.add(writer);
      const expected = keyOf(observedValue(writer));
      if (expected === undefined) continue;
      const left = (observers.get(expected) ?? 0) - 1;
      observers.set(expected, left);
      if (left === 0) unseen.push(expected);
    }
  }
  return dropped.size === 0 ? operations : operations.filter((operation) => !dropped.has(operation));
}

const keyOf = (value: Value | undefined): ValueKey | undefined => (value === undefined ? undefined : valueKey(value));
