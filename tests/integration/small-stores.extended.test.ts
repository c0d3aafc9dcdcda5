/** Sweeps six stores with one mistake each, and their controls. Needs a C compiler, Go and Python. */
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { sweepSmallStore } from './small-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

// A whole sweep has about 100 cases, so each store gets only the site of its mistake. Where that site has
// dozens of cases, the first shard is enough.
const stores = [
  ['short-write', 'set', 'short', '1/1'],
  ['retried-fsync', 'commit', 'eio', '1/1'],
  ['ignored-enospc', 'write log.new', 'enospc', '1/5'],
  ['rename-without-sync', 'rename', 'power-data', '1/1'],
  ['torn-record', 'write log', 'kill', '3/5'],
] as const;

it.each(stores)('finds the mistake of %s at its %s, and passes its control', async (name, site, effect, shard) => {
  expect(await sweepSmallStore(name, site, { mistake: true, shard })).toEqual({
    code: 1,
    failed: expect.arrayContaining([effect]),
  });
  expect(await sweepSmallStore(name, site, { shard })).toEqual({ code: 0, failed: [] });
});

it('the second stage finds the data that a full disk destroys after a truncation', async () => {
  const result = await sweepSmallStore('truncate-then-write', 'write', { mistake: true, stages: 2 });
  expect(result).toEqual({ code: 1, failed: expect.arrayContaining(['enospc']) });
});

it('passes a store on SQLite', async () => {
  expect(await sweepSmallStore('sqlite', 'remove')).toEqual({ code: 0, failed: [] });
});
