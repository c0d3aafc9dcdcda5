/** A fake cluster on virtual time, backed by a single map. It is correct unless a test overrides its behavior. */
import { type Observation, environmentError } from '../../core/observed/observations.ts';
import { Heap } from '../../core/heap.ts';
import type { NodeId } from '../../core/ids.ts';
import { nodeNames } from '../../core/ids.ts';
import type { Json } from '../../core/json.ts';
import type { Cancel, Duration, Instant } from '../../core/time.ts';
import { instant, milliseconds, plus, since } from '../../core/time.ts';
import type {
  ClientReceiver,
  Cluster,
  Environment,
  Finding,
  Sequencer,
  StoreCluster,
  VirtualTime,
  World,
} from '../../environments/environment.ts';
import type { Result, Fault, FaultId, FaultKind, Faults } from '../../environments/faults.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { RequestBody } from '../../protocol/wire.ts';

export interface FakeBehaviour {
  /** Handles a request. Returning null sends no response. Defaults to a correct map. */
  readonly serve?: (body: RequestBody, state: Map<string, Json>) => Json | null;
  /** Whether the node rejects a request with a definite error. Defaults to never. */
  readonly refuses?: (node: NodeId, now: Instant, active: readonly Fault[], body: RequestBody) => boolean;
  readonly inspect?: (node: NodeId, now: Instant) => Result<Inspection>;
  /** Returns a node's local value. Defaults to the value in the shared map. */
  readonly peek?: (node: NodeId, now: Instant) => Result<Json | undefined>;
  readonly inject?: (fault: Fault) => Result<string>;
  readonly heal?: (id: FaultId) => Result<string>;
  readonly findings?: readonly Finding[];
  /** The trace of a simulation. Defaults to none, as on real machines. */
  readonly trace?: ReturnType<VirtualTime['trace']>;
  readonly failures?: (now: Instant) => readonly string[];
  /** The observations that the environment reports from the start. */
  readonly observations?: readonly Observation[];
  /** The nodes of a store that are not back. Without this, the cluster is not a store. */
  readonly recovering?: StoreCluster['recoveringNodes'];
  readonly finalObservations?: readonly Observation[];
  /** Simulates a stall: every event that is due in this interval fires at its end. */
  readonly stall?: { readonly from: Instant; readonly to: Instant };
}

const latency = milliseconds(1);
const kinds: ReadonlySet<FaultKind> = new Set(['partition', 'kill', 'pause']);

