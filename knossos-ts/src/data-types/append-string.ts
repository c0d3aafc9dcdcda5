/**
 * A string with the functions `get`, `put` and `append`, as in the key-value store of Porcupine's tests. A `put`
 * replaces the whole string. A missing key holds the empty string.
 */
import { findFirstIndex } from '../binary-search.ts';
import { reportsNotFound, reportsNoEffect } from '../history/results.ts';
import type { Operation, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { Rejection, type DataType, type Words, type Lookahead } from './data-type.ts';
import { InvalidInitialValue, failed, malformed, unknownFunction } from './malformed.ts';

export const appendString = (initial: Value): DataType<string> => ({
  name: 'append-string',
  init: parseInitial(initial),
  step,
  key: (state) => state,
  reader: () => read,
  readOnly: ({ f }) => f === 'get',
  total: ({ f }) => f !== 'get',
  blind: ({ f }) => f === 'put',
  relevant: withoutUnseenTexts,
  outlook: textLookahead,
  describe: showValue,
  words: textWords,
});

function parseInitial(initial: Value): string {
  if (initial === null) return '';
  if (typeof initial === 'string') return initial;
  throw new InvalidInitialValue(`The initial value of append-string must be a string; got ${showValue(initial)}`);
}

/** Returns the value as a string. Null ("not found") is the empty string. */
function asString(operation: Operation, value: Value, what: string): string {
  if (value === null) return '';
  if (typeof value === 'string') return value;
  throw malformed(operation, what, 'a string', value);
}

function read(operation: Operation): Operation {
  const { f, type, input, output } = operation;
  if (f === 'get' && reportsNotFound(output)) return { ...operation, output: null };
  if (f === 'get') asString(operation, type === 'ok' ? output : null, 'the result of a get');
  else if (f !== 'put' && f !== 'append') throw unknownFunction(operation, 'An append-string', functions);
  else asString(operation, input, `the input of ${f === 'put' ? 'a put' : 'an append'}`);
  return f !== 'get' && type === 'ok' && reportsNoEffect(output) ? failed(operation) : operation;
}

const functions = 'get, put and append';

function step(state: string, operation: Operation): string | Rejection {
  const { f, type, input, output } = operation;
  if (f === 'put') return asString(operation, input, 'the input of a put');
  if (f === 'append') return state + asString(operation, input, 'the input of an append');
  if (f !== 'get') throw unknownFunction(operation, 'An append-string', functions);
  if (type !== 'ok' || asString(operation, output, 'the result of a get') === state) return state;
  return new Rejection(() => `the text is ${shorten(state)} here, and the get saw ${shorten(output)}`);
}

export const textWords: Words = {
  state: 'text',
  noun: ({ f, type, input, output }) =>
    f === 'get' ? (type === 'ok' ? `get of ${shorten(output)}` : 'get') : `${f} of ${shorten(input)}`,
  deed: ({ f, input, output }, on) => {
    if (f === 'get') return `got ${shorten(output)}${on}`;
    return `${f === 'put' ? 'put' : 'appended'} ${shorten(input)}${on}`;
  },
};

/** Keeps the end of a long string, because the latest appends are the most useful part. */
function shorten(value: Value): string {
  const shown = showValue(value);
  return shown.length <= maxShownLength ? shown : `"…${shown.slice(-maxShownLength)}`;
}

const maxShownLength = 60;

/**
 * Drops indeterminate appends and puts whose text no get returned. If such an operation took effect, a put must have
 * overwritten its text before the next get. Omitting the operation therefore changes no result.
 */
function withoutUnseenTexts(operations: readonly Operation[]): readonly Operation[] {
  if (!operations.some(({ type }) => type === 'info')) return operations;
  const seen = textsSeen(operations);
  return operations.filter(({ f, type, input }) => {
    const isIndeterminate = type === 'info' && (f === 'append' || f === 'put');
    return !isIndeterminate || typeof input !== 'string' || appearsIn(seen, input);
  });
}

/**
 * Returns the rules that prune the search for a growing string. Without them, the search tries every order of
 * concurrent appends, and can reject a wrong order only at the next get.
 *
 * If a string is not a prefix of any get's result, no get can match it until the next put, whatever is appended. All
 * such strings are therefore merged into a single state. If the history has no puts, every state must also be a prefix
 * or an extension of the longest result.
 */
function textLookahead(operations: readonly Operation[]): Lookahead<string> {
  const seen = textsSeen(operations);
  const longest = seen.reduce((one, other) => (other.length > one.length ? other : one), '');
  const unseen = `${longest}…`;
  const lookahead: Lookahead<string> = {
    alike: ({ f, input }) =>
      f === 'append' && typeof input === 'string' && !appearsIn(seen, input) ? 'unobserved append' : undefined,
    simplest: (text) => (firstFrom(seen, text)?.startsWith(text) === true ? text : unseen),
    isUnread: (text) => text === unseen,
  };
  if (operations.some(({ f }) => f === 'put')) return lookahead;
  const isViable = (text: string): boolean =>
    text.length <= longest.length ? longest.startsWith(text) : text.startsWith(longest);
  return { ...lookahead, isViable };
}

const appearsIn = (seen: readonly string[], text: string): boolean => seen.some((one) => one.includes(text));

/**
 * Returns the sorted results of all gets, omitting any result that is a prefix of another. This leaves about one string
 * per put.
 */
function textsSeen(operations: readonly Operation[]): readonly string[] {
  const texts = new Set<string>();
  for (const { f, type, output } of operations) {
    if (f === 'get' && type === 'ok') texts.add(typeof output === 'string' ? output : '');
  }
  const sorted = [...texts].toSorted(byCodeUnits);
  return sorted.filter((text, index) => sorted[index + 1]?.startsWith(text) !== true);
}

const byCodeUnits = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);

/**
 * Returns the first string in `sorted` that is not less than `text`. To find out whether any string starts with `text`,
 * it is enough to test the returned string.
 */
function firstFrom(sorted: readonly string[], text: string): string | undefined {
  return sorted[findFirstIndex(sorted.length, (at) => (sorted[at] as string) >= text)];
}
