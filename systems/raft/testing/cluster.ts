/** The cluster for plays of Raft: what every cluster has, and how a leader comes about. */
import { invariant } from '../../../src/core/errors.ts';
import { TestCluster as BaseCluster } from '../../testing/cluster.ts';
import type { ClusterOptions } from '../../testing/cluster.ts';
import type { RaftDialect } from '../dialect.ts';
import { RaftMachine } from '../protocol.ts';
import { lineOf, recordOf } from './trace.ts';

export class TestCluster extends BaseCluster<RaftDialect, RaftMachine> {
  constructor(options: ClusterOptions = {}) {
    super(
      {
        start: (now, context, records, effects) => new RaftMachine(now, context, records, effects),
        formatMessage: lineOf,
        formatRecord: recordOf,
      },
      options,
    );
  }

  node(name: string): RaftMachine['node'] {
    return this.machine(name).node;
  }

  /** What the log of a node holds, as terms. */
  terms(name: string): number[] {
    const { log } = this.node(name);
    return Array.from({ length: log.lastIndex }, (_, index) => log.at(index + 1).term);
  }

  /** Lets the node's election timeout pass. */
  loseLeader(name: string): void {
    for (let rings = 0; rings < 3; rings++) {
      this.fire(name, 'election');
      if (this.node(name).role.kind !== 'follower') return;
    }
  }

  /** The node asks for votes, and all letters are delivered. */
  elect(name: string): void {
    this.loseLeader(name);
    this.settle();
    invariant(this.node(name).role.kind === 'leader', () => `${name} was not elected: ${this.takeTrace().join('\n')}`);
  }
}
