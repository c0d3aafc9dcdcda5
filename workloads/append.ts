/**
 * Transactions that append to lists and read them, as in Jepsen's tests with Elle. A read reveals the order of all
 * earlier appends, so a cycle search determines which isolation levels hold (Kingsbury & Alvaro, "Elle", VLDB 2020). No
 * element is appended to the same list twice.
 */
import type { Workload } from '../src/generators/workload.ts';
import { transactionsOver } from './transactions.ts';

export const append: Workload = {
  name: 'append',
  summary: 'Transactions that append to several lists and read them.',
  ...transactionsOver({ noun: 'list', change: 'append', dataModel: 'list-append' }),
};
