/** Brute-force oracles that decide each consistency model from its definition. */
import { observedValue, producedValue, expectedValue, seesAbsence, refusal } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, valueKey } from '../../history/value.ts';
import type { ConsistencyModel } from '../models.ts';

// Relations as boolean matrices.

export type Relation = readonly (readonly boolean[])[];

/** Computes the transitive closure with Warshall's algorithm (1962). */
function closure(relation: Relation): boolean[][] {
  const closed = relation.map((row) => [...row]);
  for (let middle = 0; middle < closed.length; middle++) {
    for (const row of closed) {
      if (row[middle] !== true) continue;
      closed[middle]?.forEach((reaches, to) => {
        if (reaches) row[to] = true;
      });
    }
  }
  return closed;
}

const written = (operation: Operation): Value | undefined => {
  if (operation.f === 'append') return operation.input;
  const produced = producedValue(operation);
  return operation.f === 'cas' && produced !== undefined && sameValue(produced, observedValue(operation) ?? null)
    ? undefined
    : produced;
};

/**
 * Returns the writers of the values that the operation observed. Returns undefined if the operation observed a value
 * that was never written and is not the initial value.
 */
function seenBy(
  operation: Operation,
  operations: readonly Operation[],
  initial: Value,
): readonly Operation[] | undefined {
  const writerOf = (value: Value): Operation | undefined =>
    operations.find((other) => {
      const produced = written(other);
      return produced !== undefined && sameValue(other.key, operation.key) && sameValue(produced, value);
    });
  if (operation.f === 'read' && operations.some(({ f }) => f === 'append')) return listed(operation, writerOf);
  if (operation.f === 'read' && isList(operation.output)) return listed(operation, writerOf);
  const seen = observedValue(operation);
  if (seen === undefined) return [];
  const writer = writerOf(seen);
  if (writer !== undefined) return [writer];
  return sameValue(seen, initial) ? [] : undefined;
}

function listed(
  { output }: Operation,
  writerOf: (value: Value) => Operation | undefined,
): readonly Operation[] | undefined {
  const writers = elementsOf(output).map(writerOf);
  const found = writers.filter((writer) => writer !== undefined);
  return found.length === writers.length && new Set(found).size === found.length ? found : undefined;
}

const elementsOf = (output: Value): readonly Value[] => (isList(output) ? output : []);

// Brute-force search for legal orders of a small history.

export interface SmallHistory {
  readonly operations: readonly Operation[];
  readonly initial: Value;
  readonly session: Relation;
  /** `sees[writer][reader]` is true if the reader observed the writer's value. */
  readonly sees: Relation;
  readonly causal: Relation;
  readonly acyclic: boolean;
}

/**
 * Whether the operations in `members` have an order that respects `before` and in which every operation in `checked`
 * returns its recorded result. `members` and `checked` contain operation indices.
 */
export function hasOrder(
  small: SmallHistory,
  members: readonly number[],
  before: Relation,
  checked: ReadonlySet<number>,
): boolean {
  const failed = new Set<string>();
  const earlier = new Map(
    members.map((index) => [index, maskOf(members.filter((other) => before[other]?.[index] === true))]),
  );
  const all = maskOf(members);
  const search = (done: number, state: State): boolean => {
    if (done === all) return true;
    const name = `${done} ${[...state]
      .map(([key, value]) => `${String(key)} ${valueKey(value)}`)
      .toSorted()
      .join()}`;
    if (failed.has(name)) return false;
    for (const index of members) {
      if (((done >> index) & 1) === 1 || ((earlier.get(index) as number) & ~done) !== 0) continue;
      const next = step(state, small, index, checked.has(index));
      if (next !== undefined && search(done | (1 << index), next)) return true;
    }
    failed.add(name);
    return false;
  };
  return search(0, new Map());
}

const maskOf = (indices: readonly number[]): number => indices.reduce((mask, index) => mask | (1 << index), 0);

/** Whether the result of the last operation follows from the operations before it. */
function isExplained(small: SmallHistory, order: readonly number[]): boolean {
  let state: State = new Map();
  return order.every((index, at) => {
    const next = step(state, small, index, at === order.length - 1);
    if (next !== undefined) state = next;
    return next !== undefined;
  });
}

/** The value of each key. */
type State = ReadonlyMap<unknown, Value>;

