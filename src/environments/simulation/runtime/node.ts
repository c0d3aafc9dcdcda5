/**
 * A simulated node. Its disk and clocks survive crashes, and each incarnation gets a new host. A paused node handles no
 * input: inputs are queued, up to a limit, and delivered all at once when it resumes, as after SIGSTOP.
 */
import { type Choices, chosenStream } from '../../../core/choices.ts';
import { assertSimulation } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { Json } from '../../../core/json.ts';
import {
  downRoleText,
  formatStart,
  formatRecovery,
  teardownText,
  lifecycleTexts,
} from '../../../core/logs/log-lines.ts';
import type { Random } from '../../../core/random.ts';
import { type Duration, instant, milliseconds } from '../../../core/time.ts';
import type { Encoded, Encoder } from '../../../protocol/encoding.ts';
import { type Crash, Host, type HostOptions } from '../../../protocol/host.ts';
import type { NodeNetwork, NodeRuntime } from '../../../protocol/node-runtime.ts';
import type { ProtocolTypes, Protocol, SystemOptions } from '../../../protocol/protocol.ts';
import type { MessageCounters } from '../../../protocol/wire.ts';
import { formatCrash } from '../../step-crash.ts';
import { SimulatedClocks } from './clocks.ts';
import { SimulatedDisk } from './disk.ts';
import type { Transit } from './message-observer.ts';
import type { Timeline } from './timeline.ts';

export interface SimulatedNodeOptions {
  readonly self: NodeId;
  readonly nodes: readonly NodeId[];
  readonly protocol: Protocol<ProtocolTypes>;
  readonly options: SystemOptions;
  readonly sync: 'always' | 'every-second';
  readonly timeline: Timeline;
  readonly random: Random;
  /** How far the wall clock starts ahead of true time, in nanoseconds. Default: random. */
  readonly wallOffset?: number | undefined;
  readonly choices?: Choices | undefined;
  readonly encode?: Encoder | undefined;
  readonly network: NodeNetwork;
  /** Receives the node's log lines. Default: no logging. */
  readonly log?: ((text: string) => void) | undefined;
  /** Shared by all nodes and incarnations. */
  readonly messages?: MessageCounters | undefined;
  onCrash(self: NodeId, crash: Crash): void;
  readonly onStart?: (() => void) | undefined;
  /** Called when an incarnation ends, for any reason. */
  readonly onDown?: (() => void) | undefined;
  readonly onSuspicion?: ((suspect: NodeId, life: number) => void) | undefined;
  readonly onEvent?: HostOptions<ProtocolTypes>['onEvent'];
  /**
   * Set if the node is a program or a server. Such a node has no simulated disk, and its clock starts without an
   * offset.
   */
  readonly program?: { follow(node: NodeId, state: NodeState): void } | undefined;
}

export type NodeState = 'running' | 'paused' | 'down';

/** Maximum number of frames queued for a paused node, like the buffers of its sockets. Further frames are dropped. */
const maxQueuedFrames = 1_000;

/** A queued input, which the node handles as soon as it is not paused. */
interface Delivery {
  readonly fire: () => void;
  /** Set for inspections by the control node, which do not affect the node. */
  readonly isPassive?: boolean;
  readonly transit?: Transit | undefined;
}

export class SimulatedNode {
  readonly disk: SimulatedDisk;
  readonly clocks: SimulatedClocks;
  /** When the node last started a write to its disk, in nanoseconds. 0 if it never did. */
  lastWriteAt = 0;
  readonly #options: SimulatedNodeOptions;
  #host: Host<ProtocolTypes> | null = null;
  readonly #order: Random;
  #incarnation = 0;
  #paused = false;
  #backlog: Delivery[] = [];
  /** Number of frames that arrived since the node was paused. */
  #frames = 0;
  /** The number of records that the previous incarnation wrote, whether durable or not. */
  #written = 0;

