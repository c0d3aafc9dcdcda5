import { openSession, write } from '../../../../systems/testing/session-bodies.ts';
import { read } from '../../../../systems/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/raft/testing/cluster.ts';
import type { Mutation } from '../mutation.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A follower acknowledges its whole log, including conflicting entries from another leader.',
  source: 'https://github.com/ravendb/ravendb/pull/9325',
  edits: [
    {
      file: 'systems/raft/protocol.ts',
      from: 'accepted: true, match });',
      to: 'accepted: true, match: node.log.lastIndex });',
    },
    {
      file: 'systems/raft/protocol.ts',
      from: 'reply: Accepted): void {',
      to: 'answer: Accepted): void {\n  const reply = { ...answer, match: Math.min(answer.match, node.log.lastIndex) };',
    },
  ],
  script(cluster) {
    cluster.elect('n1');
    cluster.ask('n1', openSession);
    cluster.ask('n1', write(2, 1, 1));
    // n1 appends entries 4 and 5 but cannot replicate them. n2 then appends different entries 4 and 5, and n3 receives
    // only n2's entry 4.
    cluster.isolate('n1');
    cluster.request('n1', openSession);
    cluster.request('n1', openSession);
    cluster.settle();
    cluster.elect('n2');
    cluster.heal();
    cluster.isolate('n3');
    const written = cluster.ask('n2', write(2, 2, 2))?.type ?? null;
    cluster.crash('n2');
    cluster.heal();
    cluster.advance(3_000);
    return [written, ...['n1', 'n3'].map((name) => cluster.ask(name, read())?.['value'] ?? null)];
  },
  right: ['write_ok', 2, null],
  wrong: ['write_ok', null, 1],
};
