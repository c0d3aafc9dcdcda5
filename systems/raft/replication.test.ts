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

test('a log that went astray is repaired, a term at a time and not an entry at a time', () => {
  // Given n3, which led term 1 and then, alone, appended what nobody else has.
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

  // When it hears from the leader of term 2 again.
  cluster.heal();
  cluster.takeTrace();
  cluster.fire('n1', 'heartbeat');
  cluster.settle();

  // Then one probe is rejected, the next finds the end of the common log, and the rest comes in one append.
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

test('an entry of an earlier term is not committed by counting, but by one of the present term behind it (figure 8)', () => {
  // Given n1, which led term 1 and got entry 2 to n2 only, and n5, which led term 2 and appended its no-op alone.
  const cluster = new TestCluster({ nodes: 5, values: { maxEntriesPerAppend: 1 } });
  cluster.elect('n1');
  cluster.isolate('n1', 'n2');
  cluster.request('n1', { type: 'open_session' });
  cluster.settle();
  cluster.crash('n1');
  cluster.crash('n2');
  cluster.heal();
  cluster.loseLeader('n5');
  cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
  cluster.crash('n5');
  cluster.inFlight.length = 0;
  expect(['n3', 'n4'].map((name) => cluster.node(name).vote)).toEqual(['n5', 'n5']);

  // When n1 is elected again, in term 3, and entry 2 reaches a majority, but not the no-op behind it.
  cluster.start('n1');
  cluster.start('n2');
  cluster.loseLeader('n1'); // This only teaches it term 2.
  cluster.settle();
  cluster.loseLeader('n1');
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
  expect(cluster.node('n1').commit).toBe(0);
  // And the no-op commits all of it.
  cluster.settle();
  expect(cluster.node('n1').commit).toBe(3);
});

test('new entries leave at once, four appends ahead of the answers, and what comes later travels together', () => {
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
  expect(cluster.node('n1').commit).toBe(10);
});

test('an append carries no more entries than maxEntriesPerAppend', () => {
  const cluster = new TestCluster({ nodes: 2, values: { maxEntriesPerAppend: 2 } });
  cluster.elect('n1');
  for (let count = 1; count <= 9; count++) cluster.request('n1', { type: 'open_session' });

  const sizes: number[] = [];
  while (cluster.inFlight.length > 0) {
    const entries = (JSON.parse(cluster.inFlight[0]?.text ?? '') as { entries?: unknown[] }).entries?.length;
    if (entries !== undefined) sizes.push(entries);
    const letter = cluster.inFlight[0];
    cluster.deliver(letter?.from ?? '', letter?.to ?? '');
  }

  expect(sizes).toEqual([1, 1, 1, 1, 2, 2, 1]);
  expect(cluster.node('n1').commit).toBe(10);
});

test('a lost append is noticed by the next heartbeat and sent again', () => {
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

test('an old append that comes late or twice takes nothing away', () => {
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

test('a restart reads back term, vote and log, and applies nothing before it hears what is committed', () => {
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
  expect(cluster.node('n2').vote).toBe('n1');
  cluster.fire('n1', 'heartbeat');
  cluster.settle();
  expect(cluster.machine('n2').peek('a')).toBe(7);
});

test('a probe moves back after every rejection, even one that makes no sense', () => {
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

test('a rejection that comes late or twice sends nothing again', () => {
  const cluster = new TestCluster({ nodes: 2 });
  cluster.elect('n1');
  cluster.request('n1', { type: 'open_session' });
  cluster.intercept('n1', 'n2');
  cluster.request('n1', { type: 'open_session' });
  cluster.deliver('n1', 'n2');
  const [rejection] = cluster.intercept('n2', 'n1');
  if (rejection === undefined) throw new Error('n2 was to miss entry 2');

  cluster.release([rejection, rejection]);
  expect(cluster.inFlight).toHaveLength(1);
  cluster.settle();
  expect(cluster.node('n1').commit).toBe(3);

  cluster.release([rejection]);
  expect(cluster.inFlight).toEqual([]);
});
