/**
 * The interface that every environment implements. An environment runs a cluster: in the simulation, as local processes
 * or in containers. It can also attach to a cluster that is already running.
 */
import type { Choices } from '../core/choices.ts';
import type { NodeId } from '../core/ids.ts';
import type { RoleChange } from '../core/inspection.ts';
import type { Cancel, Duration, Instant } from '../core/time.ts';
import type { Attempt } from '../protocol/client.ts';
import type { SystemOptions } from '../protocol/protocol.ts';
import type { Bug, System } from '../protocol/system.ts';
import type { ClientId, MessageCounters, RequestBody, ResponseBody } from '../protocol/wire.ts';
import type { FaultKind, Faults, FaultVariant } from './faults.ts';

export type EnvironmentName = 'sim' | 'local' | 'docker' | 'attached';

/** Maps an unsupported fault kind or variant to an explanation and a fix, in whole sentences. */
export type Limitations = ReadonlyMap<FaultKind | FaultVariant, string>;

export interface Environment {
  readonly name: EnvironmentName;
  /** The supported fault kinds. */
  readonly faults: ReadonlySet<FaultKind>;
  /** Unsupported variants of those kinds, and unsupported kinds that the user can enable. */
  readonly limitations?: Limitations;
  /** Fault kinds that are supported for services only. */
  readonly serviceFaults?: ReadonlySet<FaultKind>;
  /** Additional limitations that apply to services. It is a function because detecting them takes time. */
  readonly serviceLimitations?: () => Limitations;
  /**
   * Starts the nodes. If a node fails to start, rejects with the tail of its log. Crashes and external kills do not
   * reject; the cluster reports them through `findings` and `failures`.
   */
  deploy(deployment: Deployment, signal: AbortSignal): Promise<Cluster>;
}

/**
 * A system call that works on Linux, but that the simulation refused. Later failures are not blamed on the system under
 * test.
 */
export interface Refusal {
  /** A node, or `clients`. */
  readonly node: string;
  /** Completes "The simulation refused ...", as in `a UDP send`. */
  readonly call: string;
  readonly at: number;
}

export interface Deployment {
  readonly system: System;
  /**
   * The user's file that defines the system, and the flag that loads the file. The simulation loads a store from this
   * file again.
   */
  readonly source?:
    | { readonly flag: 'system' | 'config' | 'bin'; readonly path: string; readonly config?: string | undefined }
    | undefined;
  readonly options: SystemOptions;
  readonly bug: Bug | null;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  /** Number of concurrent clients. The environment checks that it can open enough connections for them. */
  readonly clients?: number;
  /** Whether the run injects partitions or packet faults. Some environments skip the required setup otherwise. */
  readonly hasPartitions?: boolean;
  /**
   * Whether the run injects power failures, full disks or slow disks. Applies only to stores run as local processes.
   */
  readonly hasDiskFaults?: boolean;
  /** Whether the run injects clock faults. Applies only to stores run as local processes. */
  readonly hasClockFaults?: boolean;
  /** The initial offsets of the wall clocks, in nanoseconds. Simulation only. Default: random, up to 50 ms. */
  readonly clockOffsets?: ReadonlyMap<NodeId, number> | undefined;
  /** Whether `Cluster.falseSuspicions` is needed. */
  readonly watchesSuspicions?: boolean;
  /** The folder for logs and data, with a subfolder per node. Null if nothing is saved. */
  readonly directory: string | null;
  /** Confirms faults with brief checks, which allows very short faults. Simulation only. */
  readonly quickChecks?: boolean;
  /** Overrides the default network conditions. Only for the simulation and for node programs. */
  readonly networkProfile?: Partial<NetworkProfile>;
  /**
   * If set, partitions also apply to clients: a client reaches only the nodes that its home node reaches. Only for
   * protocol systems in simulation.
   */
  readonly homeOf?: (client: ClientId) => NodeId;
  /** Called once for each copy of each message, when its fate is known. Simulation only. */
  readonly onMessage?: (message: ObservedMessage) => void;
  /** Called for each line that a node program reads or writes. */
  readonly onProgramLine?: ((line: ProgramLine) => void) | undefined;
  /** Records or overrides the random choices of the run. Simulation only. */
  readonly choices?: Choices | undefined;
}

export interface ProgramLine {
  readonly at: Instant;
  readonly node: NodeId;
  readonly stream: 'stdin' | 'stdout' | 'stderr';
  /** Without the line break. */
  readonly text: string;
}

/** One copy of a frame between nodes or clients. `TracedMessage` in src/report explains the fields. */
export interface ObservedMessage {
  readonly from: string;
  readonly to: string;
  readonly frame: string;
  readonly sentAt: number;
  readonly receivedAt: number | null;
  readonly fate: 'delivered' | 'late' | 'stalled' | 'duplicate' | 'cut' | 'lost' | 'down' | 'pending';
}

/**
 * Network conditions in the absence of faults. They apply to each frame independently. Probabilities are from 0 to 1.
 */
