import { expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { sweepSmallStore } from './small-stores.ts';

it('a sweep finds a kill between a truncation and a write', needs(whyNoServers), async () => {
  expect(await sweepSmallStore('truncate-then-write', 'truncate', { mistake: true })).toEqual({
    code: 1,
    failed: ['kill'],
  });
});
