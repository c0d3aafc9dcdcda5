/** Runs two-phase commit under random faults (../../testing/chaos.ts) and checks its invariants after each move. */
import { type HistoryEvent, type Value, checkSync } from 'knossos-ts';
import { messageOf, invariant } from '../../../src/core/errors.ts';
import { noKey, nodeNames, type NodeId } from '../../../src/core/ids.ts';
import type { Json } from '../../../src/core/json.ts';
import { seeded, type Random } from '../../../src/core/random.ts';
import type { Call } from '../../../src/protocol/client.ts';
import { Chaos as AnyChaos } from '../../testing/chaos.ts';
import { TwoPhaseClient } from '../client.ts';
import { type TwoPhaseTypes, type Decision, formatId, type Write } from '../messages.ts';
import type { TwoPhaseMachine } from '../protocol.ts';
import { TestCluster } from './cluster.ts';

export interface ChaosOptions {
  readonly bug?: string | null;
  readonly values?: { readonly [name: string]: number | string };
  /** If true, every operation is a transaction that reads or writes both keys, so they act as a single register. */
  readonly together?: boolean;
}

/** A long timeout, because simulated time jumps to the next timer and a short one would expire too often. */
const defaults = { timeout: 2_000 };

const keys = ['a', 'b'];

export class Chaos {
  readonly names: readonly NodeId[];
  readonly cluster: TestCluster;
  readonly #chaos: AnyChaos<TwoPhaseTypes, TwoPhaseMachine>;

  constructor(seed: number, { bug = null, values = {}, together = false }: ChaosOptions = {}) {
    const random = seeded(seed);
    this.names = nodeNames(random.pick([1, 2, 3, 3, 4]));
    this.cluster = new TestCluster({ nodes: this.names.length, bug, values: { ...defaults, ...values } });
    const invariants = new Invariants(this.cluster, this.names);
    const setup = {
      names: this.names,
      cluster: this.cluster,
      keys,
      crashes: true,
      client: (context: ConstructorParameters<typeof TwoPhaseClient>[0]) => new TwoPhaseClient(context),
      call: together ? bothKeys : oneKey,
      check: (down: ReadonlySet<NodeId>) => invariants.check(down),
    };
    this.#chaos = new AnyChaos(setup, random);
  }

  run(moves: number): void {
    this.#chaos.run(moves);
  }

  /**
   * The history as register operations: an insert becomes a cas from null, and a transaction on both keys becomes a
   * read or write of one key.
   */
  get history(): readonly HistoryEvent[] {
    return this.#chaos.history.map((event) => (event.f === 'txn' ? asOneRegister(event) : asCas(event)));
  }

  /**
   * Describes any unfinished work or divergence, or returns null. Neither may remain once a healthy cluster has been
   * idle for a while.
   */
  leftovers(): string | null {
    for (const name of this.names) {
      const { ready, unacknowledged, reads } = this.cluster.machine(name).inspect();
      if (ready !== 0 || unacknowledged !== 0 || reads !== 0)
        return `${name}: ${JSON.stringify({ ready, unacknowledged, reads })}`;
    }
    for (const key of keys) {
      const held = this.names.map((name) => JSON.stringify(this.cluster.machine(name).peek(key)));
      if (new Set(held).size > 1) return held.join(' ');
    }
    return null;
  }
}

function oneKey(key: string, random: Random, unique: () => number): Call {
  const chance = random.unit();
  if (chance < 0.4) return { f: 'read', key, value: null };
  if (chance < 0.7) return { f: 'write', key, value: unique() };
  const value = unique();
  if (chance < 0.8) return { f: 'insert', key, value };
  return { f: 'cas', key, value: [Math.max(1, value - 1 - random.below(4)), value] };
}

function bothKeys(_key: string, random: Random, unique: () => number): Call {
  const value = unique();
  const isRead = random.chance(0.5);
  return { f: 'txn', key: noKey, value: keys.map((key): Json => (isRead ? ['r', key, null] : ['w', key, value])) };
}

function asCas(event: HistoryEvent): HistoryEvent {
  if (event.f !== 'insert') return event;
  if (event.type !== 'ok') return { ...event, f: 'cas', value: [null, event.value] };
  const { inserted, ...rest } = event.value as { readonly inserted: boolean };
  return { ...event, f: 'cas', value: { swapped: inserted, ...rest } };
}

function asOneRegister(event: HistoryEvent): HistoryEvent {
  const parts = (event.type === 'ok' ? (event.value as { parts: Value }).parts : event.value) as [
    string,
    string,
    Value,
  ][];
  const isRead = parts[0]?.[0] === 'r';
  const seen = parts.map(([, , value]) => (isRead && event.type === 'ok' ? (value as { value: Value }).value : value));
  // A read that saw half of a transaction is mapped to -1, a value that is never written.
  const value = seen.every((one) => one === seen[0]) ? (seen[0] ?? null) : -1;
  return { ...event, f: isRead ? 'read' : 'write', key: 'both', value };
}

/** Runs the cluster and returns a description of the first violation, or null. */
export function findViolation(chaos: Chaos): string | null {
  try {
    chaos.run(1_500);
  } catch (error) {
    return messageOf(error);
  }
  const leftovers = chaos.leftovers();
  if (leftovers !== null) return `Not quiescent: ${leftovers}`;
  const { verdict } = checkSync(chaos.history, { model: 'cas-register', ties: 'ordered' });
  return verdict.valid === true ? null : `${verdict.valid === false ? 'Not' : 'Perhaps not'} linearizable`;
}

/** Invariants over the internal state of two-phase commit that must hold after every move. */
class Invariants {
  readonly #cluster: TestCluster;
  readonly #names: readonly NodeId[];
  /** The first decision seen for each transaction. */
  readonly #decisions = new Map<string, Decision>();
  /** The value seen for each key and version. */
  readonly #values = new Map<string, string>();
  /** The newest version of each key on any node. */
  readonly #newest = new Map<string, Write>();
  /** The last version seen for each node and key. */
  readonly #held = new Map<string, number>();

  constructor(cluster: TestCluster, names: readonly NodeId[]) {
    this.#cluster = cluster;
    this.#names = names;
  }

  /** Checks all nodes except those in `down`. Call it after every move. */
  check(down: ReadonlySet<NodeId>): void {
    const up = this.#names.filter((name) => !down.has(name));
    for (const name of up) {
      this.#checkAgreement(name);
      for (const key of keys) this.#checkVersions(name, key);
    }
    for (const name of up) for (const key of keys) this.#checkLocking(name, key);
  }

  /** All nodes reach the same decision, and no node reverses its decision. */
  #checkAgreement(name: NodeId): void {
    const { journal } = this.#cluster.machine(name).node;
    for (const coordinator of this.#names)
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

  /** A node that lacks a committed write has voted for it, and must still hold the lock. */
  #checkLocking(name: NodeId, key: string): void {
    const { journal } = this.#cluster.machine(name).node;
    const newest = this.#newest.get(key)?.version ?? 0;
    const version = journal.valueOf(key)?.version ?? 0;
    const text = () => `Locking: ${name} has version ${version} of ${key} unlocked, but ${newest} is committed`;
    invariant(version === newest || journal.isLocked(key), text);
  }
}
