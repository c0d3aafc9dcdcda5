import type { Mutation } from '../mutation.ts';
import { stamp } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A write that arrives after a newer one gets a new stamp, even if it is a delayed retry of a completed write.',
  source: 'https://github.com/apache/cassandra-nodejs-driver/pull/438',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'onWrite(request: RequestId, version: Version, answer: ResponseBody, step: Step): void {',
      to: `onWrite(request: RequestId, given: Version, answer: ResponseBody, step: Step): void {
    const held = this.#node.replica.get(given.key);
    const isLate = held !== null && isNewer(held, given);
    const version = isLate ? { ...given, stamp: stampAfter(held.stamp, this.#nextStampId()) } : given;`,
    },
  ],
  script(cluster) {
    const body = cluster.bodyWith(cluster.ask('n1', stamp), 1);
    // The client has sent the write to both n1 and n2, and n1 is slow.
    const answers = [cluster.ask('n2', body)?.type ?? null, cluster.write('n3', 2)?.type ?? null, cluster.read('n3')];
    cluster.ask('n1', body);
    return [...answers, cluster.read('n3')];
  },
  right: ['write_ok', 'write_ok', 2, 2],
  wrong: ['write_ok', 'write_ok', 2, 1],
};
