import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A retried write is acknowledged immediately if the coordinator already has it, without checking for a quorum.',
  source: 'https://github.com/ClickHouse/ClickHouse/issues/90427',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'onWrite(request: RequestId, version: Version, answer: ResponseBody, step: Step): void {',
      to: `onWrite(request: RequestId, version: Version, answer: ResponseBody, step: Step): void {
    const held = this.#node.replica.get(version.key);
    if (held !== null && compareStamps(held.stamp, version.stamp) === 0)
      return step.effects.reply(request, answer);`,
    },
  ],
  script(cluster) {
    cluster.write('n2', 1);
    cluster.isolate('n1');
    cluster.request('n1', write(2, 2));
    return [cluster.ask('n1', write(2, 2))?.type ?? null, cluster.read('n2')];
  },
  right: [null, 1],
  wrong: ['write_ok', 1],
};
