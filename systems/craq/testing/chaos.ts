/** The chaos test of CRAQ, and the invariants of the chain. */
import { invariant } from '../../../src/core/errors.ts';
import type { Instant } from '../../../src/core/time.ts';
import { ChaosTest } from '../../testing/chaos.ts';
import type { CraqDialect } from '../messages.ts';
import type { CraqNode } from '../node.ts';
import { craq } from '../system.ts';
import { TestCluster } from './cluster.ts';

export const chaos: ChaosTest<CraqDialect, TestCluster> = new ChaosTest(craq, {
  Cluster: TestCluster,
  nodeCounts: [2, 3, 3, 4, 5],
  // Most lease renewals are skipped, so leases must be longer than usual.
  values: { lease: 1_500, failureTimeout: 400, electionMin: 1_000, electionMax: 2_000 },
  steps: 2_500,
  warmUp: 8_000,
  calmProbability: 0.03,
  invariants: (cluster) => new Invariants(cluster),
  leftovers: (cluster) => {
    const chains = cluster.names.map((name) => cluster.chain(name));
    return new Set(chains).size > 1 || chains[0]?.split('-').length !== chains.length ? chains.join(' ') : null;
  },
});

class Invariants {
  readonly #cluster: TestCluster;
  /** The committed entries as JSON, by sequence number. */
  readonly #committed = new Map<number, string>();
  /** The last sequence number checked for each node incarnation. */
  readonly #seen = new WeakMap<CraqNode, number>();

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  /** Checks all running nodes. Called after every step. */
  check(): void {
    const nodes = this.#cluster.names
      .filter((name) => this.#cluster.isUp(name))
      .map((name) => this.#cluster.node(name));
    for (const node of nodes) this.#oneOrder(node);
    oneEpochServes(nodes);
    for (const node of nodes) for (const other of nodes) checkPrefix(node, other);
  }

  /** Checks that all nodes commit the same entry at each sequence number. */
  #oneOrder(node: CraqNode): void {
    const { store, self } = node;
    for (let seq = (this.#seen.get(node) ?? 0) + 1; seq <= store.committed; seq++) {
      const entry = store.entryAt(seq);
      if (entry === null) continue;
      const text = JSON.stringify(entry);
      const known = this.#committed.get(seq) ?? text;
      invariant(known === text, () => `One order: ${self} has committed ${text}, and another node ${known}`);
      this.#committed.set(seq, text);
    }
    const before = this.#seen.get(node) ?? 0;
    invariant(
      before <= store.committed,
      () => `Monotonic commits: ${self} went from ${before} back to ${store.committed}`,
    );
    this.#seen.set(node, store.committed);
  }
}

/**
 * Checks that all serving nodes are in the same epoch. Clocks do not drift in this test, so the latest `now` of any
 * node is the current time.
 */
function oneEpochServes(nodes: readonly CraqNode[]): void {
  const now = Math.max(...nodes.map((node) => node.now)) as Instant;
  const serving = nodes.filter((node) => node.isMember && node.isCurrent && node.lease.holdsAt(now));
  const epochs = new Set(serving.map(({ epoch }) => epoch));
  const members = () => serving.map(({ self, epoch }) => `${self} in epoch ${epoch}`).join(', ');
  invariant(epochs.size <= 1, () => `One epoch serves: ${members()}`);
}

/** The Update Propagation Invariant: once both are reconciled, a successor's log is a prefix of its predecessor's. */
function checkPrefix(node: CraqNode, other: CraqNode): void {
  if (node.successor !== other.self || node.epoch !== other.epoch || !node.isReconciled || !other.isReconciled) return;
  const { last, committed } = other.store;
  for (let seq = committed + 1; seq <= Math.min(last, node.store.last); seq++) {
    const own = node.store.entryAt(seq);
    const its = other.store.entryAt(seq);
    invariant(
      own === null || own.epoch === its?.epoch,
      () => `Update propagation: ${node.self} holds ${JSON.stringify(own)}, and its successor ${JSON.stringify(its)}`,
    );
  }
}
