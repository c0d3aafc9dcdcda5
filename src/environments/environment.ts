/**
 * The interface that every environment implements. An environment runs a cluster: in the simulation, as local processes
 * or in containers. It can also attach to a cluster that is already running.
 */
import type { SiteAliases } from '../core/observed/site-aliases.ts';
import type { Choices } from '../core/choices.ts';
import type { ObservedCall } from '../core/observed/disk-calls.ts';
import type { EnvironmentName } from '../core/environment-traits.ts';
import type { NodeExit } from '../core/observed/exits.ts';
import type { NodeId } from '../core/ids.ts';
import type { RoleChange } from '../core/inspection.ts';
import type { Observation, ObservationOf } from '../core/observed/observations.ts';
import type { Cancel, Duration, Instant } from '../core/time.ts';
import type { Attempt } from '../protocol/client.ts';
import type { UpgradeSource } from '../protocol/store-node.ts';
import type { SystemOptions } from '../protocol/protocol.ts';
import type { Member, OpenQuestions } from '../protocol/members.ts';
import type { Bug, StoreSystem, System } from '../protocol/system.ts';
import type { ClientId, MessageCounters, RequestBody, ResponseBody } from '../protocol/wire.ts';
import type { BlockedAttempts } from './blocked-attempts.ts';
import type { Fault, FaultKind, Faults, FaultVariant, Link } from './faults.ts';
import type { SeenSite } from '../core/observed/messages.ts';
import type { ProgramDebugger } from './program-process.ts';
import type { StoreTiming } from '../protocol/store-timing.ts';

/** Maps an unsupported fault kind or variant to an explanation and a fix, in whole sentences. */
export type Limitations = ReadonlyMap<FaultKind | FaultVariant, string>;

export interface Environment {
  /** The environment's name, as used in `--env` and in stored plans. `traitsOf(name)` returns its traits. */
  readonly name: EnvironmentName;
  /** The supported fault kinds. */
  readonly faults: ReadonlySet<FaultKind>;
  /** Explains what is unsupported: variants of the kinds in `faults`, and further kinds that the user can enable. */
  readonly limitations?: Limitations;
  /** The additional limitations that apply to protocols. */
  readonly protocolLimitations?: Limitations;
  /** Fault kinds that are supported for stores only. */
  readonly storeFaults?: ReadonlySet<FaultKind>;
  /**
   * Returns the additional limitations that apply to stores. They are computed on demand, because detecting them
   * takes time.
   */
  readonly storeLimitations?: () => Limitations;
  /**
   * Starts the nodes. If a node fails to start, rejects with the tail of its log. Crashes and external kills do not
   * reject; the cluster reports them through `findings` and `observations`.
   */
  deploy(deployment: Deployment, signal: AbortSignal): Promise<Cluster>;
  /** Set if the environment confines a run by moving it into another process, instead of in `deploy`. */
  readonly confinedProcess?: ConfinedProcesses | undefined;
  /** Lists the members that already run, such as the pods of a namespace. It changes nothing. */
  listMembers?(): Promise<readonly Member[]>;
  /**
   * Finds out which of the candidates are nodes, by trying the store's client on each. For a Compose project, this
   * starts the project and removes it afterward.
   */
  discover?(request: DiscoveryRequest, signal: AbortSignal): Promise<Discovery>;
}

export interface MachineLimitation {
  /** Why something does not work on this machine. It follows the word "because". */
  readonly cause: string;
  /** How to remove the limitation, as a sentence without a final period. */
  readonly fix?: string | undefined;
}

export interface ConfinedProcesses {
  /** Returns null if this machine can confine a process. */
  findLimitation(): MachineLimitation | null;
  /** Starts the program that records a run; see `run/confined-record.ts`. */
  start(request: ConfinedRequest): Promise<ConfinedProcess>;
}

export interface ConfinedRequest {
  /** The existing folders that the process may change, apart from its temporary files. */
  readonly folders: readonly string[];
  readonly clientMayReach: readonly string[];
}

