/** Runs the quorum store under random faults (../../testing/chaos.ts) and checks its invariants after each move. */
import { type HistoryEvent, checkSync } from 'knossos-ts';
import { messageOf, invariant } from '../../../src/core/errors.ts';
import { nodeNames, type NodeId } from '../../../src/core/ids.ts';
import { seeded } from '../../../src/core/random.ts';
import { Chaos as AnyChaos } from '../../testing/chaos.ts';
import { QuorumClient } from '../client.ts';
import { type QuorumTypes, type Version, isNewer } from '../messages.ts';
import type { QuorumMachine } from '../protocol.ts';
import { TestCluster } from './cluster.ts';

export interface ChaosOptions {
  readonly bug?: string | null;
  readonly values?: { readonly [name: string]: number | string };
  readonly crashes?: boolean;
}

/** Long timeouts, because simulated time jumps to the next timer and short ones would expire too often. */
const defaults = { timeout: 5_000, repairInterval: 500 };

const keys = ['a', 'b'];

export class Chaos {
  readonly #names: readonly NodeId[];
  readonly #cluster: TestCluster;
  readonly #chaos: AnyChaos<QuorumTypes, QuorumMachine>;

  constructor(seed: number, { bug = null, values = {}, crashes = true }: ChaosOptions = {}) {
    const random = seeded(seed);
    const names = nodeNames(random.pick([3, 3, 4, 5]));
    const cluster = new TestCluster({ nodes: names.length, bug, values: { ...defaults, ...values } });
    const invariants = new Invariants(cluster, names);
    this.#names = names;
    this.#cluster = cluster;
    this.#chaos = new AnyChaos(
      {
        names,
        cluster,
        keys,
        crashes,
        client: (context) => new QuorumClient(context),
        call: (key, draw, unique) =>
          draw.chance(0.5) ? { f: 'read', key, value: null } : { f: 'write', key, value: unique() },
        check: (down) => invariants.check(down),
      },
      random,
    );
  }

  get history(): readonly HistoryEvent[] {
    return this.#chaos.history;
  }

  run(moves: number): void {
    this.#chaos.run(moves);
  }

  /** Returns each node's version of the first key on which the nodes disagree, or null if they have converged. */
  divergence(): string | null {
    for (const key of keys) {
      const held = this.#names.map((name) => JSON.stringify(this.#cluster.machine(name).node.replica.get(key)));
      if (new Set(held).size > 1) return held.join(' ');
    }
    return null;
  }
}

export interface Claims {
  readonly linearizable: boolean;
  readonly converges: boolean;
}

export const all: Claims = { linearizable: true, converges: true };
export const linearizable: Claims = { linearizable: true, converges: false };
export const eventual: Claims = { linearizable: false, converges: true };

/**
 * Runs the cluster and returns a description of the first violation, or null. Convergence and linearizability are
 * checked only if they are in `claims`.
 */
export function findViolation(chaos: Chaos, claims: Claims): string | null {
  try {
    chaos.run(1_500);
  } catch (error) {
    return messageOf(error);
  }
  if (claims.converges && chaos.divergence() !== null) return `Diverged: ${chaos.divergence()}`;
  if (!claims.linearizable) return null;
  const { verdict } = checkSync(chaos.history, { model: 'register', ties: 'ordered' });
  return verdict.valid === true ? null : `${verdict.valid === false ? 'Not' : 'Perhaps not'} linearizable`;
}

/** Invariants over the internal state of the quorum store that must hold after every move. */
class Invariants {
  readonly #cluster: TestCluster;
  readonly #names: readonly NodeId[];
  /** The value seen for each key and stamp. */
  readonly #values = new Map<string, string>();
  /** The last version seen for each node and key. */
  readonly #held = new Map<string, Version>();

  constructor(cluster: TestCluster, names: readonly NodeId[]) {
    this.#cluster = cluster;
    this.#names = names;
  }

  /** Checks all nodes except those in `down`. Call it after every move. */
  check(down: ReadonlySet<NodeId>): void {
    for (const name of this.#names)
      if (!down.has(name))
        for (const key of keys) {
          const version = this.#cluster.machine(name).node.replica.get(key);
          this.#checkMonotonic(name, key, version);
          if (version !== null) this.#checkUniqueStamp(version);
        }
  }

  /** A replica never reverts to an older version, even across a crash. */
  #checkMonotonic(name: NodeId, key: string, version: Version | null): void {
    const before = this.#held.get(`${name} ${key}`) ?? null;
    const text = () => `${name} held ${JSON.stringify(before)}, and then ${JSON.stringify(version)}`;
    invariant(!isNewer(before, version), () => `Monotonic versions: ${text()}`);
    if (version !== null) this.#held.set(`${name} ${key}`, version);
  }

  /** A stamp identifies exactly one value. */
  #checkUniqueStamp({ key, stamp, value }: Version): void {
    const id = `${key} ${stamp.counter} ${stamp.id}`;
    const known = this.#values.get(id) ?? JSON.stringify(value);
    invariant(known === JSON.stringify(value), () => `Unique stamps: ${id} is ${known} and ${JSON.stringify(value)}`);
    this.#values.set(id, known);
  }
}