function step(
  state: State,
  { operations, initial }: SmallHistory,
  index: number,
  isChecked: boolean,
): State | undefined {
  const operation = operations[index] as Operation;
  const key = valueKey(operation.key);
  if (operation.f === 'append') {
    const list = state.get(key) ?? [];
    return new Map(state).set(key, [...(isList(list) ? list : []), operation.input]);
  }
  const current = state.get(key) ?? (isList(operation.output) ? [] : initial);
  const seen = operation.f === 'read' ? operation.output : observedValue(operation);
  if (isChecked && seen !== undefined && !sameValue(current, seen)) return undefined;
  // A failed cas that did not report the current value shows only that the register did not hold the expected value.
  if (isChecked && seesAbsence(operation) && sameValue(current, expectedValue(operation) ?? null)) return undefined;
  const produced = written(operation);
  return produced === undefined ? state : new Map(state).set(key, produced);
}

/** Whether one order of all operations respects each session and explains every result. */
const isSequential = (small: SmallHistory): boolean => {
  const all = small.operations.map((_, index) => index);
  return hasOrder(small, all, small.session, new Set(all));
};

// Brute-force oracles for the session guarantees. For registers they try every order of each key's writes, and for
// lists they inspect the lists directly.

type Guarantee = 'read-your-writes' | 'monotonic-reads' | 'monotonic-writes' | 'writes-follow-reads';

const guarantees: { readonly [guarantee in Guarantee]: (small: SmallHistory) => boolean } = {
  'read-your-writes': (small) =>
    isOfLists(small) ? small.operations.every((read) => containsOwnAppends(small, read)) : everyView(small, readsOwn),
  'monotonic-reads': (small) =>
    isOfLists(small) ? everyPairOfReads(small, isSubsequence) : everyView(small, readsMonotonically),
  'monotonic-writes': (small) =>
    !isOfLists(small) || small.operations.every((read) => containsSessionPrefixes(small, read)),
  'writes-follow-reads': followsReads,
};

const isOfLists = ({ operations }: SmallHistory): boolean => operations.some(({ f }) => f === 'append');

/** Checks whether a given order of a key's writes explains one process's operations on that key. */
type View = (order: readonly Value[], own: readonly Operation[]) => boolean;

function everyView({ operations, initial }: SmallHistory, holds: View): boolean {
  const keys = [...new Set(operations.map(({ key }) => valueKey(key)))];
  const processes = [...new Set(operations.map(({ process }) => process))];
  return keys.every((key) => {
    const onKey = operations.filter((operation) => valueKey(operation.key) === key);
    const writes = onKey.filter((operation) => written(operation) !== undefined);
    return processes.every((process) =>
      permutations(writes).some((order) =>
        holds(
          [initial, ...order.map((write) => written(write) as Value)],
          onKey.filter((operation) => operation.process === process),
        ),
      ),
    );
  });
}

/** Returns the permutations that respect every session. */
function permutations(writes: readonly Operation[]): Operation[][] {
  if (writes.length === 0) return [[]];
  return writes.flatMap((first) => {
    const rest = writes.filter((other) => other !== first);
    if (rest.some((other) => other.process === first.process && other.called < first.called)) return [];
    return permutations(rest).map((order) => [first, ...order]);
  });
}

const readsOwn: View = (order, own) =>
  own.every((operation, position) => {
    const earlier = own.slice(0, position);
    const seen = observedValue(operation);
    const produced = written(operation);
    const positionOf = (value: Value): number => order.findIndex((other) => sameValue(other, value));
    const sees = seen === undefined ? Infinity : positionOf(seen);
    const follows = produced === undefined ? -1 : positionOf(produced);
    return (
      earlier.every((other) => written(other) === undefined || positionOf(written(other) as Value) <= sees) &&
      (produced === undefined ||
        [...earlier, operation].every(
          (other) => observedValue(other) === undefined || positionOf(observedValue(other) as Value) < follows,
        ))
    );
  });

const readsMonotonically: View = (order, own) => {
  const seen = own.flatMap((operation) => {
    const value = observedValue(operation);
    return value === undefined ? [] : [order.findIndex((other) => sameValue(other, value))];
  });
  return seen.every((position, number) => number === 0 || position >= (seen[number - 1] as number));
};

