/** The chaos test (../../testing/chaos.ts) for CRAQ. It checks invariants.ts after each step. */
import { type HistoryEvent, checkSync } from 'knossos-ts';
import { messageOf } from '../../../src/core/errors.ts';
import { nodeNames, type NodeId } from '../../../src/core/ids.ts';
import { seeded, type Random } from '../../../src/core/random.ts';
import type { Call } from '../../../src/protocol/client.ts';
import { RaftClient } from '../../raft/client.ts';
import { Chaos as BaseChaos } from '../../testing/chaos.ts';
import type { CraqDialect } from '../messages.ts';
import type { CraqMachine } from '../protocol.ts';
import { TestCluster } from './cluster.ts';
import { Invariants } from './invariants.ts';

export interface ChaosOptions {
  readonly bug?: string | null;
  readonly values?: { readonly [name: string]: number | string };
}

/** Time jumps to whichever timer fires and most renewals are skipped, so leases must be longer than usual. */
const defaults = { lease: 1_500, failureTimeout: 400, electionMin: 1_000, electionMax: 2_000 };

const keys = ['a', 'b'];

export class Chaos {
  readonly names: readonly NodeId[];
  readonly cluster: TestCluster;
  readonly invariants: Invariants;
  readonly #chaos: BaseChaos<CraqDialect, CraqMachine>;

  constructor(seed: number, { bug = null, values = {} }: ChaosOptions = {}) {
    const random = seeded(seed);
    this.names = nodeNames(random.pick([2, 3, 3, 4, 5]));
    this.cluster = new TestCluster({ nodes: this.names.length, bug, values: { ...defaults, ...values } });
    this.cluster.advance(8_000);
    this.invariants = new Invariants(this.cluster, this.names);
    const target = {
      names: this.names,
      cluster: this.cluster,
      keys,
      crashes: true,
      calmProbability: 0.03,
      client: (context: ConstructorParameters<typeof RaftClient>[0]) => new RaftClient(context),
      call,
      check: (down: ReadonlySet<NodeId>) => this.invariants.check(down),
    };
    this.#chaos = new BaseChaos(target, random);
  }

  run(steps: number): void {
    this.#chaos.run(steps);
  }

  get history(): readonly HistoryEvent[] {
    return this.#chaos.history;
  }

  /** Describes how the nodes' chains or values still differ after recovery, or returns null if they agree. */
  divergence(): string | null {
    const chains = this.names.map((name) => this.cluster.chain(name));
    if (new Set(chains).size > 1 || chains[0]?.split('-').length !== this.names.length) return chains.join(' ');
    for (const key of keys) {
      const held = this.names.map((name) => JSON.stringify(this.cluster.machine(name).peek(key)));
      if (new Set(held).size > 1) return `${key}: ${held.join(' ')}`;
    }
    return null;
  }
}

function call(key: string, random: Random, unique: () => number): Call {
  const chance = random.unit();
  if (chance < 0.5) return { f: 'read', key, value: null };
  const value = unique();
  if (chance < 0.75) return { f: 'write', key, value };
  return { f: 'cas', key, value: [Math.max(1, value - 1 - random.below(4)), value] };
}

/** Runs the chaos test and returns the violation, or null. */
export function findViolation(chaos: Chaos): string | null {
  try {
    chaos.run(2_500);
  } catch (error) {
    return messageOf(error);
  }
  const divergence = chaos.divergence();
  if (divergence !== null) return `Not converged: ${divergence}`;
  const { verdict } = checkSync(chaos.history, { model: 'cas-register' });
  return verdict.valid === true ? null : `${verdict.valid === false ? 'Not' : 'Perhaps not'} linearizable`;
}
