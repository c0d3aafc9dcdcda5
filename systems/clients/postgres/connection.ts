/** Opens connections to PostgreSQL, and classifies its errors. */
import type { Client, ClientConfig, DatabaseError, QueryResult } from 'pg';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs, fromVariables } from '../login.ts';

export const loadPg: () => Promise<Pick<typeof import('pg'), 'Client' | 'Query'>> = library('pg', () => import('pg'));

export const codeOf = (error: unknown): string => String((error as Partial<DatabaseError>).code);

/** Whether the server lacks or forbids a statement. Some compatible stores report that as an internal error, XX000. */
export const isDeclined = (error: unknown): boolean => /^(?:42|0A|XX000)/.test(codeOf(error));

const isFromServer = (error: unknown): boolean => (error as Partial<DatabaseError>).severity !== undefined;

export async function open(config: ClientConfig): Promise<Client> {
  const connection = new (await loadPg()).Client({ connectionTimeoutMillis: connectTimeoutMs, ...config });
  // Ignore error events, since each failed call also rejects.
  connection.on('error', () => {});
  try {
    await connection.connect();
    return connection;
  } catch (error) {
    connection.connection.stream.destroy();
    throw error;
  }
}

const superuser = { user: 'postgres', database: 'postgres' };

export const connect: (address: StoreAddress) => Promise<Client> = authenticate({
  find(settings) {
    const { POSTGRES_USER: owner = 'postgres' } = settings.environment;
    return [
      // The official image names the database after its user. Bitnami's images accept both prefixes.
      ...fromVariables([['POSTGRES_USER', 'POSTGRES_PASSWORD', 'POSTGRES_DB']], { ...superuser, database: owner })(
        settings,
      ),
      ...fromVariables(
        [
          ['PATRONI_SUPERUSER_USERNAME', 'PATRONI_SUPERUSER_PASSWORD'],
          ['PGUSER_SUPERUSER', 'PGPASSWORD_SUPERUSER'],
          ['', 'POSTGRESQL_POSTGRES_PASSWORD|POSTGRES_POSTGRES_PASSWORD|POSTGRESQL_ADMIN_PASSWORD'],
          [
            'POSTGRESQL_USERNAME|POSTGRESQL_USER|POSTGRES_USERNAME',
            'POSTGRESQL_PASSWORD|POSTGRES_PASSWORD',
            'POSTGRESQL_DATABASE|POSTGRES_DATABASE',
          ],
          ['PGPOOL_POSTGRES_USERNAME', 'PGPOOL_POSTGRES_PASSWORD'],
          ['PGUSER', 'PGPASSWORD', 'PGDATABASE'],
        ],
        superuser,
      )(settings),
      // Spilo has a default password, and always needs a SCOPE or a configuration store.
      ...(Object.keys(settings.environment).some((name) => /^(?:SCOPE|SPILO_\w+|ETCD3?_HOSTS?)$/.test(name))
        ? [{ ...superuser, password: 'zalando' }]
        : []),
    ];
  },
  fallback: superuser,
  open: (login, { host, port }, ssl) =>
    open({ host, port, ...login, ssl }).catch((error: unknown) => {
      // Like sslmode=allow in libpq: retry with TLS if the server rejects a connection without it. PostgreSQL rejects
      // it with the code 28000, and PgBouncer and CockroachDB with 08P01. Their messages differ, so test only the code.
      const hadTls = ssl !== undefined || /^(?:prefer|require|verify)/.test(process.env['PGSSLMODE'] ?? '');
      if (hadTls || !isFromServer(error) || !/^(?:28000|08|XX000)/.test(codeOf(error))) throw error;
      return open({ host, port, ...login, ssl: { rejectUnauthorized: false } }).catch((second: unknown) => {
        throw isFromServer(second) ? second : error;
      });
    }),
  // SQLSTATE class 28 is invalid authorization, and 3D000 is an unknown database. Two cases need the message instead.
  // The library itself reports a missing password, and PgBouncer uses the same code for all its errors.
  isDenied: (error) =>
    /^(?:28|3D000)/.test(codeOf(error)) ||
    /client password must be|authentication failed|no such (?:user|database)/.test(String(error)),
  // The server checks pg_hba.conf before any password. Missing TLS gives the same error, but `open` has tried TLS too.
  adviseAddress: (error) =>
    String(error).includes('pg_hba.conf')
      ? 'Allow it in pg_hba.conf, as with "host all all all scram-sha-256". If that file allows only another user or database, add --set user=NAME,database=NAME'
      : null,
});

/** A serialization failure, a deadlock, a lock timeout and a missing table. Each of them aborts the transaction. */
const aborted = ['40001', '40P01', '55P03', '42P01'];
const readOnly = '25006';

/**
 * Whether the error proves that the transaction was aborted. YugabyteDB also reports 40001 if it has lost track of a
 * transaction, which may have committed.
 */
function isAborted(error: unknown): boolean {
  const { message, detail = '' } = error as DatabaseError;
  return aborted.includes(codeOf(error)) && !/expired|unknown transaction/i.test(`${message} ${detail}`);
}

/** The latest statement of each connection. Hooks overlap, and the library has deprecated its own queue. */
const latest = new WeakMap<Client, Promise<unknown>>();

/** Runs a statement after the earlier ones, and throws `Refused` if it definitely had no effect. */
export function execute(connection: Client, text: string, values: readonly unknown[] = []): Promise<QueryResult> {
  const start = () => executeNow(connection, text, values);
  const result = latest.get(connection)?.then(start, start) ?? start();
  latest.set(connection, result);
  return result;
}

async function executeNow(connection: Client, text: string, values: readonly unknown[]): Promise<QueryResult> {
  // If the wait for a synchronous standby is canceled, the server reports success, and only warns that the commit may
  // not be replicated. A failover can still undo it.
  let warning: string | undefined;
  const listen = ({ routine, message }: Pick<DatabaseError, 'routine'> & { message: string | undefined }): void => {
    if (routine === 'SyncRepWaitForLSN') warning = message;
  };
  connection.on('notice', listen);
  try {
    const result = await connection.query(text, [...values]);
    if (warning !== undefined) throw new Error(warning);
    return result;
  } catch (error) {
    const { message } = error as Error;
    if (codeOf(error) === readOnly) throw new Redirect(message);
    throw warning === undefined && isAborted(error)
      ? Object.assign(new Refused(message), { code: codeOf(error) })
      : error;
  } finally {
    connection.off('notice', listen);
  }
}
