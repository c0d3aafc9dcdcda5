import { expect, test } from 'vitest';
import { read } from '../testing/bodies.ts';
import { stamp, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

test('a write takes two rounds: one to obtain a stamp, and one to store the version on a majority', async () => {
  const cluster = new TestCluster();

  const given = cluster.ask('n1', stamp);
  expect(given).toEqual({ type: 'stamp_ok', stamp: { counter: 1, id: 'n1.1.2' } });
  expect(cluster.ask('n2', cluster.bodyWith(given, 5))).toEqual({ type: 'write_ok' });

  expect(cluster.held('n1', 'n2', 'n3')).toEqual([5, 5, 5]);
  expect(cluster.ask('n3', stamp)).toEqual({ type: 'stamp_ok', stamp: { counter: 2, id: 'n3.1.2' } });
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/write.txt');
});

test('a write is acknowledged only when W replicas have stored it', () => {
  const cluster = new TestCluster({ nodes: 5 });
  const request = cluster.request('n1', write(5, 1));

  cluster.deliver('n1', 'n2', 'store');
  cluster.deliver('n2', 'n1', 'store-reply');
  expect(cluster.response(request)).toBe(null);
  cluster.deliver('n1', 'n4', 'store');
  cluster.deliver('n4', 'n1', 'store-reply');
  expect(cluster.response(request)).toEqual({ type: 'write_ok' });
});

test('a read writes back a partially stored version, and returns once W replicas have it', async () => {
  const cluster = new TestCluster({ nodes: 5, values: { readRepair: 'off' } });
  cluster.write('n1', 1);
  // n1 has stored 2 for a pending write, and its store messages are lost.
  cluster.isolate('n1');
  cluster.request('n1', write(2, 2));
  cluster.settle();
  cluster.heal();
  cluster.takeTrace();

  const request = cluster.request('n2', read());
  for (const name of ['n1', 'n3']) cluster.deliver('n2', name, 'query');
  for (const name of ['n1', 'n3']) cluster.deliver(name, 'n2', 'query-reply');
  expect(cluster.response(request)).toBe(null);
  cluster.settle('store', 'store-reply');

  expect(cluster.response(request)).toEqual({ type: 'read_ok', value: 2 });
  expect(cluster.held('n1', 'n2', 'n3', 'n4', 'n5')).toEqual([2, 2, 2, 2, 2]);
  await expect([...cluster.takeTrace(), ''].join('\n')).toMatchFileSnapshot('testdata/write-back.txt');
});

test('a read skips the write-back if W replicas already have the version', () => {
  const cluster = new TestCluster();
  cluster.write('n1', 1);
  cluster.takeTrace();

  expect(cluster.read('n2')).toBe(1);
  expect(cluster.takeTrace()).toEqual([
    'n2 receives read #3',
    'n2 > n1: query 1.1 for a',
    'n2 > n3: query 1.1 for a',
    'n1 > n2: answers 1.1 with a=1(1 n1.1.2)',
    'n2 answers #3 read_ok 1',
    'n3 > n2: answers 1.1 with a=1(1 n1.1.2)',
  ]);
});

test('a round is closed when every replica has replied or the round times out', () => {
  const cluster = new TestCluster({ values: { handoff: 'off' } });
  cluster.write('n1', 1);
  cluster.read('n1');
  expect(cluster.machine('n1').inspect()).toEqual({ role: 'replica', keys: 1, hints: 0, rounds: 0 });

  cluster.isolate('n3');
  cluster.write('n1', 2);
  cluster.read('n1');
  expect(cluster.machine('n1').inspect()['rounds']).toBe(3);
  cluster.advance(1_200);
  expect(cluster.machine('n1').inspect()).toEqual({ role: 'replica', keys: 1, hints: 0, rounds: 0 });
});

test('reading an unwritten key reports that it does not exist', () => {
  expect(new TestCluster().read('n3')).toBe('code 20');
});

test('redelivering a version is harmless, through any coordinator and across restarts', () => {
  const cluster = new TestCluster();
  const given = cluster.ask('n1', stamp);
  const body = cluster.bodyWith(given, 5);
  cluster.ask('n1', body);
  const late = cluster.request('n1', body);
  const messages = cluster.intercept('n1', 'n2');
  cluster.settle();
  expect(cluster.response(late)).toEqual({ type: 'write_ok' });
  cluster.write('n3', 6);
  cluster.crash('n2');
  cluster.start('n2');

  cluster.release(messages);
  expect(cluster.ask('n2', body)).toEqual({ type: 'write_ok' });
  expect(cluster.held('n1', 'n2', 'n3')).toEqual([6, 6, 6]);
});

test('concurrent writes get different stamps, and all replicas keep the same version', () => {
  const cluster = new TestCluster();
  const one = cluster.request('n1', stamp);
  const other = cluster.request('n1', stamp);
  cluster.settle();
  const bodies = [cluster.bodyWith(cluster.response(one), 1), cluster.bodyWith(cluster.response(other), 2)];

  expect(cluster.response(one)).not.toEqual(cluster.response(other));
  cluster.request('n2', bodies[0] ?? read());
  cluster.request('n3', bodies[1] ?? read());
  cluster.settle();
  expect(new Set(cluster.held('n1', 'n2', 'n3')).size).toBe(1);
});

test('a restarted node never reissues a stamp', () => {
  const cluster = new TestCluster();
  const before = cluster.ask('n1', stamp);
  cluster.crash('n1');
  cluster.start('n1');

  expect([before, cluster.ask('n1', stamp)]).toEqual([
    { type: 'stamp_ok', stamp: { counter: 1, id: 'n1.1.2' } },
    { type: 'stamp_ok', stamp: { counter: 1, id: 'n1.2.2' } },
  ]);
});

test('a reply to a round of an earlier incarnation is ignored', () => {
  const cluster = new TestCluster();
  cluster.request('n1', read());
  cluster.deliver('n1', 'n2', 'query');
  const late = cluster.intercept('n2', 'n1');
  cluster.crash('n1');
  cluster.start('n1');
  cluster.write('n3', 1);
  cluster.isolate('n1');
  const request = cluster.request('n1', read());

  cluster.heal();
  cluster.release(late);
  expect(cluster.response(request)).toBe(null);
});

test('a duplicate reply counts once', () => {
  const cluster = new TestCluster({ nodes: 5 });
  const request = cluster.request('n1', read());
  cluster.deliver('n1', 'n2', 'query');
  const messages = cluster.intercept('n2', 'n1');

  cluster.release([...messages, ...messages]);
  expect(cluster.response(request)).toBe(null);
});

test('rounds are retransmitted until they time out; a write is then indeterminate, and other requests fail', () => {
  const cluster = new TestCluster();
  cluster.isolate('n1');
  const requests = [write(5, 1), stamp, read()].map((body) => cluster.request('n1', body));
  cluster.settle();
  cluster.takeTrace();

  cluster.fire('n1', 'resend');
  cluster.settle();
  expect(cluster.takeTrace()).toEqual([
    'n1 > n2: store 1.1 of a=5(1 A) (lost)',
    'n1 > n3: store 1.1 of a=5(1 A) (lost)',
    'n1 > n2: query 1.2 for a (lost)',
    'n1 > n3: query 1.2 for a (lost)',
    'n1 > n2: query 1.3 for a (lost)',
    'n1 > n3: query 1.3 for a (lost)',
  ]);
  cluster.advance(1_000);
  expect(requests.map((request) => cluster.response(request)?.['code'])).toEqual([0, 11, 11]);
  expect(cluster.machine('n1').inspect()).toEqual({ role: 'replica', keys: 1, hints: 2, rounds: 0 });
});

test('a crash before a write is durable leaves no trace of it', () => {
  const cluster = new TestCluster({ values: { write: 1 } });
  const request = cluster.request('n1', write(5, 1));
  expect(cluster.response(request)).toEqual({ type: 'write_ok' });

  cluster.crashBeforeSync('n1');
  cluster.start('n1');
  expect([cluster.inFlight, cluster.held('n1', 'n2', 'n3')]).toEqual([[], [null, null, null]]);
});

test('with wall-clock versions, a node issues a stamp without a query round', () => {
  const cluster = new TestCluster({ values: { versions: 'wall-clock' } });
  cluster.bump('n1', 5_000);

  expect(cluster.ask('n1', stamp)).toEqual({ type: 'stamp_ok', stamp: { counter: 5e9, id: 'n1.1.1' } });
  cluster.write('n1', 1);
  cluster.write('n2', 2);
  expect(cluster.held('n1', 'n2', 'n3')).toEqual([1, 1, 1]);
});

test('a key remains writable after a client has used the maximum counter', () => {
  const cluster = new TestCluster();
  expect(cluster.ask('n1', write(1, Number.MAX_SAFE_INTEGER))).toEqual({ type: 'write_ok' });

  for (const [value, name] of [
    [2, 'n1'],
    [3, 'n2'],
    [4, 'n2'],
  ] as const) {
    expect(cluster.write(name, value)).toEqual({ type: 'write_ok' });
    expect(cluster.held('n1', 'n2', 'n3')).toEqual([value, value, value]);
  }
});

test('malformed and unsupported requests are rejected without effect', () => {
  const cluster = new TestCluster();
  const refused = [
    { type: 'cas', key: 'a', from: 1, to: 2 },
    { type: 'read' },
    { type: 'write', key: 'a', stamp: { counter: 1, id: 'A' } },
    { type: 'write', key: 'a', value: 1 },
    { type: 'write', key: 'a', value: 1, stamp: { counter: 0.5, id: 'A' } },
    { type: 'write', key: 'a', value: 1, stamp: { counter: 1 } },
  ].map((body) => cluster.ask('n1', body));

  expect(refused.map((answer) => [answer?.['code'], answer?.['text']])).toEqual([
    [10, 'quorum does not support cas. Supported: read, stamp, write, delete'],
    [12, 'read needs a string key'],
    [12, 'write needs a value'],
    [12, 'write needs the stamp returned by a stamp request'],
    [12, 'write needs the stamp returned by a stamp request'],
    [12, 'write needs the stamp returned by a stamp request'],
  ]);
  expect(cluster.inFlight).toEqual([]);
});

test('a single node is a quorum', () => {
  const cluster = new TestCluster({ nodes: 1 });

  expect([cluster.read('n1'), cluster.write('n1', 5)?.type, cluster.read('n1')]).toEqual(['code 20', 'write_ok', 5]);
});
