import { expect, test } from 'vitest';
import { TestCluster } from './testing/cluster.ts';

const write = (sequence: number, value: number) => ({ type: 'write', key: 'a', value, session: 2, sequence });
const read = { type: 'read', key: 'a' };

/** Returns a cluster in which n1 leads and a = 1. */
function setUp(options: { nodes?: number; bug?: string } = {}): TestCluster {
  const cluster = new TestCluster(options);
  cluster.elect('n1');
  cluster.ask('n1', { type: 'open_session' });
  cluster.ask('n1', write(1, 1));
  cluster.takeTrace();
  return cluster;
}

test('a read waits for a round that started after it, ignoring replies to earlier rounds', () => {
  const cluster = setUp();
  cluster.fire('n1', 'heartbeat');
  cluster.takeTrace();

  cluster.request('n1', read);
  cluster.settle();

  expect(cluster.takeTrace()).toMatchInlineSnapshot(`
    [
      "n1 receives read #3",
      "n1 > n2: append nothing after 3 of term 1, term 1, commit 3, round 1",
      "n1 > n3: append nothing after 3 of term 1, term 1, commit 3, round 1",
      "n2 > n1: yes to append up to 3, round 1",
      "n3 > n1: yes to append up to 3, round 1",
      "n1 > n2: append nothing after 3 of term 1, term 1, commit 3, round 2",
      "n1 > n3: append nothing after 3 of term 1, term 1, commit 3, round 2",
      "n2 > n1: yes to append up to 3, round 2",
      "n1 answers #3 read_ok 1",
      "n3 > n1: yes to append up to 3, round 2",
    ]
  `);
});

test('reads that arrive while a round is in flight share the next round', () => {
  const cluster = setUp();

  const reads = Array.from({ length: 5 }, () => cluster.request('n1', read));
  cluster.settle();

  expect(reads.map((id) => cluster.response(id))).toEqual(reads.map(() => ({ type: 'read_ok', value: 1 })));
  expect(cluster.takeTrace().filter((line) => line.startsWith('n1 > n2'))).toEqual([
    'n1 > n2: append nothing after 3 of term 1, term 1, commit 3, round 1',
    'n1 > n2: append nothing after 3 of term 1, term 1, commit 3, round 2',
  ]);
});

test('a new leader serves no reads before its no-op is committed', () => {
  // Given a write that n1 acknowledged, but that n2 does not know to be committed.
  const cluster = setUp();
  cluster.crash('n1');
  cluster.expireElectionTimer('n2');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'leader', commit: 2 });

  // When n2 receives a read and n3 confirms its leadership, but the no-op was lost.
  cluster.inFlight.length = 0;
  const id = cluster.request('n2', read);
  cluster.deliver('n2', 'n3');
  cluster.deliver('n3', 'n2');
  expect(cluster.node('n2').role).toMatchObject({ kind: 'leader', leadership: { confirmed: 1, round: 1 } });
  expect(cluster.response(id)).toBeNull();

  // Then the read waits for the no-op and sees the write.
  cluster.settle();
  expect(cluster.response(id)).toEqual({ type: 'read_ok', value: 1 });
});

test('a deposed leader serves a stale read only with the bug stale-read', () => {
  const readResult = (bug?: string) => {
    // Given that n1 is partitioned while n2 is elected and writes 2.
    const cluster = setUp(bug === undefined ? {} : { bug });
    cluster.isolate('n1');
    cluster.elect('n2');
    cluster.ask('n2', write(2, 2));

    const id = cluster.request('n1', read);
    cluster.advance(3_000);

    return [cluster.response(id), cluster.machine('n1').inspect().role];
  };

  expect(readResult()).toMatchInlineSnapshot(`
    [
      {
        "code": 11,
        "text": "No known leader",
        "type": "error",
      },
      "pre-candidate",
    ]
  `);
  expect(readResult('stale-read')).toEqual([{ type: 'read_ok', value: 1 }, 'leader']);
});

test('a reply to an append from an earlier term does not confirm a current round', () => {
  // Given that n1 is re-elected while three heartbeats from term 1 are still in flight to n2.
  const cluster = setUp();
  for (let count = 0; count < 3; count++) cluster.fire('n1', 'heartbeat');
  const late = cluster.intercept('n1', 'n2');
  cluster.settle();
  cluster.crash('n1');
  cluster.start('n1');
  cluster.elect('n1');
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', term: 2 });

  // When n1 receives a read in term 2, its round is lost, and an old heartbeat arrives.
  const id = cluster.request('n1', read);
  cluster.inFlight.length = 0;
  cluster.takeTrace();
  cluster.release(late.slice(0, 1));
  cluster.settle();

  expect(cluster.takeTrace()).toMatchInlineSnapshot(`
    [
      "n1 > n2: append nothing after 3 of term 1, term 1, commit 3, round 1",
      "n2 > n1: outdated, my term is 2",
    ]
  `);
  expect(cluster.response(id)).toBeNull();
});

test('a follower redirects to the leader, or reports that it knows of none', () => {
  const cluster = new TestCluster();
  expect(cluster.ask('n2', read)).toMatchInlineSnapshot(`
    {
      "code": 11,
      "text": "No known leader",
      "type": "error",
    }
  `);
  cluster.elect('n1');
  expect(cluster.ask('n2', read)).toEqual({ type: 'error', code: 11, text: 'n1 is the leader', leader: 'n1' });
  cluster.expireElectionTimer('n2');
  expect(cluster.ask('n2', write(1, 1))).toMatchInlineSnapshot(`
    {
      "code": 11,
      "text": "No known leader",
      "type": "error",
    }
  `);
});
