/** The chaos test of two-phase commit, and its invariants. */
import { invariant } from '../../../src/core/errors.ts';
import type { NodeId } from '../../../src/core/ids.ts';
import { ChaosTest, keys } from '../../testing/chaos.ts';
import { type TwoPhaseTypes, type Decision, formatId, type Write } from '../messages.ts';
import { twoPhaseCommit } from '../system.ts';
import { TestCluster } from './cluster.ts';

export const chaos: ChaosTest<TwoPhaseTypes, TestCluster> = new ChaosTest(twoPhaseCommit, {
  Cluster: TestCluster,
  nodeCounts: [1, 2, 3, 3, 4],
  values: { timeout: 2_000 },
  invariants: (cluster) => new Invariants(cluster),
  leftovers: (cluster) => {
    for (const name of cluster.names) {
      const { ready, unacknowledged, reads } = cluster.machine(name).inspect();
      if (ready !== 0 || unacknowledged !== 0 || reads !== 0)
        return `${name}: ${JSON.stringify({ ready, unacknowledged, reads })}`;
    }
    return null;
  },
});

/** Invariants over the internal state of two-phase commit that must hold after every step. */
class Invariants {
  readonly #cluster: TestCluster;
  /** The first decision seen for each transaction. */
  readonly #decisions = new Map<string, Decision>();
  /** The value seen for each key and version. */
  readonly #values = new Map<string, string>();
  /** The newest version of each key on any node. */
  readonly #newest = new Map<string, Write>();
  /** The last version seen for each node and key. */
  readonly #held = new Map<string, number>();

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  /** Checks all running nodes. */
  check(): void {
    const up = this.#cluster.names.filter((name) => this.#cluster.isUp(name));
    for (const name of up) {
      this.#checkAgreement(name);
      for (const key of keys) this.#checkVersions(name, key);
    }
    for (const name of up) for (const key of keys) this.#checkLocking(name, key);
  }

  /** All nodes reach the same decision, and no node reverses its decision. */
  #checkAgreement(name: NodeId): void {
    const { journal } = this.#cluster.machine(name).node;
    for (const coordinator of this.#cluster.names)
      for (const { id, decision } of journal.decisionsBy(coordinator)) {
        const known = this.#decisions.get(formatId(id)) ?? decision;
        invariant(
          known === decision,
          () => `Agreement: ${formatId(id)} was decided as ${known}, but ${name} has ${decision}`,
        );
        this.#decisions.set(formatId(id), decision);
      }
  }

  /** All replicas apply the same sequence of versions to a key, and none reverts, even across a crash. */
  #checkVersions(name: NodeId, key: string): void {
    const held = this.#cluster.machine(name).node.journal.valueOf(key);
    const before = this.#held.get(`${name} ${key}`) ?? 0;
    const version = held?.version ?? 0;
    invariant(
      version >= before,
      () => `Monotonic versions: ${name} held version ${before} of ${key}, and then ${version}`,
    );
    this.#held.set(`${name} ${key}`, version);
    if (held === null) return;
    const value = JSON.stringify(held.value);
    const known = this.#values.get(`${key} ${version}`) ?? value;
    invariant(
      known === value,
      () => `Unique versions: version ${version} of ${key} is ${known}, but ${name} has ${value}`,
    );
    this.#values.set(`${key} ${version}`, known);
    if (version > (this.#newest.get(key)?.version ?? 0)) this.#newest.set(key, held);
  }

  /**
   * Checks that a node that has not applied a committed write still holds the lock on the key. The node must have
   * locked it when it voted for the write.
   */
  #checkLocking(name: NodeId, key: string): void {
    const { journal } = this.#cluster.machine(name).node;
    const newest = this.#newest.get(key)?.version ?? 0;
    const version = journal.valueOf(key)?.version ?? 0;
    const text = () => `Locking: ${name} has version ${version} of ${key} unlocked, but ${newest} is committed`;
    invariant(version === newest || journal.isLocked(key), text);
  }
}
