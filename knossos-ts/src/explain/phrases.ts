/**
 * Builds the clauses that explanations share. Counts and measurements get thousands separators. Values do
 * not, because they serve as identifiers.
 */
import type { Operation, Value } from '../history/operation.ts';
import { showValue } from '../history/value.ts';
import { refusal } from '../data-types/register-values.ts';
import type { Words } from '../data-types/data-type.ts';
import { phrase } from '../data-types/phrase.ts';
import { duration } from '../wording.ts';

export const nameWithProcess = (operation: Operation, words?: Words): string =>
  `process ${operation.process}'s ${phrase(operation, 'noun', { words })}`;

/**
 * Returns a function that names an operation unambiguously among `operations`: `the write of 42`, `process 7's
 * transaction`, or `process 7's transaction (operation 12)`. With `withProcess`, the name always includes the process.
 */
export function createNamer(
  operations: readonly Operation[],
  words?: Words,
): (operation: Operation, withProcess?: boolean) => string {
  return (operation, withProcess = false) => {
    const name = phrase(operation, 'noun', { words });
    const alike = operations.filter((other) => other.id !== operation.id && phrase(other, 'noun', { words }) === name);
    if (alike.length === 0 && !withProcess) return `the ${name}`;
    const id = alike.some(({ process }) => process === operation.process) ? ` (operation ${operation.id})` : '';
    return nameWithProcess(operation, words) + id;
  };
}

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
  return `${owner} ${phrase(operation, 'noun')} was acknowledged`;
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
