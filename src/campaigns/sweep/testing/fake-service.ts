/**
 * A service with a database, on virtual time, that stands in for a simulated Compose project in a network sweep. It is
 * correct, and survives every fault, unless a test makes a fault do harm.
 */
import { tmpdir } from 'node:os';
import { catalogue } from '../../../catalogue/built-in.ts';
import { Interruption } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Json } from '../../../core/json.ts';
import { type MessageEffect, type SeenSite, allConnections, toStoredSite } from '../../../core/observed/messages.ts';
import type { Observation } from '../../../core/observed/observations.ts';
import type { Random } from '../../../core/random.ts';
import { jobFunctions } from '../../../core/service-functions.ts';
import { type Cancel, milliseconds, seconds } from '../../../core/time.ts';
import type { Cluster, Deployment, Environment, Finding, World } from '../../../environments/environment.ts';
import { type Done, type Faults, type MessageFault, success } from '../../../environments/faults.ts';
import type { Workload } from '../../../generators/workload.ts';
import type { PastOperations } from '../../../protocol/invariants.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { RequestBody } from '../../../protocol/wire.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { FakeCluster } from '../../../run/testing/fake-cluster.ts';
import { ledger } from '../../../run/testing/fake-test.ts';
import { simulated } from '../../environments.ts';
import type { Setup } from '../../run-test.ts';
import type { Moment, BootCase } from '../network/boot-cases.ts';

/**
 * Returns a kind of message named `id`. By default, it is the database's reply to a request that changes durable data.
 */
export const site = (id: string, more: Partial<SeenSite> = {}): SeenSite => ({
  id,
  from: 'db',
  to: 'api',
  request: id,
  reply: 'plain',
  role: 'durable',
  ...more,
});

export const select: SeenSite = site('select', { role: 'read' });
export const commit: SeenSite = site('commit');
/** A message that is sent in the first update of a key. */
export const create: SeenSite = site('create');
/** A message that is sent in the first call after a reset of all connections. */
export const login: SeenSite = site('login', { role: 'handshake' });
/** A message that is sent after 5 s without a call. */
export const ping: SeenSite = site('ping', { role: 'handshake' });

export const caseAt = (at: SeenSite, effect: MessageEffect = 'reset', moment: Moment = 'steady'): BootCase => ({
  stage: 1,
  siteId: at.id,
  problem: { type: 'message', site: toStoredSite(at), effect },
  moments: [moment],
  isDurable: at.role === 'durable',
  seconds: 1,
});

export const resetOfAll: BootCase = { ...caseAt({ ...allConnections, role: 'read' }), moments: [] };

export const nameCase = ({ problem }: Pick<BootCase, 'problem'>): string => `${problem.effect} ${problem.site.id}`;

export interface Behavior {
  /** Returns the messages of a call. Default: those of the sites above. */
  readonly messages?: (call: RequestBody, service: FakeService) => readonly SeenSite[];
  /** Called when a fault, such as `reset commit`, hits its message. */
  readonly onFault?: (name: string, service: FakeService) => void;
  readonly onBoot?: (service: FakeService) => void;
  /** Whether the service counts each message as a step of a simulation. */
  readonly countsSteps?: boolean;
}

const updates = new Set(['write', 'submit', 'deposit']);

