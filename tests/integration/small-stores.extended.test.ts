/** Sweeps six stores with one mistake each, and their controls. Needs a C compiler, Go and Python. */
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { sweepSmallStore } from './small-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

// A whole sweep has about 100 cases, so each store gets only the site of its mistake.
const stores = [
  ['short-write', 'set', 'short'],
  ['retried-fsync', 'commit', 'eio'],
  ['ignored-enospc', 'write log.new', 'enospc'],
  ['rename-without-sync', 'rename', 'power-data'],
  ['torn-record', 'write log', 'kill'],
  ['truncate-then-write', 'write', 'enospc'],
] as const;

it.each(stores)('finds the mistake of %s at its %s, and passes its control', async (name, site, effect) => {
  expect(await sweepSmallStore(name, site, true)).toEqual({ code: 1, failed: expect.arrayContaining([effect]) });
  expect(await sweepSmallStore(name, site)).toEqual({ code: 0, failed: [] });
});

it('passes a store on SQLite', async () => {
  expect(await sweepSmallStore('sqlite', 'remove')).toEqual({ code: 0, failed: [] });
});
