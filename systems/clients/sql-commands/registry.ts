/** The registry of SQL dialects. */
import type { SqlDialect } from './dialect.ts';
import { duckdb } from './dialects/duckdb.ts';
import { mysql } from './dialects/mysql.ts';
import { postgres } from './dialects/postgres.ts';
import { sqlite, turso } from './dialects/sqlite.ts';

export const sqlDialects: Readonly<Record<'duckdb' | 'mysql' | 'postgres' | 'sqlite' | 'turso', SqlDialect>> = {
  duckdb,
  mysql,
  postgres,
  sqlite,
  turso,
};
