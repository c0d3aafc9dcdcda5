/**
 * Builds the phrases that describe operations in sentences. Counts and measurements get thousands separators. Values do
 * not, because they serve as identifiers.
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, showKey, showValue } from '../history/value.ts';
import { refusal, type Refusal } from '../data-types/register-values.ts';
import type { Words } from '../data-types/data-type.ts';
import { duration } from '../text/format.ts';

/** Returns a noun phrase that can follow "the" or "process 7's": `write of 42`, `read of 41`, `cas from 41 to 42`. */
export function noun(operation: Operation, words?: Words): string {
  if (words !== undefined) return words.noun(operation);
  const { f, input, output, type } = operation;
  if (f === 'read') return type === 'ok' ? `read of ${showValue(output)}` : 'read';
  if (f === 'write') return `${refusal(operation) === undefined ? '' : 'refused '}write of ${showValue(input)}`;
  if (isInsert(operation)) return `${refusal(operation) === undefined ? '' : 'refused '}insert of ${showValue(input)}`;
  if (f !== 'cas' || !isList(input)) return f;
  return `${refusal(operation) === undefined ? '' : 'refused '}cas from ${showPart(input, 0)} to ${showPart(input, 1)}`;
}

export const nameWithProcess = (operation: Operation, words?: Words): string =>
  `process ${operation.process}'s ${noun(operation, words)}`;

/**
 * Returns a function that names an operation unambiguously among `operations`: `the write of 42`, `process 7's
 * transaction`, or `process 7's transaction (operation 12)`. With `withProcess`, the name always includes the process.
 */
export function createNamer(
  operations: readonly Operation[],
  words?: Words,
): (operation: Operation, withProcess?: boolean) => string {
  return (operation, withProcess = false) => {
    const name = noun(operation, words);
    const alike = operations.filter((other) => other.id !== operation.id && noun(other, words) === name);
    if (alike.length === 0 && !withProcess) return `the ${name}`;
    const id = alike.some(({ process }) => process === operation.process) ? ` (operation ${operation.id})` : '';
    return nameWithProcess(operation, words) + id;
  };
}

/** Returns a verb phrase that can follow "process 7": `read 41 from key 17 at node n1`. */
export function describeCall(operation: Operation, words?: Words): string {
  const { f, key, input, output, node } = operation;
  if (words !== undefined) return words.deed(operation, describeLocation(operation));
  const at = node === undefined ? '' : ` at node ${node}`;
  const named = key === null ? '' : `key ${showKey(key)}`;
  if (f === 'read') return `read ${showValue(output)}${named && ` from ${named}`}${at}`;
  if (f === 'write' || f === 'delete') {
    const refused = refusal(operation);
    const what = f === 'write' ? `write of ${showValue(input)}` : 'delete';
    if (refused !== undefined)
      return `had its ${what} refused${named && ` on ${named}`}${at}${describeCurrent(refused)}`;
  }
  if (f === 'write') return `wrote ${showValue(input)}${named && ` to ${named}`}${at}`;
  if (isInsert(operation)) return describeInsert(operation, named && ` at ${named}`, at);
  if (f === 'delete' && input === null) return `deleted ${named || 'the value'}${at}`;
  if (f !== 'cas' || !isList(input)) return `called ${f}${named && ` on ${named}`}${at}`;
  const refused = refusal(operation);
  const [from, to] = [showPart(input, 0), showPart(input, 1)];
  if (refused === undefined) return `swapped ${from} for ${to}${named && ` on ${named}`}${at}`;
  return `had its cas from ${from} to ${to} refused${named && ` on ${named}`}${at}${describeCurrent(refused)}`;
}

function describeInsert(operation: Operation, on: string, at: string): string {
  const refused = refusal(operation);
  const shown = showValue(operation.input);
  if (refused === undefined) return `inserted ${shown}${on}${at}`;
  return `had its insert of ${shown} refused${on}${at}${describeCurrent(refused)}`;
}

const describeCurrent = ({ current }: Refusal): string =>
  current === undefined ? '' : ` and found the value ${showValue(current)}`;

/**
 * Whether the operation is a register's insert. The result is checked too, because a custom data type may have an
 * unrelated function named `insert`.
 */
const isInsert = ({ f, type, output }: Operation): boolean =>
  f === 'insert' &&
  (type !== 'ok' ||
    (typeof output === 'object' && output !== null && !isList(output) && typeof output['inserted'] === 'boolean'));

/** Returns ` on key 17 at node n1`, omitting the parts that do not apply. */
export const describeLocation = ({ key, node }: Operation): string =>
  `${key === null ? '' : ` on key ${showKey(key)}`}${node === undefined ? '' : ` at node ${node}`}`;

/**
 * Returns a clause that describes the result of an earlier operation: `process 3's write of 42 was acknowledged`. If
 * `subject` belongs to the same process, the clause uses a pronoun: `it had read 42`.
 */
export function describeResult(operation: Operation, subject?: Operation): string {
  const { f, process, output } = operation;
  const isOwn = process === subject?.process;
  if (f === 'read') return `${isOwn ? 'it' : `process ${process}`} had read ${showValue(output)}`;
  const owner = isOwn ? 'its own' : `process ${process}'s`;
  const current = refusal(operation)?.current;
  if (current !== undefined) return `${owner} refused ${f} had found the value ${showValue(current)}`;
  return `${owner} ${noun(operation)} was acknowledged`;
}

/**
 * Returns a phrase that can follow "nothing": `ever added 5 there`, or `had added 5 there by then` if there were later
 * attempts.
 */
export const describeNever = (did: string, value: Value, later: readonly Operation[]): string =>
  later.length === 0 ? `ever ${did} ${showValue(value)} there` : `had ${did} ${showValue(value)} there by then`;

/** Returns `431 ms after`, or just `after` if the instants are less than a microsecond apart. */
export function describeGap(before: number, after: number, word: string): string {
  const length = after - before;
  return Number.isFinite(length) && length >= 1_000 ? `${duration(length)} ${word}` : word;
}

const showPart = (input: readonly Value[], index: number): string => showValue(input[index] ?? null);
