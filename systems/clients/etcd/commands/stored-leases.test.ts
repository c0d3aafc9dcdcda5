import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { etcdCommands } from './commands.ts';
import { parseLeases } from './stored-leases.ts';

/** A snapshot of etcd 3.4.23 with the leases 1 to 200, whose TTL is 100,000 s plus their ID, and with the lease -1. */
const snapshot = gunzipSync(readFileSync(new URL('testdata/leases.db.gz', import.meta.url)));

test('the leases are read from a bucket of several pages', () => {
  const leases = parseLeases(snapshot);
  expect([leases.size, leases.get('1'), leases.get('200'), leases.get('-1')]).toEqual([
    201,
    '100001',
    '100200',
    '9000000000',
  ]);
});

test.each([
  ['100001', undefined],
  ['5', 'its database has the TTL 100001 for the lease 1, but the leader has the TTL 5'],
])("a member's lease is compared with the leader's TTL %s", async (grantedTTL, problem) => {
  const stream = { on: (event: string, call: (data: object) => void) => event !== 'error' && call({ blob: snapshot }) };
  const connection = {
    pool: { exec: async () => ({}) },
    maintenance: { snapshot: async () => stream },
    leaseClient: {
      leaseLeases: async () => ({ leases: [{ ID: '1' }] }),
      leaseTimeToLive: async () => ({ grantedTTL }),
    },
  };
  expect(await etcdCommands.verify({ connection } as never, { node: 'n1' } as never)).toBe(problem);
});
