import { expect, test } from 'vitest';
import { nodeId } from '../../src/core/ids.ts';
import { TestCluster } from './testing/cluster.ts';

const write = (session: number, sequence: number, value: number, key = 'a') => ({
  type: 'write',
  key,
  value,
  session,
  sequence,
});

test('a conflicting log is repaired one term at a time, not one entry at a time', () => {
  // Given that n3 led term 1 and appended entries while it was isolated.
  const cluster = new TestCluster();
  cluster.elect('n3');
  cluster.isolate('n3');
  for (let count = 1; count <= 6; count++) cluster.request('n3', write(99, count, count));
  cluster.settle();
  cluster.elect('n1');
  for (let count = 1; count <= 4; count++) cluster.ask('n1', { type: 'open_session' });
  expect([cluster.terms('n1'), cluster.terms('n3')]).toEqual([
    [1, 2, 2, 2, 2, 2],
    [1, 1, 1, 1, 1, 1, 1],
  ]);

  // When it reconnects to the leader of term 2.
  cluster.heal();
  cluster.takeTrace();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  // Then one probe is rejected, the next finds the last matching index, and one append carries the rest.
  expect(cluster.takeTrace().filter((line) => line.startsWith('n1 > n3') || line.startsWith('n3'))).toEqual([
    'n1 > n3: append nothing after 5 of term 2, term 2, commit 6, round 1',
    'n3 saves term 2, vote -',
    ...[1, 2, 3, 4, 5, 6].map((id) => `n3 answers #${id} error 13`),
    'n3 > n1: no to append after 5, conflict from 1 of term 1, round 1',
    'n1 > n3: append nothing after 1 of term 1, term 2, commit 6, round 1',
    'n3 > n1: yes to append up to 1, round 1',
    'n1 > n3: append 2:no-op 2:open-session 2:open-session 2:open-session 2:open-session after 1 of term 1, term 2, commit 6, round 1',
    'n3 saves 2:no-op 2:open-session 2:open-session 2:open-session 2:open-session from 2',
    'n3 > n1: yes to append up to 6, round 1',
  ]);
  expect(cluster.terms('n3')).toEqual([1, 2, 2, 2, 2, 2]);
});

test('an entry from an earlier term is committed only through an entry of the current term (figure 8)', () => {
  // Given that n1 replicated entry 2 only to n2 in term 1, and n5 won term 2 but replicated nothing.
  const cluster = new TestCluster({ nodes: 5, values: { maxEntriesPerAppend: 1 } });
  cluster.elect('n1');
  cluster.isolate('n1', 'n2');
  cluster.request('n1', { type: 'open_session' });
  cluster.settle();
  cluster.crash('n1');
  cluster.crash('n2');
  cluster.heal();
  cluster.expireElectionTimer('n5');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.crash('n5');
  cluster.inFlight.length = 0;
  expect(['n3', 'n4'].map((name) => cluster.node(name).votedFor)).toEqual(['n5', 'n5']);

  // When n1 is re-elected in term 3, and entry 2 reaches a majority but the new no-op does not.
  cluster.start('n1');
  cluster.start('n2');
  cluster.expireElectionTimer('n1'); // The first attempt only updates its term.
  cluster.settle();
  cluster.expireElectionTimer('n1');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.inFlight.length = 0;
  cluster.fire('n1', 'heartbeat');
  for (const follower of ['n2', 'n3'])
    for (let exchange = 0; exchange < 2; exchange++) {
      cluster.deliver('n1', follower);
      cluster.deliver(follower, 'n1');
    }
  cluster.deliver('n1', 'n3');
  cluster.deliver('n3', 'n1');

  // Then three of five hold entry 2, and it is not committed.
  expect(['n1', 'n2', 'n3'].map((name) => cluster.terms(name))).toEqual([
    [1, 1, 3],
    [1, 1],
    [1, 1],
  ]);
  expect(cluster.node('n1').commitIndex).toBe(0);
  // Replicating the no-op commits all three entries.
  cluster.settle();
  expect(cluster.node('n1').commitIndex).toBe(3);
});

test('up to four appends are sent immediately, and later entries are batched', () => {
  const cluster = new TestCluster({ nodes: 2 });
  cluster.elect('n1');
  cluster.takeTrace();

  for (let count = 1; count <= 9; count++) cluster.request('n1', { type: 'open_session' });
  expect(cluster.inFlight).toHaveLength(4);
  cluster.deliver('n1', 'n2');
  cluster.deliver('n2', 'n1');

  const sent = cluster.inFlight.map(({ text }) => (JSON.parse(text) as { entries: unknown[] }).entries.length);
  expect(sent).toEqual([1, 1, 1, 5]);
  cluster.settle();
  expect(cluster.node('n1').commitIndex).toBe(10);
});

