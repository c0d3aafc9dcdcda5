/**
 * A cluster that a test drives by hand: the test advances the clock, fires timers and delivers messages.
 *
 * Records are durable as soon as a step persists them, unless the test calls `delaySync`. As in the host, a child
 * machine has its own scope for messages, records and timers. Its activity is left out of the trace.
 */
import { invariant } from '../../src/core/errors.ts';
import { nodeId, nodeNames, type NodeId } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import { seeded } from '../../src/core/random.ts';
import { instant, milliseconds, type Now } from '../../src/core/time.ts';
import type { ProtocolTypes, Effects, Input, Machine, Protocol, SystemOptions } from '../../src/protocol/protocol.ts';
import type { ProtocolSystem } from '../../src/protocol/system.ts';
import type { ClientId, RequestBody, ResponseBody } from '../../src/protocol/wire.ts';
import { read } from './bodies.ts';

interface NodeState<M> {
  machine: M | null;
  incarnation: number;
  disk: StoredRecord[];
  /** The disk contents before the latest step, which `crashBeforeSync` restores. */
  before: StoredRecord[];
  /** The node's unsynced writes and held outputs after `delaySync`. Null if its sync is not delayed. */
  unsynced: Unsynced | null;
  readonly timers: Map<string, number>;
  clock: Clock;
}

interface Unsynced {
  /** The disk contents before each unsynced write. */
  readonly disks: StoredRecord[][];
  /** The sends and replies that wait for the sync. */
  readonly outputs: (() => void)[];
}

/**
 * A node's wall clock and monotonic clock. Both run at `rate`; the fields hold their readings at cluster time `since`.
 */
interface Clock {
  readonly rate: number;
  readonly monotonic: number;
  readonly wall: number;
  readonly since: number;
}

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  /** The child machine that sent the message, or null for the top-level machine. */
  readonly scope: string | null;
  readonly text: string;
}

/** A record on disk, serialized as JSON. */
interface StoredRecord {
  readonly scope: string | null;
  readonly text: string;
}

/** A pseudo message type. Pass it to `settle` to deliver the messages of child machines. */
type Scoped = 'scoped';

export interface ClusterOptions {
  /** Default: 3. */
  readonly nodes?: number;
  /** Number of initial members. The remaining nodes are spares. */
  readonly members?: number;
  readonly bug?: string | null;
  readonly values?: SystemOptions['values'];
  /** The Byzantine nodes. Default: none. */
  readonly byzantine?: readonly string[];
  /** Whether the trace also shows the test's actions, such as partitions, crashes, restarts and fired timers. */
  readonly traceActions?: boolean;
}

/** Formats a system's messages and records for the trace. By default, a line lists all fields. */
interface TraceFormats<D extends ProtocolTypes> {
  /** Returns an empty string to omit the message from the trace, as for a routine heartbeat. */
  formatMessage?(message: D['message']): string;
  formatRecord?(record: D['record']): string;
}

/** `M` is the class of the system's machines, for tests that look inside them. */
export class TestCluster<D extends ProtocolTypes, M extends Machine<D> = Machine<D>> {
  readonly names: readonly NodeId[];
  /** Messages in flight, oldest first. */
  readonly inFlight: Envelope[] = [];
  /** Called after each step of a node, for invariants that must see every state. */
  afterStep: ((name: string) => void) | null = null;
  readonly #protocol: Protocol<D>;
  readonly #formats: Required<TraceFormats<D>>;
  readonly #options: ClusterOptions;
  readonly #nodes = new Map<NodeId, NodeState<M>>();
  readonly #cut = new Set<string>();
  readonly #responses = new Map<number, ResponseBody>();
  #lines: string[] = [];
  #events: string[] = [];
  /** The messages sent by the most recent step of any node. */
  #latest: Envelope[] = [];
  #now = 0;
  #requests = 0;

