import type { Mutation } from '../mutation.ts';
import { stamp } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A write that comes after a newer one gets a new stamp, also when it is only a late attempt of a write that was done.',
  source: 'https://github.com/apache/cassandra-nodejs-driver/pull/438',
  edits: [
    {
      file: 'systems/quorum/coordinator.ts',
      from: 'onWrite(request: RequestId, version: Version, step: Step): void {',
      to: `onWrite(request: RequestId, given: Version, step: Step): void {
    const held = this.#node.replica.versionOf(given.key);
    const isLate = held !== null && isNewer(held, given);
    const version = isLate ? { ...given, stamp: stampAfter(held.stamp, this.#stampId()) } : given;`,
    },
  ],
  script(cluster) {
    const body = cluster.bodyWith(cluster.ask('n1', stamp), 1);
    // The client has asked n1 and n2; n1 is slow.
    const answers = [cluster.ask('n2', body)?.type ?? null, cluster.write('n3', 2)?.type ?? null, cluster.read('n3')];
    cluster.ask('n1', body);
    return [...answers, cluster.read('n3')];
  },
  right: ['write_ok', 'write_ok', 2, 2],
  wrong: ['write_ok', 'write_ok', 2, 1],
};
