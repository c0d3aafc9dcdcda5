/** Invariants of the chain, checked on the nodes' internal state. */
import { invariant } from '../../../src/core/errors.ts';
import type { NodeId } from '../../../src/core/ids.ts';
import type { Instant } from '../../../src/core/time.ts';
import type { CraqNode } from '../node.ts';
import type { TestCluster } from './cluster.ts';

export class Invariants {
  readonly #cluster: TestCluster;
  readonly #names: readonly NodeId[];
  /** The committed entries as JSON, by sequence number. */
  readonly #committed = new Map<number, string>();
  /** The last sequence number checked for each node incarnation. */
  readonly #seen = new WeakMap<CraqNode, number>();

  constructor(cluster: TestCluster, names: readonly NodeId[]) {
    this.#cluster = cluster;
    this.#names = names;
  }

  /** The highest sequence number known to be committed. */
  get committed(): number {
    return Math.max(0, ...this.#committed.keys());
  }

  /** Checks all running nodes. Called after every step. */
  check(down: ReadonlySet<NodeId>): void {
    const nodes = this.#names.filter((name) => !down.has(name)).map((name) => this.#cluster.node(name));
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

/** Checks that only one epoch serves. Clocks do not drift here, so the latest `now` is the current time. */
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
    const [own, its] = [node.store.entryAt(seq), other.store.entryAt(seq)];
    invariant(
      own === null || own.epoch === its?.epoch,
      () => `Update propagation: ${node.self} holds ${JSON.stringify(own)}, and its successor ${JSON.stringify(its)}`,
    );
  }
}
