/** The parts that the SQL clients share. */
import { createHash } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { clauseOf, messageOf } from '../../src/core/errors.ts';
import type { Json } from '../../src/core/json.ts';
import type { TransactionPart } from '../../src/protocol/transactions.ts';
import type { ClientDefinition, DescribedOption, Options, StoreAddress } from '../../src/store-api/definition.ts';
import { Refused, isRefused } from '../../src/store-api/failures.ts';

export const tableOf = ({ run }: StoreAddress): string => `harness_${run}`;

export const levelOption: DescribedOption = {
  value: 'auto',
  choices: ['auto', 'serializable', 'repeatable read', 'read committed'],
  summary: 'Isolation level of transactions. auto is the weakest level that provides the claim.',
};

/** The options that decide where a transaction runs, and which statements it consists of. */
export const transactionOptions: Readonly<
  Record<'transactions' | 'writes' | 'selects' | 'think-time', DescribedOption>
> = {
  transactions: {
    value: 'primary',
    choices: ['primary', 'replicas'],
    summary: 'Which nodes run read-only transactions. With replicas, every node does.',
  },
  writes: {
    value: 'upsert',
    choices: ['upsert', 'update-insert'],
    explored: ['upsert', 'upsert', 'update-insert'],
    summary: 'How a transaction writes: with an upsert, or with an update and, if no row exists, an insert.',
  },
  selects: {
    value: 'per-key',
    choices: ['per-key', 'single'],
    explored: ['per-key', 'single'],
    summary: 'Whether a read-only transaction has one select for each key, or a single one for all keys.',
  },
  'think-time': {
    value: 0,
    range: [0, 1000],
    explored: [20],
    summary:
      'Two in five transactions wait up to this many milliseconds after each statement, so that others overtake them.',
  },
};

/**
 * Returns the wait after each part of a transaction, in milliseconds. The waits depend only on the parts, so a transaction
 * keeps them while a run is shrunk.
 */
function planWaits(parts: readonly TransactionPart[], options: Options): readonly number[] {
  const longest = Number(options['think-time'] ?? 0);
  if (longest === 0) return [];
  const [choice = 0, ...bytes] = createHash('sha512').update(JSON.stringify(parts)).digest();
  return choice < 0.4 * 256 ? bytes.map((byte) => (longest * byte) / 255) : [];
}

const onlyReads = (parts: readonly TransactionPart[]): boolean => parts.every(([f]) => f === 'read');

/** Whether a replica may run this transaction itself, instead of redirecting it to the primary. */
export const mayRunAtReplica = ({ options }: StoreAddress, parts: readonly TransactionPart[]): boolean =>
  options['transactions'] === 'replicas' && onlyReads(parts);

/** Matches the models that need each transaction to work on one snapshot. */
export const snapshotModels: RegExp = /snapshot|read-atomic/;

/** Returns the isolation level for transactions. Only serializable provides `repeatable-read`, which forbids write skew. */
export function isolationLevel({
  options: { level = 'auto' },
  claims = [],
}: Pick<StoreAddress, 'options'> & Partial<StoreAddress>): string {
  if (level !== 'auto') return String(level);
  const isClaimed = (models: RegExp): boolean => claims.some((claim) => models.test(claim));
  if (isClaimed(/serializable|repeatable-read/)) return 'serializable';
  if (isClaimed(snapshotModels)) return 'repeatable read';
  return isClaimed(/committed/) ? 'read committed' : 'serializable';
}

/**
 * Returns the settings that the guarantee depends on: the isolation level and the nodes that run transactions, or for a
 * workload without transactions, the nodes that serve reads.
 */
export const sqlSettings: NonNullable<ClientDefinition['settings']> = (run) =>
  run.functions.includes('txn')
    ? { level: isolationLevel(run), transactions: run.options['transactions'] ?? 'primary' }
    : { reads: run.options['reads'] ?? 'primary' };

export interface Statements {
  begin(): Promise<unknown>;
  query(statement: 'commit' | 'rollback'): Promise<unknown>;
  read(key: string): Promise<Json>;
  /** Reads the keys in one statement. Keys without a row are left out. */
  readAll(keys: readonly string[]): Promise<ReadonlyMap<string, Json>>;
  write(key: string, value: Json): Promise<unknown>;
  append(key: string, element: Json): Promise<unknown>;
}

/** Runs a transaction. A failure before the commit is definite once the rollback has succeeded. */
export async function transact(
  statements: Statements,
  parts: readonly TransactionPart[],
  options: Options,
): Promise<readonly (readonly Json[])[]> {
  const done: Json[][] = [];
  const waits = planWaits(parts, options);
  try {
    await statements.begin();
    const isSingleSelect = options['selects'] === 'single' && onlyReads(parts);
    const rows = isSingleSelect ? await statements.readAll(parts.map(([, key]) => key)) : null;
    const read = async (key: string) => (rows === null ? await statements.read(key) : (rows.get(key) ?? null));
    for (const [f, key, value] of parts) {
      if (f !== 'read') await statements[f](key, value);
      done.push([f, key, f === 'read' ? await read(key) : value]);
      const wait = waits[done.length - 1] ?? 0;
      if (wait > 0 && !isSingleSelect) await setTimeout(wait);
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
