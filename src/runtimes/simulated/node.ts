/**
 * One simulated node. Its disk and its clocks survive crashes; each life has a new host. A paused node takes no input:
 * what arrives is queued, up to a limit, and delivered all at once when the node resumes, as after SIGSTOP.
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
import type { Dialect, Protocol, SystemOptions } from '../../protocol/protocol.ts';
import { crashText } from '../crash-text.ts';
import { SimulatedClocks } from './clocks.ts';
import { SimulatedDisk } from './disk.ts';
import type { Timeline } from './timeline.ts';

export interface SimulatedNodeOptions {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly protocol: Protocol<Dialect>;
  readonly options: SystemOptions;
  readonly sync: 'always' | 'every-second';
  readonly timeline: Timeline;
  readonly random: Random;
  readonly network: NodeNetwork;
  /** Takes the lines of the node's log. Default: nobody reads them. */
  readonly log?: ((text: string) => void) | undefined;
  onCrash(self: NodeId, crash: Crash): void;
}

/** Number of frames that may wait for a paused node, as in the buffers of its sockets. More are lost. */
const frameLimit = 1_000;

export class SimulatedNode {
  readonly disk: SimulatedDisk;
  readonly clocks: SimulatedClocks;
  readonly #options: SimulatedNodeOptions;
  #host: Host<Dialect> | null = null;
  readonly #order: Random;
  #life = 0;
  #paused = false;
  #backlog: (() => void)[] = [];
  /** Number of frames that arrived since the node was paused. */
  #frames = 0;
  /** Number of records that the last life has written, durably or not. */
  #written = 0;

  constructor(options: SimulatedNodeOptions) {
    this.#options = options;
    this.#order = options.random.fork('backlog');
    // Every node has a different clock offset, so that a protocol that compares clocks of different nodes fails.
    const wallOffset = options.random.fork('wall').below(milliseconds(100)) - milliseconds(50);
    this.clocks = new SimulatedClocks(options.timeline, wallOffset);
    this.disk = new SimulatedDisk(options.random.fork('disk'), (delay, fire) => {
      const life = this.#life;
      options.timeline.after(delay, () => this.#take(life, fire));
    });
  }

  /** The number of starts. */
  get life(): number {
    return this.#life;
  }

  get running(): boolean {
    return this.#host !== null;
  }

  get paused(): boolean {
    return this.#paused;
  }

  /** Begins the next life with the records on disk. */
  start(): void {
    if (this.#host !== null) return;
    const { self, nodes, protocol, options, sync, random, timeline, log } = this.#options;
    this.#life++;
    const fresh = random.fork(`life ${this.#life}`);
    this.clocks.restart(instant(random.fork(`monotonic ${this.#life}`).below(milliseconds(1000))));
    log?.(formatStart(this.#life, protocol.name, options.bug));
    const { records, cut } = this.disk.read();
    log?.(formatRecovery(records.length, cut, this.#written));
    this.#written = records.length;
    timeline.trace(self, 'start', `${this.#life}`);
    const context = { self, nodes, members: nodes, life: this.#life, random: fresh, options };
    const runtime = this.#runtime();
    const onCrash = (crash: Crash): void => this.#crashed(crash);
    this.#host = new Host({ protocol, context, runtime, records, sync, log, onCrash });
    if (this.#host.alive) log?.('ready');
    else this.#host = null;
  }

  /** `tearing`: a write in progress always leaves a torn record on disk. Otherwise this is random. */
  kill(tearing = false): void {
    this.#end('was killed', tearing);
  }

  /** Kills the node for good. */
  close(): void {
    this.#end('was killed with its cluster', false);
  }

  pause(): void {
    if (!this.#paused) this.#frames = 0;
    if (!this.#paused && this.running) this.#options.log?.('was paused');
    this.#paused = true;
  }

  /** `shuffles`: takes what has waited in any order, as an event loop does that polls its timers and several sockets. */
  resume(shuffles = false): void {
    if (this.#paused && this.running) this.#options.log?.('runs again');
    this.#paused = false;
    const backlog = shuffles ? this.#order.shuffle(this.#backlog) : this.#backlog;
    this.#backlog = [];
    for (const fire of backlog) this.#options.timeline.after(0 as Duration, () => this.#take(this.#life, fire));
  }

  receivePeer(frame: string): void {
    this.#takeFrame(() => this.#traced('peer', frame, () => this.#host?.receivePeer(frame)));
  }

  receiveClient(frame: string): void {
    this.#takeFrame(() => this.#traced('client', frame, () => this.#host?.receiveClient(frame)));
  }

  /** Null while the node is down. */
  inspect(): Inspection | null {
    return this.#host?.inspect() ?? null;
  }

  peek(key: string): Json {
    return this.#host?.peek(key) ?? null;
  }

  /** Runs now, or when the node resumes. Never runs if the node dies first. */
  whenRunning(fire: () => void): void {
    this.#take(this.#life, fire);
  }

  sawProbe(nonce: number): boolean {
    return this.#host?.sawProbe(nonce) ?? false;
  }

  #traced(kind: string, input: string, fire: () => void): void {
    this.#options.timeline.trace(this.#options.self, kind, input);
    fire();
  }

  /** A runtime whose timers fire only in the current life. */
  #runtime(): NodeRuntime {
    const life = this.#life;
    return {
      now: () => this.clocks.now(),
      after: (delay, fire) => this.clocks.after(delay, () => this.#take(life, () => this.#traced('timer', '', fire))),
      network: this.#options.network,
      disk: this.disk,
    };
  }

  #take(life: number, fire: () => void): void {
    if (this.#host === null || life !== this.#life) return;
    if (this.#paused) this.#backlog.push(fire);
    else fire();
  }

  /** The limit applies to frames only. Timers and results of the disk are always kept for a paused node. */
  #takeFrame(fire: () => void): void {
    if (this.#paused && ++this.#frames > frameLimit) return;
    this.#take(this.#life, fire);
  }

  #end(how: string, tearing: boolean): void {
    const host = this.#host;
    host?.stop();
    if (host !== null) this.#gone(() => how);
    this.disk.crash(tearing);
  }

  #crashed(crash: Crash): void {
    this.#gone(() => crashText(crash));
    this.disk.crash();
    this.#options.onCrash(this.#options.self, crash);
  }

  #gone(how: () => string): void {
    const { log } = this.#options;
    log?.(how());
    log?.(downRoleText);
    // Without a host, it has crashed at its start and written nothing.
    this.#written = this.#host?.records ?? this.#written;
    this.#host = null;
    this.#backlog = [];
  }
}
