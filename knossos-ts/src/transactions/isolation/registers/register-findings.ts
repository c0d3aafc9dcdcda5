import type { Operation } from '../../../history/operation.ts';
import type { Finding } from '../findings.ts';
import { namedIn } from '../list-findings.ts';
import type { TransactionColumns } from '../transaction-columns.ts';

/** Describes a direct anomaly as a clause without a final period. */
export function sentenceOf(
  finding: Finding,
  columns: TransactionColumns,
  operation: (transaction: number) => Operation,
): string {
  const { first, second, name, what } = namedIn(finding, columns, operation);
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
