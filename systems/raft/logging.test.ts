import { describe, expect, test } from 'vitest';
import { openSession, write } from '../testing/session-bodies.ts';
import { read } from '../testing/bodies.ts';
import { remove } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';

/** Returns a cluster in which n1 leads term 1, session 2 is open, and a = 1. */
function setUp(): TestCluster {
  const cluster = new TestCluster();
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  return cluster;
}

describe('the node logs show', () => {
  test('elections, commits and reads', () => {
    const cluster = setUp();
    cluster.ask('n1', read());
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 no leader for 798 ms, starting pre-vote for term 1",
        "n1 became candidate in term 1",
        "n2 voted for n1 in term 1 (candidate's log is empty)",
        "n3 voted for n1 in term 1 (candidate's log is empty)",
        "n1 counted the vote that n2 granted in term 1",
        "n1 became leader in term 1 with votes from n1 n2",
        "n2 following n1 in term 1",
        "n3 following n1 in term 1",
        "n1 committed entry 1 of term 1: no-op; counted copies on n1 n2",
        "n1 committed entry 2 of term 1: open-session; counted copies on n1 n2",
        "n1 committed entry 3 of term 1: write 1 to a, session 2, sequence 1; counted copies on n1 n2",
        "n1 read a = 1 as leader in term 1 after heartbeat round 1, applied up to entry 3",
      ]
    `);
  });

  test('why a leader steps down, and the truncation of its unreplicated entries', () => {
    const cluster = setUp();
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2, 2));
    cluster.takeEvents();
    cluster.advance(2_000);
    cluster.heal();
    cluster.advance(1_000);
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 stepped down: lost contact with the majority",
        "n2 no leader for 851 ms, starting pre-vote for term 2",
        "n2 became candidate in term 2",
        "n3 voted for n2 in term 2 (candidate's log ends with entry 3 of term 1)",
        "n2 counted the vote that n3 granted in term 2",
        "n2 became leader in term 2 with votes from n2 n3",
        "n3 following n2 in term 2",
        "n2 committed entry 3 of term 1: write 1 to a, session 2, sequence 1; counted copies on n2 n3; as leader in term 2",
        "n2 committed entry 4 of term 2: no-op; counted copies on n2 n3",
        "n3 applied entry 3 of term 1: write 1 to a, session 2, sequence 1",
        "n1 no leader for 847 ms, starting pre-vote for term 2",
        "n1 following n2 in term 2",
        "n2 follower n1 rejected the append after entry 4; next index is 4, with 0 appends in flight",
        "n1 truncated entry 4",
      ]
    `);
  });

  test('why a vote is rejected', () => {
    const cluster = setUp();
    cluster.isolate('n3');
    cluster.ask('n1', write(2, 2, 2));
    cluster.heal();
    cluster.takeEvents();
    cluster.expireElectionTimer('n3');
    cluster.settle();
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n3 no leader for 887 ms, starting pre-vote for term 2",
        "n1 rejected pre-vote for n3 in term 2 (candidate's log ends with entry 3 of term 1): this node is the leader",
        "n2 rejected pre-vote for n3 in term 2 (candidate's log ends with entry 3 of term 1): own log ends with entry 4 of term 1",
      ]
    `);
  });

  test('the state recovered after a restart', () => {
    const cluster = setUp();
    cluster.takeEvents();
    cluster.crash('n2');
    cluster.start('n2');
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n2 restarted in term 1, voted for n1; log ends with entry 3 of term 1",
      ]
    `);
  });

  test('configuration changes', () => {
    const cluster = setUp();
    cluster.takeEvents();
    cluster.ask('n1', remove('n3'));
    expect(cluster.takeEvents()).toMatchInlineSnapshot(`
      [
        "n1 switched to configuration n1 n2 at entry 4",
        "n2 switched to configuration n1 n2 at entry 4",
        "n3 switched to configuration n1 n2 at entry 4",
        "n1 committed entry 4 of term 1: members are n1 n2; counted copies on n1 n2",
      ]
    `);
  });

  test('compactions and snapshot transfers', () => {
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
        "n2 compacted the log up to entry 6; snapshot has members n1 n2 n3",
        "n1 sending n3 a snapshot up to entry 6: the entries it needs are compacted",
        "n1 follower n3 rejected the append after entry 5; next index is 5, with 0 appends in flight",
        "n3 installed a snapshot up to entry 6 from n1; commit index was 0",
      ]
    `);
  });
});