  constructor(options: SimulatedNodeOptions) {
    this.#options = options;
    this.#order = options.random.fork('backlog');
    // Give every node a different clock offset, to expose protocols that compare the clocks of different nodes.
    const wallOffset = options.wallOffset ?? options.random.fork('wall').below(milliseconds(100)) - milliseconds(50);
    const { choices, self } = options;
    const offset = options.program === undefined ? (choices?.clockOffset(self, wallOffset) ?? wallOffset) : 0;
    this.clocks = new SimulatedClocks(options.timeline, offset);
    this.disk = new SimulatedDisk(chosenStream(choices, `${self} disk`, options.random.fork('disk')), (delay, fire) => {
      const incarnation = this.#incarnation;
      options.timeline.after(delay, () => this.#deliver(incarnation, { fire }));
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
    const { self, nodes, protocol, options, sync, random, timeline, log, choices, program, messages, onSuspicion } =
      this.#options;
    assertSimulation(
      this.#backlog.length === 0,
      () => `${self} starts with ${this.#backlog.length} inputs of an earlier incarnation`,
    );
    this.#incarnation++;
    this.#options.onStart?.();
    const fresh = chosenStream(choices, self, random.fork(`life ${this.#incarnation}`));
    this.clocks.restart(instant(random.fork(`monotonic ${this.#incarnation}`).below(milliseconds(1000))));
    log?.(formatStart(this.#incarnation, protocol.name, options.bug));
    const { records, cut } = this.disk.read();
    if (program === undefined) log?.(formatRecovery(records.length, cut, this.#written));
    this.#written = records.length;
    timeline.trace(self, 'start', `${this.#incarnation}`);
    const context = { self, nodes, members: nodes, life: this.#incarnation, random: fresh, options };
    const runtime = this.#runtime();
    const onCrash = (crash: Crash): void => this.#crashed(crash);
    const { encode, onEvent } = this.#options;
    const listeners = { log, onCrash, onSuspicion, onEvent };
    this.#host = new Host({ protocol, context, runtime, records, encode, sync, messages, ...listeners });
    if (this.#host.alive) log?.(lifecycleTexts.ready);
    else this.#host = null;
    if (this.#paused) program?.follow(self, 'paused');
  }

  /**
   * Kills the node. With `tearing`, a write in progress always leaves a torn record; otherwise it does so at random.
   */
  kill(tearing = false): void {
    this.#end(lifecycleTexts.killed, tearing);
  }

  /** Ends the incarnation after a graceful stop. `outcome` is logged. */
  stop(outcome: string): void {
    this.#end(outcome, false);
  }

  /** Kills the node because the cluster is shutting down. */
  close(): void {
    this.#end(teardownText, false);
  }

  pause(): void {
    if (!this.#paused) this.#frames = 0;
    if (!this.#paused && this.running) this.#options.log?.(lifecycleTexts.paused);
    this.#paused = true;
    this.#options.program?.follow(this.#options.self, 'paused');
  }

  /**
   * Resumes the node. With `shuffles`, queued inputs are delivered in random order, as they can be when a real event
   * loop polls timers and several sockets.
   */
  resume(shuffles = false): void {
    if (this.#paused && this.running) this.#options.log?.(lifecycleTexts.resumed);
    this.#paused = false;
    this.#options.program?.follow(this.#options.self, 'running');
    const backlog = shuffles ? this.#shuffle(this.#backlog) : this.#backlog;
    this.#backlog = [];
    for (const delivery of backlog)
      this.#options.timeline.after(
        0 as Duration,
        () => this.#deliver(this.#incarnation, delivery),
        delivery.isPassive !== true,
      );
  }

  receivePeer(frame: Encoded, transit?: Transit): void {
    this.#receive('peer', frame, transit);
  }

  receiveClient(frame: Encoded, transit?: Transit): void {
    this.#receive('client', frame, transit);
  }

  /** Fires a timer of the machine now, or when the node resumes. */
  fire(timer: string): void {
    this.whenRunning(() => this.#host?.fire(timer));
  }

  /** Returns null while the node is down. */
  inspect(): Inspection | null {
    return this.#host?.inspect() ?? null;
  }

  peek(key: string): Json | undefined {
    return this.#host === null ? null : this.#host.peek(key);
  }

  /** Calls `fire` now, or when the node resumes. Never calls it if the node dies first. */
  whenRunning(fire: () => void, isPassive = false): void {
    this.#deliver(this.#incarnation, { fire, isPassive });
  }

  sawProbe(nonce: number): boolean {
    return this.#host?.sawProbe(nonce) ?? false;
  }

  /**
   * Shuffles the queued inputs. A script records the resulting position of each input except inspections. It cannot
   * record the shuffle's random numbers, because scripts omit inspections, so the queue differs on replay.
   */
  #shuffle(backlog: readonly Delivery[]): readonly Delivery[] {
    const { choices, self } = this.#options;
    const shuffled = this.#order.shuffle(backlog);
    if (choices === undefined) return shuffled;
    const ranks = new Map(shuffled.map((delivery, rank) => [delivery, rank]));
    const rankOf = (delivery: Delivery): number => ranks.get(delivery) ?? 0;
    for (const delivery of backlog)
      if (delivery.isPassive !== true)
        ranks.set(
          delivery,
          choices.number(`${self} backlog`, () => rankOf(delivery)),
        );
    return backlog.toSorted((one, other) => rankOf(one) - rankOf(other));
  }

  #handleFrame(kind: 'peer' | 'client', frame: Encoded): void {
    this.#options.timeline.trace(this.#options.self, kind, frame);
    if (kind === 'peer') this.#host?.receivePeer(frame);
    else this.#host?.receiveClient(frame);
  }

  #handleTimer(fire: () => void): void {
    this.#options.timeline.trace(this.#options.self, 'timer', '');
    fire();
  }

  /** Creates a runtime whose timers fire only in the current incarnation. */
  #runtime(): NodeRuntime {
    const incarnation = this.#incarnation;
    return {
      now: () => this.clocks.now(),
      after: (delay, fire) =>
        this.clocks.after(delay, () => this.#deliver(incarnation, { fire: () => this.#handleTimer(fire) })),
      network: this.#options.network,
      disk: {
        flush: (write, done) => {
          this.lastWriteAt = this.#options.timeline.now();
          this.disk.flush(write, done);
        },
      },
    };
  }

  #deliver(incarnation: number, delivery: Delivery): void {
    if (this.#host === null || incarnation !== this.#incarnation) return delivery.transit?.dropped('down');
    if (this.#paused) {
      delivery.transit?.delayed();
      this.#backlog.push(delivery);
      return;
    }
    delivery.transit?.handled();
    delivery.fire();
  }

  /** Delivers a frame. Only frames count toward the queue limit; timers and disk completions are never dropped. */
  #receive(kind: 'peer' | 'client', frame: Encoded, transit: Transit | undefined): void {
    if (!this.#paused && transit === undefined && this.#host !== null) return this.#handleFrame(kind, frame);
    if (this.#paused && ++this.#frames > maxQueuedFrames) return transit?.dropped('lost');
    this.#deliver(this.#incarnation, { fire: () => this.#handleFrame(kind, frame), transit });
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
    const { self, log, program } = this.#options;
    program?.follow(self, 'down');
    log?.(reason());
    log?.(downRoleText);
    this.#options.onDown?.();
    // If there is no host, the node crashed during startup and wrote nothing.
    this.#written = this.#host?.records ?? this.#written;
    this.#host = null;
    for (const { transit } of this.#backlog) transit?.dropped('down');
    this.#backlog = [];
  }
}
