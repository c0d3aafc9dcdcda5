import { expect, test } from 'vitest';
import { add, openSession, read, remove, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import type { ClusterOptions } from '../testing/cluster.ts';

/** n1 leads, and the key holds 1; everybody knows it. */
function scene(options: ClusterOptions = {}): TestCluster {
  const cluster = new TestCluster({ traceActions: true, ...options });
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  cluster.takeTrace();
  return cluster;
}

const trace = (cluster: TestCluster): string => `${cluster.takeTrace().join('\n')}\n`;
const membersOf = (cluster: TestCluster, name: string): string => cluster.node(name).membership.members.join(' ');

test('a spare gets the log first and is added when it has caught up', async () => {
  const cluster = scene({ nodes: 4, members: 3 });

  expect(cluster.ask('n1', add('n4'))).toEqual({ type: 'add_server_ok', members: ['n1', 'n2', 'n3', 'n4'] });
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  expect(cluster.machine('n4').inspect()).toMatchObject({ members: ['n1', 'n2', 'n3', 'n4'], commit: 4, length: 4 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/add-server.txt');
});

test('a spare that needs what is forgotten gets a snapshot, and the members with it', () => {
  const cluster = scene({ nodes: 4, members: 3, values: { snapshotEvery: 3 } });
  cluster.ask('n1', remove('n3'));
  for (let value = 2; value <= 9; value++) cluster.ask('n1', write(2, value, value));

  expect(cluster.ask('n1', add('n4'))).toEqual({ type: 'add_server_ok', members: ['n1', 'n2', 'n4'] });

  // And it still knows them after a restart.
  cluster.crash('n4');
  cluster.start('n4');
  expect(cluster.machine('n4').inspect()).toMatchObject({ members: ['n1', 'n2', 'n4'] });
  expect(cluster.node('n4').snapshotIndex).toBeGreaterThan(0);
});

test('a new server does not count before it has caught up, and is given up when it says nothing', () => {
  const cluster = scene({ nodes: 4, members: 3 });
  cluster.isolate('n4');
  const id = cluster.request('n1', add('n4'));
  cluster.advance(900);
  expect(cluster.response(id)).toBeNull();
  expect(cluster.ask('n1', remove('n3'))).toMatchObject({ code: 11, text: 'Another change of members is under way' });

  cluster.advance(300);

  expect(cluster.response(id)).toMatchInlineSnapshot(`
    {
      "code": 11,
      "text": "n4 did not catch up",
      "type": "error",
    }
  `);
  expect(membersOf(cluster, 'n1')).toBe('n1 n2 n3');
  expect(cluster.ask('n1', remove('n3'))).toEqual({ type: 'remove_server_ok', members: ['n1', 'n2'] });
});

test('a new server that is always slower than what is appended is given up after ten rounds', () => {
  const cluster = scene({ nodes: 4, members: 3 });
  const id = cluster.request('n1', add('n4'));
  let rounds = 0;
  for (; cluster.response(id) === null; rounds++) {
    expect(rounds).toBeLessThan(20);
    cluster.request('n1', openSession);
    cluster.wait(600);
    cluster.settle();
  }

  expect(cluster.response(id)).toMatchInlineSnapshot(`
    {
      "code": 11,
      "text": "n4 did not catch up",
      "type": "error",
    }
  `);
  expect(rounds).toBe(10);
});

test('a server that was removed learns of it, disturbs nobody, and can be added again', async () => {
  const cluster = scene();

  expect(cluster.ask('n1', remove('n3'))).toEqual({ type: 'remove_server_ok', members: ['n1', 'n2'] });
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  const removal = trace(cluster);
  expect(membersOf(cluster, 'n3')).toBe('n1 n2');
  cluster.isolate('n3');
  cluster.advance(5_000);
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'follower', term: 1 });
  cluster.heal();
  cluster.advance(2_000);
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', term: 1 });

  expect(cluster.ask('n1', add('n3'))).toEqual({ type: 'add_server_ok', members: ['n1', 'n2', 'n3'] });
  await expect(removal).toMatchFileSnapshot('testdata/remove-server.txt');
});

test('a server that has not heard of its removal asks in vain', () => {
  const cluster = scene();
  cluster.isolate('n3');
  cluster.ask('n1', remove('n3'));
  cluster.advance(3_000);
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'pre-candidate', term: 1 });
  cluster.heal();
  cluster.advance(3_000);

  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', term: 1 });
  expect(cluster.machine('n3').inspect()).toMatchObject({ role: 'follower', members: ['n1', 'n2'] });
});

