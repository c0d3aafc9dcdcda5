/** One sentence for each anomaly that one or two transactions show without a cycle. */
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../../history/value.ts';
import type { Finding } from './findings.ts';
import type { TransactionColumns } from './transaction-columns.ts';

/** `process 3's transaction #12`. The id distinguishes the transactions of one process. */
export const nameOf = ({ process, id }: Operation): string => `process ${process}'s transaction #${id}`;

/** What the sentence about a finding names: its transactions, the key, and the value that was wrong. */
export function namedIn(
  { key, transactions, element }: Finding,
  { keys }: TransactionColumns,
  operation: (transaction: number) => Operation,
): { readonly first: string; readonly second: string; readonly name: string; readonly what: string } {
  const [first = '', second = ''] = transactions.map((one) => nameOf(operation(one)));
  return { first, second, name: showKey(keys[key]!), what: showValue(element ?? null) };
}

export function sentenceOf(
  finding: Finding,
  columns: TransactionColumns,
  operation: (transaction: number) => Operation,
): string {
  const { first, second, name, what } = namedIn(finding, columns, operation);
  switch (finding.anomaly) {
    case 'garbage':
      return `${first} read ${what} in ${name}, which nobody ever appended`;
    case 'duplicate':
      return `${first} read ${what} in ${name} twice, which was appended once`;
    case 'reordered':
      return `${second} read two appends to ${name} in the wrong order, or only the later one: ${first} did both`;
    case 'G1a':
      return `${second} read ${what} in ${name}, which ${first} would have appended, but surely did not: it failed`;
    case 'G1b':
      return `${second} read ${name} up to ${what}, and so only a part of what ${first} appended there`;
    case 'future-read':
      return `${first} read its own append to ${name} before it made it`;
    case 'incompatible-order': {
      const fork = forkIn(finding.transactions.map(operation), columns.keys[finding.key]!);
      return second === ''
        ? `${first} read ${name} twice: ${fork}`
        : `${first} and ${second} read ${name} in two orders: ${fork}`;
    }
    case 'internal':
      return `${first} contradicts itself: a read of ${name} does not show what it had read and appended there before`;
    case 'lost-update':
    default:
      return `${first} and ${second} appended to ${name} on top of the same list, so one of them replaced the other`;
  }
}

/** Where two reads of the key by these transactions begin to differ. */
function forkIn(operations: readonly Operation[], key: Value): string {
  const lists = operations.flatMap((operation) => listsRead(operation, key));
  const longest = lists.reduce((one, other) => (other.length > one.length ? other : one), []);
  for (const list of lists) {
    const at = list.findIndex((element, place) => !sameValue(element, longest[place]!));
    if (at < 0) continue;
    const [one, other] = lists.filter((read) => read === list || read === longest).map((read) => showValue(read[at]!));
    const where = at === 0 ? 'at the beginning' : `after ${showValue(list[at - 1]!)}`;
    return `${where}, one list has ${one} and the other ${other}`;
  }
  return 'neither list continues the other';
}

function listsRead({ f, output }: Operation, key: Value): readonly (readonly Value[])[] {
  if (!isList(output)) return [];
  if (f !== 'txn') return [output];
  return output.flatMap((part) => {
    const [, of = null, list = null] = isList(part) ? part : [];
    return isList(list) && sameValue(of, key) ? [list] : [];
  });
}