export interface ConfinedProcess extends AsyncDisposable {
  send(message: object): void;
  readonly messages: AsyncIterable<unknown>;
  /** Resolves to the process's signal or exit code, as in `code 1`. */
  readonly ended: Promise<string>;
}

export interface DiscoveryRequest {
  /** The store, with every candidate as a node. */
  readonly system: StoreSystem;
  readonly options: SystemOptions;
  readonly open: OpenQuestions;
  /** The folder that receives the logs of Compose services if discovery fails or is interrupted. */
  readonly logFolder: string;
  /** The start timeout that the user has set, as with `--timing start=60s`. */
  readonly start: Duration | undefined;
  /** Discovery runs the setup and writes test keys, so it is confined if the run will be. See `Deployment.blocked`. */
  readonly blocked?: BlockedAttempts | undefined;
}

export interface Discovery {
  /** The value of `--services`. */
  readonly services: readonly string[];
  /** Sentences that say why each service is a node or not. */
  readonly reasons: readonly string[];
}

export interface SentMessage {
  readonly at: number;
  /**
   * The message's sites. A site is a kind of message that a fault can target. A message has several sites if it
   * contains pipelined requests, or the replies to them.
   */
  readonly sites: readonly SeenSite[];
  /** The name of the sending host. `to` is the name of the receiving host. */
  readonly from: string;
  readonly to: string;
  /**
   * The link that a fault must name to target this message. If only one of the two hosts is a node, such as n1, the
   * link is `[n1, n1]`. Null if neither host is a node.
   */
  readonly link: Link | null;
}

