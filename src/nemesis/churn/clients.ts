/**
 * The clients of the shifts. Operations take most of the processor time of a run, so clients are silent until they are
 * called, and are called where they can show something: at a new leader, at one that was replaced, at a node that is away.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import type { CompletedOperation } from '../scheduler.ts';
import type { ScheduleEffects } from '../fault-record.ts';
import { others } from '../grudge.ts';
import type { ClusterView } from './cluster-view.ts';
import type { ChurnProfile } from './profile.ts';

type ClientEffects = Pick<ScheduleEffects, 'sendRequest'>;

export class ChurnClients {
  readonly #cluster: ClusterView;
  readonly #sidelined: () => readonly NodeId[];
  readonly #profile: ChurnProfile;
  readonly #random: Random;
  /** How many operations must end before the next volley. */
  #pending = 0;

  constructor(cluster: ClusterView, sidelined: () => readonly NodeId[], profile: ChurnProfile, random: Random) {
    this.#cluster = cluster;
    this.#sidelined = sidelined;
    this.#profile = profile;
    this.#random = random;
  }

  /** A write, and often some more operations at the same time. */
  sendBatch(effects: ClientEffects, first: NodeId = this.#pickTarget()): void {
    const random = this.#random;
    this.#pending = 1 + random.below(this.#profile.maxBatchSize);
    effects.sendRequest(first, 'write');
    if (!this.#cluster.hasLeaders && random.chance(this.#profile.readAfterWrite / 2)) this.sendRead(effects);
    for (let more = 1; more < this.#pending; more++)
      effects.sendRequest(this.#pickTarget(), random.chance(0.7) ? 'write' : 'read');
  }

  sendRead(effects: ClientEffects, key?: string): void {
    effects.sendRequest(this.#pickTarget(), 'read', key);
  }

  /** Operations that reach a new leader before it has heard from anybody. */
  sendToNewLeader(effects: ClientEffects, leader: NodeId): void {
    this.sendBatch(effects, leader);
    if (this.#random.chance(this.#profile.readAfterWrite)) effects.sendRequest(leader, 'read');
  }

  /** To be called from time to time. Without a leader, clients would mostly be sent from node to node. */
  maybeSendBatch(effects: ClientEffects): void {
    const { hasLeaders, leaders } = this.#cluster;
    const mayServe = !hasLeaders || others(leaders, this.#sidelined()).length > 0;
    if (this.#random.chance(mayServe ? 0.8 : 0.03)) this.sendBatch(effects);
  }

  /** Operations for nodes that have just lost their majority. */
  sendToMinority(effects: ClientEffects, nodes: readonly NodeId[]): void {
    const random = this.#random;
    const [first, { hasLeaders }] = [random.pick(nodes), this.#cluster];
    for (let left = 1 + random.below(3); left > 0; left--)
      effects.sendRequest(
        random.chance(0.7) ? first : random.pick(nodes),
        hasLeaders || random.chance(0.7) ? 'write' : 'read',
      );
  }

  /** Reads the key of a write that has succeeded. Returns whether some node was asked that may have missed it. */
  readBack(effects: ClientEffects, { key, node }: CompletedOperation): boolean {
    const random = this.#random;
    const { nodes, hasLeaders, deposed } = this.#cluster;
    const sidelined = this.#sidelined().filter((candidate) => this.#cluster.servesReads(candidate));
    const maybeStale = hasLeaders
      ? [...deposed, ...sidelined]
      : sidelined.filter(() => random.chance(this.#profile.readAfterWrite / 2));
    const readers = new Set(maybeStale.filter((candidate) => candidate !== node));
    for (const candidate of readers) effects.sendRequest(candidate, 'read', key);
    if (random.chance(this.#profile.readAfterWrite))
      effects.sendRequest(hasLeaders && random.chance(0.5) ? this.#pickTarget() : random.pick(nodes), 'read', key);
    return readers.size > 0;
  }

  /** Where any node coordinates, a second read may miss what the first one saw. */
  maybeReadAgain(effects: ClientEffects, { key }: CompletedOperation): void {
    if (!this.#cluster.hasLeaders && this.#random.chance(this.#profile.readAfterWrite / 2)) this.sendRead(effects, key);
  }

  /** To be called for each write that has ended. Returns whether the volley is over. */
  recordCompletion(): boolean {
    return --this.#pending <= 0;
  }

  #pickTarget(): NodeId {
    const random = this.#random;
    const { nodes, leaders } = this.#cluster;
    const working = others(leaders, this.#sidelined());
    if (working.length > 0 && random.chance(0.85)) return random.pick(working);
    if (leaders.length > 0 && random.chance(0.6)) return random.pick(leaders);
    return random.pick(random.chance(0.8) ? others(nodes, this.#sidelined()) : nodes);
  }
}
