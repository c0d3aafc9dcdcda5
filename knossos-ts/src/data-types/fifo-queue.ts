/**
 * A first-in-first-out queue with `enqueue` and `dequeue`. A dequeue that returns null observed an empty queue, so null
 * cannot be enqueued. If an indeterminate dequeue takes effect, it removes the first value.
 */
import { reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { abridged, isList, sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { Rejection, type DataType, type Words, type Lookahead } from './data-type.ts';
import { drained, withDrainOrder, withoutDrains } from './drains.ts';
import { InvalidInitialValue, failed, malformed, unknownFunction } from './malformed.ts';
import { isQueueOrder, queueOrder } from './queue-order.ts';

export type Contents = readonly Value[];

/** `initial` is null or the list of initial values, oldest first. */
export const fifoQueue = (initial: Value): DataType<Contents> => ({
  name: 'fifo-queue',
  init: contentsOf(initial),
  step,
  key: contentsKey,
  reader: queueReader,
  unfolded: (operations) => withoutDrains(operations, contentsOf(initial).length),
  narrowed: (operations) => withDrainOrder(fifoQueue(initial), operations) as DataType<unknown> | undefined,
  readOnly: foundEmpty,
  total: ({ f }) => f === 'enqueue',
  relevant: withoutUntaken,
  guess: (operations) => queueOrder(operations, contentsOf(initial), true),
  accepts: (order) => isQueueOrder(order, contentsOf(initial), true),
  outlook: (operations) => queueLookahead(operations, contentsOf(initial)),
  describe: showContents,
  words: queueWords,
});

export function contentsOf(initial: Value): Contents {
  if (initial === null) return [];
  if (isList(initial) && !initial.includes(null)) return initial;
  throw new InvalidInitialValue(
    `The initial value of a queue must be a list of values other than null; got ${showValue(initial)}`,
  );
}

/** Returns the state key for a list. Has a fast path for numbers, because nearly all values are numbers. */
export const contentsKey = (contents: Contents): ValueKey => {
  let key = '';
  for (const value of contents) key += typeof value === 'number' ? `${value},` : `${nested(value)},`;
  return key;
};

/** Formats a value for `contentsKey`. Strings are quoted, so that different lists never have the same key. */
const nested = (value: Value): string => (typeof value === 'string' ? JSON.stringify(value) : String(valueKey(value)));

/** Compares two values. Used to sort unordered collections into a canonical order. */
export const byValue = (one: Value, other: Value): number => {
  const left = valueKey(one);
  const right = valueKey(other);
  if (left === right) return 0;
  if (typeof left === typeof right) return left < right ? -1 : 1;
  return typeof left === 'number' ? -1 : 1;
};

export const showContents = (contents: Contents): string =>
  contents.length === 0 ? 'empty' : abridged(contents, showValue);

export const foundEmpty = ({ f, type, output }: Operation): boolean =>
  f === 'dequeue' && type === 'ok' && output === null;

/**
 * Drops indeterminate enqueues whose value no dequeue returned. The check can assume that such an enqueue did not take
 * effect, and that no indeterminate dequeue removed its value.
 */
export function withoutUntaken(operations: readonly Operation[]): readonly Operation[] {
  const indeterminate = operations.filter(({ f, type }) => f === 'enqueue' && type === 'info');
  if (indeterminate.length === 0) return operations;
  const taken = new Set<ValueKey>();
  for (const { f, type, output } of operations) if (f === 'dequeue' && type === 'ok') taken.add(valueKey(output));
  const dropped = new Set(indeterminate.filter(({ input }) => !taken.has(valueKey(input))));
  return dropped.size === 0 ? operations : operations.filter((operation) => !dropped.has(operation));
}

/** Returns the enqueued value, or undefined for a dequeue. Throws for any other function. */
export function enqueued(operation: Operation): Value | undefined {
  if (operation.f === 'dequeue') return undefined;
  if (operation.f !== 'enqueue') throw unknownFunction(operation, 'A queue', 'enqueue, dequeue and drain');
  if (operation.input === null) throw malformed(operation, 'the input of an enqueue', 'a value other than null', null);
  return operation.input;
}

/**
 * Returns a function that normalizes the results of queue operations. A dequeue result such as `:empty`, false or an
 * empty list becomes null, which means that the queue was empty. If the same value was also enqueued, the result is
 * ambiguous and the function throws.
 */
export function queueReader(history: readonly Operation[]): (operation: Operation) => Operation {
  let values: ReadonlySet<ValueKey> | undefined;
  let areListed: boolean | undefined;
  return (operation) => {
    const { f, type, output } = operation;
    if (f === 'drain' && type === 'ok' && (output === ':exhausted' || output === 'exhausted')) {
      // This drain lists no values. If other drains in the history do list their values, this drain took nothing.
      // Otherwise the client may simply not record drained values.
      areListed ??= history.some((other) => other.f === 'drain' && isList(other.output) && other.output.length > 0);
      if (areListed) return { ...operation, output: [] };
    }
    if (drained(operation) !== undefined) return operation;
    if (enqueued(operation) !== undefined) {
      return type === 'ok' && reportsNoEffect(output) ? failed(operation) : operation;
    }
    if (type !== 'ok' || !reportsEmpty(output)) return operation;
    values ??= new Set(history.filter((other) => other.f === 'enqueue').map(({ input }) => valueKey(input)));
    if (!values.has(valueKey(output))) return { ...operation, output: null };
    throw malformed(
      operation,
      `the result of a ${f}`,
      'unambiguous (it may be an enqueued value, or mean that the queue was empty)',
      output,
    );
  };
}

const reportsEmpty = (output: Value): boolean => emptyResults.has(output) || (isList(output) && output.length === 0);

const emptyResults: ReadonlySet<Value> = new Set([
  false,
  ...['empty', 'queue-empty', 'exhausted', 'none', 'nothing', 'nil'].map((name) => `:${name}`),
  'empty',
  'exhausted',
]);

function step(contents: Contents, operation: Operation): Contents | Rejection {
  const value = enqueued(operation);
  if (value !== undefined) return [...contents, value];
  const [first] = contents;
  if (foundEmpty(operation)) {
    if (first === undefined) return contents;
    return new Rejection(() => `the queue holds ${showContents(contents)} here, and the dequeue found it empty`);
  }
  // An indeterminate dequeue takes the first value, if there is one.
  if (operation.type !== 'ok') return contents.slice(1);
  if (first !== undefined && sameValue(first, operation.output)) return contents.slice(1);
  return new Rejection(() =>
    first === undefined
      ? `the queue is empty here, and the dequeue returned ${showValue(operation.output)}`
      : `${showValue(first)} is first in the queue here, and the dequeue returned ${showValue(operation.output)}`,
  );
}

export const queueWords: Words = {
  state: 'queue',
  noun: (operation) => {
    if (operation.f === 'enqueue') return `enqueue of ${showValue(operation.input)}`;
    if (operation.type !== 'ok') return 'dequeue';
    return foundEmpty(operation) ? 'empty dequeue' : `dequeue of ${showValue(operation.output)}`;
  },
  deed: (operation, on) => {
    if (operation.f === 'enqueue') return `enqueued ${showValue(operation.input)}${on}`;
    return foundEmpty(operation) ? `found the queue empty${on}` : `dequeued ${showValue(operation.output)}${on}`;
  },
};

/**
 * Returns the rules that prune the search for a FIFO queue. Without them, the search tries all orders of concurrent
 * enqueues, and can reject a wrong order only when the values are dequeued.
 *
 * Values that no dequeue returned are interchangeable, because only an indeterminate dequeue can remove them. With n
 * indeterminate dequeues, at most n such values can be removed. The next such value stays in the queue forever, so the
 * state can omit all values behind it.
 *
 * If each value is enqueued once, the dequeue of a value cannot return before the dequeue of an earlier value is
 * called. Only the newest value needs this check, because the others were checked when they were added.
 */
function queueLookahead(operations: readonly Operation[], initial: Contents): Lookahead<Contents> {
  const dequeues = new Map<ValueKey, Operation>();
  const takers: Operation[] = [];
  for (const operation of operations) {
    if (operation.f !== 'dequeue') continue;
    if (operation.type === 'ok') dequeues.set(valueKey(operation.output), operation);
    else takers.push(operation);
  }
  const isTaken = (value: Value): boolean => dequeues.has(valueKey(value));
  const lookahead: Lookahead<Contents> = {
    alike: ({ f, input }) => (f === 'enqueue' && !isTaken(input) ? 'unobserved enqueue' : undefined),
    simplest: (contents) => {
      let untaken = 0;
      const end = contents.findIndex((value) => !isTaken(value) && ++untaken > takers.length);
      return end === -1 ? contents : contents.slice(0, end + 1);
    },
  };
  if (!isUnique(operations, initial)) return lookahead;
  const isViable = (contents: Contents): boolean => {
    const out = dequeues.get(valueKey(contents.at(-1) ?? null));
    if (contents.length === 0 || out === undefined) return true;
    let untaken = 0;
    for (const value of contents) {
      const other = dequeues.get(valueKey(value));
      if (other === undefined) untaken++;
      else if (other.called > out.returned) return false;
    }
    return untaken === 0 || takers.filter(({ called }) => called <= out.returned).length >= untaken;
  };
  return { ...lookahead, isViable };
}

function isUnique(operations: readonly Operation[], initial: Contents): boolean {
  const inputs = operations.filter(({ f }) => f === 'enqueue').map(({ input }) => input);
  const all = [...initial, ...inputs];
  return new Set(all.map(valueKey)).size === all.length;
}
