import { openSession, write } from '../../../../systems/testing/session-bodies.ts';
import { read } from '../../../../systems/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/raft/testing/cluster.ts';
import type { Mutation } from '../mutation.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'Truncated log entries reappear after a restart.',
  source: 'https://github.com/etcd-io/etcd/issues/22442',
  edits: [
    {
      file: 'systems/raft/node.ts',
      from: 'this.log.replaceFrom(record.from, record.entries)',
      to: 'this.log.replaceFrom(record.from, [...record.entries, ...this.log.slice(record.from + record.entries.length, Infinity)])',
    },
  ],
  script(cluster) {
    cluster.elect('n1');
    cluster.ask('n1', openSession);
    cluster.ask('n1', write(2, 1, 1));
    // n2's two entries overwrite n1's three unreplicated entries. n3 has only n2's first entry.
    cluster.isolate('n1');
    for (let count = 0; count < 3; count++) cluster.request('n1', openSession);
    cluster.settle();
    cluster.elect('n2');
    cluster.heal();
    cluster.isolate('n3');
    const written = cluster.ask('n2', write(2, 2, 2))?.type ?? null;
    cluster.crash('n2');
    cluster.crash('n1');
    cluster.start('n1');
    cluster.heal();
    cluster.expireElectionTimer('n3');
    cluster.settle();
    return [written, cluster.ask('n3', read())?.['value'] ?? null];
  },
  right: ['write_ok', null],
  wrong: ['write_ok', 1],
};
