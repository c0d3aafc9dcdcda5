import { expect, test } from 'vitest';
import { instant, milliseconds } from '../../src/core/time.ts';
import { Lease } from './node.ts';
import { parseSettings } from './settings.ts';
import { openSession, write } from '../testing/session-bodies.ts';
import { read } from '../testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** Uses five nodes, so that the configuration service keeps its majority when two are partitioned. */
function setUp(): { readonly cluster: TestCluster; readonly session: number } {
  const cluster = new TestCluster({ nodes: 5 });
  return { cluster, session: cluster.seed() };
}

test('a partitioned node serves until its lease expires, and the new chain waits for that', () => {
  const { cluster, session } = setUp();
  cluster.isolate('n5');

  let last: unknown = null;
  for (let passed = 0; passed < 4_000; passed += 50) {
    const removed = cluster.read('n5');
    const others = cluster.call('n1', write(session, 2 + passed, 2 + passed));
    // The removed tail must not serve the old value once a newer write has succeeded.
    expect([removed, others]).not.toEqual([1, 'write_ok']);
    last = others;
    cluster.advance(50);
  }

  expect([cluster.read('n5'), last]).toEqual(['code 11', 'write_ok']);
});

test('a partitioned head rejects writes after its lease expires, and reports pending ones as indeterminate', () => {
  const { cluster, session } = setUp();
  cluster.isolate('n1');
  const early = cluster.request('n1', write(session, 2, 2));
  cluster.advance(4_000);

  expect(cluster.call('n1', openSession)).toBe('code 11');
  expect(cluster.chain('n2')).toBe('n2-n3-n4-n5');
  expect(cluster.result(early)).toBeNull();
  cluster.heal();
  cluster.until('n1', 'n2-n3-n4-n5-n1');
  expect(cluster.result(early)).toBe('code 13');
});

test('a node that was paused past its lease expiry rejects requests when it resumes', () => {
  const { cluster } = setUp();
  const asleep = cluster.timers('n5');
  expect(asleep).toContain('tick');
  // The request arrives before any of n5's timers fires.
  cluster.wait(1_001);

  expect(cluster.result(cluster.request('n5', read()))).toBe('code 11');
  expect(cluster.result(cluster.request('n1', openSession))).toBe('code 11');
});

test('a tail without a lease neither commits nor answers version queries', () => {
  const { cluster, session } = setUp();
  const writing = cluster.request('n1', write(session, 2, 2));
  const asking = cluster.request('n4', read());
  expect(cluster.result(asking)).toBe(1);
  cluster.wait(1_001);
  for (const [from, to] of ['n1 n2', 'n2 n3', 'n3 n4', 'n4 n5'].map((way) => way.split(' ')))
    cluster.deliver(from ?? '', to ?? '', 'update');
  cluster.inject('n4', 'n5', { type: 'version-query', epoch: 1, life: 1, number: 1 });

  expect(cluster.node('n5').store).toMatchObject({ last: 3, committed: 2 });
  expect(cluster.inFlight.filter(({ text }) => text.includes('version-reply'))).toEqual([]);
  // n5 commits the write once its lease is renewed.
  cluster.advance(300);
  expect(cluster.result(writing)).toBe('write_ok');
});

test('a grant for another incarnation or epoch is ignored', () => {
  const { cluster } = setUp();
  const { configuration } = cluster.node('n5');
  cluster.crash('n5');
  cluster.start('n5');
  cluster.inFlight.length = 0;
  for (const number of [1, 2, 3]) cluster.inject('n1', 'n5', { type: 'grant', life: 1, number, configuration });

  expect(cluster.result(cluster.request('n5', read()))).toBe('code 11');
  cluster.isolate('n5');
  cluster.until('n1', 'n1-n2-n3-n4');
  cluster.inject('n1', 'n4', { type: 'grant', life: 1, number: 40, configuration });
  expect(cluster.chain('n4')).toBe('n1-n2-n3-n4');
});

test('a delayed grant is valid, however many requests were sent since', () => {
  const lease = new Lease(parseSettings({ bug: null, values: { heartbeat: 5, lease: 1_000 } }));
  const at = (count: number) => instant(milliseconds(count));
  const early = lease.request(at(0));
  const late = lease.request(at(5));
  // The first grant takes half a second, and the node sends a request on every heartbeat.
  for (let count = 10; count <= 500; count += 5) lease.request(at(count));

  lease.extend(late);
  expect([lease.holdsAt(at(1_004)), lease.holdsAt(at(1_005))]).toEqual([true, false]);
  // A reordered grant does not shorten the lease.
  lease.extend(early);
  expect(lease.holdsAt(at(1_004))).toBe(true);
});

test('the wait for old leases allows for the maximum clock drift', () => {
  const cluster = new TestCluster({ nodes: 5, values: { maxDrift: 0.2 } });
  const session = cluster.seed();
  // The tail's clock is slow. All others, including the manager's, are fast.
  cluster.drift('n5', -0.2);
  for (const name of ['n1', 'n2', 'n3', 'n4']) cluster.drift(name, 0.2);
  cluster.advance(1_500);
  cluster.isolate('n5');
  // Remove n5 immediately, so that only the wait for its lease delays the new chain.
  expect(cluster.manager()).not.toBe('n5');
  cluster.request(cluster.manager(), { type: 'remove_node', node: 'n5' });

  for (let passed = 0; passed < 5_000; passed += 50) {
    const removed = cluster.read('n5');
    const others = cluster.call('n1', write(session, 2 + passed, 2 + passed));
    expect([removed, others]).not.toEqual([1, 'write_ok']);
    cluster.advance(50);
  }

  expect(cluster.chain('n1')).toBe('n1-n2-n3-n4');
});

test('the manager does not wait for the lease of a node that has reported the new epoch', () => {
  const { cluster } = setUp();
  const request = cluster.request('n1', { type: 'remove_node', node: 'n5' });
  const { leader } = cluster.response(request) as { readonly leader?: string } & object;
  const asked = leader === undefined ? request : cluster.request(leader, { type: 'remove_node', node: 'n5' });
  // No time passes, so no lease expires, but all nodes learn of the new chain.
  cluster.settle();

  expect(cluster.response(asked)).toEqual({ type: 'remove_node_ok', members: ['n1', 'n2', 'n3', 'n4'] });
  expect(cluster.chain('n1')).toBe('n1-n2-n3-n4');
  expect(cluster.machine('n5').inspect().role).toBe('removed');
  expect([cluster.read('n5'), cluster.read('n4')]).toEqual(['code 11', 1]);
});
