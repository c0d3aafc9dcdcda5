/** Opens connections to MySQL and MariaDB, and classifies their errors. */
import { createConnection } from 'node:net';
import type { Connection, SqlError } from 'mariadb';
import type { StoreAddress } from '../../../src/store-api/definition.ts';
import { Redirect, Refused } from '../../../src/store-api/failures.ts';
import { library } from '../library.ts';
import { authenticate, connectTimeoutMs } from '../login.ts';

export const loadMariadb: () => Promise<Pick<typeof import('mariadb'), 'createConnection'>> = library(
  'mariadb',
  () => import('mariadb'),
);

export const errnoOf = (error: unknown): number => (error as Partial<SqlError>).errno ?? 0;

/**
 * Whether the error means that the server does not support or does not allow a statement. The SQLSTATE classes 42, 0A
 * and 28 mean that, and so do these error numbers:
 * - 1105: the generic error of Vitess and others.
 * - 1193: an unknown variable.
 * - 8048, 8108 and 8121: TiDB's errors for an isolation level, a statement and a privilege.
 */
export const isDeclined = (error: unknown): boolean =>
  /^(?:42|0A|28)/.test((error as Partial<SqlError>).sqlState ?? '') ||
  [1105, 1193, 8048, 8108, 8121].includes(errnoOf(error));

export interface Session {
  readonly connection: Connection;
  /** The database of the login. Without one, the run creates its own. */
  readonly database: string | undefined;
  close(): void;
}

export const connect: (address: StoreAddress) => Promise<Session> = authenticate({
  find({ environment }) {
    const get = (name: string): string | undefined => environment[`MARIADB_${name}`] || environment[`MYSQL_${name}`];
    const database = get('DATABASE');
    const root = {
      user: get('ROOT_USER') ?? 'root',
      password: get('ROOT_PASSWORD') ?? get('MASTER_ROOT_PASSWORD'),
      database,
    };
    const owner = { user: get('USER'), password: get('PASSWORD'), database };
    // Prefer root, which may see whether a node is a replica.
    return [
      ...(root.password ? [root] : []),
      ...(owner.user ? [owner] : []),
      ...(database && !root.password ? [root] : []),
    ];
  },
  fallback: { user: 'root' },
  async open(login, { host, port }, ssl) {
    const mariadb = await loadMariadb();
    // Close the socket directly. The library's destroy sends KILL over a new connection, which after a restart or
    // through a proxy may end the session of another client.
    const socket = createConnection({ host, port, noDelay: true }).on('error', () => {});
    const close = (): void => {
      // Emit `end`, so that the library rejects its pending calls. Emitting an error would do that too, but on a TLS
      // connection it would be an uncaught exception.
      socket.emit('end');
      socket.destroy();
    };
    try {
      const connection = await mariadb.createConnection({
        ...(login as { readonly [field: string]: string }),
        stream: () => socket,
        ...(ssl && { ssl }),
        connectTimeout: connectTimeoutMs,
        // MySQL 8 needs this for a password without TLS.
        allowPublicKeyRetrieval: true,
      });
      // Ignore error events, since each failed call also rejects.
      connection.on('error', () => {});
      return { connection, database: login.database, close };
    } catch (error) {
      socket.destroy();
      throw error;
    }
  },
  // Access is denied to the database or the server, or from this host. 1698 is an account for the Unix socket only.
  isDenied: (error) => [1044, 1045, 1130, 1698].includes(errnoOf(error)),
  adviseAddress: (error) =>
    errnoOf(error) === 1130 ? "Create an account for any host, such as 'root'@'%', and grant it access" : null,
  addressCaveat: "The account must also exist for harness's address, as 'NAME'@'%' does",
});

/**
 * The errors after which a statement has had no effect: a row changed since it was read (1020), a Galera node is outside
 * the primary component (1047), the database or table is missing (1049, 1146), a lock timed out (1205), a deadlock or a
 * failed Galera certification (1213), and a conflict in Group Replication (3101) or in TiDB (9007). Galera usually reports
 * a commit whose replication was interrupted as 1180, which is indeterminate; see also `classifyOnGalera`.
 */
const aborted = [1020, 1047, 1049, 1146, 1205, 1213, 3101, 9007];
const readOnly = [1290, 1836];

/**
 * Whether error 3101 (rollback by Group Replication) is ambiguous on this server. Old versions also report it for a
 * commit that was interrupted during certification, and that may still take effect. That was fixed by 2019, so only MySQL
 * 8.0.18 and later are trusted.
 */
const confusesConflicts = ({ info }: Connection): boolean => info?.hasMinVersion(8, 0, 18) !== true;

export function classify(connection: Connection, error: SqlError): never {
  const { errno, sqlMessage } = error;
  if (errno === 3101 && confusesConflicts(connection)) throw error;
  if (readOnly.includes(errno)) throw new Redirect(sqlMessage ?? undefined);
  throw aborted.includes(errno) ? Object.assign(new Refused(sqlMessage ?? undefined), { errno }) : error;
}
