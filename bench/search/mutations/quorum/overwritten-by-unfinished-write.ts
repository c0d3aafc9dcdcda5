import type { Mutation } from '../mutation.ts';
import { stamp } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A write is acknowledged immediately if the coordinator has a newer version, which may be on no other replica.',
  source: 'https://github.com/scylladb/scylladb/issues/24630',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'onWrite(request: RequestId, version: Version, answer: ResponseBody, step: Step): void {',
      to: `onWrite(request: RequestId, version: Version, answer: ResponseBody, step: Step): void {
    if (isNewer(this.#node.replica.get(version.key), version))
      return step.effects.reply(request, answer);`,
    },
  ],
  script(cluster) {
    cluster.write('n2', 1);
    const bodies = [2, 3].map((value) => cluster.bodyWith(cluster.ask('n1', stamp), value));
    cluster.isolate('n1');
    const answers = bodies.toReversed().map((body) => cluster.ask('n1', body)?.type ?? null);
    return [...answers, cluster.read('n2')];
  },
  right: [null, null, 1],
  wrong: [null, 'write_ok', 1],
};
