/**
 * A set of values with `add`, `remove`, `contains`, and a `read` of the whole set. Without removals, this is the
 * grow-only set of Jepsen's set tests. An add or a remove may return true or false to report whether it changed the
 * set. A result of null is legal in either case.
 */
import { findFirstIndex } from '../binary-search.ts';
import type { Operation, Value } from '../history/operation.ts';
import { abridged, isList, sameValue, showValue, valueKey, type ValueKey } from '../history/value.ts';
import { Rejection, type DataType, type Words, type Lookahead } from './data-type.ts';
import { contentsKey, byValue } from './fifo-queue.ts';
import { MalformedOperation, InvalidInitialValue, malformed, unknownFunction } from './malformed.ts';
import { renamer, vocabularies } from './function-names.ts';

/** The members of a set, sorted and without duplicates. */
export type Members = readonly Value[];

/** `initial` is null or a list of members. */
export const set = (initial: Value): DataType<Members> => ({
  name: 'set',
  init: membersOf(initial),
  step,
  key: contentsKey,
  reader,
  readOnly,
  total: ({ f, type, output }) => (f === 'add' || f === 'remove') && (type !== 'ok' || output === null),
  relevant: withoutUnseen,
  outlook: (operations) => setLookahead(operations, membersSeen),
  describe: showMembers,
  words: setWords,
});

function membersOf(initial: Value): Members {
  if (initial === null) return [];
  if (isList(initial)) return sortedOnce(initial);
  throw new InvalidInitialValue(`The initial value of a set must be a list of values; got ${showValue(initial)}`);
}

function sortedOnce(values: readonly Value[]): Members {
  const byMember = new Map(values.map((value) => [valueKey(value), value]));
  return [...byMember.values()].toSorted(byValue);
}

/** The result of a read as a sorted list. Null ("not found") is the empty set. */
export function membersSeen(operation: Operation): Members {
  const { output } = operation;
  const known = seen.get(operation);
  if (known !== undefined) return known;
  if (output !== null && !isList(output)) throw malformed(operation, 'the result of a read', 'a list', output);
  const members = sortedOnce(output ?? []);
  seen.set(operation, members);
  return members;
}

const seen = new WeakMap<Operation, Members>();

/**
 * Returns an element that occurs more than once in a read's result, if there is any. A set can never return duplicates.
 */
export function seenTwice(operation: Operation): Value | undefined {
  const { output } = operation;
  if (!isList(output) || output.length === membersSeen(operation).length) return undefined;
  const known = new Set<ValueKey>();
  return output.find((value) => known.size === known.add(valueKey(value)).size);
}

/**
 * Returns whether an add, remove or contains found its element already in the set. Returns undefined if the result does
 * not reveal that.
 */
export function presenceSeen(operation: Operation): boolean | undefined {
  const { f, type, output } = operation;
  if (type !== 'ok' || f === 'read' || (output === null && f !== 'contains')) return undefined;
  if (typeof output !== 'boolean') throw malformed(operation, `the result of ${f}`, 'true or false', output);
  return f === 'add' ? !output : output;
}

/**
 * Returns a function that normalizes results. An input of null is accepted as an element only if some read returned
 * null as a member of the set. Otherwise the function throws, because the element was probably a 0 that the recorder
 * omitted.
 */
function reader(history: readonly Operation[]): (operation: Operation) => Operation {
  const rename = renamer(vocabularies.set);
  let hasNull: boolean | undefined;
  return (recorded) => {
    const operation = read(rename(recorded));
    if (operation.f === 'read' || operation.input !== null) return operation;
    hasNull ??= history.some(({ output }) => isList(output) && output.includes(null));
    if (!hasNull) throw missingElement(operation);
    return operation;
  };
}

export const missingElement = ({ id, f }: Operation): Error =>
  new MalformedOperation(
    `Operation ${id}: the ${f} has no element; record it, and do not omit zeros (no omitempty in Go)`,
  );

function read(operation: Operation): Operation {
  const { f, type, input, output } = operation;
  if (f !== 'read' && !functions.has(f)) throw unknownFunction(operation, 'A set', 'add, remove, contains and read');
  if (type !== 'ok') return operation;
  if (f === 'read') membersSeen(operation);
  // Some clients return the input, or the whole set after the operation. Treat such a result as null.
  else if (f !== 'contains' && (isList(output) || sameValue(output, input))) return { ...operation, output: null };
  else presenceSeen(operation);
  return operation;
}

const functions: ReadonlySet<string> = new Set(['add', 'remove', 'contains']);

/** Whether the operation leaves the set unchanged: a read, a contains, or an add or remove that returned false. */
function readOnly(operation: Operation): boolean {
  const { f, type, output } = operation;
  return f === 'read' || f === 'contains' || (type === 'ok' && output === false);
}

