/**
 * A growing string with `get`, `put` (replaces it) and `append`: the key-value store of Porcupine's tests. A missing
 * key holds the empty string.
 */
import { reportsNotFound, reportsNoEffect } from '../history/answers.ts';
import type { Operation, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { failed, malformed, unknownFunction } from './malformed.ts';
import { Rejection, type DataType, type Words } from './data-type.ts';
import { textLookahead, withoutUnseenTexts } from './text-outlook.ts';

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
  throw new Error(`The initial value of append-string must be a string; got ${showValue(initial)}`);
}

/** Returns the value as a string. Null ("not found") is the empty string. */
function text(operation: Operation, value: Value, what: string): string {
  if (value === null) return '';
  if (typeof value === 'string') return value;
  throw malformed(operation, what, 'a string', value);
}

function read(operation: Operation): Operation {
  const { f, type, input, output } = operation;
  if (f === 'get' && reportsNotFound(output)) return { ...operation, output: null };
  if (f === 'get') text(operation, type === 'ok' ? output : null, 'the result of a get');
  else if (f !== 'put' && f !== 'append') throw unknownFunction(operation, 'An append-string', functions);
  else text(operation, input, `the input of ${f === 'put' ? 'a put' : 'an append'}`);
  return f !== 'get' && type === 'ok' && reportsNoEffect(output) ? failed(operation) : operation;
}

const functions = 'get, put and append';

function step(state: string, operation: Operation): string | Rejection {
  const { f, type, input, output } = operation;
  if (f === 'put') return text(operation, input, 'the input of a put');
  if (f === 'append') return state + text(operation, input, 'the input of an append');
  if (f !== 'get') throw unknownFunction(operation, 'An append-string', functions);
  if (type !== 'ok' || text(operation, output, 'the result of a get') === state) return state;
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