test('an append carries no more entries than maxEntriesPerAppend', () => {
  const cluster = new TestCluster({ nodes: 2, values: { maxEntriesPerAppend: 2 } });
  cluster.elect('n1');
  for (let count = 1; count <= 9; count++) cluster.request('n1', { type: 'open_session' });

  const sizes: number[] = [];
  while (cluster.inFlight.length > 0) {
    const entries = (JSON.parse(cluster.inFlight[0]?.text ?? '') as { entries?: unknown[] }).entries?.length;
    if (entries !== undefined) sizes.push(entries);
    const envelope = cluster.inFlight[0];
    cluster.deliver(envelope?.from ?? '', envelope?.to ?? '');
  }

  expect(sizes).toEqual([1, 1, 1, 1, 2, 2, 1]);
  expect(cluster.node('n1').commitIndex).toBe(10);
});

test('the next heartbeat detects a lost append, which is then retransmitted', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.request('n1', { type: 'open_session' });
  cluster.inFlight.length = 0;
  cluster.takeTrace();

  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  expect(cluster.takeTrace().filter((line) => line.includes('n2'))).toMatchInlineSnapshot(`
    [
      "n1 > n2: append nothing after 2 of term 1, term 1, commit 1, round 1",
      "n2 > n1: no to append after 2, conflict from 2 of term -, round 1",
      "n1 > n2: append nothing after 1 of term 1, term 1, commit 1, round 1",
      "n2 > n1: yes to append up to 1, round 1",
      "n1 > n2: append 1:open-session after 1 of term 1, term 1, commit 1, round 1",
      "n2 saves 1:open-session from 2",
      "n2 > n1: yes to append up to 2, round 1",
    ]
  `);
});

test('a delayed or duplicated append does not truncate the log', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.request('n1', { type: 'open_session' });
  const [late] = cluster.intercept('n1', 'n2');
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  cluster.ask('n1', { type: 'open_session' });
  const before = cluster.terms('n2');

  if (late !== undefined) cluster.release([late, late]);
  cluster.settle();

  expect(before).toEqual([1, 1, 1]);
  expect(cluster.terms('n2')).toEqual(before);
  expect(cluster.node('n2').leader).toBe(nodeId('n1'));
});

test('a restart recovers the term, vote and log, and applies nothing until the commit index is known', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.ask('n1', { type: 'open_session' });
  cluster.ask('n1', write(2, 1, 7));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  expect(cluster.machine('n2').peek('a')).toBe(7);

  cluster.crash('n2');
  cluster.start('n2');

  expect(cluster.machine('n2').inspect()).toEqual({
    role: 'follower',
    term: 1,
    leader: null,
    commit: 0,
    applied: 0,
    length: 3,
    snapshot: 0,
    members: ['n1', 'n2', 'n3'],
  });
  expect(cluster.machine('n2').peek('a')).toBeNull();
  expect(cluster.node('n2').votedFor).toBe('n1');
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  expect(cluster.machine('n2').peek('a')).toBe(7);
});

test('the probe moves back after every rejection, even an inconsistent one', () => {
  const cluster = new TestCluster({ nodes: 2 });
  cluster.elect('n1');
  cluster.ask('n1', { type: 'open_session' });
  cluster.takeTrace();

  const nonsense = { type: 'append-reply', term: 1, round: 0, accepted: false, conflictTerm: null } as const;
  for (const previousIndex of [2, 1, 0]) cluster.inject('n2', 'n1', { ...nonsense, previousIndex, conflictIndex: 9 });

  expect(cluster.inFlight.map(({ text }) => (JSON.parse(text) as { previousIndex: number }).previousIndex)).toEqual([
    1, 0, 0,
  ]);
});

test('a delayed or duplicated rejection causes no retransmission', () => {
  const cluster = new TestCluster({ nodes: 2 });
  cluster.elect('n1');
  cluster.request('n1', { type: 'open_session' });
  cluster.intercept('n1', 'n2');
  cluster.request('n1', { type: 'open_session' });
  cluster.deliver('n1', 'n2');
  const [rejection] = cluster.intercept('n2', 'n1');
  if (rejection === undefined) throw new Error('expected n2 to reject the append after the lost entry 2');

  cluster.release([rejection, rejection]);
  expect(cluster.inFlight).toHaveLength(1);
  cluster.settle();
  expect(cluster.node('n1').commitIndex).toBe(3);

  cluster.release([rejection]);
  expect(cluster.inFlight).toEqual([]);
});