function step(members: Members, operation: Operation): Members | Rejection {
  const { f, input } = operation;
  if (f === 'read') {
    if (operation.type !== 'ok') return members;
    const expected = membersSeen(operation);
    const twice = seenTwice(operation);
    if (twice !== undefined) {
      return new Rejection(() => `a set holds each element once, and the read saw ${showValue(twice)} more than once`);
    }
    if (isSame(members, expected)) return members;
    return new Rejection(() => `the set is ${showMembers(members)} here, and the read saw ${showMembers(expected)}`);
  }
  if (!functions.has(f)) throw unknownFunction(operation, 'A set', 'add, remove, contains and read');
  const index = members.findIndex((member) => member === input || valueKey(member) === valueKey(input));
  const expected = presenceSeen(operation);
  if (expected !== undefined && expected !== index >= 0) {
    const is = index >= 0 ? 'is in the set' : 'is not in the set';
    return new Rejection(() => `${showValue(input)} ${is} here, and the ${setWords.noun(operation)} says otherwise`);
  }
  if (f === 'add' && index < 0) return members.toSpliced(insertionIndex(members, input), 0, input);
  return f === 'remove' && index >= 0 ? members.toSpliced(index, 1) : members;
}

function insertionIndex(members: Members, value: Value): number {
  return findFirstIndex(members.length, (at) => byValue(members[at] ?? null, value) >= 0);
}

const isSame = (one: Members, other: Members): boolean =>
  one.length === other.length && one.every((value, index) => valueKey(value) === valueKey(other[index] ?? null));

/** Drops indeterminate adds whose value was never observed in the set, since they need not have happened. */
function withoutUnseen(operations: readonly Operation[]): readonly Operation[] {
  const indeterminate = operations.filter(({ f, type }) => f === 'add' && type === 'info');
  if (indeterminate.length === 0) return operations;
  const found = new Set<ValueKey>();
  for (const operation of operations) {
    if (operation.f === 'read') {
      if (operation.type === 'ok') for (const member of membersSeen(operation)) found.add(valueKey(member));
    } else if (presenceSeen(operation) === true) found.add(valueKey(operation.input));
  }
  const dropped = new Set(indeterminate.filter(({ input }) => !found.has(valueKey(input))));
  return dropped.size === 0 ? operations : operations.filter((operation) => !dropped.has(operation));
}

const showMembers = (members: Members): string => `{${abridged(members, showValue)}}`;

export const setWords: Words = {
  state: 'set',
  noun: (operation) => {
    const { f, type, input, output } = operation;
    if (f === 'read') return type === 'ok' ? `read of ${showMembers(membersSeen(operation))}` : 'read';
    if (f === 'contains') return `lookup of ${showValue(input)}`;
    return `${output === false ? 'no-op ' : ''}${f === 'remove' ? 'removal' : f} of ${showValue(input)}`;
  },
  deed: ({ f, input, output, ...rest }, on) => {
    const shown = showValue(input);
    if (f === 'read') return `read ${showMembers(membersSeen({ f, input, output, ...rest }))}${on}`;
    if (f === 'contains') return `${output === true ? 'found' : 'did not find'} ${shown}${on}`;
    const result = output === false ? ` and found it ${f === 'add' ? 'already present' : 'absent'}` : '';
    return `${f === 'add' ? 'added' : 'removed'} ${shown}${on}${result}`;
  },
};

/**
 * Returns the rule that prunes the search for a set. Without it, the search tries all orders of concurrent operations
 * until a later read rules them out.
 *
 * Without removals, a set only grows. Each state must therefore be a superset of every smaller read result, and a
 * subset of every larger read result. Returns undefined if the history has removals or no reads.
 */
function setLookahead(
  operations: readonly Operation[],
  seenBy: (read: Operation) => readonly Value[],
): Lookahead<readonly Value[]> | undefined {
  if (operations.some(({ f }) => f === 'remove')) return undefined;
  const bySize = new Map<number, readonly Value[]>();
  for (const operation of operations)
    if (operation.f === 'read' && operation.type === 'ok') bySize.set(seenBy(operation).length, seenBy(operation));
  const chain = [...bySize.values()].toSorted((one, other) => one.length - other.length);
  if (chain.length === 0) return undefined;
  const sets = chain.map((members) => new Set(members.map(valueKey)));
  const isViable = (members: readonly Value[]): boolean => {
    let above = chain.findIndex(({ length }) => length >= members.length);
    if (above === -1) above = chain.length;
    const larger = sets[above];
    if (larger !== undefined && !members.every((member) => larger.has(valueKey(member)))) return false;
    const smaller = chain[above - 1];
    if (smaller === undefined) return true;
    const mine = new Set(members.map(valueKey));
    return smaller.every((member) => mine.has(valueKey(member)));
  };
  return { isViable };
}
