/**
 * A simulated node. Its disk and clocks survive crashes, and each incarnation gets a new host. A paused node handles no
 * input: inputs are queued, up to a limit, and delivered all at once when it resumes, as after SIGSTOP.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { downRoleText, formatStart, formatRecovery } from '../../core/log-lines.ts';
import type { Random } from '../../core/random.ts';
import type { Duration } from '../../core/time.ts';
import { instant, milliseconds } from '../../core/time.ts';
import type { Crash } from '../../protocol/host.ts';
import { Host } from '../../protocol/host.ts';
import type { NodeNetwork, NodeRuntime } from '../../protocol/node-runtime.ts';
import type { ProtocolTypes, Protocol, SystemOptions } from '../../protocol/protocol.ts';
import { formatCrash } from '../crash-format.ts';
import { SimulatedClocks } from './clocks.ts';
import { SimulatedDisk } from './disk.ts';
import type { Timeline } from './timeline.ts';

export interface SimulatedNodeOptions {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly protocol: Protocol<ProtocolTypes>;
  readonly options: SystemOptions;
  readonly sync: 'always' | 'every-second';
  readonly timeline: Timeline;
  readonly random: Random;
  readonly network: NodeNetwork;
  /** Receives the node's log lines. Default: no logging. */
  readonly log?: ((text: string) => void) | undefined;
  onCrash(self: NodeId, crash: Crash): void;
}

/** Maximum number of frames queued for a paused node, like the buffers of its sockets. Further frames are dropped. */
const maxQueuedFrames = 1_000;

export class SimulatedNode {
  readonly disk: SimulatedDisk;
  readonly clocks: SimulatedClocks;
  readonly #options: SimulatedNodeOptions;
  #host: Host<ProtocolTypes> | null = null;
  readonly #order: Random;
  #incarnation = 0;
  #paused = false;
  #backlog: (() => void)[] = [];
  /** Number of frames that arrived since the node was paused. */
  #frames = 0;
  /** The number of records that the previous incarnation wrote, whether durable or not. */
  #written = 0;

  constructor(options: SimulatedNodeOptions) {
    this.#options = options;
    this.#order = options.random.fork('backlog');
    // Every node has a different clock offset, so that a protocol that compares clocks of different nodes fails.
    const wallOffset = options.random.fork('wall').below(milliseconds(100)) - milliseconds(50);
    this.clocks = new SimulatedClocks(options.timeline, wallOffset);
    this.disk = new SimulatedDisk(options.random.fork('disk'), (delay, fire) => {
      const incarnation = this.#incarnation;
      options.timeline.after(delay, () => this.#deliver(incarnation, fire));
    });
  }

  /** The incarnation number: how many times the node has started. */
  get incarnation(): number {
    return this.#incarnation;
  }

  get running(): boolean {
    return this.#host !== null;
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Starts the next incarnation from the records on disk. */
  start(): void {
    if (this.#host !== null) return;
    const { self, nodes, protocol, options, sync, random, timeline, log } = this.#options;
    this.#incarnation++;
    const fresh = random.fork(`life ${this.#incarnation}`);
    this.clocks.restart(instant(random.fork(`monotonic ${this.#incarnation}`).below(milliseconds(1000))));
    log?.(formatStart(this.#incarnation, protocol.name, options.bug));
    const { records, cut } = this.disk.read();
    log?.(formatRecovery(records.length, cut, this.#written));
    this.#written = records.length;
    timeline.trace(self, 'start', `${this.#incarnation}`);
    const context = { self, nodes, members: nodes, life: this.#incarnation, random: fresh, options };
    const runtime = this.#runtime();
    const onCrash = (crash: Crash): void => this.#crashed(crash);
    this.#host = new Host({ protocol, context, runtime, records, sync, log, onCrash });
    if (this.#host.alive) log?.('ready');
    else this.#host = null;
  }

  /**
   * Kills the node. With `tearing`, a write in progress always leaves a torn record; otherwise it does so at random.
   */
  kill(tearing = false): void {
    this.#end('was killed', tearing);
  }

  /** Kills the node because the cluster is shutting down. */
  close(): void {
    this.#end('was killed with its cluster', false);
  }

  pause(): void {
    if (!this.#paused) this.#frames = 0;
    if (!this.#paused && this.running) this.#options.log?.('was paused');
    this.#paused = true;
  }

  /**
   * Resumes the node. With `shuffles`, queued inputs are delivered in random order, as by an event loop that polls
   * timers and several sockets.
   */
  resume(shuffles = false): void {
    if (this.#paused && this.running) this.#options.log?.('was resumed');
    this.#paused = false;
    const backlog = shuffles ? this.#order.shuffle(this.#backlog) : this.#backlog;
    this.#backlog = [];
    for (const fire of backlog)
      this.#options.timeline.after(0 as Duration, () => this.#deliver(this.#incarnation, fire));
  }

  receivePeer(frame: string): void {
    this.#deliverFrame(() => this.#traced('peer', frame, () => this.#host?.receivePeer(frame)));
  }

  receiveClient(frame: string): void {
    this.#deliverFrame(() => this.#traced('client', frame, () => this.#host?.receiveClient(frame)));
  }

  /** Returns null while the node is down. */
  inspect(): Inspection | null {
    return this.#host?.inspect() ?? null;
  }

  peek(key: string): Json {
    return this.#host?.peek(key) ?? null;
  }

  /** Calls `fire` now, or when the node resumes. Never calls it if the node dies first. */
  whenRunning(fire: () => void): void {
    this.#deliver(this.#incarnation, fire);
  }

  sawProbe(nonce: number): boolean {
    return this.#host?.sawProbe(nonce) ?? false;
  }

  #traced(kind: string, input: string, fire: () => void): void {
    this.#options.timeline.trace(this.#options.self, kind, input);
    fire();
  }

  /** Creates a runtime whose timers fire only in the current incarnation. */
  #runtime(): NodeRuntime {
    const incarnation = this.#incarnation;
    return {
      now: () => this.clocks.now(),
      after: (delay, fire) =>
        this.clocks.after(delay, () => this.#deliver(incarnation, () => this.#traced('timer', '', fire))),
      network: this.#options.network,
      disk: this.disk,
    };
  }

  #deliver(incarnation: number, fire: () => void): void {
    if (this.#host === null || incarnation !== this.#incarnation) return;
    if (this.#paused) this.#backlog.push(fire);
    else fire();
  }

  /** Delivers a frame. Only frames count toward the queue limit; timers and disk completions are never dropped. */
  #deliverFrame(fire: () => void): void {
    if (this.#paused && ++this.#frames > maxQueuedFrames) return;
    this.#deliver(this.#incarnation, fire);
  }

  #end(reason: string, tearing: boolean): void {
    const host = this.#host;
    host?.stop();
    if (host !== null) this.#markDown(() => reason);
    this.disk.crash(tearing);
  }

  #crashed(crash: Crash): void {
    this.#markDown(() => formatCrash(crash));
    this.disk.crash();
    this.#options.onCrash(this.#options.self, crash);
  }

  #markDown(reason: () => string): void {
    const { log } = this.#options;
    log?.(reason());
    log?.(downRoleText);
    // If there is no host, the node crashed during startup and wrote nothing.
    this.#written = this.#host?.records ?? this.#written;
    this.#host = null;
    this.#backlog = [];
  }
}