function everyPairOfReads(
  { operations }: SmallHistory,
  holds: (one: readonly Value[], other: readonly Value[]) => boolean,
): boolean {
  return operations.every((later) =>
    operations.every(
      (earlier) =>
        earlier.f !== 'read' ||
        later.f !== 'read' ||
        earlier.process !== later.process ||
        earlier.called >= later.called ||
        !sameValue(earlier.key, later.key) ||
        holds(elementsOf(earlier.output), elementsOf(later.output)),
    ),
  );
}

const isSubsequence = (one: readonly Value[], other: readonly Value[]): boolean => {
  const positions = one.map((value) => other.findIndex((candidate) => sameValue(candidate, value)));
  return positions.every(
    (position, number) => position >= 0 && (number === 0 || position > (positions[number - 1] as number)),
  );
};

const positionIn = (list: readonly Value[], append: Operation): number =>
  list.findIndex((element) => sameValue(element, append.input));

const sameKeyAppends = ({ operations }: SmallHistory, read: Operation): Operation[] =>
  operations.filter(({ f, key }) => f === 'append' && sameValue(key, read.key));

function containsOwnAppends(small: SmallHistory, read: Operation): boolean {
  if (read.f !== 'read') return true;
  const list = elementsOf(read.output);
  const isOwn = ({ process, called }: Operation): boolean => process === read.process && called > read.called;
  if (sameKeyAppends(small, read).some((append) => isOwn(append) && positionIn(list, append) >= 0)) return false;
  const own = sameKeyAppends(small, read).filter(
    ({ process, called }) => process === read.process && called < read.called,
  );
  const positions = own.map((append) => positionIn(list, append));
  if (
    positions.some((position, number) => position < 0 || (number > 0 && position < (positions[number - 1] as number)))
  )
    return false;
  return own.every((append) =>
    small.operations
      .filter((earlier) => earlier.f === 'read' && earlier.process === read.process && earlier.called < append.called)
      .filter((earlier) => sameValue(earlier.key, read.key))
      .flatMap((earlier) => elementsOf(earlier.output))
      .every((element) => {
        const position = list.findIndex((other) => sameValue(other, element));
        return position < 0 || position < positionIn(list, append);
      }),
  );
}

function containsSessionPrefixes(small: SmallHistory, read: Operation): boolean {
  if (read.f !== 'read') return true;
  const list = elementsOf(read.output);
  const appends = sameKeyAppends(small, read);
  return appends.every((later) =>
    appends.every((earlier) => {
      if (earlier.process !== later.process || earlier.called >= later.called || positionIn(list, later) < 0)
        return true;
      return positionIn(list, earlier) >= 0 && positionIn(list, earlier) < positionIn(list, later);
    }),
  );
}

function followsReads(small: SmallHistory): boolean {
  const { operations, sees, session } = small;
  const follows = closure(
    operations.map((_, first) =>
      operations.map(
        (second, position) =>
          written(second) !== undefined &&
          operations.some(
            (_reader, reader) =>
              sees[first]?.[reader] === true && (reader === position || session[reader]?.[position] === true),
          ),
      ),
    ),
  );
  if (follows.some((row, position) => row[position] === true)) return false;
  if (!isOfLists(small)) return true;
  return operations.every((read) => {
    if (read.f !== 'read') return true;
    const list = elementsOf(read.output);
    return operations.every((first, one) =>
      operations.every((second, other) => {
        if (follows[one]?.[other] !== true || second.f !== 'append' || first.f !== 'append') return true;
        if (!sameValue(first.key, read.key) || !sameValue(second.key, read.key) || positionIn(list, second) < 0)
          return true;
        return positionIn(list, first) >= 0 && positionIn(list, first) < positionIn(list, second);
      }),
    );
  });
}

// Decides each model from its definition, by brute force, and deliberately shares no reasoning with the checkers. A
// history satisfies a model if the successful operations plus some subset of the indeterminate operations satisfy it.
// The expected value of a successful cas constrains only its own process; for other processes the cas is a plain write.
// The oracle is suitable for about eight operations with unique values.

export type Oracle = (model: Exclude<ConsistencyModel, 'linearizable'>) => boolean;

/**
 * Returns an oracle for the history. A failed cas that did not report the current value is considered only for
 * sequential consistency. It cannot violate the weaker models, because the causal order can always be extended so that
 * the cas sees a value other than the expected one.
 */
