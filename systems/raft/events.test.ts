import { describe, expect, test } from 'vitest';
import { openSession, read, remove, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** n1 leads term 1, session 2 is open, and a holds 1. */
function begin(): TestCluster {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  return cluster;
}

describe('the log of the nodes tells', () => {
  test('why somebody was elected, and what a leader commits and answers', () => {
    const cluster = begin();
    cluster.ask('n1', read);
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 has waited 798 ms for a leader, and asks who would vote for it in term 1",
        "n1 campaigns in term 1",
        "n2 votes for n1 in term 1, whose log is empty",
        "n3 votes for n1 in term 1, whose log is empty",
        "n1 is elected for term 1 by n1 n2",
        "n2 follows n1, the leader of term 1",
        "n3 follows n1, the leader of term 1",
        "n1 commits entry 1 of term 1: no-op",
        "n1 commits entry 2 of term 1: open-session",
        "n1 commits entry 3 of term 1: write 1 to a, number 1 of session 2",
        "n1 answers a read of a with 1 as leader of term 1, after entry 3",
      ]
    `);
  });

  test('why a leader steps down, and what becomes of the entries that it alone has', () => {
    const cluster = begin();
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2, 2));
    cluster.takeEvents();
    cluster.advance(2_000);
    cluster.heal();
    cluster.advance(1_000);
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 steps down: no majority answers it",
        "n2 has waited 851 ms for a leader, and asks who would vote for it in term 2",
        "n2 campaigns in term 2",
        "n3 votes for n2 in term 2, whose log ends with entry 3 of term 1",
        "n2 is elected for term 2 by n2 n3",
        "n3 follows n2, the leader of term 2",
        "n2 commits entry 3 of term 1: write 1 to a, number 1 of session 2",
        "n2 commits entry 4 of term 2: no-op",
        "n1 has waited 847 ms for a leader, and asks who would vote for it in term 2",
        "n1 follows n2, the leader of term 2",
        "n1 removes entry 4 from its log",
      ]
    `);
  });

  test('why a node gets no vote', () => {
    const cluster = begin();
    cluster.isolate('n3');
    cluster.ask('n1', write(2, 2, 2));
    cluster.heal();
    cluster.takeEvents();
    cluster.loseLeader('n3');
    cluster.settle();
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n3 has waited 887 ms for a leader, and asks who would vote for it in term 2",
        "n1 would not vote for n3 in term 2, whose log ends with entry 3 of term 1: it leads itself",
        "n2 would not vote for n3 in term 2, whose log ends with entry 3 of term 1: its own ends with entry 4 of term 1",
      ]
    `);
  });

  test('what a node still knows when it starts again', () => {
    const cluster = begin();
    cluster.takeEvents();
    cluster.crash('n2');
    cluster.start('n2');
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n2 goes on in term 1, in which it has voted for n1; its log ends with entry 3 of term 1",
      ]
    `);
  });

  test('who the members are', () => {
    const cluster = begin();
    cluster.takeEvents();
    cluster.ask('n1', remove('n3'));
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 members are n1 n2, by entry 4",
        "n2 members are n1 n2, by entry 4",
        "n3 members are n1 n2, by entry 4",
        "n1 commits entry 4 of term 1: the members are n1 n2",
      ]
    `);
  });

  test('what a snapshot replaces', () => {
    const cluster = new TestCluster({ values: { snapshotEvery: 2 } });
    cluster.elect('n1');
    cluster.isolate('n3');
    cluster.ask('n1', openSession);
    for (let count = 1; count < 5; count++) cluster.ask('n1', write(2, count, count));
    cluster.heal();
    cluster.takeEvents();
    cluster.advance(200);
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n2 replaces its log up to entry 6 by a snapshot",
        "n1 sends n3 a snapshot up to entry 6, as it lacks entries that are gone here",
        "n3 replaces all that it has by a snapshot up to entry 6 from n1",
      ]
    `);
  });
});