export class FakeService implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  readonly deployment: Deployment;
  readonly virtualTime: Cluster['virtualTime'];
  /** The faults that have hit their messages. */
  readonly hits: string[] = [];
  /** How many of the next updates the service acknowledges but drops. */
  losses = 0;
  /** The next update is acknowledged at once, but takes effect only after this many seconds. */
  backlog = 0;
  refuses: (call: RequestBody) => boolean = () => false;
  /** Whether the service leaves a message out. */
  mutes: (site: SeenSite) => boolean = () => false;
  readonly #trace = { events: 0, hash: '' };
  readonly #clock = new FakeCluster({ trace: this.#trace });
  readonly #behavior: Behavior;
  readonly #values = new Map<Json | undefined, Json>();
  /** The inputs of all updates that have taken effect. */
  readonly #done: Json[] = [];
  readonly #findings: Finding[] = [];
  readonly #observations: Observation[] = [];
  #armed: { readonly fault: MessageFault; readonly done: Done<string> } | null = null;
  #hasCrashed = false;
  #needsLogin = false;
  #release: (() => void) | null = null;
  #cancelPing: Cancel = () => {};

  constructor(deployment: Deployment, behavior: Behavior) {
    const clock = this.#clock.world;
    this.deployment = deployment;
    this.nodes = deployment.nodes;
    this.#behavior = behavior;
    this.virtualTime = behavior.countsSteps === true ? this.#clock.virtualTime : undefined;
    this.world = {
      ...clock,
      connect: (_client, receiver) => ({
        close: () => {},
        request: (attempt, node, call) =>
          void clock.after(milliseconds(5), () => {
            const isHeld = this.#listMessages(call).some((one) => this.send(one, node) === 'hold');
            const answer = (): void =>
              this.refuses(call)
                ? receiver.undeliverable(attempt, 'before', 'refused')
                : receiver.reply(attempt, { type: 'done', answer: [this.#serve(call)] });
            if (isHeld) this.#release = answer;
            else answer();
          }),
      }),
    };
    this.faults = {
      ...this.#clock.faults,
      kinds: new Set(['packets']),
      inject: (_id, fault, done) => {
        this.#armed = { fault: fault as MessageFault, done };
        if (this.#armed.fault.weather.site.id !== allConnections.id) return;
        this.#needsLogin = true;
        this.#hit(this.nodes[0] as NodeId);
      },
      heal: (_id, done) => {
        const release = this.#release;
        this.#release = null;
        if (release !== null) clock.after(milliseconds(50), release);
        clock.after(milliseconds(1), () => done(success('healed')));
      },
    };
    behavior.onBoot?.(this);
  }

  /** The number of updates that have taken effect. */
  get size(): number {
    return this.#done.length;
  }

  /** Sends a message to the node. Returns the effect of the fault that has hit it, if any. */
  send(one: SeenSite, node: NodeId | null = this.nodes[0] ?? null): MessageEffect | null {
    if (this.mutes(one)) return null;
    this.#trace.events++;
    const link = node === null ? null : ([node, node] as const);
    const to = one.to === 'api' ? (node ?? '') : one.to;
    this.deployment.onTcpMessage?.({ at: this.world.now(), sites: [one], from: one.from, to, link });
    return node !== null && this.#armed?.fault.weather.site.id === one.id ? this.#hit(node) : null;
  }

  /** Makes the node crash in the current fault. It restarts at once. */
  crash(): void {
    this.#hasCrashed = true;
  }

  /** Reports a failure that no operation shows. */
  fail(text: string): void {
    this.#findings.push({ kind: 'exit', node: 'n1', at: this.world.now(), text } as Finding);
  }

  /** Ends the run early, without a verdict. */
  abort(message: string): void {
    this.#observations.push({ kind: 'environment-error', message });
  }

  run(start: (finish: () => void) => void): Promise<void> {
    return this.#clock.run(start);
  }

  findings(): readonly Finding[] {
    return this.#findings;
  }

  observations(): readonly Observation[] {
    return this.#observations;
  }

  finalObservations(): readonly Observation[] {
    return [];
  }

  async [Symbol.asyncDispose](): Promise<void> {}

  #listMessages(call: RequestBody): readonly SeenSite[] {
    if (this.#behavior.messages !== undefined) return this.#behavior.messages(call, this);
    this.#cancelPing();
    this.#cancelPing = this.world.after(seconds(5), () => this.send(ping));
    const opening = this.#needsLogin ? [login] : [];
    this.#needsLogin = false;
    if (!updates.has(call.type)) return [...opening, select];
    return [...opening, this.#values.has(call.type === 'write' ? call['key'] : 'table') ? commit : create];
  }

  #hit(node: NodeId): MessageEffect | null {
    if (this.#armed === null) return null;
    const { fault, done } = this.#armed;
    const name = nameCase({ problem: fault.weather });
    this.#armed = null;
    this.#hasCrashed = false as boolean;
    this.hits.push(name);
    this.#behavior.onFault?.(name, this);
    const crash = this.#hasCrashed ? [{ kind: 'crashed', node, text: `${node} crashed.` } as const] : [];
    this.world.after(milliseconds(0), () => done(success(name, [{ kind: 'affected-call', node }, ...crash])));
    return fault.weather.effect;
  }

  #serve({ type, key, value = null }: RequestBody): Json {
    if (type === 'read') return this.#values.get(key) ?? null;
    if (type === 'listDone') return [...this.#done];
    if (!updates.has(type)) return this.#done.length;
    const apply = (): void => {
      this.#values.set(type === 'write' ? key : 'table', value);
      this.#done.push(value);
    };
    if (this.losses > 0) this.losses--;
    else if (this.backlog > 0) this.world.after(seconds(this.backlog), apply);
    else apply();
    this.backlog = 0;
    return value;
  }
}

const balance = {
  check: (total: number, { ok, indeterminate }: PastOperations) =>
    total >= ok.length && total <= ok.length + indeterminate.length,
};
const deposits = catalogue.workloads['invariants']?.forSystem?.({
  kind: 'store',
  own: { operations: { deposit: { input: (random: Random) => random.below(20) } }, invariants: { balance } },
} as unknown as StoreSystem) as Workload;

const workloads = {
  register: { model: 'linearizable', operations: ['read', 'write'], set: { cas: 0 } },
  jobs: { model: 'exactly-once-jobs', operations: jobFunctions, set: { deadline: 4 } },
  invariants: { model: 'invariants', operations: deposits.functions({}), set: { deadline: 4 } },
} as const;

export interface ServiceOptions extends Behavior {
  /** Default: `register`, with reads and writes. The others have a deadline of 4 s. */
  readonly workload?: keyof typeof workloads;
  readonly system?: Partial<StoreSystem>;
  readonly request?: Partial<PlanRequest>;
}

export interface FakeSetup extends Setup {
  /** The service of each boot so far. */
  readonly boots: readonly FakeService[];
  readonly notes: readonly string[];
}

/** Returns the setup of a sweep of a service with one node. */
export function fakeSetup({ workload = 'register', system, request, ...behavior }: ServiceOptions = {}): FakeSetup {
  const { model, operations, set } = workloads[workload];
  const claims = () => [{ model, operations, assumes: {}, live: () => [] }];
  const shop = {
    ...ledger,
    kind: 'store',
    name: 'shop',
    origin: { kind: 'launched' },
    options: [],
    bugs: [],
    operations,
    claims,
    ...system,
  };
  const boots: FakeService[] = [];
  const notes: string[] = [];
  const standIn: Environment = {
    ...simulated().environment,
    deploy: async (deployment, signal) => {
      const service = new FakeService(deployment, behavior);
      boots.push(service);
      if (signal.aborted) throw new Interruption('Interrupted while the nodes were starting.');
      return service;
    },
  };
  return {
    request: { system: 'shop', workload, set, nodeCount: 1, seed: 1, ...request },
    chosen: simulated(),
    catalogue: {
      ...catalogue,
      systems: { shop: shop as unknown as StoreSystem },
      workloads: { ...catalogue.workloads, invariants: deposits },
    },
    store: tmpdir(),
    observer: { emit: (event) => void (event.type === 'note' && notes.push(event.text)), writeReports: async () => {} },
    standIn,
    boots,
    notes,
  };
}