export class FakeCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  /** The currently active faults. */
  readonly active: Map<FaultId, Fault> = new Map();
  readonly #behaviour: FakeBehaviour;
  readonly #heap = new Heap<{ fire: (() => void) | null }>();
  readonly #state = new Map<string, Json>();
  /** The maximum number of clients that were connected at once. */
  maxConnected = 0;
  readonly #connected = new Set<string>();
  readonly #timers = new Set<object>();
  #now: Instant = instant(0);

  constructor(behaviour: FakeBehaviour = {}, nodeCount = 3) {
    this.#behaviour = behaviour;
    this.nodes = nodeNames(nodeCount);
    this.world = {
      now: () => this.#now,
      after: (delay, fire) => {
        const timer = {};
        this.#timers.add(timer);
        const cancel = this.#after(delay, () => {
          this.#timers.delete(timer);
          fire();
        });
        return () => {
          this.#timers.delete(timer);
          cancel();
        };
      },
      connect: (client, receiver) => {
        this.#connected.add(client);
        this.maxConnected = Math.max(this.maxConnected, this.#connected.size);
        return {
          request: (attempt, node, body) => this.#request(receiver, attempt, node, body),
          close: () => void this.#connected.delete(client),
        };
      },
    };
    this.faults = {
      kinds,
      inject: (id, fault, done) => {
        this.active.set(id, fault);
        this.#after(latency, () => done(behaviour.inject?.(fault) ?? { ok: true, value: 'it is broken' }));
      },
      heal: (id, done) => {
        this.active.delete(id);
        this.#after(latency, () => done(behaviour.heal?.(id) ?? { ok: true, value: 'it is whole again' }));
      },
      inspect: (node, done) =>
        void this.#after(latency, () => done(behaviour.inspect?.(node, this.#now) ?? healthyInspection(node))),
      peek: (node, key, done) =>
        void this.#after(latency, () => {
          const stored: Result<Json> = { ok: true, value: this.#state.get(JSON.stringify(key)) ?? null };
          done(behaviour.peek?.(node, this.#now) ?? stored);
        }),
    };
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    const state = { finished: false };
    start(() => (state.finished = true));
    for (let events = 0; !state.finished; events++) {
      const entry = this.#heap.nextAt;
      const next = this.#heap.pop();
      if (next === undefined || events > 2_000_000) throw new Error('The fake cluster never finished.');
      this.#now = this.#afterStall(instant(entry));
      next.fire?.();
    }
  }

  #afterStall(at: Instant): Instant {
    const { stall } = this.#behaviour;
    return stall !== undefined && at >= stall.from && at < stall.to ? stall.to : at;
  }

  /** The number of harness timers that have neither fired nor been canceled. */
  get waiting(): number {
    return this.#timers.size;
  }

  findings(): readonly Finding[] {
    return (this.#behaviour.findings ?? []).filter(({ at }) => at <= this.#now);
  }

  observations(): readonly Observation[] {
    const { observations = [], failures } = this.#behaviour;
    return [...observations, ...(failures?.(this.#now) ?? []).map(environmentError)];
  }

  get store(): StoreCluster | undefined {
    const { recovering } = this.#behaviour;
    return recovering && { facts: async () => null, declareLeaderless: () => {}, recoveringNodes: recovering };
  }

  finalObservations(): readonly Observation[] {
    return this.#behaviour.finalObservations ?? [];
  }

  get virtualTime(): VirtualTime | undefined {
    const { trace } = this.#behaviour;
    const place: Sequencer['place'] = (at, _order, fire) => this.#after(since(this.#now, at), fire);
    return trace && { trace: () => trace, sequencer: { order: 0, place } };
  }

  async [Symbol.asyncDispose](): Promise<void> {}

  #after(delay: Duration, fire: () => void): Cancel {
    const entry: { fire: (() => void) | null } = { fire };
    this.#heap.push(plus(this.#now, delay), entry);
    return () => (entry.fire = null);
  }

  #request(receiver: ClientReceiver, attempt: number, node: NodeId, body: RequestBody): void {
    this.#after(latency, () => {
      if (this.#behaviour.refuses?.(node, this.#now, [...this.active.values()], body) === true)
        return receiver.undeliverable(attempt, 'before', 'refused');
      const answer = (this.#behaviour.serve ?? serve)(body, this.#state);
      if (answer !== null) this.#after(latency, () => receiver.reply(attempt, { type: 'done', answer }));
    });
  }
}

const healthyInspection = (node: NodeId): Result<Inspection> => ({
  ok: true,
  value: { role: node === 'n1' ? 'leader' : 'follower', term: 1 },
});

/** Implements one register per key. The response is wrapped in an array, so that null can be a value. */
export function serve({ type, key, value }: RequestBody, state: Map<string, Json>): Json {
  const name = JSON.stringify(key);
  const current = state.get(name) ?? null;
  if (type === 'read') return [current];
  if (type === 'write') {
    state.set(name, value ?? null);
    return [value ?? null];
  }
  const [from, to] = value as readonly [Json, Json];
  if (current !== from) return [{ swapped: false, current }];
  state.set(name, to);
  return [{ swapped: true }];
}

export const fakeEnvironment = (behaviour: FakeBehaviour = {}): Environment => ({
  name: 'sim',
  faults: kinds,
  deploy: async ({ nodes }) => new FakeCluster(behaviour, nodes.length),
});
