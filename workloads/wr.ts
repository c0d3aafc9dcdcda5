/**
 * Transactions that write and read registers. A read shows only the latest write, so the checker has to infer the order
 * of the writes. Prefer `append` for a store that supports lists.
 */
import type { Workload } from '../src/generators/workload.ts';
import { transactionsOver } from './transactions.ts';

export const wr: Workload = {
  name: 'wr',
  summary: 'Transactions that write and read several keys.',
  ...transactionsOver({ noun: 'key', change: 'write', dataModel: 'key-value' }),
};
