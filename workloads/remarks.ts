/** Shared code for the remarks that workloads make about a history. */
import { type Operation, type Value, showValue } from 'knossos-ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import { groupBy } from '../src/core/group-by.ts';
import { unmarkNumbers } from '../src/core/json.ts';

/** Formats a key or value for use in a message. */
export const formatValue = (value: Value): string =>
  typeof value === 'object'
    ? JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : part))
    : `${value}`;

/** Formats a value from a node program as the program wrote it, shortened and with control characters escaped. */
export const showReplied = (value: Value): string => unmarkNumbers(showValue(value));

/** Formats a part of a total, such as `3 of 51 reads`. */
export const formatRatio = (part: number, total: number, noun: string): string =>
  `${formatCount(part)} of ${pluralize(total, noun)}`;

/** Formats where and when an operation completed, such as `on n1 at 2.50 s`. Some histories do not name the node. */
export const locate = ({ node, process, completedAt }: Operation): string =>
  `${node === undefined ? `of process ${process}` : `on ${node}`} at ${(completedAt / 1e9).toFixed(2)} s`;

export function groupByKey(operations: readonly Operation[]): ReadonlyMap<Value, readonly Operation[]> {
  return groupBy(operations, ({ key }) => key);
}
