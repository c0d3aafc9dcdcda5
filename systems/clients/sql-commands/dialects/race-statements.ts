/** The parts of `RaceDialect` that several engines share. */
import type { Statement } from '../dialect.ts';

export const onConflictClauses: readonly string[] = [
  'ON CONFLICT DO NOTHING',
  'ON CONFLICT (id) DO UPDATE SET b = t.b + 1',
];

export const dropIndex: Statement = { sql: 'DROP INDEX i' };

export const postgresLikeChanges: readonly Statement[] = [
  dropIndex,
  { sql: 'ALTER TABLE t ALTER b SET NOT NULL', adds: [{ kind: 'not null', table: 't', column: 'b' }] },
  { sql: 'ALTER TABLE t ALTER b TYPE BIGINT' },
  { sql: 'ALTER TABLE t ADD PRIMARY KEY (id)', adds: [{ kind: 'unique', table: 't', column: 'id' }] },
];
