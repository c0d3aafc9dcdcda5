import type { Mutation } from '../mutation.ts';
import type { TestCluster } from '../../../../systems/quorum/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary: 'A coordinator limits the number of concurrent queries, but never frees the slot of a query that times out.',
  source: 'https://github.com/basho/riak_repl/pull/500',
  edits: [
    {
      file: 'systems/quorum/protocol.ts',
      from: 'readonly #rounds = new Map<Round, QueryRound | StoreRound>();',
      to: `readonly #rounds = new Map<Round, QueryRound | StoreRound>();
  #slots = 50;`,
    },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'const query: QueryRound = {',
      to: `if (this.#slots === 0) return step.effects.reply(request, noQuorum(this.#node.settings.r));
    this.#slots--;
    const query: QueryRound = {`,
    },
    {
      file: 'systems/quorum/protocol.ts',
      from: 'if (query.answers.size === n) this.#rounds.delete(id);',
      to: 'if (query.answers.size === n && this.#rounds.delete(id)) this.#slots++;',
    },
  ],
  script(cluster) {
    cluster.write('n1', 1);
    cluster.isolate('n3');
    for (let count = 0; count < 50; count++) cluster.read('n1');
    cluster.advance(1_500);
    cluster.heal();
    cluster.advance(60_000);
    return cluster.read('n1');
  },
  right: 1,
  wrong: 'code 11',
};
