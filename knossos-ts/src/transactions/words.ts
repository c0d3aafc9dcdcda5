/** Names for transactions, keys and versions in sentences. */
import type { Operation } from '../history/operation.ts';
import { showValue, type ValueKey } from '../history/value.ts';
import { capital, listed } from '../text/format.ts';
import type { Version } from './sources.ts';
import type { Observation, Transaction } from './transaction.ts';

/** Keys are names, so strings are shown without quotes. */
export const nameOfKey = (key: ValueKey): string =>
  typeof key === 'string' && key.startsWith('"') ? key.slice(1) : `${key}`;

/** `process 3's transaction #12, which wrote alice and bob`. The id distinguishes transactions of one process. */
export function nameOf({ operation, writes, observed }: Transaction): string {
  const { process, f, id } = operation;
  if (f === 'read') return `process ${process}'s read #${id} of ${listed(observed.map(({ key }) => nameOfKey(key)))}`;
  return writes.length === 0
    ? `process ${process}'s transaction #${id}`
    : `process ${process}'s transaction #${id} (which writes ${listed(writes.map(({ key }) => nameOfKey(key)))})`;
}

export const called = (version: Version): string => {
  const what = version.number === null ? showValue(version.value) : `version ${version.number}`;
  return `${what} of ${nameOfKey(version.key)}`;
};

export function sight({ key, value, version }: Observation): string {
  const number = version === undefined ? '' : `version ${version}`;
  if (value === undefined) return `${number} of ${nameOfKey(key)}`;
  return `${showValue(value)}${number === '' ? '' : `, as ${number},`} in ${nameOfKey(key)}`;
}

/** The time from the return of the first to the invocation of the second: `431 ms`. */
export function between(first: Operation, second: Operation): string {
  const milliseconds = (second.invokedAt - first.completedAt) / 1e6;
  return milliseconds < 1 ? 'just' : `${Math.round(milliseconds)} ms`;
}

/** Adds a capital letter and a full stop. */
export const sentence = (text: string): string => `${capital(text)}.`;
