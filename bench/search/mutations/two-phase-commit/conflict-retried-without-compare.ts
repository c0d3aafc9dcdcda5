import type { Mutation } from '../mutation.ts';
import { cas, write } from '../../../../systems/two-phase-commit/testing/bodies.ts';
import type { TestCluster } from '../../../../systems/two-phase-commit/testing/cluster.ts';

export const mutation: Mutation<TestCluster> = {
  summary:
    'After a conflict the coordinator tries the same writes again, without a look at what the key holds by then.',
  source: 'https://jepsen.io/blog/2019-06-12-tidb-2.1.7',
  edits: [
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: '  #begun = 0;',
      to: "  #begun = 0;\n  #again = [];\n  #tryAgain(waiting, _why, step) {\n    this.#decide(waiting.transaction.id, 'abort', step);\n    this.#again.push(waiting);\n  }",
    },
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'this.#abort(waiting, conflict,',
      to: 'this.#tryAgain(waiting,',
    },
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: '    const { bugs } = this.#node.settings;',
      to: "    const { bugs } = this.#node.settings;\n    for (const { request, transaction, answer } of this.#again.splice(0))\n      this.onOperation(request, { f: 'txn', parts: transaction.keys.map((key) => ['w', key]), writes: transaction.writes, answer }, step);",
    },
    {
      file: 'systems/two-phase-commit/coordinator.ts',
      from: 'const { writes, answer } = effectOf(',
      to: "const { writes, answer } = 'writes' in operation ? operation : effectOf(",
    },
  ],
  script(cluster) {
    cluster.says('n1', write(1));
    const first = cluster.request('n1', cas(1, 2));
    cluster.request('n2', write(3));
    cluster.settle();
    const second = cluster.says('n2', write(4));
    cluster.fire('n1', 'upkeep');
    cluster.settle();
    return [cluster.saidTo(first), second, cluster.read('n1')];
  },
  right: ['code 30', 'write_ok', 4],
  wrong: ['cas_ok', 'write_ok', 2],
};
