/**
 * Drives a system's nodes and clients at random. Each step may deliver, duplicate or drop any message, fire any
 * timer, partition the network, step a wall clock, delay a sync or crash a node.
 * Events are chosen regardless of their due time, so long delays are as likely as short ones. The system's invariants
 * are checked after every step.
 */
import type { HistoryEvent } from 'knossos-ts';
import { processId } from '../../src/core/ids.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Random } from '../../src/core/random.ts';
import { instant, seconds } from '../../src/core/time.ts';
import type {
  Attempt,
  Call,
  ClientContext,
  ClientEffects,
  ClientInput,
  ClientMachine,
} from '../../src/protocol/client.ts';
import type { Outcome } from '../../src/protocol/outcomes.ts';
import type { ProtocolTypes } from '../../src/protocol/protocol.ts';
import type { TestCluster } from './cluster.ts';

interface ScheduleOptions {
  readonly keys: readonly string[];
  readonly crashes: boolean;
  /** Whether every message arrives before time passes, so that a failure detector suspects only crashed nodes. */
  readonly isSynchronous: boolean;
  /** Probability that a step runs the cluster for a while without faults, with prompt delivery and punctual timers. */
  readonly calmProbability: number;
  /** Rounds of client activity at the end of each fault-free interval. */
  readonly calmRounds: number;
  /** Probability that a step delays the sync of a node, which may then crash with unsynced writes. */
  readonly slowSyncProbability: number;
  client(context: Omit<ClientContext, 'options'>): ClientMachine;
  /** Generates a random operation on `key`. `unique` never returns the same value twice. */
  call(key: string, random: Random, unique: () => number): Call;
  beforeStep(): void;
  /** Throws if an invariant is violated. */
  check(): void;
}

interface Client {
  readonly process: number;
  readonly home: NodeId;
  readonly machine: ClientMachine;
  readonly timers: Set<string>;
  /** Pending requests, by the cluster's request ID. */
  readonly pending: Map<number, { readonly attempt: Attempt; readonly node: NodeId }>;
  call: Call | null;
}

const clientCount = 4;

export class RandomSchedule<D extends ProtocolTypes> {
  readonly history: HistoryEvent[] = [];
  /** The number of unsynced writes that crashes have discarded. */
  lostWrites = 0;
  readonly #cluster: TestCluster<D>;
  readonly #options: ScheduleOptions;
  readonly #random: Random;
  readonly #clients: Client[] = [];
  /** The node whose sync is delayed. */
  #syncing: NodeId | null = null;
  #processes = 0;
  #values = 0;
  #ending = false;

  constructor(cluster: TestCluster<D>, random: Random, options: ScheduleOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.#random = random;
    for (let count = 0; count < clientCount; count++) this.#clients.push(this.#newClient());
  }

  /** Runs `steps` random steps, then heals all faults and lets the nodes converge. Throws if a check fails. */
  run(steps: number): void {
    const cluster = this.#cluster;
    for (let step = 0; step < steps; step++) {
      // Start no operations near the end, so that newer values do not hide earlier damage.
      this.#ending = step > 0.8 * steps;
      this.#options.beforeStep();
      this.#diskStep();
      this.#randomStep();
      this.#deliverResponses();
      this.#options.check();
    }
    this.#sync();
    cluster.heal();
    for (const name of cluster.names) if (!cluster.isUp(name)) cluster.start(name);
    // Let the clients finish. A response may trigger another request, so they become idle only after two rounds.
    for (let round = 0; round < 3; round++) {
      this.#deliverResponses();
      cluster.advance(10_000);
    }
    this.#options.check();
  }

