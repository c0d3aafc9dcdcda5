import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Anti-entropy waits for a reply before it contacts the next peer, so one lost message stalls it forever.',
  source: 'https://github.com/basho/riak_kv/pull/971',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: `after: string | null;
}`,
      to: `after: string | null;
  isWaiting?: boolean;
}`,
    },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'if (peer === undefined) return;',
      to: `if (peer === undefined || cursor.isWaiting === true) return;
  cursor.isWaiting = true;`,
    },
    { file: 'systems/quorum/protocol.ts', from: 'if (versions.length + wanted.length > 0) effects', to: 'effects' },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'return onPush(node, from, message, step);',
      to: `this.#cursor.isWaiting = false;
        return onPush(node, from, message, step);`,
    },
  ],
  needs: ['read=1', 'write=1', 'readRepair=off', 'handoff=off'],
  options: { values: { read: 1, write: 1, readRepair: 'off', handoff: 'off' } },
  script(cluster) {
    cluster.isolate('n1');
    cluster.write('n1', 1);
    cluster.advance(1_500);
    cluster.heal();
    cluster.advance(5_000);
    return [cluster.read('n1'), cluster.read('n2'), cluster.read('n3')];
  },
  right: [1, 1, 1],
  wrong: [1, 'code 20', 'code 20'],
};
