/**
 * Generates the operations for random histories of each data type. Values come from small sets, so operations often
 * share them.
 */
import type { Value } from '../history/operation.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { below, pick, type Random } from './seeded.ts';

/** An operation with all its possible results. */
export interface OperationTemplate {
  readonly f: string;
  readonly key?: Value;
  readonly input: Value;
  readonly outputs: readonly Value[];
}

export interface OperationSource {
  readonly initial: Value;
  readonly nextOperation: () => OperationTemplate;
}

const noResult: readonly Value[] = [null];

function registerOperations(
  random: Random,
  functions: readonly string[],
  values: readonly Value[],
): () => OperationTemplate {
  const seen = (shape: (current: Value) => Value): Value[] => values.map(shape);
  return () => {
    const f = pick(random, functions);
    const input = pick(random, values);
    const from = pick(random, values);
    if (f === 'read') return { f, input: null, outputs: values };
    if (f === 'cas') {
      const outputs = [{ swapped: true }, { swapped: false }, ...seen((current) => ({ swapped: false, current }))];
      return { f, input: [from, input], outputs };
    }
    if (f === 'insert') {
      const outputs = [
        { inserted: true },
        { inserted: false },
        ...seen((current) => ({ inserted: false, current })).filter((_, at) => values[at] !== null),
      ];
      return { f, input: input ?? 7, outputs };
    }
    const done = f === 'delete' ? 'deleted' : 'written';
    // Some operations may be rejected, and then report the current value.
    const outputs = random() < 0.8 ? noResult : [null, ...seen((current) => ({ [done]: false, current }))];
    return { f, input: f === 'delete' ? null : input, outputs };
  };
}

const few: readonly Value[] = [null, 0, 1, 2];

const register = (random: Random, functions: readonly string[]): OperationSource => ({
  initial: pick(random, [null, null, 0]),
  nextOperation: registerOperations(random, functions, few.slice(0, 2 + below(random, 3))),
});

/**
 * Returns every list that can be built from the values without repeating one. If `ordered` is set, returns only the
 * lists that keep the values in the given order.
 */
function lists(values: readonly Value[], ordered: boolean): Value[][] {
  const all: Value[][] = [[]];
  for (const list of all) {
    for (const [index, value] of values.entries()) {
      if (list.includes(value) || (ordered && values.slice(index).some((later) => list.includes(later)))) continue;
      all.push([...list, value]);
    }
  }
  return all;
}

function queue(random: Random): OperationSource {
  const values = [1, 2, 3].slice(0, 1 + below(random, 3));
  let fresh = 10;
  const unique = random() < 0.5;
  const made: Value[] = [];
  return {
    initial: pick(random, [null, null, [1], [2, 1]]),
    nextOperation: () => {
      if (random() < 0.5)
        return { f: 'dequeue', input: null, outputs: unique ? [...made, null, 1, 2] : [...values, null] };
      const input = unique ? fresh++ : pick(random, values);
      made.push(input);
      return { f: 'enqueue', input, outputs: noResult };
    },
  };
}

function set(random: Random): OperationSource {
  const values = [1, 2, 3, 'x'].slice(0, 1 + below(random, 4));
  const functions = pick(random, [
    ['add', 'read'],
    ['add', 'add', 'read', 'contains'],
    ['add', 'remove', 'contains'],
    ['add', 'remove', 'read', 'contains'],
  ]);
  const returnsResults = random() < 0.3;
  return {
    initial: pick(random, [null, null, [1]]),
    nextOperation: () => {
      const f = pick(random, functions);
      const input = pick(random, values);
      if (f === 'read') return { f, input: null, outputs: [null, ...lists(values, true), [1, 1]] };
      if (f === 'contains') return { f, input, outputs: [true, false] };
      return { f, input, outputs: returnsResults ? [null, true, false] : noResult };
    },
  };
}

function counter(random: Random): OperationSource {
  const amounts = pick<readonly Value[]>(random, [[1], [null, 2], [1, 2], [1, -1, 0]]);
  const counts = Array.from({ length: 9 }, (_, at) => at - 2);
  const returnsResults = random() < 0.3;
  return {
    initial: pick(random, [null, 2]),
    nextOperation: () =>
      random() < 0.4
        ? { f: 'read', input: null, outputs: counts }
        : { f: 'add', input: pick(random, amounts), outputs: returnsResults ? [null, ...counts] : noResult },
  };
}

