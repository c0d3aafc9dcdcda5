import { showValue, type ValueKey } from '../history/value.ts';
import { listed } from '../text/format.ts';
import type { Version } from './sources.ts';
import type { Observation, Transaction } from './transaction.ts';

/** Formats a key. Strings are shown without quotes. */
export const nameOfKey = (key: ValueKey): string =>
  typeof key === 'string' && key.startsWith('"') ? key.slice(1) : `${key}`;

/** Formats a transaction as `process 3's transaction #12 (which writes alice and bob)`. */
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
  return `${showValue(value)}${number === '' ? '' : ` (${number})`} in ${nameOfKey(key)}`;
}
