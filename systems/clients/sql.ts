/** The parts that the SQL clients share. */
import { clauseOf, messageOf } from '../../src/core/errors.ts';
import type { Json } from '../../src/core/json.ts';
import type { TransactionPart } from '../../src/protocol/transactions.ts';
import type { ClientDefinition, DescribedOption, StoreAddress } from '../../src/store-api/definition.ts';
import { Refused, isRefused } from '../../src/store-api/failures.ts';

export const tableOf = ({ run }: StoreAddress): string => `harness_${run}`;

export const levelOption: DescribedOption = {
  value: 'auto',
  choices: ['auto', 'serializable', 'repeatable read', 'read committed'],
  summary: 'Isolation level of transactions. auto is the weakest level that provides the claim.',
};

/** Returns the isolation level for transactions. Only serializable provides `repeatable-read`, which forbids write skew. */
export function isolationLevel({
  options: { level = 'auto' },
  claims = [],
}: Pick<StoreAddress, 'options'> & Partial<StoreAddress>): string {
  if (level !== 'auto') return String(level);
  const isClaimed = (models: RegExp): boolean => claims.some((claim) => models.test(claim));
  if (isClaimed(/serializable|repeatable-read/)) return 'serializable';
  if (isClaimed(/snapshot|read-atomic/)) return 'repeatable read';
  return isClaimed(/committed/) ? 'read committed' : 'serializable';
}

/**
 * Returns the settings that the guarantee depends on: the isolation level if the workload has transactions, and
 * otherwise which nodes serve reads.
 */
export const sqlSettings: NonNullable<ClientDefinition['settings']> = (run) =>
  run.functions.includes('txn') ? { level: isolationLevel(run) } : { reads: run.options['reads'] ?? 'primary' };

export interface Statements {
  begin(): Promise<unknown>;
  query(statement: 'commit' | 'rollback'): Promise<unknown>;
  read(key: string): Promise<Json>;
  write(key: string, value: Json): Promise<unknown>;
  append(key: string, element: Json): Promise<unknown>;
}

/** Runs a transaction. A failure before the commit is definite once the rollback has succeeded. */
export async function transact(
  statements: Statements,
  parts: readonly TransactionPart[],
): Promise<readonly (readonly Json[])[]> {
  const done: Json[][] = [];
  try {
    await statements.begin();
    for (const [f, key, value] of parts) {
      if (f !== 'read') await statements[f](key, value);
      done.push([f, key, f === 'read' ? await statements.read(key) : value]);
    }
  } catch (error) {
    await statements.query('rollback');
    throw isRefused(error) ? error : new Refused(messageOf(error));
  }
  await statements.query('commit');
  return done;
}

/**
 * Throws if the run needs an isolation level that the store lacks, as TiDB lacks serializable. A weaker level would
 * produce violations of a guarantee that the store never gave.
 */
export async function requireLevel(
  address: StoreAddress,
  { begin, query }: Pick<Statements, 'begin' | 'query'>,
  isDeclined: (error: unknown) => boolean,
): Promise<void> {
  if (!address.claims?.some((claim) => /serializable|repeatable-read|snapshot|read-atomic|committed/.test(claim)))
    return;
  await begin().catch((error: unknown) => {
    if (!isDeclined(error)) throw error;
    throw new Error(
      `the store rejects the isolation level ${isolationLevel(address)} (${clauseOf(error)}). Claim a model that it provides, or choose another level with --set level=NAME`,
    );
  });
  await query('rollback');
}

/** A replica reports no status until it has the table. An early failover would otherwise leave nothing to test. */
export const unreplicatedTable = "the run's table has not been replicated to it yet";