  #randomStep(): void {
    const random = this.#random;
    const cluster = this.#cluster;
    const { crashes, isSynchronous, calmProbability } = this.#options;
    const { inFlight, names } = cluster;
    if (calmProbability > 0 && random.chance(calmProbability)) return this.#calm();
    const roll = random.unit();
    if (!isSynchronous) cluster.wait(random.below(20));
    // Prefer the oldest messages. A uniform choice would delay every message, instead of reordering a few.
    const reach = random.chance(0.8) ? Math.min(6, inFlight.length) : inFlight.length;
    if (roll < 0.72 && reach > 0) this.#deliverOrDrop(random.below(reach));
    else if (roll < 0.9) this.#advanceClient(random.pick(this.#clients));
    else if (isSynchronous && roll < 0.985) cluster.advance(random.below(300));
    else if (roll < 0.95) this.#fireRandomTimer(random.pick(names));
    else if (roll < 0.957) cluster.isolate(...random.shuffle(names).slice(0, 1 + random.below(2)));
    else if (roll < 0.98) cluster.heal();
    else if (roll < 0.985) cluster.bump(random.pick(names), random.below(2_000) - 1_000);
    else if (crashes) this.#crashOrStart(random.pick(names));
  }

  #calm(): void {
    this.#sync();
    this.#cluster.advance(this.#random.below(700));
    for (let round = 0; round < this.#options.calmRounds; round++) {
      this.#cluster.settle();
      this.#deliverResponses();
      for (const client of this.#clients.slice()) this.#advanceClient(client);
    }
  }

  /** Delays the sync of a node that is about to receive a message. A few steps later, the node syncs or restarts. */
  #diskStep(): void {
    const random = this.#random;
    const cluster = this.#cluster;
    const { crashes, slowSyncProbability } = this.#options;
    const name = this.#syncing;
    if (name === null) {
      const next = cluster.inFlight[0]?.to;
      if (slowSyncProbability === 0 || next === undefined || !cluster.isUp(next)) return;
      if (!random.chance(slowSyncProbability)) return;
      this.#syncing = next;
      return cluster.delaySync(next);
    }
    if (random.chance(0.85)) return;
    if (crashes && cluster.unsyncedWrites(name) > 0 && random.chance(0.5)) {
      this.#crash(name);
      cluster.start(name);
    }
    this.#sync();
  }

  #sync(): void {
    if (this.#syncing !== null) this.#cluster.sync(this.#syncing);
    this.#syncing = null;
  }

  #deliverOrDrop(index: number): void {
    const cluster = this.#cluster;
    const chance = this.#random.unit();
    if (chance < 0.05 && !this.#options.isSynchronous) cluster.inFlight.splice(index, 1);
    else cluster.deliverAt(index, chance < 0.1);
  }

  #fireRandomTimer(name: NodeId): void {
    const cluster = this.#cluster;
    const timers = cluster.timers(name);
    if (timers.length > 0) cluster.fire(name, this.#random.pick(timers) as D['timer']);
  }

  #crashOrStart(name: NodeId): void {
    if (this.#cluster.isUp(name)) this.#crash(name);
    else this.#cluster.start(name);
  }

  /** A random prefix of the node's unsynced writes survives. */
  #crash(name: NodeId): void {
    const unsynced = this.#cluster.unsyncedWrites(name);
    const kept = unsynced === 0 ? 0 : this.#random.below(unsynced + 1);
    this.lostWrites += unsynced - kept;
    this.#cluster.crash(name, kept);
    for (const client of this.#clients.slice())
      for (const [request, { attempt, node }] of client.pending)
        if (node === name && client.pending.delete(request))
          this.#step(client, { kind: 'undeliverable', attempt, when: 'after', why: `${name} is down` });
  }

  #newClient(): Client {
    const { names } = this.#cluster;
    const process = this.#processes++;
    const home = names[process % names.length] as NodeId;
    const machine = this.#options.client({
      process: processId(process),
      home,
      nodes: names,
      random: this.#random.fork(`client ${process}`),
      attemptTimeout: seconds(1),
      operationTimeout: seconds(5),
    });
    return { process, home, machine, timers: new Set(), pending: new Map(), call: null };
  }

  /**
   * Starts an operation if the client is idle. Otherwise may fire one of the client's timers, but only rarely a
   * timeout.
   */
  #advanceClient(client: Client): void {
    if (client.call === null) {
      if (this.#ending) return;
      const key = this.#random.pick(this.#options.keys);
      const call = this.#options.call(key, this.#random, () => ++this.#values);
      client.call = call;
      this.#record(client, 'invoke', call, call.value);
      return this.#step(client, { kind: 'invoke', call });
    }
    const timer = this.#random.pick(['attempt', 'pause', 'pause', 'operation']);
    if (timer !== 'pause' && this.#random.chance(0.9)) return;
    if (client.timers.delete(timer)) this.#step(client, { kind: 'timer', timer });
  }

  #step(client: Client, input: ClientInput): void {
    const cluster = this.#cluster;
    const refused: Attempt[] = [];
    const effects: ClientEffects = {
      request: (attempt, node, body) => {
        if (!cluster.isUp(node)) refused.push(attempt);
        else client.pending.set(cluster.request(node, body), { attempt, node });
      },
      setTimer: (timer) => void client.timers.add(timer),
      clearTimer: (timer) => void client.timers.delete(timer),
      complete: (outcome) => this.#complete(client, outcome),
    };
    const now = { wall: instant(0), monotonic: instant(0) };
    client.machine.step(now, input, effects);
    for (const attempt of refused)
      this.#step(client, { kind: 'undeliverable', attempt, when: 'before', why: 'connection refused' });
  }

  #complete(client: Client, outcome: Outcome): void {
    const { call } = client;
    if (call === null) throw new Error('an operation completed twice');
    client.call = null;
    this.#record(client, outcome.type, call, outcome.type === 'ok' ? outcome.value : call.value);
    // As in the harness, a process is retired after an indeterminate operation.
    if (outcome.type === 'info') this.#clients[this.#clients.indexOf(client)] = this.#newClient();
  }

  #record({ process }: Client, type: HistoryEvent['type'], { f, key }: Call, value: Call['value']): void {
    const index = this.history.length;
    this.history.push({ index, time: index, process, type, f, key, value });
  }

  #deliverResponses(): void {
    const cluster = this.#cluster;
    for (const client of this.#clients.slice())
      for (const [request, { attempt }] of client.pending) {
        const body = cluster.response(request);
        if (body !== null && client.pending.delete(request)) this.#step(client, { kind: 'reply', attempt, body });
      }
  }
}
