import { openSession, read, remove, write } from '../../../../systems/raft/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/raft/testing/cluster.ts';
import type { Mutation } from '../mutation.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A change of members counts on, for whoever has it in its log, when another leader has replaced its entry.',
  source: 'https://github.com/camunda/camunda/issues/57393',
  edits: [
    {
      file: 'systems/raft/node.ts',
      from: 'this.#reformFrom(from, entries);',
      to: "if (entries.some(({ command }) => command.kind === 'members')) this.#reformFrom(from, entries);",
    },
  ],
  options: { nodes: 4 },
  script(cluster) {
    cluster.elect('n1');
    cluster.ask('n1', openSession);
    cluster.ask('n1', write(2, 1, 1));
    // n1 alone knows that n4 is to be removed, and n3 leads after it.
    cluster.isolate('n1');
    cluster.request('n1', remove('n4'));
    cluster.settle();
    cluster.elect('n3');
    cluster.heal();
    cluster.fire('n3', 'heartbeat');
    cluster.settle();
    // n3 removes n1, for which n4 is enough. For n1, there are three members, and n2 is enough.
    cluster.isolate('n1', 'n2');
    cluster.ask('n3', remove('n1'));
    const written = cluster.ask('n3', write(2, 2, 2))?.type ?? null;
    cluster.loseLeader('n1');
    cluster.settle();
    return [written, cluster.ask('n1', read)?.['value'] ?? null];
  },
  right: ['write_ok', null],
  wrong: ['write_ok', 1],
};