export interface Deployment {
  readonly system: System;
  /**
   * The user's file that defines the system, and the command-line flag that loaded the file. To simulate a store, the
   * simulation loads this file again.
   */
  readonly source?:
    | {
        readonly flag: 'system' | 'config' | 'bin' | 'client' | 'lab';
        readonly path: string;
        readonly config?: string | undefined;
      }
    | undefined;
  readonly options: SystemOptions;
  readonly bug: Bug | null;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  /** The timing of a store. The cluster provides it as `world.timing`. */
  readonly timing?: StoreTiming | undefined;
  /** Number of concurrent clients. The environment checks that it can open enough connections for them. */
  readonly clients?: number;
  /** How long the clients of a simulated store may block, in virtual time; see `stores/blocking-client.ts`. */
  readonly maxClientBlockMs?: number;
  /**
   * Whether the run injects partitions or packet faults. If not, some environments skip the setup that these faults
   * need.
   */
  readonly hasPartitions?: boolean;
  /**
   * Whether the run injects power losses or disk faults. If not, stores on local processes and node programs get no
   * disks of their own.
   */
  readonly hasDiskFaults?: boolean;
  /**
   * Set if the run is confined, because its workload deletes data. From the store's setup on, the nodes and the client
   * must reach nothing outside the run. The cluster adds what it has blocked, at the latest when it is disposed of.
   */
  readonly blocked?: BlockedAttempts | undefined;
  /** Whether the run injects clock faults. Applies only to stores run as local processes. */
  readonly hasClockFaults?: boolean;
  /** Set if the nodes of a store start on an old version. */
  readonly upgradeFrom?: UpgradeSource | undefined;
  /**
   * Whether the nodes start from prepared data folders, which were saved after an earlier start and setup of the store,
   * instead of from empty folders. Only for simulated stores.
   */
  readonly prepared?: true | undefined;
  /** The initial offsets of the wall clocks, in nanoseconds. Simulation only. Default: random, up to 50 ms. */
  readonly clockOffsets?: ReadonlyMap<NodeId, number> | undefined;
  /** Whether the environment must report false suspicions, in which a node presumes a live node to be dead. */
  readonly watchesSuspicions?: boolean;
  /**
   * Whether the simulation checks the events that a protocol reports, such as votes and decisions, against the rules in
   * `ProtocolRules`. Each violation is reported as a `node-warning` observation.
   */
  readonly checksRules?: boolean;
  /** The folder for logs and data, with a subfolder per node. Null if nothing is saved. */
  readonly directory: string | null;
  /** Confirms faults with brief checks, which allows very short faults. Simulation only. */
  readonly quickChecks?: boolean;
  /**
   * Whether to collect Antithesis-style assertions, by telling each store or node program where to write them. Ignored
   * for nodes that harness does not start itself, such as pods.
   */
  readonly collectsAssertions?: boolean | undefined;
  /** Decides what a simulated power loss keeps. Default: `ext4`. */
  readonly fileSystem?: 'posix' | undefined;
  /** Overrides the default network conditions. Only for the simulation and for node programs. */
  readonly networkProfile?: Partial<NetworkProfile>;
  /**
   * Returns a client's home node. If set, partitions also apply to clients: a client can reach only the nodes that its
   * home node can reach. Only for protocol systems in the simulation.
   */
  readonly homeOf?: (client: ClientId) => NodeId;
  /** Called once for each copy of each message, when it is known whether the copy was delivered. Simulation only. */
  readonly onMessage?: (message: ObservedMessage) => void;
  /** Limits `onMessage` to the first messages of the run. Default: no limit. */
  readonly maxObservedMessages?: number;
  /** Called for each line that a node program reads or writes. */
  readonly onProgramLine?: ((line: ProgramLine) => void) | undefined;
  /** Called before each call with which a simulated server or node program changes its disk. */
  readonly onDiskCall?: ((node: NodeId, at: Instant, call: ObservedCall) => void) | undefined;
  /** Called for each message that a simulated server or its client sends. */
  readonly onTcpMessage?: ((message: SentMessage) => void) | undefined;
  /**
   * Whether the run has faults that target a single TCP message. If so, the simulation must track the messages of every
   * connection from the moment it opens.
   */
  readonly hasMessageFaults?: boolean | undefined;
  /** Set if the run's faults name messages or disk calls by the ids of an earlier release. Simulation only. */
  readonly siteAliases?: SiteAliases | undefined;
  /** Whether single threads may stall. If so, the supervisor must watch the servers' output from their start. */
  readonly hasThreadStalls?: boolean | undefined;
  /** The faults that take effect during the first start, before the schedule injects them. Simulation only. */
  readonly startFaults?: readonly Fault[] | undefined;
  /** Records or overrides the random choices of the run. Simulation only. */
  readonly choices?: Choices | undefined;
  /** Only for simulated programs and stores. */
  readonly debugger?: ClusterDebugger | undefined;
}

export type DebuggedTimeline = Sequencer & Pick<World, 'now'>;

export interface ClusterDebugger {
  /** Called before any node starts. */
  start(timeline: DebuggedTimeline): void;
  /** Called for each incarnation. Returns undefined if the node is not debugged. */
  forNode(node: NodeId): ProgramDebugger | undefined;
}

export interface ProgramLine {
  readonly at: Instant;
  readonly node: NodeId;
  readonly stream: 'stdin' | 'stdout' | 'stderr';
  /** The text of the line, without the line break. */
  readonly text: string;
}

/** One copy of a message that a node or a client sent. The fields are documented on `TracedMessage` in src/report. */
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
  /** The probability that a frame is held into a later term, for up to `maxStale`. See simulation/stale-messages.ts. */
  readonly staleShare?: number;
  readonly maxStale?: Duration;
  /** The probability that a message of `ProtocolSystem.repair` is lost, until the main phase ends. */
  readonly repairLoss?: number;
  /** The longest time between the first start of a node program and its `init` message. */
  readonly maxInitDelay?: Duration;
  /** The mean of an exponentially distributed delay, which is added to the normal one. */
  readonly exponential?: Duration;
  /** An extra delay for every client request and every reply. */
  readonly clientDelay?: Duration;
  /** The probability that a client request is delayed by up to `latest`. */
  readonly lateShare: number;
  readonly latest: Duration;
  /**
   * The probability that old frames are replayed to a node when it starts or changes its role or term. See
   * simulation/echoes.ts.
   */
  readonly echoShare: number;
  /** How long a frame remains eligible for replay after it first arrived. */
  readonly echoWithin: Duration;
}

