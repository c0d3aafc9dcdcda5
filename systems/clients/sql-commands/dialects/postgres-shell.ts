/** How the script of a bug report runs PostgreSQL: a primary with streaming standbys, which listen only on Unix sockets. */
import type { CommandFailure } from '../../../../src/core/command-steps.ts';
import { readScript } from '../../read-script.ts';
import { quoteText } from '../../shell-text.ts';
import type { SqlShell } from '../dialect.ts';
import { amcheckQueries, amcheckSetup, relations, selectFacet } from './postgres-dump.ts';

/** Converts the built-in store's WAL options, such as `wal-segment-mb`, to flags for `initdb` and `postgres`. */
function formatFlags({ 'wal-segment-mb': segment, 'wal-buffers-kb': buffers }: CommandFailure['options']): string {
  const initdb = Number(segment) > 0 ? `--wal-segsize ${Number(segment)}` : '';
  return `initdb_flags='${initdb}' flags='${Number(buffers) > 0 ? `-c wal_buffers=${Number(buffers)}kB` : ''}'`;
}

/** amcheck reports a broken index as an error, and a broken table as rows. */
const check = `    ask "$node" ${quoteText(`${amcheckQueries.indexes};`)} || { cat "$dir/answer"; grep -q '^ERROR:  XX' "$dir/answer" && found 'an index is corrupt.'; } ||
      undecided "amcheck cannot check the indexes of $node."
    ask "$node" ${quoteText(`${amcheckQueries.tables};`)} || { doubt='amcheck cannot check the tables.'; continue; }
    ! grep . "$dir/answer" || found 'a table is corrupt.'`;

export const postgresShell: SqlShell = {
  software: /postgres|pgvector|postgis|timescale|spilo|patroni/i,
  define: ({ options }) => `${formatFlags(options)}\n${readScript('postgres.sh')}`,
  // The slot keeps the WAL for a standby that is down.
  setup: ({ nodes }) =>
    nodes.length > 1 ? [`ask "$first" "SELECT pg_create_physical_replication_slot('standbys', true);"`] : [],
  error: '^(ERROR|FATAL|PANIC|psql):',
  internalError: '^ERROR:  (XX|58)',
  endMark: String.raw`\\echo %s`,
  read: (object, facet) => `SET search_path = public; ${selectFacet(object, facet)}`,
  listReads: `WITH ${relations} SELECT 'SELECT max(length(x::text)) FROM ONLY ' || name || ' x;' FROM relations WHERE relkind IN ('r', 'm')`,
  integrity: {
    setup: [
      `ask "$first" ${quoteText(`${amcheckSetup.join('; ')};`)} || undecided 'the extension amcheck is missing.'`,
    ],
    check,
  },
  admin: new Map(Object.entries({ checkpoint: 'CHECKPOINT', vacuum: 'VACUUM FULL' })),
};
