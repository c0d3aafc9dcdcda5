import { expect, test } from 'vitest';
import type { Json } from '../../src/core/json.ts';
import { bugs } from './bugs.ts';
import type { BugName } from './bugs.ts';
import { read, txn, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import { runBugScript, type BugScript } from '../testing/bug-scripts.ts';

const restart = (cluster: TestCluster, name: string): void => {
  cluster.crash(name);
  cluster.start(name);
};

/** What became of the parts of a transaction, or why nothing did. */
const done = (cluster: TestCluster, request: number): Json =>
  cluster.response(request)?.['txn'] ?? cluster.saidTo(request);

const plays: readonly BugScript<TestCluster, BugName>[] = [
  {
    bug: 'vote-not-logged',
    claim: 'a worker that crashes between its vote and the decision never does what it promised',
    script(cluster) {
      cluster.says('n1', write(1));
      const request = cluster.request('n1', write(2));
      cluster.settle('prepare');
      restart(cluster, 'n3');
      cluster.settle();
      return [cluster.saidTo(request), cluster.read('n2'), cluster.read('n3')];
    },
    right: ['write_ok', 2, 2],
    wrong: ['write_ok', 2, 1],
  },
  {
    bug: 'decision-not-logged',
    claim:
      'a coordinator that crashes after an acknowledged write aborts it, and takes it from those that had not heard',
    script(cluster) {
      cluster.says('n1', write(1));
      const request = cluster.request('n1', write(2));
      cluster.settle('prepare', 'vote-commit');
      cluster.deliver('n1', 'n2', 'global-commit');
      cluster.inFlight.length = 0;
      restart(cluster, 'n1');
      cluster.settle();
      return [cluster.saidTo(request), cluster.read('n1'), cluster.read('n2'), cluster.read('n3')];
    },
    right: ['write_ok', 2, 2, 2],
    wrong: ['write_ok', 1, 2, 1],
  },
  {
    bug: 'unilateral-abort',
    claim: 'a worker that is cut off after its vote gives up what the others have committed',
    script(cluster) {
      cluster.says('n1', write(1));
      const request = cluster.request('n1', write(2));
      cluster.settle('prepare', 'vote-commit');
      cluster.isolate('n3');
      cluster.advance(1_000);
      const reading = cluster.request('n3', read());
      cluster.heal();
      cluster.advance(200);
      return [cluster.saidTo(request), cluster.read('n2'), cluster.saidTo(reading)];
    },
    right: ['write_ok', 2, 2],
    wrong: ['write_ok', 2, 1],
  },
  {
    bug: 'presume-commit-on-timeout',
    claim: 'a worker that never heard of a transaction is taken to agree',
    script(cluster) {
      cluster.says('n1', write(1));
      cluster.isolate('n3');
      const request = cluster.request('n1', write(2));
      cluster.advance(700);
      return [cluster.saidTo(request), cluster.read('n1'), cluster.read('n3')];
    },
    right: ['code 11', 1, 1],
    wrong: ['write_ok', 2, 1],
  },
  {
    bug: 'read-ignores-lock',
    claim: 'a worker that has voted commit still shows the old value when the new one is acknowledged',
    script(cluster) {
      cluster.says('n1', write(1));
      const request = cluster.request('n1', write(2));
      cluster.settle('prepare', 'vote-commit');
      const reading = cluster.request('n3', read());
      const early = cluster.saidTo(reading);
      cluster.settle();
      return [cluster.saidTo(request), early, cluster.saidTo(reading)];
    },
    right: ['write_ok', null, 2],
    wrong: ['write_ok', 1, 1],
  },
  {
    bug: 'release-lock-on-prepare',
    claim: 'two transactions on one key commit at once, and workers do them in different orders',
    script(cluster) {
      const requests = [cluster.request('n1', write(1)), cluster.request('n2', write(2))];
      cluster.settle('prepare', 'vote-commit', 'vote-abort');
      cluster.settle();
      return [...requests.map((request) => cluster.saidTo(request)), cluster.read('n1'), cluster.read('n2')];
    },
    right: ['code 30', 'code 30', 'code 20', 'code 20'],
    wrong: ['write_ok', 'write_ok', 2, 1],
  },
  {
    bug: 'ack-before-decision',
    claim: 'a write is acknowledged that is then aborted',
    script(cluster) {
      cluster.isolate('n3');
      const request = cluster.request('n1', write(2));
      const early = cluster.saidTo(request);
      cluster.advance(700);
      return [early, cluster.saidTo(request), cluster.read('n1')];
    },
    right: [null, 'code 11', 'code 20'],
    wrong: ['write_ok', 'write_ok', 'code 20'],
  },
  {
    bug: 'accept-old-prepare',
    claim: 'a PREPARE that comes late undoes the write that came after it',
    script(cluster) {
      cluster.request('n1', write(1));
      const late = cluster.intercept('n1', 'n3');
      cluster.fire('n1', 'upkeep');
      // All have committed, but the coordinator has not heard so of n2, and sends its decision to any node that asks.
      cluster.settle('prepare', 'vote-commit', 'global-commit');
      cluster.intercept('n2', 'n1');
      const second = cluster.says('n2', write(2));
      cluster.note('the first PREPARE arrives at n3');
      cluster.release(late);
      cluster.settle();
      return [second, cluster.read('n2'), cluster.read('n3')];
    },
    right: ['write_ok', 2, 2],
    wrong: ['write_ok', 2, 1],
  },
  {
    bug: 'unlocked-reads',
    claim: 'two transactions commit of which each has read what the other changes',
    script(cluster) {
      const one = cluster.request('n1', txn(['read', 'a', null], ['append', 'b', 1]));
      const other = cluster.request('n2', txn(['read', 'b', null], ['append', 'a', 2]));
      cluster.settle();
      return [done(cluster, one), done(cluster, other)];
    },
    right: ['code 30', 'code 30'],
    wrong: [
      [
        ['read', 'a', null],
        ['append', 'b', 1],
      ],
      [
        ['read', 'b', null],
        ['append', 'a', 2],
      ],
    ],
  },
  {
    bug: 'audit-ignores-locks',
    claim: 'a transaction that only reads misses an append that was acknowledged before',
    script(cluster) {
      const append = cluster.request('n1', txn(['append', 'a', 1]));
      cluster.settle('prepare', 'vote-commit');
      const audit = cluster.request('n3', txn(['read', 'a', null], ['read', 'b', null]));
      return [cluster.saidTo(append), done(cluster, audit)];
    },
    right: ['txn_ok', 'code 30'],
    wrong: [
      'txn_ok',
      [
        ['read', 'a', null],
        ['read', 'b', null],
      ],
    ],
  },
  {
    bug: 'redo-first-write',
    claim: 'a node that restarts has half of a transaction',
    script(cluster) {
      const both = cluster.says('n1', txn(['append', 'a', 1], ['append', 'b', 1]));
      restart(cluster, 'n3');
      return [both, cluster.read('n3', 'a'), cluster.read('n3', 'b')];
    },
    right: ['txn_ok', [1], [1]],
    wrong: ['txn_ok', [1], 'code 20'],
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

test('every planted bug has such a play', () => {
  expect(plays.map(({ bug }) => bug)).toEqual(bugs.map(({ name }) => name));
});
