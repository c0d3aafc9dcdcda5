import { expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { bugs } from './bugs.ts';
import type { BugName } from './bugs.ts';
import { cas, read, write } from './testing/bodies.ts';
import { TestCluster } from './testing/cluster.ts';
import { runBugScript, type BugScript } from '../testing/bug-scripts.ts';

/** The answer to a read, when only questions to the tail and their answers are delivered. */
function readOnly(cluster: TestCluster, name: string): Json {
  const request = cluster.request(name, read());
  cluster.settle('version-query', 'version-reply');
  return cluster.said(request);
}

const plays: readonly BugScript<TestCluster, BugName>[] = [
  {
    bug: 'serve-dirty',
    claim: 'one client reads what the tail does not have yet, and the next one, at the tail, reads the past',
    script(cluster) {
      const session = cluster.withOne();
      cluster.request('n1', write(session, 2, 2));
      cluster.deliver('n1', 'n2', 'update');
      return [readOnly(cluster, 'n2'), readOnly(cluster, 'n3')];
    },
    right: [1, 1],
    wrong: [2, 1],
  },
  {
    bug: 'version-query-to-neighbour',
    claim: 'the neighbour has not heard that the tail has committed what was read there before',
    script(cluster) {
      const session = cluster.withOne();
      cluster.request('n1', write(session, 2, 2));
      cluster.deliver('n1', 'n2', 'update');
      cluster.deliver('n2', 'n3', 'update');
      return [readOnly(cluster, 'n3'), readOnly(cluster, 'n1')];
    },
    right: [2, 2],
    wrong: [2, 1],
  },
  {
    bug: 'ack-at-head',
    claim: 'a write is acknowledged, and a read at the tail after that does not see it',
    script(cluster) {
      const session = cluster.withOne();
      const writing = cluster.request('n1', write(session, 2, 2));
      return [cluster.said(writing), readOnly(cluster, 'n3')];
    },
    right: [null, 1],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'skip-resend-after-repair',
    claim: 'what the failed node had not passed on never comes, and the new chain never gets to serve',
    options: { nodes: 4 },
    script(cluster) {
      const session = cluster.withOne();
      const writing = cluster.request('n1', write(session, 2, 2));
      cluster.deliver('n1', 'n2', 'update');
      cluster.crash('n2');
      cluster.inFlight.length = 0;
      cluster.advance(5_000);
      return [cluster.said(writing), cluster.chain('n1')];
    },
    right: ['write_ok', 'n1-n3-n4'],
    wrong: [null, '(n1-n3-n4)'],
  },
  {
    bug: 'removed-node-serves',
    claim: 'a tail that is cut off, and was replaced meanwhile, answers what has been overwritten',
    options: { nodes: 5 },
    script(cluster) {
      const session = cluster.withOne();
      cluster.isolate('n5');
      cluster.advance(4_000);
      return [cluster.says('n1', write(session, 2, 2)), cluster.read('n5')];
    },
    right: ['write_ok', 'code 11'],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'forget-dirty-on-restart',
    claim: 'what the tail has committed is gone when all nodes crash before they know of it',
    script(cluster) {
      const session = cluster.withOne();
      cluster.request('n1', write(session, 2, 2));
      cluster.deliver('n1', 'n2', 'update');
      cluster.deliver('n2', 'n3', 'update');
      const before = readOnly(cluster, 'n3');
      for (const name of nodeNames(3)) cluster.crash(name);
      cluster.inFlight.length = 0;
      for (const name of nodeNames(3)) cluster.start(name);
      cluster.advance(3_000);
      return [before, cluster.read('n3')];
    },
    right: [2, 2],
    wrong: [2, 1],
  },
  {
    bug: 'apply-out-of-order',
    claim: 'an update that was lost is acknowledged with the one behind it, and nobody has it but the head',
    script(cluster) {
      const session = cluster.withOne();
      const lost = cluster.request('n1', write(session, 2, 2));
      cluster.intercept('n1', 'n2');
      cluster.request('n1', write(session, 3, 3, 'b'));
      cluster.settle();
      return [cluster.said(lost), cluster.read('n3')];
    },
    right: ['write_ok', 2],
    wrong: ['write_ok', 1],
  },
  {
    bug: 'cas-on-dirty',
    claim: 'a client learns a value that is not committed, and a read at the tail after that does not see it',
    script(cluster) {
      const session = cluster.withOne();
      const other = cluster.session();
      cluster.request('n1', write(session, 2, 2));
      const refused = cluster.request('n1', cas(other, 1, 1, 9));
      return [cluster.said(refused), readOnly(cluster, 'n3')];
    },
    right: [null, 1],
    wrong: ['no, 2', 1],
  },
];

test.each(plays.map((play) => [play.bug, play.claim, play] as const))(
  '%s: %s, and the correct twin does not',
  async (bug, _claim, play) => {
    const { right, wrong, trace } = runBugScript(play, bugs, TestCluster, (line) => !line.endsWith(' timer'));

    expect([right, wrong]).toEqual([play.right, play.wrong]);
    await expect(trace).toMatchFileSnapshot(`testdata/bug-${bug}.txt`);
  },
);

test('every planted bug has such a play', () => {
  expect(plays.map(({ bug }) => bug)).toEqual(bugs.map(({ name }) => name));
});
