/**
 * The host runs a node's state machine and performs its effects. It follows these rules:
 *
 * 1. A step is synchronous. An exception in a step crashes the node and is reported as a finding. `now` is read once,
 *    after the input was received.
 * 2. Sends and replies are held until every record persisted in that step and in earlier steps is durable, and are then
 *    released in step order. A protocol therefore cannot send before it has saved. Timers take effect at the end of the
 *    step. The host does group commit. A failed write or sync is fatal to the node: nothing more is released.
 * 3. After a crash or `stop`, the host ignores all pending callbacks.
 * 4. In every runtime, messages and records are encoded here, at the moment the machine passes them to the host.
 *    Nodes therefore never share objects, which could hide a bug in the simulation.
 * 5. Timers run on the node's monotonic clock.
 */
import { SimulationBug, invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import { formatEvent, formatRole, formatSuspicion } from '../core/logs/log-lines.ts';
import { type Cancel, type Duration, seconds } from '../core/time.ts';
import { Controls } from './controls.ts';
import { setStepOwner } from './current-step.ts';
import { type Encoded, type Encoder, encodeAsText } from './encoding.ts';
import type { NodeRuntime, DiskWrite, NodeDisk, NodeNetwork } from './node-runtime.ts';
import type {
  ProtocolEvent,
  ProtocolTypes,
  Effects,
  Input,
  Machine,
  NodeContext,
  Protocol,
  RequestId,
} from './protocol.ts';
import { Scopes } from './scopes.ts';
import {
  type Body,
  type ClientId,
  type Frame,
  type MessageCounters,
  type RequestBody,
  type ResponseBody,
  decodeFrame,
  withField,
} from './wire.ts';

export interface HostOptions<D extends ProtocolTypes> {
  readonly protocol: Protocol<D>;
  readonly context: NodeContext;
  readonly runtime: NodeRuntime;
  /** The records that survived the previous incarnation. */
  readonly records: readonly Encoded[];
  /** Default: `encodeAsText`. */
  readonly encode?: Encoder | undefined;
  /**
   * When the log is synced. `every-second` implements the planted bug no-fsync: outputs are sent immediately, and the
   * log is written and synced once a second.
   */
  readonly sync: 'always' | 'every-second';
  /** Receives the node's log lines: events reported by the machine, and role changes. Default: no logging. */
  readonly log?: ((text: string) => void) | undefined;
  /** Called during the step in which the machine calls `presumeDead`. The suspicion is also logged. */
  readonly onSuspicion?: ((suspect: NodeId, life: number) => void) | undefined;
  /** Called during the step in which the machine calls `report`. The result is called once that step is durable. */
  readonly onEvent?: ((event: ProtocolEvent, scope: string | null) => () => void) | undefined;
  /**
   * Counts the messages that leave the node and the client requests that reach it, except probes and control requests.
   * Several hosts may share the counters. Default: new counters for this host.
   */
  readonly messages?: MessageCounters | undefined;
  /** Called once if a step throws (a finding) or the disk fails (not a finding). The host has stopped by then. */
  onCrash(crash: Crash): void;
}

export interface Crash {
  readonly finding: boolean;
  readonly error: unknown;
}

interface PendingRequest {
  readonly client: ClientId;
  readonly messageId: number;
}

/** Maximum number of unanswered requests to remember. The oldest are dropped first. */
const maxPendingRequests = 10_000;

export class Host<D extends ProtocolTypes> {
  readonly #options: HostOptions<D>;
  readonly #runtime: NodeRuntime;
  readonly #self: NodeId;
  readonly #encode: Encoder;
  readonly #log: DurableLog;
  readonly #outbox: Outbox;
  readonly #messages: MessageCounters;
  /** Null if logging is off. */
  readonly #events: EventLog | null;
  readonly #controls: Controls;
  readonly #scopes: Scopes;
  readonly #effects: Effects<D>;
  readonly #timers = new Map<string, Cancel>();
  readonly #pendingRequests = new Map<RequestId, PendingRequest>();
  #machine: Machine<D> | null = null;
  #alive = true;
  #requests = 0;
  #stepping = false;
  /**
   * Timer changes requested by the current step; null clears a timer. The map is reused because most steps change no
   * timer.
   */
  readonly #timerChanges = new Map<string, Duration | null>();
  #syncTimer: Cancel | null = null;

  /** Starts the machine immediately. The machine's `start` method runs as the first step. */
  constructor(options: HostOptions<D>) {
    this.#options = options;
    this.#runtime = options.runtime;
    this.#self = options.context.self;
    this.#log = new DurableLog(options.runtime.disk, options.records.length, (error) => this.#flushed(error));
    this.#messages = options.messages ?? { serverMessages: 0, clientMessages: 0 };
    this.#outbox = new Outbox(options.runtime.network, this.#messages);
    this.#encode = options.encode ?? encodeAsText;
    this.#scopes = new Scopes(options.records, this.#encode);
    this.#events = options.log === undefined ? null : new EventLog(options.log);
    this.#effects = this.#createEffects(null);
    this.#controls = new Controls({
      inspect: () => this.inspect(),
      peek: (key) => this.peek(key),
      now: () => this.#runtime.now(),
      incarnation: options.context.life,
      messages: this.#messages,
      probe: (to, nonce) => this.#runtime.network.send(to, this.#frame(to, { type: 'harness/probe', nonce })),
    });
    this.#run(() => {
      const records = this.#scopes.rootRecords<D['record']>();
      this.#machine = options.protocol.start(this.#runtime.now(), options.context, records, this.#effects);
      this.#scopes.close();
    });
  }

  get alive(): boolean {
    return this.#alive;
  }

  /** The number of records in the log once all pending writes are on disk. */
  get records(): number {
    return this.#log.records;
  }

  /** Returns the machine's view of its own role, or null if it has stopped. */
  inspect(): Inspection | null {
    return this.#machine?.inspect() ?? null;
  }

  /**
   * Returns the value that the machine has applied for the key, or null if there is none or the machine has stopped.
   * Returns undefined if the node is not expected to hold the key.
   */
  peek(key: string): Json | undefined {
    const previous = setStepOwner(this.#self);
    try {
      return this.#machine === null ? null : this.#machine.peek(key);
    } finally {
      setStepOwner(previous);
    }
  }

  /** Whether a probe with this nonce has arrived from a peer. */
  sawProbe(nonce: number): boolean {
    return this.#controls.sawProbe(nonce);
  }

  /** Handles an encoded frame from a peer. */
  receivePeer(encoded: Encoded): void {
    if (!this.#alive) return;
    this.#run(() => {
      const frame = decodeFrame(encoded);
      if (this.#controls.receiveProbe(frame.body)) return;
      this.#step(this.#scopes.message(frame.src as NodeId, frame.body));
    });
  }

  /**
   * Handles an encoded frame from a client or from the harness. A frame that cannot be decoded or has no `msg_id` is
   * dropped.
   */
  receiveClient(encoded: Encoded): void {
    if (!this.#alive) return;
    let frame: Frame<RequestBody>;
    try {
      frame = decodeFrame(encoded) as Frame<RequestBody>;
    } catch {
      return;
    }
    const client = frame.src as ClientId;
    const messageId = frame.body['msg_id'];
    const control = this.#controls.handleRequest(frame.body);
    if (typeof messageId !== 'number') return;
    if (control !== null) return this.#reply(client, messageId, control);
    this.#messages.clientMessages++;
    const id = ++this.#requests;
    this.#pendingRequests.set(id, { client, messageId });
    if (this.#pendingRequests.size > maxPendingRequests)
      this.#pendingRequests.delete(this.#pendingRequests.keys().next().value as RequestId);
    this.#run(() => this.#step(this.#scopes.request({ kind: 'request', id, client, body: frame.body })));
  }

  /** Fires a timer now, whether or not it is set. */
  fire(timer: string): void {
    if (this.#alive) this.#run(() => this.#step(this.#scopes.timer(timer)));
  }

  /** Ends this incarnation, discarding the machine, its timers and all held outputs. */
  stop(): void {
    this.#alive = false;
    this.#machine = null;
    this.#outbox.clear();
    for (const cancel of this.#timers.values()) cancel();
    this.#timers.clear();
    this.#syncTimer?.();
  }

  #step(input: Input<ProtocolTypes>): void {
    invariant(this.#machine !== null, () => 'step called before the machine started');
    this.#machine.step(this.#runtime.now(), input, this.#effects);
  }

  #run(body: () => void): void {
    invariant(!this.#stepping, () => 'step called from within another step');
    this.#stepping = true;
    const previous = setStepOwner(this.#self);
    try {
      body();
      if (this.#machine !== null) this.#events?.role(this.#machine.inspect());
    } catch (error) {
      if (error instanceof SimulationBug) throw error;
      return this.#crash({ finding: true, error });
    } finally {
      this.#stepping = false;
      setStepOwner(previous);
    }
    if (this.#timerChanges.size > 0) {
      this.#timerChanges.forEach((after, name) => this.#applyTimer(name, after));
      this.#timerChanges.clear();
    }
    const writes = this.#scopes.takeWrites();
    if (writes.length > 0) this.#log.add(writes);
    this.#outbox.hold(this.#log.written);
    if (this.#options.sync === 'always') this.#log.flush();
    else if (writes.length > 0) this.#syncLater();
    this.#release();
  }

  #flushed(error: Error | null): void {
    if (!this.#alive) return;
    if (error !== null) return this.#crash({ finding: false, error });
    if (this.#options.sync === 'always') this.#log.flush();
    this.#release();
  }

  #release(): void {
    this.#outbox.release(this.#options.sync === 'always' ? this.#log.durable : Infinity);
  }

  #syncLater(): void {
    this.#syncTimer ??= this.#runtime.after(seconds(1), () => {
      this.#syncTimer = null;
      if (this.#alive) this.#log.flush();
    });
  }

  #crash(crash: Crash): void {
    this.stop();
    this.#options.onCrash(crash);
  }

  #frame(dest: string, body: Body | RequestBody): Encoded {
    return this.#encode({ src: this.#self, dest, body });
  }

  #reply(client: ClientId, messageId: number, response: ResponseBody): void {
    const body = withField(response, { in_reply_to: messageId });
    this.#runtime.network.answer(client, this.#frame(client, body));
  }

  #applyTimer(name: string, after: Duration | null): void {
    this.#timers.get(name)?.();
    if (after === null) {
      this.#timers.delete(name);
      return;
    }
    const cancel = this.#runtime.after(after, () => {
      if (!this.#alive || this.#timers.get(name) !== cancel) return;
      this.#timers.delete(name);
      this.fire(name);
    });
    this.#timers.set(name, cancel);
  }

  #createEffects(scope: string | null): Effects<ProtocolTypes> {
    const inStep = (): Map<string, Duration | null> => {
      invariant(this.#stepping, () => 'effects used outside the step that received them');
      return this.#timerChanges;
    };
    const events = this.#events;
    const { onEvent } = this.#options;
    return {
      send: (to, message) => {
        inStep();
        const frame = this.#frame(to, this.#scopes.wrap(scope, message));
        this.#outbox.send(to, frame);
      },
      reply: (request, response) => {
        inStep();
        const pending = this.#pendingRequests.get(request);
        if (pending === undefined) return;
        this.#pendingRequests.delete(request);
        const body = withField(response, { in_reply_to: pending.messageId });
        const frame = this.#frame(pending.client, body);
        this.#outbox.answer(pending.client, frame);
      },
      setTimer: (timer, after) => void inStep().set(this.#scopes.timerName(scope, timer), after),
      clearTimer: (timer) => void inStep().set(this.#scopes.timerName(scope, timer), null),
      persist: (record) => {
        inStep();
        this.#scopes.persist(scope, record);
      },
      compact: (records) => {
        inStep();
        this.#scopes.compact(scope, records);
      },
      presumeDead: (node, life) => {
        inStep();
        invariant(this.#options.context.nodes.includes(node), () => `presumeDead got the unknown node ${node}`);
        invariant(Number.isSafeInteger(life) && life >= 1, () => `presumeDead got the invalid incarnation ${life}`);
        events?.event(null, formatSuspicion(node, life));
        this.#options.onSuspicion?.(node, life);
      },
      scope: (name) => {
        inStep();
        const records = this.#scopes.open(scope, name);
        return { effects: this.#createEffects(name), records };
      },
      ...(events === null ? {} : { log: (text: string) => events.event(scope, text) }),
      ...(onEvent && { report: (event: ProtocolEvent) => this.#outbox.call(onEvent(event, scope)) }),
    };
  }
}

/**
 * Buffers a state machine's writes on their way to disk. At most one flush is in progress at a time (group commit). The
 * host uses `durable` to decide when held outputs may be sent (rule 2 at the top of this file).
 */
class DurableLog {
  readonly #disk: NodeDisk;
  readonly #onFlushed: (error: Error | null) => void;
  /** The write for the next flush. A further append is merged into it, and a replacement supersedes it. */
  #pending: { readonly kind: DiskWrite['kind']; readonly records: Encoded[] } | null = null;
  #flushing = false;
  #written = 0;
  #durable = 0;

  #records: number;

  /**
   * `records` is the number of records already on disk. `onFlushed` is called after every flush, with null on success
   * and with the error if the disk failed.
   */
  constructor(disk: NodeDisk, records: number, onFlushed: (error: Error | null) => void) {
    this.#disk = disk;
    this.#records = records;
    this.#onFlushed = onFlushed;
  }

  /** The sequence number of the latest write. Later outputs must wait until `durable` has reached it. */
  get written(): number {
    return this.#written;
  }

  get durable(): number {
    return this.#durable;
  }

  /** The number of records in the log once all pending writes are on disk. */
  get records(): number {
    return this.#records;
  }

  add(writes: readonly DiskWrite[]): void {
    this.#written++;
    for (const { kind, records } of writes) {
      this.#records = records.length + (kind === 'append' ? this.#records : 0);
      if (kind === 'append' && this.#pending !== null) this.#pending.records.push(...records);
      else this.#pending = { kind, records: [...records] };
    }
  }

  /** Starts flushing the pending writes, unless a flush is in progress. Later writes go into the next flush. */
  flush(): void {
    if (this.#flushing || this.#pending === null) return;
    this.#flushing = true;
    const upTo = this.#written;
    const batch = this.#pending;
    this.#pending = null;
    this.#disk.flush(batch, (error) => {
      this.#flushing = false;
      if (error === null) this.#durable = upTo;
      this.#onFlushed(error);
    });
  }
}

interface Output {
  readonly client: boolean;
  readonly to: string;
  /** A frame to send, or a function to call. */
  readonly frame: Encoded | (() => void);
  /** The sequence number of the write that must be durable before this output is sent. Set at the end of the step. */
  after: number;
}

/** Holds a node's outputs until all records persisted before them are durable, then releases them in order. */
class Outbox {
  readonly #network: NodeNetwork;
  readonly #messages: MessageCounters;
  #held: Output[] = [];
  /** The outputs of the current step. */
  #outputs: Output[] = [];

  constructor(network: NodeNetwork, messages: MessageCounters) {
    this.#messages = messages;
    this.#network = network;
  }

  send(to: NodeId, frame: Encoded): void {
    this.#outputs.push({ client: false, to, frame, after: 0 });
  }

  answer(to: ClientId, frame: Encoded): void {
    this.#outputs.push({ client: true, to, frame, after: 0 });
  }

  call(callback: () => void): void {
    this.#outputs.push({ client: false, to: '', frame: callback, after: 0 });
  }

  /** Ends a step. Its outputs are held until write number `write` is durable. */
  hold(write: number): void {
    if (this.#outputs.length === 0) return;
    for (const output of this.#outputs) {
      output.after = write;
      this.#held.push(output);
    }
    this.#outputs = [];
  }

  /** Sends all outputs that were waiting for write number `durable` or an earlier one. */
  release(durable: number): void {
    if (this.#held.length === 0) return;
    const held = this.#held;
    let count = 0;
    for (const { after, client, to, frame } of held) {
      if (after > durable) break;
      count++;
      if (typeof frame === 'function') {
        frame();
        continue;
      }
      if (client) this.#messages.clientMessages++;
      else this.#messages.serverMessages++;
      if (client) this.#network.answer(to as ClientId, frame);
      else this.#network.send(to as NodeId, frame);
    }
    if (count === held.length) this.#held = [];
    else if (count > 0) this.#held = held.slice(count);
  }

  clear(): void {
    this.#held = [];
  }
}

/** Writes a node's log lines: the events that its state machine reports, and its role changes. */
class EventLog {
  readonly #write: (text: string) => void;
  #role = '';

  constructor(write: (text: string) => void) {
    this.#write = write;
  }

  /** Logs an event. `scope` names the child machine that reported it, or is null for the root machine. */
  event(scope: string | null, text: string): void {
    this.#write(formatEvent(`${scope === null ? '' : `${scope}: `}${text}`));
  }

  /** Logs the role if it has changed. Called after every step. */
  role(inspection: Inspection): void {
    const role = formatRole(inspection);
    if (role !== this.#role) this.#write(role);
    this.#role = role;
  }
}