test('a leader that removes itself does not count itself, and goes when that is committed', async () => {
  const cluster = scene();
  const id = cluster.request('n1', remove('n1'));
  cluster.deliver('n1', 'n2');
  cluster.deliver('n2', 'n1');
  // n1 and n2 have it, but of the new members only n2.
  expect([cluster.response(id), cluster.node('n1').commit]).toEqual([null, 3]);
  cluster.deliver('n1', 'n3');
  cluster.deliver('n3', 'n1');
  cluster.settle();

  expect(cluster.response(id)).toEqual({ type: 'remove_server_ok', members: ['n2', 'n3'] });
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'follower', members: ['n2', 'n3'] });
  expect([cluster.node('n2').commit, cluster.node('n3').commit]).toEqual([4, 4]);
  const removal = trace(cluster);
  cluster.advance(3_000);
  expect(cluster.machine('n1').inspect().role).toBe('follower');
  expect(['n2', 'n3'].map((name) => cluster.machine(name).inspect().role).toSorted()).toEqual(['follower', 'leader']);
  await expect(removal).toMatchFileSnapshot('testdata/remove-leader.txt');
});

test('a leader that is the only one to know of its removal is elected once more to commit it (figure 4.6)', () => {
  const cluster = scene({ nodes: 2 });
  cluster.isolate('n1');
  cluster.request('n1', remove('n1'));
  cluster.settle();
  cluster.crash('n1');
  cluster.start('n1');
  cluster.heal();

  // n2 needs the vote of n1, whose log is longer; n1 needs that of n2 only, and its own does not count.
  cluster.loseLeader('n2');
  cluster.settle();
  expect(cluster.machine('n2').inspect().role).toBe('pre-candidate');
  cluster.loseLeader('n1');
  cluster.settle();

  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'follower', term: 2, commit: 5, members: ['n2'] });
  cluster.elect('n2');
  expect(cluster.ask('n2', read)).toEqual({ type: 'read_ok', value: 1 });
});

test('whoever is removed is elected by the others only: its own vote makes up no majority of theirs', () => {
  // Given n1, which alone knows that it is removed, and was killed with that.
  const cluster = scene();
  cluster.isolate('n1');
  cluster.request('n1', remove('n1'));
  cluster.settle();
  cluster.crash('n1');
  cluster.start('n1');
  expect(cluster.machine('n1').inspect()).toMatchObject({ members: ['n2', 'n3'], commit: 0 });

  // When only n2 can hear it, that is one vote of the two that are needed.
  cluster.heal();
  cluster.isolate('n3');
  cluster.loseLeader('n1');
  cluster.settle();
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'pre-candidate', term: 1 });
  expect(cluster.takeTrace().filter((line) => line.startsWith('n2 > n1'))).toEqual([
    'n2 > n1: yes to pre-vote for term 2, mine is 1',
  ]);

  // And with the votes it is the same: n3 is heard in the first round, and not in the second.
  cluster.heal();
  cluster.inject('n3', 'n1', { type: 'pre-vote-reply', term: 1, proposed: 2, granted: true });
  cluster.isolate('n3');
  cluster.settle();
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'candidate', term: 2 });
});

test('a change that another leader replaces is taken back, on disk, too', async () => {
  const cluster = scene();
  cluster.isolate('n1');
  const id = cluster.request('n1', remove('n3'));
  expect(membersOf(cluster, 'n1')).toBe('n1 n2');
  cluster.settle();
  cluster.elect('n2');
  cluster.heal();
  cluster.fire('n2', 'heartbeat');
  cluster.settle();

  expect(cluster.response(id)).toMatchObject({ code: 13 });
  expect(membersOf(cluster, 'n1')).toBe('n1 n2 n3');
  cluster.crash('n1');
  cluster.start('n1');
  expect(membersOf(cluster, 'n1')).toBe('n1 n2 n3');
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/change-taken-back.txt');
});