/**
 * A running cluster. Every environment implements the required members. It adds `store` if it runs stores, and
 * `diagnostics` if it can look into its nodes. Only the simulation provides `simulation` and `virtualTime`.
 *
 * An environment that starts real nodes need not implement this interface itself. It gives a `NodePlatform` to
 * `RealCluster` (real/real-cluster.ts), which starts, watches and restarts the nodes. Disposal heals all faults, and
 * removes whatever the environment has created.
 */
export interface Cluster extends AsyncDisposable {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  /**
   * Calls `start` once, passing it a `finish` callback, and resolves when `finish` is called. `start` must schedule all
   * further work through `world`. Meanwhile, the simulation runs its event loop, and the other environments only wait.
   * After an abort, `world` keeps working until `finish` is called.
   */
  run(start: (finish: () => void) => void): Promise<void>;
  /**
   * Returns the failures of the system under test, such as an exception in a step. An exit is a finding only if the
   * node's own program caused it. A node that was evicted or killed from outside is an `environment-error`.
   */
  findings(): readonly Finding[];
  /**
   * Returns the other events that the environment has noticed so far, including its own failures. The driver polls this
   * list, so it must be cheap to get, and may only grow at its end.
   */
  observations(): readonly Observation[];
  /**
   * Returns the observations that summarize the run or describe its end, such as how often a pod was restarted. Called
   * once, after `run`.
   */
  finalObservations(): readonly Observation[];
  /** Set if the system is a store. */
  readonly store?: StoreCluster | undefined;
  readonly diagnostics?: Diagnostics;
  /** Set if the nodes are on the simulated network, whichever clock they follow. */
  readonly simulation?: Simulation;
  /**
   * Set if the run uses virtual time, and is therefore deterministic. Only in such a run can a missed deadline be
   * blamed on the system under test, because in real time the machine may simply have been slow.
   */
  readonly virtualTime?: VirtualTime | undefined;
}

export interface StoreCluster {
  /** Queries the nodes for their version and remarks. Null if the store has not started. */
  facts(signal: AbortSignal): Promise<StoreFacts | null>;
  /**
   * Marks a replication group as leaderless, so that later inspections report no leader for it. Pass undefined for a
   * store that has no groups.
   */
  declareLeaderless(group: string | undefined): void;
  /** Returns the nodes that are not back yet after a crash. */
  recoveringNodes(): readonly ObservationOf<'unstarted' | 'pending-restart'>[];
}

export interface Diagnostics {
  /**
   * Makes a node print its stacks, and returns them, or '' if it cannot. The node may exit, so the cluster can only be
   * disposed of afterward.
   */
  takeStacks(node: NodeId): Promise<string>;
  /**
   * Returns the message counts of a protocol system, as kept by the nodes' hosts. Real nodes report their counts only
   * when inspected, so the messages after an incarnation's last inspection are not counted.
   */
  messages(): MessageCounters | undefined;
}

export interface Simulation {
  /** Whether one of the `startFaults` has kept the cluster from starting. `run` then handles no events. */
  readonly hasFailedStart: boolean;
  /** Stops the message loss and the extra delays of the network profile for the rest of the run. */
  stabilizeNetwork(): void;
  /** Returns when a store's node last started, and when it last wrote to its disk. Undefined for other systems. */
  diskTimes(node: NodeId): { readonly startedAt: number; readonly wroteAt: number } | undefined;
  /**
   * Lets the nodes of a store that keep exiting in the same way pause longer between their starts. The pauses end at
   * `deadline`, when each of these nodes starts once more.
   */
  spaceStarts(deadline: Instant): void;
  /** Lists the TCP connections between running nodes that only one end still knows. */
  listHalfOpen(): readonly ObservationOf<'half-open'>[];
  /**
   * Whether the node program restores its state from its files after a restart. This is tested by restarting a copy of
   * the first node. False unless the nodes are programs that run on virtual time.
   */
  restoresSavedState(): boolean;
  /** Returns the programs and scripts that the nodes of a store have run so far. */
  executables(): readonly Executable[] | undefined;
  /** Returns how often the nodes handled each kind of input in each role, with keys such as `append > follower`. */
  inputs(): { readonly [pair: string]: number };
  /** Returns the nodes' role changes, in order. They are recorded only if the deployment has `choices`. */
  roleChanges(): readonly RoleChange[];
  /** Returns the counters that the simulation keeps for node programs. Other nodes report their own. */
  counters(): { readonly [name: string]: number } | undefined;
}

