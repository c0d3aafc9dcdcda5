import { expect, test } from 'vitest';
import { defineStore } from '../../src/store-api/define-store.ts';
import type { Options, StoreDefinition } from '../../src/store-api/definition.ts';
import { defaultOptions } from '../../src/store-api/options.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { mysql } from './mysql/mysql.ts';
import { redis } from './redis/redis.ts';

function settingsOf(client: Omit<StoreDefinition, 'name'>, claim: string, f: string, options: Options = {}) {
  const store = defineStore({ ...client, name: 'kv', claim: 'linearizable' });
  return store.standalone.settings?.({ ...defaultOptions(client.options), ...options }, claim, [f]);
}

test('MongoDB reports the read concern that the client sends', () => {
  expect(settingsOf(mongodb, 'linearizable', 'read')?.['readConcern']).toMatch(/^linearizable /);
  expect(settingsOf(mongodb, 'eventual', 'read', { readPreference: 'secondary' })?.['readConcern']).toMatch(
    /^majority /,
  );
  expect(settingsOf(mongodb, 'snapshot-isolation', 'txn')).toEqual({ w: 'majority', readConcern: 'snapshot' });
});

test('MySQL reports the isolation level and the session variables that follow from the claim', () => {
  expect(settingsOf(mysql, 'snapshot-isolation', 'txn')).toEqual({
    level: 'repeatable read',
    transactions: 'primary',
    innodb_snapshot_isolation: "on (if the server has it, set for the test's sessions)",
    tidb_txn_mode: "optimistic (on TiDB, set for the test's sessions)",
  });
  expect(settingsOf(mysql, 'read-atomic', 'txn')).toEqual(settingsOf(mysql, 'snapshot-isolation', 'txn'));
  expect(settingsOf(mysql, 'linearizable', 'read', { session: 'server' })).toEqual({ reads: 'primary' });
});

test('by default, the settings are the options with choices', () => {
  expect(settingsOf(redis, 'linearizable', 'read')).toEqual({ reads: 'primary', writes: 'plain' });
});

test('a faulty function does not prevent the report', () => {
  const faulty = { ...redis, settings: () => JSON.parse('') as Options };
  expect(settingsOf(faulty, 'linearizable', 'read')).toEqual({
    settings: expect.stringMatching(/^unknown /) as string,
  });
});
