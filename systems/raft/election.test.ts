import { expect, test } from 'vitest';
import { TestCluster } from './testing/cluster.ts';

test('a node runs a pre-vote, wins the election and appends a no-op', () => {
  const cluster = new TestCluster();

  cluster.expireElectionTimer('n1');
  cluster.settle();

  expect(cluster.takeTrace()).toMatchInlineSnapshot(`
    [
      "n1 > n2: pre-vote for term 1, log ends with the beginning",
      "n1 > n3: pre-vote for term 1, log ends with the beginning",
      "n2 > n1: yes to pre-vote for term 1, mine is 0",
      "n1 saves term 1, vote n1",
      "n3 > n1: yes to pre-vote for term 1, mine is 0",
      "n1 > n2: vote for term 1, log ends with the beginning",
      "n2 saves term 1, vote -",
      "n2 saves term 1, vote n1",
      "n1 > n3: vote for term 1, log ends with the beginning",
      "n3 saves term 1, vote -",
      "n3 saves term 1, vote n1",
      "n2 > n1: yes to vote, my term is 1",
      "n1 saves 1:no-op from 1",
      "n3 > n1: yes to vote, my term is 1",
      "n1 > n2: append 1:no-op after the beginning, term 1, commit 0, round 0",
      "n2 saves 1:no-op from 1",
      "n1 > n3: append 1:no-op after the beginning, term 1, commit 0, round 0",
      "n3 saves 1:no-op from 1",
      "n2 > n1: yes to append up to 1, round 0",
      "n3 > n1: yes to append up to 1, round 0",
    ]
  `);
  expect(cluster.machine('n1').inspect()).toEqual({
    role: 'leader',
    term: 1,
    leader: 'n1',
    commit: 1,
    applied: 1,
    length: 1,
    snapshot: 0,
    members: ['n1', 'n2', 'n3'],
  });
  expect(cluster.machine('n2').inspect()).toEqual({
    role: 'follower',
    term: 1,
    leader: 'n1',
    commit: 0,
    applied: 0,
    length: 1,
    snapshot: 0,
    members: ['n1', 'n2', 'n3'],
  });
});

test('a partitioned node never increments its term, and does not disrupt the leader when it rejoins', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.isolate('n3');

  cluster.advance(5_000);
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'pre-candidate', term: 1 });
  cluster.heal();
  cluster.takeTrace();
  cluster.inject('n3', 'n1', { type: 'pre-vote', term: 2, lastIndex: 1, lastTerm: 1 });
  cluster.inject('n3', 'n2', { type: 'pre-vote', term: 2, lastIndex: 1, lastTerm: 1 });
  cluster.settle();

  expect(cluster.takeTrace()).toEqual([
    'n3 > n1: pre-vote for term 2, log ends with 1 of term 1',
    'n3 > n2: pre-vote for term 2, log ends with 1 of term 1',
    'n1 > n3: no to pre-vote for term 2, mine is 1',
    'n2 > n3: no to pre-vote for term 2, mine is 1',
  ]);
  cluster.advance(5_000);
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', term: 1 });
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'follower', term: 1, leader: 'n1' });
});

test('a node with an active leader ignores a vote request and its term', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.advance(1_000);
  cluster.takeTrace();

  cluster.inject('n3', 'n1', { type: 'vote', term: 2, lastIndex: 1, lastTerm: 1 });
  cluster.inject('n3', 'n2', { type: 'vote', term: 2, lastIndex: 1, lastTerm: 1 });
  cluster.settle();

  expect(cluster.takeTrace()).toEqual([
    'n3 > n1: vote for term 2, log ends with 1 of term 1',
    'n3 > n2: vote for term 2, log ends with 1 of term 1',
  ]);
  expect(cluster.machine('n2').inspect()).toMatchObject({ term: 1, leader: 'n1' });
});

test('an isolated leader is replaced, and follows the new leader after the partition heals', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.isolate('n1');

  cluster.advance(2_000);
  const elected = ['n2', 'n3'].filter((name) => cluster.machine(name).inspect().role === 'leader');
  expect(elected).toHaveLength(1);
  cluster.heal();
  cluster.advance(2_000);

  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'follower', leader: elected[0] });
  expect(cluster.node('n1').term).toBe(cluster.node(elected[0] ?? '').term);
});

test('a leader tolerates losing a minority, but steps down an election timeout after losing the majority', () => {
  const cluster = new TestCluster({ nodes: 5 });
  cluster.elect('n1');

  cluster.isolate('n4', 'n5');
  for (let count = 0; count < 10; count++) {
    cluster.fire('n1', 'heartbeat');
    cluster.settle();
  }
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader' });

  cluster.isolate('n3');
  for (let count = 0; count < 5; count++) {
    expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader' });
    cluster.fire('n1', 'heartbeat');
    cluster.settle();
  }
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'follower', term: 1, leader: null });
});

test('a candidate whose log is not up to date gets no votes', () => {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.isolate('n3');
  cluster.ask('n1', { type: 'open_session' });
  cluster.crash('n1');
  cluster.heal();

  cluster.expireElectionTimer('n3');
  cluster.settle();
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'pre-candidate', term: 1 });

  cluster.elect('n2');
  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'leader', term: 2 });
  expect(cluster.terms('n3')).toEqual([1, 1, 2]);
});

test('a vote survives a restart, so a node never votes twice in a term', () => {
  const cluster = new TestCluster();
  cluster.expireElectionTimer('n1');
  cluster.expireElectionTimer('n3');
  // n2 grants both pre-votes.
  cluster.deliver('n1', 'n2');
  cluster.deliver('n3', 'n2');
  cluster.deliver('n2', 'n1');
  cluster.deliver('n2', 'n3');
  cluster.deliver('n1', 'n2', 'vote');

  cluster.crash('n2');
  cluster.start('n2');
  cluster.takeTrace();
  cluster.deliver('n3', 'n2', 'vote');
  cluster.deliver('n2', 'n3', 'vote-reply');

  expect(cluster.takeTrace()).toMatchInlineSnapshot(`
    [
      "n3 > n2: vote for term 1, log ends with the beginning",
      "n2 > n3: no to vote, my term is 1",
    ]
  `);
  expect(cluster.node('n2').votedFor).toBe('n1');
});

test('a single node elects itself and commits immediately', () => {
  const cluster = new TestCluster({ nodes: 1 });
  cluster.expireElectionTimer('n1');

  expect(cluster.ask('n1', { type: 'open_session' })).toEqual({ type: 'open_session_ok', session: 2 });
  expect(cluster.ask('n1', { type: 'write', key: 'a', value: 1, session: 2, sequence: 1 })).toEqual({
    type: 'write_ok',
  });
  expect(cluster.ask('n1', { type: 'read', key: 'a' })).toEqual({ type: 'read_ok', value: 1 });
  cluster.fire('n1', 'heartbeat');
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', commit: 3 });
});

test('granting a vote resets the election timeout', () => {
  const cluster = new TestCluster();
  cluster.expireElectionTimer('n1');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.inFlight.length = 0;

  cluster.fire('n2', 'election');

  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'follower', term: 1 });
  expect(cluster.inFlight).toEqual([]);
});
