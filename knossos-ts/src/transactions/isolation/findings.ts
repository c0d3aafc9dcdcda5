/** Direct anomalies, which involve one or two transactions and need no cycle. */
import type { Value, Operation } from '../../history/operation.ts';
import { isList, sameValue, showKey, showValue } from '../../history/value.ts';
import { formatTransaction } from '../graph/describe.ts';
import type { TransactionColumns } from './transaction-columns.ts';

/** The names of the direct anomalies, sorted by the weakest isolation level that each rules out. */
export type FindingName =
  | 'garbage'
  | 'duplicate'
  | 'reordered'
  | 'G1a'
  | 'G1b'
  | 'future-read'
  | 'incompatible-order'
  | 'internal'
  | 'lost-update';

export interface IsolationFinding {
  readonly anomaly: FindingName;
  /** The index of the key in `TransactionColumns.keys`. */
  readonly key: number;
  /** The transactions involved. The observer comes last. */
  readonly transactions: readonly number[];
  /** The offending element or value, if the anomaly concerns a single value. */
  readonly element?: Value;
}

/** The maximum number of findings kept per anomaly. */
const maxPerAnomaly = 10;

export class Findings {
  readonly all: IsolationFinding[] = [];
  readonly #counts = new Map<FindingName, number>();

  add(finding: IsolationFinding): void {
    const count = this.#counts.get(finding.anomaly) ?? 0;
    this.#counts.set(finding.anomaly, count + 1);
    if (count < maxPerAnomaly) this.all.push(finding);
  }

  has(anomaly: FindingName): boolean {
    return this.#counts.has(anomaly);
  }
}

/** Formats the transactions, the key and the offending value of a finding. */
function formatFinding(
  { key, transactions, element }: IsolationFinding,
  { keys }: TransactionColumns,
  operation: (transaction: number) => Operation,
): { readonly first: string; readonly second: string; readonly name: string; readonly what: string } {
  const [first = '', second = ''] = transactions.map((one) => formatTransaction(operation(one)));
  return { first, second, name: showKey(keys[key]!), what: showValue(element ?? null) };
}

export function describeListFinding(
  finding: IsolationFinding,
  columns: TransactionColumns,
  operation: (transaction: number) => Operation,
): string {
  const { first, second, name, what } = formatFinding(finding, columns, operation);
  switch (finding.anomaly) {
    case 'garbage':
      return `${first} read ${what} in ${name}, which was never appended`;
    case 'duplicate':
      return `${first} read ${what} twice in ${name}, but it was appended only once`;
    case 'reordered':
      return `${second} read the appends of ${first} to ${name} out of order, or missed an earlier one`;
    case 'G1a':
      return `${second} read ${what} in ${name}, but its writer, ${first}, failed`;
    case 'G1b':
      return `${second} read ${name} up to ${what}, and missed a later append by the same writer, ${first}`;
    case 'future-read':
      return `${first} read its own append to ${name} before making it`;
    case 'incompatible-order': {
      const fork = describeFork(finding.transactions.map(operation), columns.keys[finding.key]!);
      return second === ''
        ? `${first} read ${name} twice: ${fork}`
        : `${first} and ${second} read ${name} in incompatible orders: ${fork}`;
    }
    case 'internal':
      return `${first} is internally inconsistent: its read of ${name} does not match its earlier reads and appends`;
    case 'lost-update':
    default:
      return `${first} and ${second} both read the same version of ${name} and appended to it, so one update was lost`;
  }
}

/** Describes where the lists that these transactions read from the key diverge. */
function describeFork(operations: readonly Operation[], key: Value): string {
  const lists = operations.flatMap((operation) => listsRead(operation, key));
  const longest = lists.reduce((one, other) => (other.length > one.length ? other : one), []);
  for (const list of lists) {
    const at = list.findIndex((element, index) => !sameValue(element, longest[index]!));
    if (at < 0) continue;
    const [one, other] = lists.filter((read) => read === list || read === longest).map((read) => showValue(read[at]!));
    const where = at === 0 ? 'at the start' : `after ${showValue(list[at - 1]!)}`;
    return `${where}, one list has ${one} and the other ${other}`;
  }
  return 'neither list is a prefix of the other';
}

function listsRead({ f, output }: Operation, key: Value): readonly (readonly Value[])[] {
  if (!isList(output)) return [];
  if (f !== 'txn') return [output];
  return output.flatMap((part) => {
    const [, of = null, list = null] = isList(part) ? part : [];
    return isList(list) && sameValue(of, key) ? [list] : [];
  });
}

/** Describes a direct anomaly as a clause without a final period. */
export function describeRegisterFinding(
  finding: IsolationFinding,
  columns: TransactionColumns,
  operation: (transaction: number) => Operation,
): string {
  const { first, second, name, what } = formatFinding(finding, columns, operation);
  switch (finding.anomaly) {
    case 'garbage':
      return `${first} read ${what} from ${name}, but that value was never written`;
    case 'G1a':
      return `${second} read ${what} from ${name}, but its writer, ${first}, failed`;
    case 'G1b':
      return `${second} read ${what} from ${name}, an intermediate write of ${first}`;
    case 'future-read':
      return `${first} read its own write to ${name} before making it`;
    case 'lost-update':
      return `${first} and ${second} both overwrote the same value of ${name}, so one of the writes was lost`;
    case 'internal':
    case 'duplicate':
    case 'reordered':
    case 'incompatible-order':
    default:
      return `${first} is internally inconsistent: its read of ${name} does not match its earlier read or write`;
  }
}
