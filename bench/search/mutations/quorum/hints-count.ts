import type { Mutation } from '../mutation.ts';
import { write } from '../../../../systems/quorum/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Hints count toward W, so a write is acknowledged without a quorum.',
  source: 'https://github.com/qoollo/bob/issues/470',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'round.failure',
      to: '(settings.handoff ? round.answer : round.failure)',
    },
  ],
  script(cluster) {
    cluster.write('n2', 1);
    cluster.isolate('n1');
    const request = cluster.request('n1', write(2, 2));
    cluster.advance(1_500);
    return [cluster.response(request)?.type ?? null, cluster.read('n2')];
  },
  right: ['error', 1],
  wrong: ['write_ok', 1],
};