test('a change waits for an entry of the term: two leaders cannot change the same members apart', async () => {
  // Given four members, and n1, which began to add n5 and was cut off with it.
  const cluster = scene({ nodes: 5, members: 4 });
  cluster.isolate('n1', 'n5');
  cluster.request('n1', add('n5'));
  cluster.settle();
  expect(membersOf(cluster, 'n5')).toBe('n1 n2 n3 n4 n5');
  // And n2, elected by the others, of which nobody has its no-op yet.
  cluster.loseLeader('n2');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.inFlight.length = 0;

  // When n2 is to remove n1 at once, it refuses: with n2, n3 and n4 as members, two of them could commit it, while
  // n1, n5 and the third could elect n1, with five members (Ongaro, raft-dev 2015).
  expect(cluster.ask('n2', remove('n1'))).toMatchObject({ code: 11, text: 'What came before is not committed yet' });
  cluster.fire('n2', 'heartbeat');
  cluster.settle();
  expect(cluster.ask('n2', remove('n1'))).toEqual({ type: 'remove_server_ok', members: ['n2', 'n3', 'n4'] });

  // Then n1 finds no votes, since a majority has the entry of n2's term.
  cluster.crash('n2');
  cluster.heal();
  cluster.crash('n1');
  cluster.start('n1');
  for (let attempts = 0; attempts < 2; attempts++) {
    cluster.loseLeader('n1'); // The first time, it only learns the term.
    cluster.settle();
  }
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'pre-candidate', term: 2 });
  await expect(trace(cluster)).toMatchFileSnapshot('testdata/change-waits-for-own-term.txt');
});

test.each([
  ['a leader that begins no change before its own entry stays the only one', null, [11, null, 'open_session_ok']],
  [
    'a leader that begins its term without an entry changes members beside another',
    'no-leader-noop',
    [null, 'open_session_ok', 'open_session_ok'],
  ],
])('%s', (_claim, bug, expected) => {
  // Given n1, which leads term 1 of four members, and was cut off when it began to add n5; and n2, elected after it.
  const cluster = scene({ nodes: 5, members: 4, bug });
  cluster.isolate('n1', 'n5');
  cluster.request('n1', add('n5'));
  cluster.settle();
  cluster.loseLeader('n2');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.inFlight.length = 0;

  // When n2, with n3, is to remove n1, and n1, with n4 and n5, comes back.
  cluster.heal();
  cluster.isolate('n2', 'n3');
  const removal = cluster.ask('n2', remove('n1'));
  cluster.crash('n1');
  cluster.start('n1');
  cluster.loseLeader('n1');
  cluster.settle(); // This teaches it term 2.
  cluster.loseLeader('n1');
  cluster.settle();
  expect(cluster.machine('n1').inspect()).toMatchObject({ role: 'leader', term: 3 });

  const answers = ['n2', 'n1'].map((name) => cluster.ask(name, openSession)?.type ?? null);
  expect([removal?.['code'] ?? null, ...answers]).toEqual(expected);
});

test('one change at a time, only by the leader, and never of the last member', () => {
  const cluster = scene();
  cluster.isolate('n2', 'n3');
  cluster.request('n1', remove('n3'));
  expect(cluster.ask('n1', remove('n2'))).toMatchObject({ code: 11, text: 'Another change of members is under way' });
  expect(cluster.ask('n2', remove('n1'))).toMatchObject({ code: 11, leader: 'n1' });
  expect(cluster.ask('n1', add('n9'))).toMatchObject({ code: 12 });

  const alone = scene({ nodes: 1 });
  expect(alone.ask('n1', remove('n1'))).toMatchInlineSnapshot(`
    {
      "code": 12,
      "text": "n1 is the only member",
      "type": "error",
    }
  `);
  expect(alone.ask('n1', add('n1'))).toEqual({ type: 'add_server_ok', members: ['n1'] });
});

test('a cluster of one grows and shrinks again', () => {
  const cluster = scene({ nodes: 3, members: 1 });
  for (const name of ['n2', 'n3']) expect(cluster.ask('n1', add(name))).toMatchObject({ type: 'add_server_ok' });
  for (const name of ['n1', 'n3']) {
    const leader = ['n1', 'n2', 'n3'].find((one) => cluster.machine(one).inspect().role === 'leader') ?? '';
    expect(cluster.ask(leader, remove(name))).toMatchObject({ type: 'remove_server_ok' });
    cluster.advance(3_000);
  }
  expect(cluster.machine('n2').inspect()).toMatchObject({ role: 'leader', members: ['n2'] });
  expect(cluster.ask('n2', read)).toEqual({ type: 'read_ok', value: 1 });
});
