/**
 * Directs the clients during quorum churn. Operations account for most of a run's CPU time, so clients stay paused.
 * They send requests only to nodes where a request can expose a bug: a new leader, a deposed leader or a sidelined node
 * (one outside the working majority).
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { CompletedOperation } from '../scheduler.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import { others } from '../../../nemesis/grudge.ts';
import type { ClusterView } from './cluster-view.ts';
import { type ChurnProfile, optionalChance } from './profile.ts';

type ClientEffects = Pick<ScheduleEffects, 'sendRequest'>;

export class ChurnClients {
  readonly #cluster: ClusterView;
  readonly #sidelined: () => readonly NodeId[];
  readonly #profile: () => ChurnProfile;
  readonly #random: Random;
  /** Number of completions to wait for before the next batch. */
  #pending = 0;

  constructor(cluster: ClusterView, sidelined: () => readonly NodeId[], profile: () => ChurnProfile, random: Random) {
    this.#cluster = cluster;
    this.#sidelined = sidelined;
    this.#profile = profile;
    this.#random = random;
  }

  /** Sends a write to `first`, often together with a few concurrent operations. */
  sendBatch(effects: ClientEffects, first: NodeId = this.#pickTarget()): void {
    const random = this.#random;
    this.#pending = 1 + random.below(this.#profile().maxBatchSize);
    effects.sendRequest(first, 'write');
    if (!this.#cluster.hasLeaders && random.chance(this.#profile().readAfterWrite / 2)) this.sendRead(effects);
    for (let more = 1; more < this.#pending; more++)
      effects.sendRequest(this.#pickTarget(), random.chance(this.#profile().batchWrites) ? 'write' : 'read');
  }

  sendRead(effects: ClientEffects, key?: string): void {
    effects.sendRequest(this.#pickTarget(), 'read', key);
  }

  /** Sends operations that reach a new leader before it has heard from any follower. */
  sendToNewLeader(effects: ClientEffects, leader: NodeId): void {
    this.sendBatch(effects, leader);
    if (this.#random.chance(this.#profile().readAfterWrite)) effects.sendRequest(leader, 'read');
  }

  /**
   * Called periodically. While there is no leader, it sends a batch only occasionally, because clients would just be
   * redirected.
   */
  maybeSendBatch(effects: ClientEffects): void {
    const { hasLeaders, leaders } = this.#cluster;
    const mayServe = !hasLeaders || others(leaders, this.#sidelined()).length > 0;
    if (this.#random.chance(mayServe ? 0.8 : 0.03)) this.sendBatch(effects);
  }

  /** Sends operations to nodes that have just been separated from the majority. */
  sendToMinority(effects: ClientEffects, nodes: readonly NodeId[]): void {
    const random = this.#random;
    const first = random.pick(nodes);
    const { hasLeaders } = this.#cluster;
    for (let left = 1 + random.below(this.#profile().maxMinorityWrites); left > 0; left--)
      effects.sendRequest(
        random.chance(0.7) ? first : random.pick(nodes),
        hasLeaders || random.chance(0.7) ? 'write' : 'read',
      );
  }

  /**
   * Reads back the key of an acknowledged write. Returns whether a read went to a node that may have missed the write.
   */
  readBack(effects: ClientEffects, { key, node }: CompletedOperation): boolean {
    const random = this.#random;
    const { nodes, hasLeaders, deposed } = this.#cluster;
    const sidelined = this.#sidelined().filter((candidate) => this.#cluster.servesReads(candidate));
    const maybeStale = hasLeaders
      ? [...deposed, ...sidelined]
      : sidelined.filter(() => random.chance(this.#profile().readAfterWrite / 2));
    const readers = new Set(maybeStale.filter((candidate) => candidate !== node));
    for (const candidate of readers) effects.sendRequest(candidate, 'read', key);
    if (random.chance(this.#profile().readAfterWrite))
      effects.sendRequest(hasLeaders && random.chance(0.5) ? this.#pickTarget() : random.pick(nodes), 'read', key);
    return readers.size > 0;
  }

  /**
   * In a leaderless system, sometimes reads the key again. The second read may expose a bug by missing a value that the
   * first read saw.
   */
  maybeReadAgain(effects: ClientEffects, { key }: CompletedOperation): void {
    if (!this.#cluster.hasLeaders && this.#random.chance(this.#profile().readAfterWrite / 2))
      this.sendRead(effects, key);
  }

  /** Records the completion of a write. Returns whether the current batch is finished. */
  recordCompletion(): boolean {
    return --this.#pending <= 0;
  }

  #pickTarget(): NodeId {
    const random = this.#random;
    const { nodes, leaders } = this.#cluster;
    const working = others(leaders, this.#sidelined());
    const { viaFollower } = this.#profile();
    if (optionalChance(random, viaFollower)) {
      const followers = others(nodes, [...leaders, ...this.#sidelined()]);
      if (followers.length > 0) return random.pick(followers);
    }
    if (working.length > 0 && random.chance(0.85)) return random.pick(working);
    if (leaders.length > 0 && random.chance(0.6)) return random.pick(leaders);
    return random.pick(random.chance(0.8) ? others(nodes, this.#sidelined()) : nodes);
  }
}
