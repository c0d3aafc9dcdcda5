import { quorum } from './system.ts';
import { read } from '../testing/bodies.ts';
import { stamp, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import { testBugScripts, type BugScript } from '../testing/bug-scripts.ts';

/** Turns off all repair mechanisms. */
const noRepair = { antiEntropy: 'off', handoff: 'off', readRepair: 'off' };

const scripts: readonly BugScript<TestCluster>[] = [
  {
    bug: 'no-write-back',
    claim: 'a read sees a write in progress, and a later read does not',
    options: { values: noRepair },
    script(cluster) {
      cluster.write('n2', 1);
      // The write is still pending, and only n1 has stored 2.
      cluster.isolate('n1');
      cluster.request('n1', write(2, 2));
      cluster.settle();
      cluster.heal();
      cluster.isolate('n3');
      const first = cluster.read('n2');
      cluster.heal();
      cluster.isolate('n1');
      return [first, cluster.read('n3')];
    },
    right: [2, 2],
    wrong: [2, 1],
  },
  {
    bug: 'ack-before-quorum',
    claim: 'a write stored only on its coordinator is acknowledged, and a later read misses it',
    script(cluster) {
      cluster.write('n2', 1);
      const given = cluster.ask('n1', stamp);
      cluster.isolate('n1');
      const answer = cluster.ask('n1', cluster.bodyWith(given, 2));
      return [answer?.type ?? null, cluster.read('n2')];
    },
    right: [null, 1],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'stale-quorum',
    claim: 'a replica that missed a write serves a read without a quorum',
    script(cluster) {
      cluster.write('n1', 1);
      cluster.isolate('n3');
      const answer = cluster.write('n1', 2)?.type ?? null;
      cluster.heal();
      return [answer, cluster.read('n3')];
    },
    right: ['write_ok', 2],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'wall-clock-versions',
    claim: 'a write through a node with a slow clock is acknowledged but never visible',
    script(cluster) {
      cluster.bump('n1', 5_000);
      cluster.write('n1', 1);
      return [cluster.write('n2', 2)?.type ?? null, cluster.read('n3')];
    },
    right: ['write_ok', 2],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'forget-on-restart',
    claim: 'an acknowledged write is lost when a majority restarts',
    script(cluster) {
      cluster.isolate('n3');
      const answer = cluster.write('n1', 1)?.type ?? null;
      cluster.heal();
      for (const name of ['n1', 'n2']) {
        cluster.crash(name);
        cluster.start(name);
      }
      return [answer, cluster.read('n3')];
    },
    right: ['write_ok', 1],
    wrong: ['write_ok', 'code 20'],
  },
  {
    bug: 'lost-hint',
    claim: 'a partitioned replica never receives the write it missed',
    options: { values: { resend: 150 } },
    script(cluster) {
      cluster.isolate('n3');
      cluster.write('n1', 1);
      cluster.advance(400);
      cluster.heal();
      cluster.advance(100);
      return cluster.held('n1', 'n2', 'n3');
    },
    right: [1, 1, 1],
    wrong: [1, 1, null],
  },
  {
    bug: 'repair-with-older',
    claim: 'a late repair undoes an acknowledged write',
    script(cluster) {
      cluster.isolate('n3');
      cluster.write('n1', 1);
      cluster.heal();
      // n2 sends a repair to n3, but n3 stores a newer version before it arrives.
      const repaired = cluster.request('n2', read());
      for (const [from, to] of ['n2 n1', 'n1 n2', 'n2 n3', 'n3 n2'].map((way) => way.split(' ')))
        cluster.deliver(from ?? '', to ?? '');
      const late = cluster.intercept('n2', 'n3');
      cluster.isolate('n2');
      const acknowledged = cluster.write('n1', 2)?.type ?? null;
      cluster.heal();
      cluster.release(late);
      cluster.isolate('n1');
      return [cluster.response(repaired)?.['value'] ?? null, acknowledged, cluster.read('n3')];
    },
    right: [1, 'write_ok', 2],
    wrong: [1, 'write_ok', 1],
  },
  {
    bug: 'reused-stamp',
    claim: 'two writes get the same stamp, and each replica keeps the first to arrive',
    script(cluster) {
      const requests = [cluster.request('n1', stamp), cluster.request('n1', stamp)];
      cluster.settle();
      const [one, other] = requests.map((request) => cluster.response(request));
      cluster.request('n2', cluster.bodyWith(one ?? null, 1));
      cluster.request('n3', cluster.bodyWith(other ?? null, 2));
      cluster.settle();
      return [cluster.read('n2'), cluster.read('n3'), cluster.read('n2')];
    },
    right: [2, 2, 2],
    wrong: [1, 2, 1],
  },
  {
    bug: 'lost-tombstone',
    claim: 'a deleted key comes back after the replicas restart',
    script(cluster) {
      cluster.write('n1', 1);
      const answer = cluster.ask('n1', { ...cluster.bodyWith(cluster.ask('n1', stamp), 0), type: 'delete' });
      const deleted = cluster.read('n2');
      for (const node of ['n1', 'n2', 'n3']) cluster.restart(node);
      return [answer?.type ?? null, deleted, cluster.read('n2')];
    },
    right: ['delete_ok', 'code 20', 'code 20'],
    wrong: ['delete_ok', 'code 20', 1],
  },
];

testBugScripts(quorum, scripts, { Cluster: TestCluster, savesTraces: true });
