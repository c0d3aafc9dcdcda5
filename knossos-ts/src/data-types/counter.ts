/**
 * A counter with `add` and `read`. An `add` may return the new count, as atomic counters do. An `add` that returns
 * nothing is legal in every state. Amounts are positive or negative integers, given as numbers or bigints.
 */
import { tookEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { showValue, valueKey } from '../history/value.ts';
import { InvalidInitialValue, malformed, unknownFunction } from './malformed.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';
import { renamer, vocabularies } from './function-names.ts';

export type Count = number | bigint;

export const counter = (initial: Value): DataType<Count> => ({
  name: 'counter',
  init: wholeNumber(initial ?? 0) ?? notWhole(initial),
  step,
  key: valueKey,
  reader: () => {
    const rename = renamer(vocabularies.counter);
    return (operation) => read(rename(operation));
  },
  readOnly: (operation) => operation.f === 'read' || amountOf(operation) === 0,
  total: (operation) => operation.f === 'add' && (operation.type !== 'ok' || operation.output === null),
  relevant: withoutNoOps,
  describe: showValue,
  words: counterWords,
});

/** Returns the amount of an `add`, which defaults to 1. Zero is always returned as the number 0, never as a bigint. */
export function amountOf(operation: Operation): Count {
  const { input } = operation;
  const amount = input === null ? 1 : wholeNumber(input);
  if (amount === undefined) throw malformed(operation, 'the input of an add', 'an integer', input);
  return amount;
}

/** The count that a read or an `add` returned; undefined if it returned none. */
export function countSeen(operation: Operation): Count | undefined {
  const { f, type, output } = operation;
  if (type !== 'ok' || (f === 'add' && output === null)) return undefined;
  const seen = wholeNumber(output);
  if (seen === undefined) throw malformed(operation, `the result of ${article(f)}`, 'an integer', output);
  return seen;
}

const article = (f: string): string => (f === 'add' ? 'an add' : `a ${f}`);

export function wholeNumber(value: Value): Count | undefined {
  if (typeof value === 'bigint') return small(value);
  return typeof value === 'number' && Number.isInteger(value) ? value : undefined;
}

/** Converts a bigint to a number if no precision is lost, so that equal counts have the same representation. */
const small = (value: bigint): Count => (Number.isSafeInteger(Number(value)) ? Number(value) : value);

export const sum = (one: Count, other: Count): Count => {
  if (typeof one === 'number' && typeof other === 'number') {
    const plain = one + other;
    if (Number.isSafeInteger(plain)) return plain;
  }
  return small(BigInt(one) + BigInt(other));
};

function notWhole(initial: Value): never {
  throw new InvalidInitialValue(`The initial value of a counter must be an integer; got ${showValue(initial)}`);
}

function step(state: Count, operation: Operation): Count | Rejection {
  if (operation.f !== 'read' && operation.f !== 'add') throw unknownFunction(operation, 'A counter', functions);
  const after = operation.f === 'add' ? sum(state, amountOf(operation)) : state;
  const seen = countSeen(operation);
  if (seen === undefined || seen === after) return after;
  return new Rejection(() =>
    operation.f === 'read'
      ? `the count is ${state} here, and the read saw ${seen}`
      : `the count would be ${after} here, and the add returned ${seen}`,
  );
}

/** Validates an operation and normalizes its result. A read of null counts as a read of 0. */
function read(operation: Operation): Operation {
  const { f, type, output } = operation;
  if (f !== 'read' && f !== 'add') throw unknownFunction(operation, 'A counter', functions);
  if (f === 'add') amountOf(operation);
  if (type !== 'ok') return operation;
  if (f === 'read' && output === null) return { ...operation, output: 0 };
  if (f === 'add' && tookEffect(output, 'added') === true) return { ...operation, output: null };
  countSeen(operation);
  return operation;
}

const functions = 'add and read';

/** Drops indeterminate adds of 0, which have no effect. */
const withoutNoOps = (operations: readonly Operation[]): readonly Operation[] =>
  operations.filter((operation) => operation.type === 'ok' || operation.f !== 'add' || amountOf(operation) !== 0);

export const counterWords: Words = {
  state: 'count',
  noun: (operation) =>
    operation.f === 'read'
      ? operation.type === 'ok'
        ? `read of ${showValue(operation.output)}`
        : 'read'
      : `add of ${amountOf(operation)}`,
  deed: (operation, on) => {
    const seen = countSeen(operation);
    if (operation.f === 'read') return `read ${seen}${on}`;
    return `added ${amountOf(operation)}${on}${seen === undefined ? '' : ` and got the new count ${seen}`}`;
  },
};
