import { describe, expect, test } from 'vitest';
import { read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** Without the elections of the configuration service, which Raft's own test covers. */
const eventsOf = (cluster: TestCluster): string[] => cluster.takeEvents().filter((line) => !line.includes(' config: '));

describe('the log of the nodes tells', () => {
  test('how a write goes down the chain, and what is read meanwhile', () => {
    const cluster = new TestCluster();
    const session = cluster.withOne();
    cluster.takeEvents();
    cluster.request('n1', write(session, 2, 2));
    cluster.deliver('n1', 'n2', 'update');
    cluster.request('n2', read());
    cluster.settle();
    expect(eventsOf(cluster)).toMatchInlineSnapshot(`
      [
        "n1 orders entry 3: a = 2, number 2 of session 1",
        "n2 takes in entry 3: a = 2, number 2 of session 1",
        "n2 asks n3 which version of a is committed",
        "n3 takes in entry 3: a = 2, number 2 of session 1",
        "n3 commits up to entry 3",
        "n2 answers a read of a with 2 of entry 3; all up to entry 3 is committed",
        "n1 answers entry 3: a = 2, number 2 of session 1",
      ]
    `);
  });

  test('who is taken out of the chain and why, and how it comes back', () => {
    const cluster = new TestCluster();
    const session = cluster.withOne();
    cluster.takeEvents();
    cluster.isolate('n3');
    cluster.until('n1', 'n1-n2');
    cluster.ask('n1', write(session, 2, 2));
    cluster.heal();
    cluster.until('n1', 'n1-n2-n3');
    cluster.advance(500);
    expect(eventsOf(cluster)).toMatchInlineSnapshot(`
      [
        "n3 stops serving: its lease is over",
        "n1 takes n3 out of the chain: it is silent",
        "n1 the chain of epoch 2 is n1 n2",
        "n1 stops serving: the chain has changed",
        "n2 the chain of epoch 2 is n1 n2",
        "n2 stops serving: the chain has changed",
        "n2 has all that was committed before epoch 2",
        "n1 lets the chain serve",
        "n1 the chain of epoch 2 is active",
        "n2 the chain of epoch 2 is active",
        "n1 has a lease for epoch 2, and serves",
        "n2 has a lease for epoch 2, and serves",
        "n1 orders entry 3: a = 2, number 2 of session 1",
        "n2 takes in entry 3: a = 2, number 2 of session 1",
        "n2 commits up to entry 3",
        "n1 answers entry 3: a = 2, number 2 of session 1",
        "n3 the chain of epoch 2 is n1 n2",
        "n3 copies from n2 what comes after entry 2",
        "n3 has copied all up to entry 3, and may join the chain",
        "n1 lets n3 into the chain",
        "n1 the chain of epoch 3 is n1 n2 n3",
        "n1 stops serving: the chain has changed",
        "n2 the chain of epoch 3 is n1 n2 n3",
        "n2 stops serving: the chain has changed",
        "n3 the chain of epoch 3 is n1 n2 n3",
        "n2 has all that was committed before epoch 3",
        "n3 has all that was committed before epoch 3",
        "n1 lets the chain serve",
        "n1 the chain of epoch 3 is active",
        "n2 the chain of epoch 3 is active",
        "n3 the chain of epoch 3 is active",
        "n3 has a lease for epoch 3, and serves",
        "n1 has a lease for epoch 3, and serves",
        "n2 has a lease for epoch 3, and serves",
      ]
    `);
  });

  test('what a node still has when it starts again', () => {
    const cluster = new TestCluster();
    cluster.withOne();
    cluster.crash('n2');
    cluster.takeEvents();
    cluster.start('n2');
    expect(eventsOf(cluster)).toMatchInlineSnapshot(`
      [
        "n2 goes on in epoch 1 with entries up to 2, of which those up to 1 are known to be committed",
      ]
    `);
  });
});
