import { expect, test } from 'vitest';
import { cas, openSession, read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;

test('a write goes down the chain, and its acknowledgement up', async () => {
  const cluster = new TestCluster({ traceActions: true });
  const session = cluster.withOne();

  const request = cluster.request('n1', write(session, 2, 2));
  expect(cluster.said(request)).toBeNull();
  cluster.settle();

  expect(cluster.said(request)).toBe('write_ok');
  expect(['n1', 'n2', 'n3'].map((name) => cluster.machine(name).peek('a'))).toEqual([2, 2, 2]);
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/write.txt');
});

test('a clean key is read where the client asks, a dirty one only after the tail was', async () => {
  const cluster = new TestCluster({ traceActions: true });
  const session = cluster.withOne();

  const clean = cluster.request('n2', read());
  expect(cluster.said(clean)).toBe(1);
  cluster.request('n1', write(session, 2, 2));
  cluster.deliver('n1', 'n2', 'update');
  const before = cluster.request('n2', read());
  expect(cluster.said(before)).toBeNull();
  cluster.deliver('n2', 'n3', 'version-query');
  cluster.deliver('n3', 'n2', 'version-reply');
  // The tail did not have it yet, so the old version is the committed one.
  expect(cluster.said(before)).toBe(1);

  const after = cluster.request('n2', read());
  cluster.deliver('n2', 'n3', 'update');
  cluster.deliver('n2', 'n3', 'version-query');
  cluster.deliver('n3', 'n2', 'version-reply');
  expect(cluster.said(after)).toBe(2);
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/dirty-read.txt');
});

test('a read that waits for a silent tail is refused after a while, and one at the tail needs nobody', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  cluster.isolate('n3');
  cluster.request('n1', write(session, 2, 2));
  cluster.settle();
  const request = cluster.request('n1', read());

  expect(cluster.read('n3')).toBe(1);
  cluster.advance(1_300);

  expect(cluster.said(request)).toBe('code 11');
});

test('writes are for the head, and whoever else is asked names it', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();

  expect(cluster.ask('n3', write(session, 2, 2))).toMatchObject({ code: 11, leader: 'n1' });
  expect(cluster.ask('n2', openSession)).toMatchObject({ code: 11, leader: 'n1' });
});

test('with reads=tail only the tail answers, with reads=eventual everybody at once', () => {
  const plain = new TestCluster({ values: { reads: 'tail' } });
  plain.withOne();
  expect(plain.ask('n2', read())).toMatchObject({ code: 11, leader: 'n3' });
  expect(plain.read('n3')).toBe(1);

  const eventual = new TestCluster({ values: { reads: 'eventual' } });
  const session = eventual.withOne();
  eventual.request('n1', write(session, 2, 2));
  eventual.deliver('n1', 'n2', 'update');
  expect([eventual.read('n2'), eventual.machine('n2').peek('a')]).toEqual([2, 2]);
  eventual.isolate('n1');
  eventual.advance(5_000);
  expect(eventual.said(eventual.request('n1', read()))).toBe(2);
});

test('a cas compares the newest version, and its refusal waits until that one is committed', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  const other = cluster.session();

  const writing = cluster.request('n1', write(session, 2, 2));
  const refused = cluster.request('n1', cas(other, 1, 1, 9));
  expect([cluster.said(writing), cluster.said(refused)]).toEqual([null, null]);
  cluster.settle();

  expect([cluster.said(writing), cluster.said(refused)]).toEqual(['write_ok', 'no, 2']);
  expect(cluster.says('n1', cas(other, 2, 2, 3))).toBe('cas_ok');
  expect(cluster.says('n1', { ...cas(other, 3, 1, 2), key: 'nowhere' })).toBe('code 20');
});

test('a retry is answered as its first attempt was, also by a new head, and takes no effect', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  cluster.ask('n1', cas(session, 2, 1, 2));
  cluster.ask('n1', cas(session, 3, 1, 5));

  expect(cluster.says('n1', cas(session, 3, 1, 5))).toBe('no, 2');
  expect(cluster.says('n1', cas(session, 2, 1, 2))).toBe('code 13');
  cluster.crash('n1');
  cluster.until('n2', 'n2-n3');

  // n2 never saw the request, but the place of it in the order.
  expect(cluster.says('n2', cas(session, 3, 2, 5))).toBe('no, 2');
  expect(cluster.says('n2', cas(session, 4, 2, 3))).toBe('cas_ok');
  expect(cluster.says('n2', write(99, 1, 1))).toBe('code 14');
});

test('a retry of what is still on its way waits for the same place', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();

  const first = cluster.request('n1', write(session, 2, 2));
  const second = cluster.request('n1', write(session, 2, 2));
  const { last } = cluster.node('n1').store;
  cluster.settle();

  expect([cluster.said(first), cluster.said(second)]).toEqual(['write_ok', 'write_ok']);
  expect(cluster.node('n1').store.last).toBe(last);
});

test('what is lost, doubled or overtaken on the way arrives once and in order', () => {
  const cluster = new TestCluster();
  const session = cluster.withOne();
  const writes = [2, 3, 4].map((value) => cluster.request('n1', write(session, value, value)));
  const [first, , third] = cluster.intercept('n1', 'n2');
  if (first === undefined || third === undefined) throw new Error('three updates were sent');

  cluster.release([third, third, first, first]);
  cluster.settle();
  cluster.advance(600);

  expect(writes.map((request) => cluster.said(request))).toEqual(['write_ok', 'write_ok', 'write_ok']);
  expect(['n1', 'n2', 'n3'].map((name) => cluster.machine(name).peek('a'))).toEqual([4, 4, 4]);
});

test('what cannot be understood is refused for good, and clients cannot change the configuration directly', () => {
  const cluster = new TestCluster();
  cluster.begin();

  expect(cluster.says('n1', { type: 'delete', key: 'a' })).toBe('code 10');
  expect(cluster.says('n1', { type: 'write', key: 'a', value: 1 })).toBe('code 12');
  expect(cluster.says('n1', { type: 'cas', key: 'a', from: 1, session: 1, sequence: 1 })).toBe('code 12');
  expect(cluster.says('n1', { type: 'read' })).toBe('code 12');
  expect(cluster.says('n1', { type: 'remove_node', node: 'n9' })).toBe('code 12');
});
