/** The chaos test of Raft, and its safety properties (paper, figure 3). */
import type { HistoryEvent } from 'knossos-ts';
import { invariant } from '../../../src/core/errors.ts';
import type { NodeId } from '../../../src/core/ids.ts';
import type { Random } from '../../../src/core/random.ts';
import type { Guarantee } from '../../../src/protocol/guarantees.ts';
import { ChaosTest } from '../../testing/chaos.ts';
import type { Entry, RaftDialect } from '../messages.ts';
import type { RaftNode } from '../node.ts';
import { raft } from '../system.ts';
import { add, remove, transfer } from './bodies.ts';
import { TestCluster } from './cluster.ts';
import { findContradiction } from './log-oracle.ts';

const maxDrift = 0.1;

export const chaos: ChaosTest<RaftDialect, TestCluster> = new ChaosTest(raft, {
  Cluster: TestCluster,
  values: { maxEntriesPerAppend: 3, maxSessions: 6, snapshotEvery: 7, snapshotChunk: 2, maxDrift },
  steps: 2_500,
  calmProbability: 0.012,
  calmRounds: 14,
  slowSyncProbability: 0.1,
  invariants: (cluster) => new Invariants(cluster),
  disturb,
  leftovers,
});

const runningNodes = (cluster: TestCluster): readonly RaftNode[] =>
  cluster.names.filter((name) => cluster.isUp(name)).map((name) => cluster.node(name));

const leaderOf = (cluster: TestCluster): RaftNode | undefined =>
  runningNodes(cluster).find(({ role }) => role.kind === 'leader');

/** Sometimes changes the rate of a clock, or requests a leadership transfer or a membership change. */
function disturb(cluster: TestCluster, random: Random): void {
  if (!random.chance(0.02)) return;
  const name = random.pick(cluster.names);
  const leader = leaderOf(cluster);
  if (leader === undefined) return cluster.drift(name, maxDrift * (2 * random.unit() - 1));
  const { self, membership } = leader;
  if (random.chance(0.4)) cluster.request(self, transfer(name));
  else if (!membership.includes(name)) cluster.request(self, add(name));
  else if (membership.members.length > 2) cluster.request(self, remove(name));
}

/**
 * Adds the removed servers back. Then checks that there is one leader, that all nodes are members, and that they all
 * apply a new entry.
 */
function leftovers(cluster: TestCluster): string | null {
  for (const name of cluster.names) {
    const leader = leaderOf(cluster);
    if (leader?.membership.includes(name) !== false) continue;
    cluster.request(leader.self, add(name));
    cluster.advance(2_000);
  }
  const nodes = runningNodes(cluster);
  const committed = Math.max(...nodes.map(({ commitIndex }) => commitIndex));
  for (const name of cluster.names) cluster.request(name, { type: 'open_session' });
  cluster.advance(2_000);
  const leaders = nodes.filter(({ role }) => role.kind === 'leader');
  if (leaders.length !== 1) return `${leaders.length} leaders`;
  const members = leaders[0]?.membership.members ?? [];
  if (members.length !== nodes.length) return `the members are ${members.join(' ')}`;
  const applied = nodes.map(({ lastApplied }) => lastApplied);
  return new Set(applied).size > 1 || Math.min(...applied) <= committed ? `applied up to ${applied.join(' ')}` : null;
}

class Invariants {
  readonly #cluster: TestCluster;
  /** The entries known to be committed, starting at index 1. */
  readonly #committed: Entry[] = [];
  readonly #leaders = new Map<number, NodeId>();
  /** The last applied index of each node incarnation. */
  readonly #applied = new WeakMap<RaftNode, number>();

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    cluster.afterStep = (name) => this.#checkNode(cluster.node(name));
  }

  #checkNode(node: RaftNode): void {
    this.#checkMonotonicity(node);
    this.#stateMachineSafety(node);
    if (node.role.kind !== 'leader' || this.#leaders.get(node.term) === node.self) return;
    const other = this.#leaders.get(node.term);
    invariant(other === undefined, () => `Election Safety: ${other} and ${node.self} both lead term ${node.term}`);
    this.#leaders.set(node.term, node.self);
    for (const [at, entry] of this.#committed.entries())
      invariant(
        at + 1 <= node.log.base || node.log.termAt(at + 1) === entry.term,
        () => `Leader Completeness: ${node.self} leads term ${node.term} without committed entry ${at + 1}`,
      );
  }

  /** Log Matching: if two logs have the same term at an index, they are identical up to that index. */
  check(): void {
    const nodes = runningNodes(this.#cluster);
    for (const [at, one] of nodes.entries())
      for (const other of nodes.slice(at + 1)) {
        let agree = false;
        const base = Math.max(one.log.base, other.log.base);
        for (let index = Math.min(one.log.lastIndex, other.log.lastIndex); index > base; index--) {
          agree ||= one.log.termAt(index) === other.log.termAt(index);
          const same = JSON.stringify(one.log.at(index)) === JSON.stringify(other.log.at(index));
          invariant(!agree || same, () => `Log Matching: ${one.self} and ${other.self} differ at ${index}`);
        }
      }
  }

  checkHistory(history: readonly HistoryEvent[], model: Guarantee | undefined): string | null {
    if (model !== 'linearizable' && model !== 'sequential') return null;
    return findContradiction(this.#committed, this.#cluster.node('n1').settings.maxSessions, history, model);
  }

  /** Checks that terms never decrease along the log, and that `lastApplied` never decreases before a restart. */
  #checkMonotonicity(node: RaftNode): void {
    const { log, self, lastApplied: applied } = node;
    for (let index = log.base + 1; index <= log.lastIndex; index++) {
      const before = log.termAt(index - 1) as number;
      const term = log.at(index).term;
      invariant(
        before <= term,
        () => `${self} holds an entry of term ${term} at ${index}, after one of term ${before}`,
      );
    }
    const last = log.lastTerm;
    invariant(last <= node.term, () => `${self} is in term ${node.term} and holds an entry of term ${last}`);
    const earlier = this.#applied.get(node) ?? 0;
    invariant(earlier <= applied, () => `${self} had applied ${earlier}, and now only ${applied}`);
    this.#applied.set(node, applied);
  }

  #stateMachineSafety(node: RaftNode): void {
    for (let index = this.#committed.length + 1; index <= node.commitIndex; index++)
      this.#committed.push(node.log.at(index));
    const known = this.#committed[node.commitIndex - 1];
    // By Log Matching, equal terms at this index imply identical logs up to it.
    invariant(
      known === undefined || node.log.termAt(node.commitIndex) === known.term,
      () => `State Machine Safety: ${node.self} committed another entry at ${node.commitIndex}`,
    );
  }
}
