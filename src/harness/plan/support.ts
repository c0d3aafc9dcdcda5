/** Matches workloads against the operations that a system supports. */
import type { OptionValues, Workload } from '../../generators/workload.ts';
import type { System } from '../../protocol/system.ts';

type Capabilities = Pick<System, 'operations' | 'transactions'>;

/** Lists the operations that the workload uses with these options and the system lacks, named as in `supportedBy`. */
export function unsupported(
  workload: Pick<Workload, 'functions' | 'decides'>,
  system: Capabilities,
  values: OptionValues,
): readonly string[] {
  const types = workload.decides.flatMap(({ operations, dataModel }) => (operations.includes('txn') ? dataModel : []));
  const isKnown = types.length === 0 || types.some((type) => system.transactions?.includes(type) ?? true);
  return workload.functions(values).flatMap((f) => {
    if (!system.operations.includes(f)) return f;
    return f === 'txn' && !isKnown ? transactionsOver(types) : [];
  });
}

export const supportedBy = ({ operations, transactions }: Capabilities): readonly string[] =>
  operations.map((f) => (f === 'txn' && transactions !== undefined ? transactionsOver(transactions) : f));

const transactionsOver = (types: readonly string[]): string => `txn over ${[...new Set(types)].join(' and ')}`;