function mutex(random: Random): OperationSource {
  const returnsResults = random() < 0.5;
  return {
    initial: pick(random, [null, 'held']),
    nextOperation: () =>
      random() < 0.55
        ? { f: 'acquire', input: null, outputs: returnsResults ? [null, true, false, false] : noResult }
        : { f: 'release', input: null, outputs: noResult },
  };
}

function ownedLock(random: Random): OperationSource {
  const owners = ['a', 'b', 'c'].slice(0, 1 + below(random, 3));
  const tokens = random() < 0.5 ? [1, 2, 3, 4] : [];
  return {
    initial: pick(random, [null, null, 'a']),
    nextOperation: () => {
      const input = pick(random, owners);
      return random() < 0.55
        ? { f: 'acquire', input, outputs: [null, ...tokens, false] }
        : { f: 'release', input, outputs: [null, null, false] };
    },
  };
}

function appendString(random: Random): OperationSource {
  const pieces = ['a', 'b', 'c'].slice(0, 1 + below(random, 3));
  const texts = ['', ...pieces, ...pieces.flatMap((one) => pieces.map((other) => one + other)), 'aba', 'abc'];
  return {
    initial: pick(random, [null, 'a']),
    nextOperation: () => {
      const f = pick(random, ['get', 'get', 'append', 'append', 'put']);
      return f === 'get'
        ? { f, input: null, outputs: [null, ...texts] }
        : { f, input: pick(random, pieces), outputs: noResult };
    },
  };
}

const keys: readonly Value[] = ['x', 'y', 3];

function keyValue(random: Random): OperationSource {
  const values = few.slice(0, 3);
  const some = keys.slice(0, 1 + below(random, 3));
  const single = registerOperations(random, ['read', 'write', 'cas', 'insert', 'delete'], values);
  const withTxn = random() < 0.7;
  return {
    initial: pick<Value>(random, [null, 0, { x: 0 }]),
    nextOperation: () => {
      if (!withTxn || random() < 0.5) return { ...single(), key: pick(random, some) };
      const micros = Array.from({ length: 1 + below(random, 2) }, () =>
        random() < 0.5 ? ['r', pick(random, some), null] : ['w', pick(random, some), pick(random, values)],
      );
      return { f: 'txn', key: null, input: micros, outputs: filled(micros, values) };
    },
  };
}

/** Returns one copy of the transaction for each combination of results that its reads can have. */
function filled(micros: readonly (readonly Value[])[], seen: readonly Value[]): Value[] {
  let all: Value[][] = [[]];
  for (const micro of micros) {
    const forms = micro[0] === 'r' ? seen.map((value): Value => ['r', micro[1] ?? null, value]) : [micro as Value];
    all = all.flatMap((done) => forms.map((form) => [...done, form]));
  }
  return all;
}

function listAppend(random: Random): OperationSource {
  const values = [1, 2, 3].slice(0, 1 + below(random, 3));
  const seen: Value[] = [null, ...lists(values, false), [1, 1]];
  const some = keys.slice(0, 1 + below(random, 2));
  const withTxn = random() < 0.5;
  const unique = random() < 0.5;
  let left = [...values];
  const next = (): Value => {
    if (!unique) return pick(random, values);
    const [value = 9, ...others] = left;
    left = others;
    return value;
  };
  return {
    initial: pick<Value>(random, [null, null, [1]]),
    nextOperation: () => {
      const key = pick(random, some);
      if (!withTxn || random() < 0.5) {
        if (random() < 0.5) return { f: 'read', key, input: null, outputs: seen };
        return { f: 'append', key, input: next(), outputs: noResult };
      }
      const micros = Array.from({ length: 1 + below(random, 2) }, () =>
        random() < 0.5 ? ['r', pick(random, some), null] : ['append', pick(random, some), next()],
      );
      return { f: 'txn', key: null, input: micros, outputs: filled(micros, seen.slice(0, 8)) };
    },
  };
}

/**
 * The operation source for each data type. A source chooses the values for one history when it is created, and then
 * generates operations on those values.
 */
export const operationSources: { readonly [name in DataTypeName]: (random: Random) => OperationSource } = {
  register: (random) => register(random, ['write', 'read', 'read', 'delete']),
  'cas-register': (random) => register(random, ['write', 'read', 'read', 'cas', 'cas', 'delete']),
  'put-if-absent': (random) => register(random, ['read', 'insert', 'insert', 'delete', 'write']),
  'key-value': keyValue,
  set,
  'fifo-queue': queue,
  'unordered-queue': queue,
  counter,
  mutex,
  'owned-lock': ownedLock,
  'append-string': appendString,
  'list-append': listAppend,
};
