import { expect, test } from 'vitest';
import { Refused, isAborted } from '../../../../src/store-api/failures.ts';
import { sqlDialects } from '../registry.ts';
import { alone } from './command.ts';
import { createRaceHooks } from './hooks.ts';

test.each<[keyof typeof sqlDialects, string, string, object, boolean]>([
  ['postgres', 'serializable', 'DELETE', { code: '40001' }, true],
  ['postgres', 'serializable', 'INSERT', { code: '23505' }, true],
  ['postgres', 'serializable', 'DELETE', { code: '42P01' }, false],
  ['mysql', 'serializable', 'DELETE', { errno: 1213 }, true],
  ['mysql', 'serializable', 'INSERT', { errno: 1062 }, false],
  ['mysql', 'snapshot-isolation', 'INSERT', { errno: 1062 }, true],
  ['mysql', 'serializable', 'ALTER TABLE t FORCE', { errno: 1062 }, true],
  ['sqlite', 'serializable', 'DELETE', { message: 'database is locked' }, true],
  ['sqlite', 'serializable', 'INSERT', { message: 'UNIQUE constraint failed: t.id' }, false],
  ['turso', 'snapshot-isolation', 'DELETE', { message: 'step failed: Write-write conflict' }, true],
  ['duckdb', 'snapshot-isolation', 'DELETE', { message: 'TransactionContext Error: Conflict on update!' }, true],
  ['duckdb', 'snapshot-isolation', 'DELETE', { message: 'Catalog Error: no table t' }, false],
])('in %s under %s, the refusal of %s with %j is an abort: %s', async (name, claim, sql, cause, isAbort) => {
  const read = () => Promise.reject(new Refused('message' in cause ? String(cause.message) : '', { cause }));
  const hooks = createRaceHooks(sqlDialects[name] as never, () => ({ read, tryRead: read }));
  const running = hooks.run(null, alone({ sql }), { options: {}, claims: [claim] } as never, async () => {});
  expect(await running.catch(isAborted)).toBe(isAbort);
});