export function createOracle(operations: readonly Operation[], initial: Value): Oracle {
  const possible = (all: readonly Operation[]): SmallHistory[] =>
    choices(all)
      .filter((happened) => hasPossibleResults(happened, initial))
      .map((happened) => withRelations(happened, initial));
  const whole = possible(operations);
  const conclusive = operations.some(seesAbsence) ? possible(operations.filter((one) => !seesAbsence(one))) : whole;
  return (model) => (model === 'sequential' ? whole : conclusive).some(definitions[model]);
}

/**
 * Lists the sets of operations that may have taken effect: all successful ones, plus any subset of the indeterminate
 * ones.
 */
function choices(operations: readonly Operation[]): Operation[][] {
  const open = operations.filter(({ type, f }) => type === 'info' && f !== 'read');
  return Array.from({ length: 2 ** open.length }, (_, selection) =>
    operations.filter(
      (operation) =>
        operation.type === 'ok' || (open.includes(operation) && ((selection >> open.indexOf(operation)) & 1) === 1),
    ),
  );
}

/**
 * Whether every observed value was written, and no failed cas reported a current value equal to the one it expected.
 */
const hasPossibleResults = (operations: readonly Operation[], initial: Value): boolean =>
  operations.every((operation) => seenBy(operation, operations, initial) !== undefined && !isContradiction(operation));

function isContradiction(operation: Operation): boolean {
  const current = refusal(operation)?.current;
  return current !== undefined && sameValue(current, expectedValue(operation) ?? null);
}

function withRelations(operations: readonly Operation[], initial: Value): SmallHistory {
  const session = operations.map((one) =>
    operations.map((other) => one.process === other.process && one.called < other.called),
  );
  const seen = operations.map((reader) => seenBy(reader, operations, initial) ?? []);
  const sees = operations.map((writer) => seen.map((writers) => writers.includes(writer)));
  const causal = closure(session.map((row, one) => row.map((before, other) => before || sees[one]?.[other] === true)));
  return { operations, initial, session, sees, causal, acyclic: causal.every((row, one) => row[one] !== true) };
}

const definitions: { readonly [model in Exclude<ConsistencyModel, 'linearizable'>]: (small: SmallHistory) => boolean } =
  {
    sequential: isSequential,
    'causal-memory': (small) =>
      small.acyclic &&
      processesOf(small).every((process) => {
        const own = indicesWhere(small, (operation) => operation.process === process);
        const last = own.at(-1) as number;
        const past = indicesWhere(small, (_, index) => index === last || small.causal[index]?.[last] === true);
        return hasOrder(small, past, small.causal, new Set(own));
      }),
    causal: (small) =>
      small.acyclic &&
      small.operations.every((_, index) => hasOrder(small, pastOf(small, index), small.causal, new Set([index]))),
    'causal-convergence': (small) => small.acyclic && converges(small, []),
    pram: (small) =>
      processesOf(small).every((process) => {
        const shown = indicesWhere(small, ({ process: by, f }) => by === process || f !== 'read');
        return hasOrder(small, shown, small.session, new Set(indicesWhere(small, ({ process: by }) => by === process)));
      }),
    ...guarantees,
    regular: (small) => {
      const { operations } = small;
      const realTime = operations.map((one) => operations.map((other) => one.returned < other.called));
      return operations.every((_, read) => {
        const members = indicesWhere(small, (operation, index) => index === read || written(operation) !== undefined);
        return hasOrder(small, members, realTime, new Set([read]));
      });
    },
  };

const indicesWhere = ({ operations }: SmallHistory, test: (operation: Operation, index: number) => boolean): number[] =>
  operations.flatMap((operation, index) => (test(operation, index) ? [index] : []));

const pastOf = (small: SmallHistory, index: number): number[] =>
  indicesWhere(small, (_, other) => other === index || small.causal[other]?.[index] === true);

const processesOf = ({ operations }: SmallHistory): number[] => [...new Set(operations.map(({ process }) => process))];

/**
 * Whether `order` can be extended to a total order that satisfies causal convergence. The total order must respect the
 * causal order. Also, replaying only an operation's causal predecessors in the total order must reproduce that
 * operation's result.
 */
function converges(small: SmallHistory, order: readonly number[]): boolean {
  if (order.length === small.operations.length) return true;
  return small.operations.some((_, index) => {
    if (order.includes(index)) return false;
    const past = pastOf(small, index).filter((other) => other !== index);
    if (!past.every((other) => order.includes(other))) return false;
    const inOrder = order.filter((other) => past.includes(other));
    return isExplained(small, [...inOrder, index]) && converges(small, [...order, index]);
  });
}