  constructor(system: ProtocolSystem<D>, options: ClusterOptions = {}, formats: TraceFormats<D> = {}) {
    this.#protocol = system.protocol;
    this.#formats = {
      formatMessage: formatFields,
      formatRecord: (record) => `saves ${formatFields(record)}`,
      ...formats,
    };
    this.#options = options;
    this.names = nodeNames(options.nodes ?? 3);
    for (const name of this.names)
      this.#nodes.set(name, {
        machine: null,
        incarnation: 0,
        disk: [],
        before: [],
        unsynced: null,
        timers: new Map(),
        clock: { rate: 1, monotonic: 0, wall: 0, since: 0 },
      });
    for (const name of this.names) this.start(name);
    this.takeTrace();
  }

  /** Returns the trace lines since the last call. */
  takeTrace(): string[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  /** Returns the nodes' log lines since the last call. */
  takeEvents(): string[] {
    const events = this.#events;
    this.#events = [];
    return events;
  }

  machine(name: string): M {
    const { machine } = this.#node(name);
    invariant(machine !== null, () => `${name} is down`);
    return machine;
  }

  isUp(name: string): boolean {
    return this.#node(name).machine !== null;
  }

  /** Returns the node's local value of the key. */
  peek(name: string, key = 'a'): ReturnType<Machine<D>['peek']> {
    return this.machine(name).peek(key);
  }

  /** Returns each node's local value of the key `a`. */
  held(...names: string[]): Json[] {
    return names.map((name) => this.peek(name) ?? null);
  }

  wait(count: number): void {
    this.#now += milliseconds(count);
    this.#traceAction(`${count} ms pass`);
  }

  /** Returns the names of the node's pending timers. */
  timers(name: string): readonly string[] {
    return [...this.#node(name).timers.keys()];
  }

  /** Fires a timer, first advancing the clock to its deadline. A child machine's timer is named `scope/timer`. */
  fire(name: string, timer: D['timer'] | `${string}/${string}`): void {
    const { timers } = this.#node(name);
    const at = timers.get(timer);
    invariant(at !== undefined, () => `${name} has set no ${timer} timer`);
    timers.delete(timer);
    this.#now = Math.max(this.#now, at);
    this.#traceAction(`${name}: ${timer} timer`);
    const [scope, own] = timer.includes('/') ? (timer.split('/') as [string, string]) : [null, timer];
    this.#step(name, withScope(scope, { kind: 'timer', timer: own }));
  }

  request(name: string, body: RequestBody): number {
    const id = ++this.#requests;
    this.#lines.push(`${name} receives ${body.type} #${id}`);
    this.#step(name, { kind: 'request', id, client: 'c0' as ClientId, body });
    return id;
  }

  response(request: number): ResponseBody | null {
    return this.#responses.get(request) ?? null;
  }

  /** Sends a request, delivers all messages, and returns the response if there is one. */
  ask(name: string, body: RequestBody): ResponseBody | null {
    const id = this.request(name, body);
    this.settle();
    return this.response(id);
  }

  /**
   * Summarizes the response to a request as its value, its type, or an error code such as `code 11`. Returns null if the
   * request is pending.
   */
  result(request: number): Json {
    const response = this.response(request);
    if (response?.type === 'error') return `code ${JSON.stringify(response['code'])}`;
    return response?.['value'] ?? response?.type ?? null;
  }

  /** Sends a request, delivers all messages, and returns its `result`. */
  call(name: string, body: RequestBody): Json {
    const request = this.request(name, body);
    this.settle();
    return this.result(request);
  }

  read(name: string, key = 'a'): Json {
    return this.call(name, read(key));
  }

  /** Runs the cluster until the condition holds. Throws after 15 s of cluster time. */
  advanceUntil(condition: () => boolean): void {
    for (let count = 0; !condition(); count++) {
      invariant(count < 300, () => `the condition never held: ${String(condition)}`);
      this.advance(50);
    }
  }

  /** Delivers the oldest message from `from` to `to`, optionally of the given type. */
  deliver(from: string, to: string, type?: D['message']['type']): void {
    const at = this.inFlight.findIndex(
      (envelope) =>
        envelope.from === from && envelope.to === to && (type ?? messageType(envelope)) === messageType(envelope),
    );
    const envelope = this.inFlight[at];
    invariant(envelope !== undefined, () => `no ${type ?? 'message'} from ${from} to ${to}`);
    this.inFlight.splice(at, 1);
    this.#receive(envelope);
  }

  /** Removes and returns all messages from `from` to `to`. Pass them to `release` to deliver them late. */
  intercept(from: string, to: string): Envelope[] {
    const taken = this.inFlight.filter((envelope) => envelope.from === from && envelope.to === to);
    for (const envelope of taken) this.inFlight.splice(this.inFlight.indexOf(envelope), 1);
    return taken;
  }

  release(envelopes: readonly Envelope[]): void {
    for (const envelope of envelopes) this.#receive(envelope);
  }

  /** Delivers the message at `index` in `inFlight`. With `keep`, a duplicate stays in flight. */
  deliverAt(index: number, keep = false): void {
    const envelope = this.inFlight[index];
    invariant(envelope !== undefined, () => `there is no message ${index}`);
    if (!keep) this.inFlight.splice(index, 1);
    this.#receive(envelope);
  }

  /** Delivers messages, oldest first, until none is left. If `types` are given, delivers only those types. */
  settle(...types: (D['message']['type'] | Scoped)[]): void {
    for (let count = 0; ; count++) {
      invariant(count < 10_000, () => 'the nodes never stop sending messages');
      const at = this.inFlight.findIndex((envelope) => types.length === 0 || types.includes(messageType(envelope)));
      if (at === -1) return;
      const [envelope] = this.inFlight.splice(at, 1);
      this.#receive(envelope as Envelope);
    }
  }

  /** Delivers a hand-written message as if `from` had sent it. */
  inject(from: string, to: string, message: D['message']): void {
    this.#receive({ from: nodeId(from), to: nodeId(to), scope: null, text: JSON.stringify(message) });
  }

  /** Runs the cluster for `count` milliseconds. Timers fire on time and messages arrive instantly. */
  advance(count: number): void {
    const end = this.#now + milliseconds(count);
    for (;;) {
      this.settle();
      let next: { readonly name: NodeId; readonly timer: string; readonly at: number } | null = null;
      for (const [name, { timers }] of this.#nodes)
        for (const [timer, at] of timers) if (at <= (next?.at ?? end)) next = { name, timer, at };
      if (next === null) break;
      this.fire(next.name, next.timer);
    }
    this.#now = end;
  }

  /** Changes the rate of a node's clocks: 0.01 runs 1% fast. Pending timers keep their deadlines. */
  drift(name: string, rate: number): void {
    const node = this.#node(name);
    node.clock = { ...this.#read(node), rate: 1 + rate, since: this.#now };
    this.#traceAction(`${name}: clocks run at ${1 + rate}`);
  }

  /** Steps a node's wall clock. */
  bump(name: string, count: number): void {
    const node = this.#node(name);
    const { monotonic, wall } = this.#read(node);
    node.clock = { rate: node.clock.rate, monotonic, wall: wall + milliseconds(count), since: this.#now };
    this.#traceAction(`${name}: wall clock steps by ${count} ms`);
  }

  /** Adds a remark to the trace. */
  note(text: string): void {
    this.#traceAction(text);
  }

  /** Drops all messages between these nodes and the others, in both directions. */
  isolate(...names: string[]): void {
    this.#traceAction(`${names.join(' ')}: cut off from the others`);
    for (const one of this.names)
      for (const other of this.names)
        if (names.includes(one) !== names.includes(other)) this.#cut.add(`${one}>${other}`);
  }

  /** Drops all messages from `from` to `to`. The reverse direction is unaffected. */
  cut(from: string, to: string): void {
    this.#traceAction(`link from ${from} to ${to} is cut`);
    this.#cut.add(`${from}>${to}`);
  }

  heal(): void {
    this.#traceAction('network healed');
    this.#cut.clear();
  }

  /**
   * Crashes the node before its latest step is durable. The step's messages are never sent, because the host holds them
   * until then (rule 2 in host.ts).
   */
  crashBeforeSync(name: string): void {
    const node = this.#node(name);
    node.disk = node.before;
    for (const envelope of this.#latest) this.inFlight.splice(this.inFlight.indexOf(envelope), 1);
    this.note(`${name}: unsynced writes are lost`);
    this.crash(name);
  }

  /**
   * Leaves the node's writes unsynced until `sync` or `crash` is called. Meanwhile its sends and replies are held (rule
   * 2 in host.ts).
   */
  delaySync(name: string): void {
    this.#node(name).unsynced ??= { disks: [], outputs: [] };
  }

  /** Counts the node's writes since `delaySync`. */
  unsyncedWrites(name: string): number {
    return this.#node(name).unsynced?.disks.length ?? 0;
  }

  sync(name: string): void {
    const node = this.#node(name);
    for (const output of node.unsynced?.outputs ?? []) output();
    node.unsynced = null;
  }

  /** Crashes the node. Of its unsynced writes, only the first `kept` survive. */
  crash(name: string, kept = 0): void {
    this.#traceAction(`${name}: killed`);
    const node = this.#node(name);
    node.disk = node.unsynced?.disks[kept] ?? node.disk;
    node.unsynced = null;
    node.machine = null;
    node.timers.clear();
  }

  restart(name: string): void {
    this.crash(name);
    this.start(name);
  }

  start(name: string): void {
    const node = this.#node(name);
    const { bug = null, values = {}, byzantine = [] } = this.#options;
    if (node.incarnation > 0) this.#traceAction(`${name}: started`);
    const members = this.names.slice(0, this.#options.members ?? this.names.length);
    const self = nodeId(name);
    node.incarnation++;
    const random = seeded(name).fork(String(node.incarnation));
    const options = { bug, values, byzantine: byzantine.map(nodeId) };
    const context = { self, nodes: this.names, members, life: node.incarnation, random, options };
    const records = readRecords<D['record']>(node.disk, null);
    node.machine = this.#protocol.start(this.#clocks(node), context, records, this.#effects(self, node)) as M;
  }

  #receive({ from, to, scope, text }: Envelope): void {
    const message = JSON.parse(text) as D['message'];
    const isLost = this.#cut.has(`${from}>${to}`) || this.#node(to).machine === null;
    const line = scope === null ? this.#formats.formatMessage(message) : '';
    if (line !== '') this.#lines.push(`${from} > ${to}: ${line}${isLost ? ' (lost)' : ''}`);
    if (!isLost) this.#step(to, withScope(scope, { kind: 'message', from, message }));
  }

  #step(name: string, input: Input<D>): void {
    const node = this.#node(name);
    node.before = [...node.disk];
    this.#latest = [];
    this.machine(name).step(this.#clocks(node), input, this.#effects(nodeId(name), node));
    this.afterStep?.(name);
  }

  #effects(self: NodeId, node: NodeState<M>): Effects<D> {
    return { ...this.#scopedEffects(null, self, node), scope: (name) => this.#scope(name, self, node) };
  }

  #scope<E extends ProtocolTypes>(
    name: string,
    self: NodeId,
    node: NodeState<M>,
  ): { readonly effects: Effects<E>; readonly records: Iterable<E['record']> } {
    const nested = (): never => {
      throw new Error(`scope ${name} has no nested scopes`);
    };
    const effects: Effects<E> = { ...this.#scopedEffects(name, self, node), scope: nested };
    return { effects, records: readRecords<E['record']>(node.disk, name) };
  }

  #scopedEffects(scope: string | null, self: NodeId, node: NodeState<M>): Omit<Effects<ProtocolTypes>, 'scope'> {
    const scopedTimer = (timer: string): string => (scope === null ? timer : `${scope}/${timer}`);
    const addLine = (line: string): void => {
      if (scope === null) this.#lines.push(line);
    };
    const output = (action: () => void): void =>
      node.unsynced === null ? action() : void node.unsynced.outputs.push(action);
    return {
      send: (to, message) => {
        const envelope = { from: self, to, scope, text: JSON.stringify(message) };
        output(() => this.inFlight.push(envelope));
        this.#latest.push(envelope);
      },
      reply: (request, response) =>
        output(() => {
          invariant(!this.#responses.has(request), () => `request ${request} is answered twice`);
          this.#responses.set(request, response);
          this.#lines.push(`${self} answers #${request} ${formatResponse(response)}`);
        }),
      setTimer: (timer, after) =>
        void node.timers.set(scopedTimer(timer), this.#now + Math.ceil(after / node.clock.rate)),
      log: (text) => void this.#events.push(`${self} ${scope === null ? '' : `${scope}: `}${text}`),
      clearTimer: (timer) => void node.timers.delete(scopedTimer(timer)),
      presumeDead: (suspect, life) => addLine(`${self} presumes ${suspect} dead (incarnation ${life})`),
      persist: (record) => {
        node.unsynced?.disks.push([...node.disk]);
        node.disk.push({ scope, text: JSON.stringify(record) });
        if (scope === null) addLine(`${self} ${this.#formats.formatRecord(record)}`);
      },
      compact: (records) => {
        node.unsynced?.disks.push(node.disk);
        const others = node.disk.filter((one) => one.scope !== scope);
        node.disk = [...others, ...records.map((record) => ({ scope, text: JSON.stringify(record) }))];
        addLine(`${self} compacts its disk`);
        if (scope === null) for (const record of records) addLine(`${self} ${this.#formats.formatRecord(record)}`);
      },
    };
  }

  #node(name: string): NodeState<M> {
    const node = this.#nodes.get(nodeId(name));
    invariant(node !== undefined, () => `there is no ${name}`);
    return node;
  }

  #traceAction(line: string): void {
    if (this.#options.traceActions === true) this.#lines.push(`-- ${line}`);
  }

  #read({ clock }: NodeState<M>): Clock {
    const passed = (this.#now - clock.since) * clock.rate;
    return { ...clock, monotonic: clock.monotonic + passed, wall: clock.wall + passed };
  }

  #clocks(node: NodeState<M>): Now {
    const { monotonic, wall } = this.#read(node);
    return { wall: instant(wall), monotonic: instant(monotonic) };
  }
}

const messageType = ({ scope, text }: Envelope): string =>
  scope === null ? (JSON.parse(text) as { readonly type: string }).type : 'scoped';

const readRecords = <R>(disk: readonly StoredRecord[], scope: string | null): R[] =>
  disk.filter((one) => one.scope === scope).map(({ text }) => JSON.parse(text) as R);

const withScope = <D extends ProtocolTypes>(scope: string | null, input: Input<D>): Input<D> =>
  scope === null ? input : { kind: 'scoped', scope, input: input as Input<ProtocolTypes> };

/** Formats a message or record as its type, followed by its other fields: `accept slot=3 value="a"`. */
const formatFields = (fields: object): string =>
  Object.entries(fields)
    .map(([name, value]) => (name === 'type' || name === 'kind' ? String(value) : `${name}=${JSON.stringify(value)}`))
    .join(' ');

/** Formats a response as one line, for traces and expectations. */
export const formatResponse = ({ type, ...rest }: ResponseBody): string =>
  type === 'error'
    ? `error ${JSON.stringify(rest['code'])}`
    : [type, ...Object.values(rest).map((value) => JSON.stringify(value))].join(' ');