export interface VirtualTime {
  readonly sequencer: Sequencer;
  /** Returns the number of simulated events and their hash. The hash is empty if hashing is off. */
  trace(): { readonly events: number; readonly hash: string };
}

/** Schedules the actions of a script in an exact order, even among events at the same instant. */
export interface Sequencer {
  /** How many cluster events have started so far at the current instant of virtual time. */
  readonly order: number;
  /**
   * Runs `fire` at the instant `at`, after the first `order` events of that instant. If the instant has fewer events,
   * `fire` runs after the last one.
   */
  place(at: Instant, order: number, fire: () => void): Cancel;
}

/**
 * A program that a node has run: the path of a file, a script that the store's definition writes into the node's
 * folder, or an image with its ID and the hash of its content.
 */
export type Executable =
  | string
  | { readonly path: string; readonly text: string }
  | { readonly path: string; readonly sha256: string; readonly content?: string };

export interface StoreFacts {
  /** The distinct versions, separated by commas. Null if no node reported a version. */
  readonly version: string | null;
  /** The distinct remarks of the store's client about the nodes. */
  readonly remarks: readonly string[];
  /** Explanations of failed requests, in whole sentences. */
  readonly warnings: readonly string[];
}

export interface Finding {
  /**
   * - `crash`: a step of a protocol threw an exception.
   * - `exit`: a node's process ended, and nothing restarts it. Other exits are observations.
   * - `no-restart`: a node did not start again.
   * - `storm`: the nodes sent messages without end.
   * - `runaway`: a node is stuck in an endless loop, such as a step that never returns.
   * - `protocol`: a program wrote an invalid message.
   * - `memory`: the nodes used too much memory. The run is then undecided, not failed, because the system may just
   *   have a large state.
   */
  readonly kind: 'crash' | 'exit' | 'storm' | 'runaway' | 'no-restart' | 'memory' | 'protocol';
  /** The node that failed. Empty if no single node is responsible. */
  readonly node: NodeId | '';
  readonly at: Instant;
  readonly text: string;
  /** How the node has ended. Set for `crash` and `exit`, and for `no-restart` unless the node hangs. */
  readonly exit?: NodeExit;
}

/** The control node's clock and connections. Operations are timed only by this monotonic clock. */
export interface World {
  /** The timing of a store, which sets the timeouts of the requests to its nodes. */
  readonly timing?: StoreTiming | undefined;
  /** The time since the start of the run, which includes the start of the nodes. */
  now(): Instant;
  /**
   * Calls `fire` after `delay`. Set `isCounted` for a client's timer, so that it counts as a cluster event in
   * `Sequencer.order`.
   */
  after(delay: Duration, fire: () => void, isCounted?: boolean): Cancel;
  /** Connects one client to all nodes. The receiver is not called after `close`. */
  connect(client: ClientId, receive: ClientReceiver): ClientConnection;
}

export interface ClientReceiver {
  reply(attempt: Attempt, body: ResponseBody): void;
  /** `before` means that the node certainly has not received the request, and `after` that it may have. */
  undeliverable(attempt: Attempt, when: 'before' | 'after', why: string): void;
}

export interface ClientConnection {
  /** Sends the body with `msg_id: attempt`. */
  request(attempt: Attempt, node: NodeId, body: RequestBody): void;
  close(): void;
}
