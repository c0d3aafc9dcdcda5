import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'A replica compares with the next peer when the last one has answered; if a message was lost, it waits for ever.',
  source: 'https://github.com/basho/riak_kv/pull/971',
  edits: [
    {
      file: 'systems/quorum/anti-entropy.ts',
      from: `after: string | null;
}`,
      to: `after: string | null;
  isWaiting?: boolean;
}`,
    },
    {
      file: 'systems/quorum/anti-entropy.ts',
      from: 'if (peer === undefined) return;',
      to: `if (peer === undefined || turn.isWaiting === true) return;
  turn.isWaiting = true;`,
    },
    { file: 'systems/quorum/anti-entropy.ts', from: 'if (versions.length + wanted.length > 0) effects', to: 'effects' },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'return onPush(node, from, message, step);',
      to: `this.#turn.isWaiting = false;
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
