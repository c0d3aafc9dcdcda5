import { expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { sweepSmallStore } from './small-stores.ts';

it('a sweep finds a kill between a truncation and a write, and passes a rename', needs(whyNoServers), async () => {
  const name = 'truncate-then-write';
  expect(await sweepSmallStore(name, 'truncate', true)).toEqual({ code: 1, failed: ['kill'] });
  expect(await sweepSmallStore(name, 'rename')).toEqual({ code: 0, failed: [] });
});
