import { expect, test } from 'vitest';
import { add, openSession, read, transfer, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import type { ClusterOptions } from '../testing/cluster.ts';

const preVote = { type: 'pre-vote', term: 2, lastIndex: 9, lastTerm: 1 } as const;

/** n1 leads, the key holds 1, and a heartbeat has just been confirmed. The lease is 452 ms. */
function scene(options: ClusterOptions = {}): TestCluster {
  const cluster = new TestCluster({ traceActions: true, ...options, values: { reads: 'lease', ...options.values } });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  cluster.takeTrace();
  return cluster;
}

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;

test('a leader with a lease asks nobody, and one whose lease is over asks a majority', async () => {
  const cluster = scene();

  cluster.request('n1', read);
  cluster.wait(452);
  cluster.request('n1', read);
  cluster.wait(1);
  cluster.request('n1', read);
  cluster.settle();

  await expect(trace(cluster)).toMatchFileSnapshot('testdata/lease.txt');
});

test('a lease counts from when the round was sent, not from when it was answered', () => {
  const cluster = scene();
  cluster.fire('n1', 'heartbeat');
  cluster.wait(400);
  cluster.settle();

  cluster.wait(50);
  expect(cluster.response(cluster.request('n1', read))).toEqual({ type: 'read_ok', value: 1 });
  cluster.wait(5);
  expect(cluster.response(cluster.request('n1', read))).toBeNull();
});

test('a new leader reads nothing by its lease before its no-op is committed', () => {
  const cluster = scene();
  cluster.crash('n1');
  cluster.loseLeader('n2');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  // Its no-op is lost, but n3 confirms the round after it.
  cluster.inFlight.length = 0;
  cluster.fire('n2', 'heartbeat');
  cluster.deliver('n2', 'n3');
  cluster.deliver('n3', 'n2');

  const id = cluster.request('n2', read);
  expect(cluster.response(id)).toBeNull();
  cluster.settle();
  expect(cluster.response(id)).toEqual({ type: 'read_ok', value: 1 });
});

test('followers are loyal for an election timeout, also when they have reached a later term meanwhile', async () => {
  const cluster = scene();
  cluster.inject('n3', 'n2', { type: 'outdated', term: 2 });
  expect(cluster.machine('n2').inspect()).toMatchObject({ term: 2, leader: null });

  cluster.wait(499);
  cluster.inject('n3', 'n2', { ...preVote, term: 3 });
  cluster.inject('n3', 'n2', { type: 'vote', term: 3, lastIndex: 9, lastTerm: 1 });
  cluster.wait(1);
  cluster.inject('n3', 'n2', { ...preVote, term: 3 });
  cluster.inject('n3', 'n2', { type: 'vote', term: 3, lastIndex: 9, lastTerm: 1 });
  cluster.settle();

  await expect(trace(cluster)).toMatchFileSnapshot('testdata/lease-loyalty.txt');
});

test('a follower that has restarted does not know what it has promised, and votes for nobody for as long', async () => {
  const cluster = scene();
  cluster.wait(100);
  cluster.crash('n2');
  cluster.start('n2');

  cluster.wait(499);
  cluster.inject('n3', 'n2', preVote);
  cluster.inject('n3', 'n2', { type: 'vote', term: 2, lastIndex: 9, lastTerm: 1 });
  cluster.wait(1);
  cluster.inject('n3', 'n2', preVote);
  cluster.inject('n3', 'n2', { type: 'vote', term: 2, lastIndex: 9, lastTerm: 1 });
  cluster.settle();

  await expect(trace(cluster)).toMatchFileSnapshot('testdata/lease-restarted-follower.txt');
});

test('a transfer ends the lease for the rest of the term, because its message may be late', async () => {
  const cluster = scene();
  const id = cluster.request('n1', transfer('n2'));
  const late = cluster.intercept('n1', 'n2');
  cluster.advance(700);
  expect(cluster.response(id)).toMatchObject({ code: 13 });
  cluster.takeTrace();

  // Given that n1 leads on, and asks a majority for each read.
  expect(cluster.ask('n1', read)).toEqual({ type: 'read_ok', value: 1 });
  // When the late message makes n2 the leader, although everybody has just heard from n1.
  cluster.release(late);
  cluster.isolate('n1');
  cluster.settle();
  expect(cluster.ask('n2', write(2, 2, 2))).toEqual({ type: 'write_ok' });

  // Then n1, whose lease would still hold, answers nothing.
  expect(cluster.ask('n1', read)).toBeNull();
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/lease-transfer.txt');
});

test('a server that is only listening gives no lease', () => {
  const cluster = scene({ nodes: 4, members: 3 });
  cluster.isolate('n2', 'n3');
  cluster.wait(400);
  cluster.request('n1', add('n4'));
  cluster.settle();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  cluster.wait(60);
  expect(cluster.response(cluster.request('n1', read))).toBeNull();
});

test('no other leader can be elected while a lease holds, if clocks drift no more than they may', () => {
  /** Whether n2 would vote for another, and whether n1 relies on its lease, `time` milliseconds after a heartbeat. */
  const after = (time: number, drift: number): [votes: boolean, leads: boolean] => {
    const cluster = scene({ values: { maxDrift: 0.1 } });
    cluster.drift('n1', -drift);
    cluster.drift('n2', drift);
    cluster.fire('n1', 'heartbeat');
    cluster.settle();
    cluster.wait(time);
    cluster.inject('n3', 'n2', preVote);
    const answer = cluster.response(cluster.request('n1', read));
    return [JSON.parse(cluster.inFlight.find(({ to }) => to === 'n3')?.text ?? '{}').granted === true, answer !== null];
  };

  expect(after(454, 0.1)).toEqual([false, true]);
  expect(after(455, 0.1)).toEqual([true, false]);
  expect(after(455, 0)).toEqual([false, false]);
  // More than the claim assumes.
  expect(after(455, 0.2)).toEqual([true, true]);
});
