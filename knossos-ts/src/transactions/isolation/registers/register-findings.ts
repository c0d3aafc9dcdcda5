/** One sentence for each anomaly that one or two transactions over registers show by themselves. */
import type { Operation } from '../../../history/operation.ts';
import type { Finding } from '../findings.ts';
import { namedIn } from '../list-findings.ts';
import type { TransactionColumns } from '../transaction-columns.ts';

/** Without a capital letter and a full stop. */
export function sentenceOf(
  finding: Finding,
  columns: TransactionColumns,
  operation: (transaction: number) => Operation,
): string {
  const { first, second, name, what } = namedIn(finding, columns, operation);
  switch (finding.anomaly) {
    case 'garbage':
      return `${first} read ${what} from ${name}, which nobody ever wrote there`;
    case 'G1a':
      return `${second} read ${what} from ${name}, which ${first} would have written, but surely did not: it failed`;
    case 'G1b':
      return `${second} read ${what} from ${name}, which ${first} had overwritten itself`;
    case 'future-read':
      return `${first} read its own write to ${name} before it made it`;
    case 'lost-update':
      return `${first} and ${second} both replaced the same value of ${name}, so one of these writes was lost`;
    case 'internal':
    case 'duplicate':
    case 'reordered':
    case 'incompatible-order':
    default:
      return `${first} contradicts itself: a read of ${name} does not show what it had read or written there before`;
  }
}
