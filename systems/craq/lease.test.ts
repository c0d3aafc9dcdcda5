import { expect, test } from 'vitest';
import { instant, milliseconds } from '../../src/core/time.ts';
import { Lease } from './lease.ts';
import { settingsOf } from './settings.ts';
import { openSession, read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** Five nodes, so that two of them may be cut off while the others keep the configuration. */
function scene(): { readonly cluster: TestCluster; readonly session: number } {
  const cluster = new TestCluster({ nodes: 5 });
  return { cluster, session: cluster.withOne() };
}

test('a node that is cut off serves until its lease is over, and the others do not go on before', () => {
  const { cluster, session } = scene();
  cluster.isolate('n5');

  let last: unknown = null;
  for (let passed = 0; passed < 4_000; passed += 50) {
    const [removed, others] = [cluster.read('n5'), cluster.says('n1', write(session, 2 + passed, 2 + passed))];
    // Never both: a write that the removed tail lacks, and a read of the removed tail.
    expect([removed, others]).not.toEqual([1, 'write_ok']);
    last = others;
    cluster.advance(50);
  }

  expect([cluster.read('n5'), last]).toEqual(['code 11', 'write_ok']);
});

test('a head that is cut off takes no more writes when its lease is over, and says of older ones that nobody knows', () => {
  const { cluster, session } = scene();
  cluster.isolate('n1');
  const early = cluster.request('n1', write(session, 2, 2));
  cluster.advance(4_000);

  expect(cluster.says('n1', openSession)).toBe('code 11');
  expect(cluster.chain('n2')).toBe('n2-n3-n4-n5');
  expect(cluster.said(early)).toBeNull();
  cluster.heal();
  cluster.until('n1', 'n2-n3-n4-n5-n1');
  expect(cluster.said(early)).toBe('code 13');
});

test('a tail that slept through the end of its lease does not answer when it wakes', () => {
  const { cluster } = scene();
  const asleep = cluster.timers('n5');
  expect(asleep).toContain('tick');
  // It is asked as it wakes, before any of its timers rings.
  cluster.wait(1_001);

  expect(cluster.said(cluster.request('n5', read()))).toBe('code 11');
  expect(cluster.said(cluster.request('n1', openSession))).toBe('code 11');
});

test('a tail without a lease does not report how far it is, and commits nothing', () => {
  const { cluster, session } = scene();
  const writing = cluster.request('n1', write(session, 2, 2));
  const asking = cluster.request('n4', read());
  expect(cluster.said(asking)).toBe(1);
  cluster.wait(1_001);
  for (const [from, to] of ['n1 n2', 'n2 n3', 'n3 n4', 'n4 n5'].map((way) => way.split(' ')))
    cluster.deliver(from ?? '', to ?? '', 'update');
  cluster.inject('n4', 'n5', { type: 'version-query', epoch: 1, life: 1, number: 1 });

  expect(cluster.node('n5').store).toMatchObject({ last: 3, committed: 2 });
  expect(cluster.inFlight.filter(({ text }) => text.includes('version-reply'))).toEqual([]);
  // With its lease comes what it has held back.
  cluster.advance(300);
  expect(cluster.said(writing)).toBe('write_ok');
});

test('a lease that was asked for in another life, or of another epoch, is none', () => {
  const { cluster } = scene();
  const { configuration } = cluster.node('n5');
  cluster.crash('n5');
  cluster.start('n5');
  cluster.inFlight.length = 0;
  for (const number of [1, 2, 3]) cluster.inject('n1', 'n5', { type: 'grant', life: 1, number, configuration });

  expect(cluster.said(cluster.request('n5', read()))).toBe('code 11');
  cluster.isolate('n5');
  cluster.until('n1', 'n1-n2-n3-n4');
  cluster.inject('n1', 'n4', { type: 'grant', life: 1, number: 40, configuration });
  expect(cluster.chain('n4')).toBe('n1-n2-n3-n4');
});

test('an answer counts for as long as it would be a lease, however many questions were asked since', () => {
  const lease = new Lease(settingsOf({ bug: null, values: { heartbeat: 5, lease: 1_000 } }));
  const at = (count: number) => instant(milliseconds(count));
  const early = lease.ask(at(0));
  const late = lease.ask(at(5));
  // Half a second until the first answer comes: a question at every beat meanwhile.
  for (let count = 10; count <= 500; count += 5) lease.ask(at(count));

  lease.extend(late);
  expect([lease.holdsAt(at(1_004)), lease.holdsAt(at(1_005))]).toEqual([true, false]);
  // One that comes late takes nothing back.
  lease.extend(early);
  expect(lease.holdsAt(at(1_004))).toBe(true);
});

test('the wait for a lease allows for clocks that drift as far as is assumed', () => {
  const cluster = new TestCluster({ nodes: 5, values: { maxDrift: 0.2 } });
  const session = cluster.withOne();
  // The tail is slow; whoever keeps the configuration is fast, as fast as all others.
  cluster.drift('n5', -0.2);
  for (const name of ['n1', 'n2', 'n3', 'n4']) cluster.drift(name, 0.2);
  cluster.advance(1_500);
  cluster.isolate('n5');
  // At once, so that nothing but the wait for its lease holds the others back.
  expect(cluster.keeper()).not.toBe('n5');
  cluster.request(cluster.keeper(), { type: 'remove_node', node: 'n5' });

  for (let passed = 0; passed < 5_000; passed += 50) {
    const [removed, others] = [cluster.read('n5'), cluster.says('n1', write(session, 2 + passed, 2 + passed))];
    expect([removed, others]).not.toEqual([1, 'write_ok']);
    cluster.advance(50);
  }

  expect(cluster.chain('n1')).toBe('n1-n2-n3-n4');
});

test('who has said that it moved on need not be waited for', () => {
  const { cluster } = scene();
  const request = cluster.request('n1', { type: 'remove_node', node: 'n5' });
  const { leader } = cluster.response(request) as { readonly leader?: string } & object;
  const asked = leader === undefined ? request : cluster.request(leader, { type: 'remove_node', node: 'n5' });
  // No time passes: nobody's lease can have ended, but all have heard of the new chain.
  cluster.settle();

  expect(cluster.response(asked)).toEqual({ type: 'remove_node_ok', members: ['n1', 'n2', 'n3', 'n4'] });
  expect(cluster.chain('n1')).toBe('n1-n2-n3-n4');
  expect(cluster.machine('n5').inspect().role).toBe('removed');
  expect([cluster.read('n5'), cluster.read('n4')]).toEqual(['code 11', 1]);
});