export interface NetworkProfile {
  /** The normal delay of a frame, uniformly distributed in this range. */
  readonly delay: readonly [least: Duration, most: Duration];
  /** The probability that a frame is delayed by up to `slowest` instead. */
  readonly slowShare: number;
  readonly slowest: Duration;
  readonly loss: number;
  readonly duplication: number;
  /** The probability that a second copy of a frame arrives up to `oldest` later. */
  readonly oldShare: number;
  readonly oldest: Duration;
  /** The probability that a frame is held back for up to `longestHold`. */
  readonly heldShare?: number;
  readonly longestHold?: Duration;
  /** The mean of an exponentially distributed delay, which is added to the normal one. */
  readonly exponential?: Duration;
  /** Added to every request of a client, and to every reply. */
  readonly clientDelay?: Duration;
  /** The probability that a client request is delayed by up to `latest`. */
  readonly lateShare: number;
  readonly latest: Duration;
  /**
   * The probability that old frames are replayed to a node when it starts or changes its role or term. See
   * simulation/echoes.ts.
   */
  readonly echoShare: number;
  /** How long after its arrival a frame may be replayed. */
  readonly echoWithin: Duration;
}

export interface Cluster extends AsyncDisposable {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  /**
   * Calls `start` once and resolves when `finish` is called. `start` schedules all further work through `world`. The
   * simulation runs its event loop here; the other environments only wait. After an abort, `world` keeps working until
   * `finish` is called.
   */
  run(start: (finish: () => void) => void): Promise<void>;
  /** Returns the failures of the system under test, such as an exception in a step or an unexpected exit of a node. */
  findings(): readonly Finding[];
  /**
   * Returns the failures of the environment in whole sentences, for example that the container engine stopped. They do
   * not count against the system. The first one ends the run as inconclusive.
   */
  failures?(): readonly string[];
  /** Returns the first refusal of each system call so far, in order. Simulation only. */
  refusals?(): readonly Refusal[];
  /**
   * Returns the suspicions so far in which the suspected incarnation was not known to have ended. Empty unless the
   * deployment sets `watchesSuspicions`.
   */
  falseSuspicions?(): readonly Suspicion[];
  /** Returns the problems of the environment that do not end the run, in whole sentences. */
  warnings?(): readonly string[];
  /** Whether the run has fallen far behind the real clock, because the machine is overloaded. */
  fellBehind?(): boolean;
  /** Queries the nodes of a store for their version. Absent or null for systems that are implemented as a protocol. */
  storeVersion?(signal: AbortSignal): Promise<StoreVersion | null>;
  /** Returns the programs and scripts that the nodes of a simulated store have run so far. */
  executables?(): readonly Executable[] | undefined;
  /** Returns the number of simulated events and their hash (empty if hashing is off), or null outside the simulation. */
  trace(): { readonly events: number; readonly hash: string } | null;
  /**
   * Returns how often nodes handled each kind of input in each role, keyed like `append > follower`. Only environments
   * that can count cheaply implement it.
   */
  inputs?(): { readonly [pair: string]: number };
  /** Simulation only: the roles that the nodes took, in order. Empty unless the run records or follows a script. */
  roleChanges?(): readonly RoleChange[];
  /** Returns the counters that the environment keeps for the nodes. If there are none, the nodes report their own. */
  counters?(): { readonly [name: string]: number } | undefined;
  /**
   * Returns the message counts from the hosts of a protocol system. Real nodes report their counts when inspected, so
   * messages between the last inspection and the end of an incarnation are missing.
   */
  messages?(): MessageCounters | undefined;
  /** Absent outside the simulation. */
  readonly sequencer?: Sequencer | undefined;
}

/** Schedules the actions of a script in an exact order, even among events at the same instant. */
export interface Sequencer {
  /** The number of the cluster's events that have started at the current instant. */
  readonly order: number;
  /**
   * Runs `fire` at the instant `at`, after `order` events of that instant have run, or after all of them if there are
   * fewer.
   */
  place(at: Instant, order: number, fire: () => void): Cancel;
}

/** The path of a file, or a script that the store's definition writes into the folder of a node. */
export type Executable = string | { readonly path: string; readonly text: string };

export interface StoreVersion {
  /** The distinct versions, separated by commas. Null if no node reported a version. */
  readonly version: string | null;
  /** Explanations of failed version requests, in whole sentences. */
  readonly warnings: readonly string[];
}

export interface Finding {
  /** `memory` is not held against the system, which may just have a large state. It leaves the run undecided. */
  readonly kind: 'crash' | 'exit' | 'storm' | 'runaway' | 'memory' | 'protocol';
  /** Empty if no single node is responsible. */
  readonly node: NodeId | '';
  readonly at: Instant;
  readonly text: string;
}

/** A record that `node` presumed `suspect` dead. `life` is the suspect's incarnation. */
export interface Suspicion {
  readonly node: NodeId;
  readonly suspect: NodeId;
  readonly life: number;
  readonly at: Instant;
  /** False if the incarnation had not started, or may have been dying. */
  readonly wasAlive: boolean;
}

/** The control node's clock and connections. Operations are timed only by this monotonic clock. */
export interface World {
  now(): Instant;
  /** Set `isCounted` for a client's timer, which counts as a cluster event in `Sequencer.order`. */
  after(delay: Duration, fire: () => void, isCounted?: boolean): Cancel;
  /** Connects one client to all nodes. The receiver is not called after `close`. */
  connect(client: ClientId, receive: ClientReceiver): ClientConnection;
}

export interface ClientReceiver {
  reply(attempt: Attempt, body: ResponseBody): void;
  undeliverable(attempt: Attempt, when: 'before' | 'after', why: string): void;
}

export interface ClientConnection {
  /** Sends the body with `msg_id: attempt`. */
  request(attempt: Attempt, node: NodeId, body: RequestBody): void;
  close(): void;
}
