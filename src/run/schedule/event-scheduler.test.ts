import { expect, it } from 'vitest';
import type { DumpRequest } from '../../core/store-commands.ts';
import { seconds } from '../../core/time.ts';
import { success } from '../../environments/faults.ts';
import type { Nemesis } from '../../nemesis/nemesis.ts';
import { follower, leader } from '../../nemesis/testing/view.ts';
import { nemesis, nodes, run } from './testing/schedule-run.ts';

const target = { nodes: nodes.slice(0, 1), targets: 'n1' };
const stop: Nemesis = {
  ...nemesis('stop', ['one', 'majority', 'all'], {
    plan: () => ({ ...target, fault: { kind: 'kill', nodes: target.nodes } }),
  }),
  needs: ['kill'],
};
const adminCalls: Nemesis = {
  ...nemesis('admin', ['compact', 'promote', 'snapshot'], {
    plan: (name) => ({ ...target, fault: { kind: 'admin', nodes: target.nodes, name } }),
  }),
  needs: ['admin'],
  ofAdmin: (name) => adminCalls.variants.find((variant) => variant.name === name)!,
};

/** Asks for one event a minute. Each call of `promote` moves the leadership to the next node. */
function play(events: readonly NonNullable<DumpRequest['event']>[], seed: number, nemeses = [stop, adminCalls]) {
  const { faults } = run({
    nemeses,
    seed,
    waitsForWorkload: true,
    stopAt: seconds(60 * (events.length + 1)),
    completed: events.map((event, index) => ({
      at: seconds(60 * (index + 1)),
      f: 'readDump',
      key: '',
      result: 'read-ok',
      request: { event },
    })),
    respond(node, _now, past) {
      const moves = past.filter(({ variant }) => variant === 'promote').length;
      return success(node === nodes[moves % nodes.length] ? leader(moves + 1) : follower);
    },
  });
  return faults.map((fault) => `${fault.nemesis}:${fault.variant}`);
}

const seeds = [1, 2, 3, 4, 5];

it.each(seeds)('the nemeses take turns, with seed %i', (seed) => {
  const names = play(['quiet', 'quiet', 'quiet', 'quiet'], seed).map((name) => name.split(':')[0]);
  expect(['stop,admin,stop,admin', 'admin,stop,admin,stop']).toContain(names.join());
});

it.each(seeds)('a failover tries the admin functions until one moves the leader, with seed %i', (seed) => {
  const names = play(['failover', 'failover', 'failover', 'failover', 'failover'], seed);
  const tried = names.slice(0, names.indexOf('admin:promote'));
  expect(new Set(tried).size).toBe(tried.length);
  expect(names.slice(tried.length)).toEqual(Array.from({ length: 5 - tried.length }, () => 'admin:promote'));
});

it.each(seeds)('a restart stops all nodes, with seed %i', (seed) => {
  expect(play(['restart', 'restart'], seed)).toEqual(['stop:all', 'stop:all']);
});

it('a nemesis that needs commands does not take every turn if all events have them', () => {
  const disk: Nemesis = { ...stop, name: 'disk', needs: ['disk'] };
  const events = Array.from({ length: 4 }, () => seconds(1));
  expect(play(events, 1, [stop, disk]).map((name) => name.split(':')[0])).toEqual(['disk', 'stop', 'disk', 'stop']);
});

it('an event that the selected nemeses cannot provide gets another fault', () => {
  expect(play(['restart'], 1, [adminCalls])).toEqual([expect.stringMatching(/^admin:/)]);
  expect(play(['failover'], 1, [stop])).toEqual([expect.stringMatching(/^stop:/)]);
});

it('a fault starts after its lead, and a repeated one is of the same kind', () => {
  const requests = [false, true, true].map((repeats) => ({ event: seconds(4), lead: seconds(2), repeats }));
  const { faults } = run({
    nemeses: [stop, adminCalls],
    seed: 1,
    waitsForWorkload: true,
    stopAt: seconds(240),
    completed: requests.map((request, index) => ({
      at: seconds(60 * (index + 1)),
      f: 'readDump',
      key: '',
      result: 'read-ok',
      request,
    })),
  });
  expect(faults.map(({ startAt }) => Math.floor(startAt / 1e9))).toEqual([62, 122, 182]);
  expect(new Set(faults.map(({ variant }) => variant)).size).toBe(1);
});

it('holds a fault under load for as long as the request says', () => {
  const request = { event: seconds(10), holdsFor: seconds(8) };
  const { faults } = run({
    nemeses: [stop],
    seed: 1,
    waitsForWorkload: true,
    stopAt: seconds(120),
    completed: [{ at: seconds(60), f: 'readDump', key: '', result: 'read-ok', request }],
  });
  expect(faults.map(({ startAt, endAt }) => Math.round((endAt! - startAt) / 1e9))).toEqual([8]);
});

it('releases the clients if the run ends during a fault', () => {
  const { pausedUntil } = run({
    nemeses: [nemesis('pause', ['one'])],
    seed: 1,
    waitsForWorkload: true,
    stopAt: seconds(61),
    completed: [{ at: seconds(60), f: 'readDump', key: '', result: 'read-ok', request: { event: 'quiet' } }],
  });
  expect(pausedUntil).toBe(seconds(61));
});
