import { expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { bugs } from './bugs.ts';
import type { BugName } from './bugs.ts';
import { openSession, read, remove, txn, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import { runBugScript, type BugScript } from '../testing/bug-scripts.ts';

/** n1 leads, session 2 is open, and a holds 1 by entry 3; the followers do not know yet that it is committed. The trace begins here. */
function begin(cluster: TestCluster): void {
  cluster.elect('n1');
  cluster.ask('n1', openSession);
  cluster.ask('n1', write(2, 1, 1));
  cluster.takeTrace();
}

/** What n1 answers to a read when it is cut off and the others have elected n2 or n3 and written 2. */
function readBehindPartition(cluster: TestCluster, time: number): Json {
  cluster.isolate('n1');
  cluster.advance(time);
  const leader = ['n2', 'n3'].find((name) => cluster.node(name).role.kind === 'leader') ?? '';
  cluster.ask(leader, write(2, 2, 2));
  const id = cluster.request('n1', read);
  cluster.settle();
  return cluster.response(id)?.['value'] ?? null;
}

const plays: readonly BugScript<TestCluster, BugName>[] = [
  {
    bug: 'stale-read',
    claim: 'a leader that was cut off answers the past',
    script(cluster) {
      begin(cluster);
      return readBehindPartition(cluster, 2_000);
    },
    right: null,
    wrong: 1,
  },
  {
    bug: 'forget-vote',
    claim: 'a voter that was killed votes again, and two nodes are elected in one term',
    script(cluster) {
      for (const name of ['n1', 'n3']) cluster.loseLeader(name);
      for (const name of ['n1', 'n3']) cluster.deliver(name, 'n2', 'pre-vote');
      for (const name of ['n1', 'n3']) cluster.deliver('n2', name, 'pre-vote-reply');
      cluster.deliver('n1', 'n2', 'vote');
      cluster.deliver('n2', 'n1', 'vote-reply');
      cluster.crash('n2');
      cluster.start('n2');
      cluster.deliver('n3', 'n2', 'vote');
      cluster.deliver('n2', 'n3', 'vote-reply');
      return ['n1', 'n3'].map((name) => `${cluster.node(name).role.kind} of term ${cluster.node(name).term}`);
    },
    right: ['leader of term 1', 'candidate of term 1'],
    wrong: ['leader of term 1', 'leader of term 1'],
  },
  {
    bug: 'old-term-commit',
    claim: 'an entry is applied that the next leader does not have (paper, figure 8)',
    options: { values: { maxEntriesPerAppend: 1, maxInFlight: 1 } },
    script(cluster) {
      // (a) n1 alone has entries 4 and 5 of term 1.
      begin(cluster);
      cluster.isolate('n1');
      cluster.request('n1', write(2, 2, 2));
      cluster.request('n1', openSession);
      cluster.settle();
      // (b) n3 is elected for term 2, and alone has another entry 4.
      cluster.loseLeader('n3');
      cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
      cluster.inFlight.length = 0;
      // (c) n1 is elected for term 3, and brings entry 4 of term 1 to n2, but nothing of its own term.
      cluster.crash('n1');
      cluster.start('n1');
      cluster.heal();
      cluster.isolate('n3');
      for (let attempts = 0; attempts < 2; attempts++) {
        cluster.loseLeader('n1'); // The first time, it only learns the term.
        cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
      }
      cluster.intercept('n1', 'n3');
      for (let appends = 0; appends < 4; appends++) {
        cluster.deliver('n1', 'n2', 'append');
        if (appends < 3) cluster.deliver('n2', 'n1', 'append-reply');
      }
      const applied = [cluster.node('n2').commit, cluster.machine('n2').peek('a')];
      // (d) n3 is elected for term 4.
      cluster.inFlight.length = 0;
      cluster.crash('n1');
      cluster.heal();
      cluster.fire('n3', 'heartbeat');
      cluster.inFlight.length = 0;
      for (let attempts = 0; attempts < 2; attempts++) {
        cluster.loseLeader('n3');
        cluster.settle('pre-vote', 'pre-vote-reply', 'vote', 'vote-reply');
      }
      return [applied, cluster.node('n3').role.kind, cluster.terms('n3')];
    },
    right: [[2, null], 'leader', [1, 1, 1, 2, 4]],
    wrong: [[4, 2], 'leader', [1, 1, 1, 2, 4]],
  },
  {
    bug: 'vote-for-shorter-log',
    claim: 'a node without an acknowledged entry is elected, and replaces it',
    script(cluster) {
      cluster.elect('n1');
      cluster.isolate('n3');
      const acknowledged = cluster.ask('n1', openSession)?.type ?? null;
      cluster.crash('n1');
      cluster.heal();
      cluster.loseLeader('n3');
      cluster.settle();
      return [acknowledged, cluster.node('n3').role.kind, cluster.terms('n2')];
    },
    right: ['open_session_ok', 'pre-candidate', [1, 1]],
    wrong: ['open_session_ok', 'leader', [1, 2]],
  },
  {
    bug: 'apply-retry-twice',
    claim: 'a write that is sent twice undoes what was written between',
    script(cluster) {
      begin(cluster);
      cluster.ask('n1', openSession);
      cluster.ask('n1', write(4, 1, 2));
      cluster.ask('n1', write(2, 1, 1));
      return cluster.machine('n1').peek('a');
    },
    right: 2,
    wrong: 1,
  },
  {
    bug: 'wall-clock-lease',
    claim: 'a leader whose wall clock was set back relies on an expired lease and does not step down',
    options: { values: { reads: 'lease', electionMin: 500, electionMax: 1000 } },
    script(cluster) {
      begin(cluster);
      cluster.fire('n1', 'heartbeat');
      cluster.settle();
      cluster.bump('n1', -5_000);
      return readBehindPartition(cluster, 1_500);
    },
    right: null,
    wrong: 1,
  },
  {
    bug: 'lease-ignores-drift',
    claim: 'a leader whose clock is slow believes in its lease when the others are no longer loyal',
    options: { values: { reads: 'lease', maxDrift: 0.5, electionMin: 1000, electionMax: 1020 } },
    script(cluster) {
      begin(cluster);
      cluster.drift('n1', -0.5);
      cluster.fire('n1', 'heartbeat');
      cluster.settle();
      return readBehindPartition(cluster, 1_100);
    },
    right: null,
    wrong: 1,
  },
  {
    bug: 'snapshot-loses-session',
    claim: 'after a restart, a retry of an acknowledged write is refused as a stranger',
    options: { values: { snapshotEvery: 3 } },
    script(cluster) {
      begin(cluster);
      cluster.crash('n1');
      cluster.start('n1');
      cluster.elect('n1');
      return cluster.ask('n1', write(2, 1, 1))?.['code'] ?? 'carried out once';
    },
    right: 'carried out once',
    wrong: 14,
  },
  {
    bug: 'no-leader-noop',
    claim: 'a new leader does not know of what its predecessor has acknowledged',
    script(cluster) {
      begin(cluster);
      cluster.crash('n1');
      cluster.elect('n2');
      return cluster.ask('n2', read)?.['value'] ?? 'no such key';
    },
    right: 1,
    wrong: 'no such key',
  },
  {
    bug: 'commit-without-new-config',
    claim: 'a server that was removed makes up a majority, beside that of the members',
    options: { nodes: 4 },
    script(cluster) {
      begin(cluster);
      cluster.ask('n1', remove('n4'));
      cluster.isolate('n1', 'n4');
      const writes = [cluster.ask('n1', write(2, 2, 2))];
      cluster.elect('n2');
      writes.push(cluster.ask('n2', write(2, 2, 3)));
      return writes.map((answer) => answer?.type ?? null);
    },
    right: [null, 'write_ok'],
    wrong: ['write_ok', 'write_ok'],
  },
  {
    bug: 'truncate-committed',
    claim: 'an old heartbeat takes away what was acknowledged',
    script(cluster) {
      cluster.elect('n1');
      cluster.fire('n1', 'heartbeat');
      const late = cluster.intercept('n1', 'n2');
      cluster.isolate('n3');
      const answer = cluster.ask('n1', openSession)?.type ?? null;
      cluster.release(late);
      return [answer, cluster.node('n2').log.lastIndex];
    },
    right: ['open_session_ok', 2],
    wrong: ['open_session_ok', 1],
  },
  {
    bug: 'drop-session-token',
    claim: 'a client reads at a node that is behind what it has just written itself',
    options: { values: { reads: 'local' } },
    script(cluster) {
      begin(cluster);
      cluster.fire('n1', 'heartbeat');
      cluster.settle();
      cluster.isolate('n3');
      const written = cluster.ask('n1', write(2, 2, 2))?.['index'] ?? null;
      const id = cluster.request('n3', { ...read, after: written });
      cluster.settle();
      return [written, cluster.response(id)?.['value'] ?? null];
    },
    right: [4, null],
    wrong: [4, 1],
  },
  {
    bug: 'repeat-transaction',
    claim: 'a transaction that is sent twice appends twice',
    script(cluster) {
      begin(cluster);
      for (const _ of [1, 2]) cluster.request('n1', txn(2, 2, ['append', 'b', 1]));
      cluster.settle();
      return cluster.machine('n1').peek('b');
    },
    right: [1],
    wrong: [1, 1],
  },
  {
    bug: 'read-before-log',
    claim: 'two transactions are committed one after the other, and the second does not see the first',
    script(cluster) {
      begin(cluster);
      const session = Number(cluster.ask('n1', openSession)?.['session']);
      cluster.request('n1', txn(2, 2, ['append', 'b', 1]));
      const second = cluster.request('n1', txn(session, 1, ['read', 'b', null], ['append', 'b', 2]));
      cluster.settle();
      return [cluster.response(second)?.['txn'] ?? null, cluster.machine('n1').peek('b')];
    },
    right: [
      [
        ['read', 'b', [1]],
        ['append', 'b', 2],
      ],
      [1, 2],
    ],
    wrong: [
      [
        ['read', 'b', null],
        ['append', 'b', 2],
      ],
      [1, 2],
    ],
  },
];

test.each(plays.map((play) => [play.bug, play.claim, play] as const))(
  '%s: %s, and the correct twin does not',
  async (bug, _claim, play) => {
    const { right, wrong, trace } = runBugScript(play, bugs, TestCluster);

    expect([right, wrong]).toEqual([play.right, play.wrong]);
    await expect(trace).toMatchFileSnapshot(`testdata/bug-${bug}.txt`);
  },
);

test('every planted bug has such a play, but for the one that is in the host', () => {
  const played = plays.map(({ bug }) => bug);
  expect(bugs.filter(({ sync }) => sync === undefined).map(({ name }) => name)).toEqual(played);
});
