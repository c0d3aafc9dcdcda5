/** The sentence for a violation that fits no particular explanation. */
import type { Operation, Value } from '../history/operation.ts';
import { showKey } from '../history/value.ts';
import type { DataType, Words } from '../data-types/data-type.ts';
import { bruteForceLimit } from './brute-force.ts';
import { deed, place } from './phrases.ts';
import { stepsOf } from './story.ts';
import { count, counted } from './words.ts';

/** `order`: the longest legal order; undefined if unknown. */
export function plainSentence(
  dataType: DataType<unknown>,
  key: Value,
  operations: readonly Operation[],
  impossible: Operation,
  order: readonly Operation[] | undefined,
): string {
  const { words } = dataType;
  const named = key === null ? '' : ` on key ${showKey(key)}`;
  const these = operations.length <= bruteForceLimit ? 'these ' : '';
  const who = `process ${impossible.process}`;
  const state = words?.state ?? 'value';
  // The state of an object with parts is described by its changes, so there is nothing to say about the initial one.
  const hasParts = dataType.partsOf !== undefined;
  if (operations.length === 1) {
    const alone = `Nothing explains the result of the only operation${named}`;
    if (order === undefined || hasParts) return `${alone}: ${who} cannot have ${perfect(impossible, words)}.`;
    const held = dataType.describe(dataType.init);
    return `${alone}: initially the ${state} is ${held}, so ${who} cannot have ${perfect(impossible, words)}.`;
  }
  const none = `No order of ${these}${counted(operations.length, 'operation')}${named} explains their results`;
  if (order === undefined) return `${none} by the time ${who} ${deed(impossible, words)}.`;
  const left = stepsOf(dataType, order).at(-1)?.state ?? dataType.describe(dataType.init);
  if (hasParts && left === dataType.describe(dataType.init))
    return `${none}: ${who} cannot have ${perfect(impossible, words)}.`;
  const when = order.length === 0 ? 'initially' : `after ${count(order.length)} of them`;
  return `${none}: ${when} the ${state} is ${left}, so ${who} cannot have ${perfect(impossible, words)}.`;
}

/** The words of `deed` after "cannot have". Only two verbs change. */
const perfect = (operation: Operation, words: Words | undefined): string =>
  words?.perfect?.(operation, place(operation)) ??
  deed(operation, words)
    .replace(/^was /, 'been ')
    .replace(/^wrote /, 'written ');
