/** The interface of a system under test: its state machines, its claims for given options, and its planted bugs. */
import {
  type ConsistencyModel,
  type IsolationLevel,
  type TransactionModel,
  consistencyModels,
  describeUnsupportedModel,
  isolationLevels,
  standardModelName,
  transactionModels,
} from 'knossos-ts';
import { UnsupportedError, UsageError, invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection, RingNode, Vocabulary } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { Picture } from '../core/picture.ts';
import { jobFunctions } from '../core/service-functions.ts';
import { unknownName } from '../core/suggest.ts';
import { type Duration, milliseconds } from '../core/time.ts';
import type { Call, ClientContext, ClientMachine } from './client.ts';
import type { OwnChecks } from './invariants.ts';
import type { ComposeProject } from './compose-project.ts';
import type { Member } from './members.ts';
import { type ResolvedOrigin, listMembers } from './origin.ts';
import type { ProtocolTypes, Protocol, SystemOptions } from './protocol.ts';
import type {
  ConnectionContext,
  Endpoint,
  NodeConnection,
  NodeLaunch,
  NodeAddresses,
  NodePorts,
  LaunchContext,
} from './store-node.ts';
import type { RequestBody, ResponseBody } from './wire.ts';
import type { StateView } from './state-view.ts';

/** Whether `level` is an alias. `strong-session-serializable` is listed only as `session-serializable`. */
const isAlias = (level: IsolationLevel): level is 'strong-session-serializable' =>
  level === 'strong-session-serializable';

export type AnyTransactionModel =
  | TransactionModel
  | Exclude<IsolationLevel, 'strong-session-serializable'>
  | 'repeatable-read';

/** All transactional models. Each model comes after all models that imply it. */
export const anyTransactionModels: readonly AnyTransactionModel[] = [
  ...new Set<AnyTransactionModel>([
    ...transactionModels,
    ...isolationLevels.flatMap((level): readonly AnyTransactionModel[] =>
      isAlias(level) ? [] : level === 'read-committed' ? ['repeatable-read', 'read-atomic', level] : [level],
    ),
  ]),
];

/** `fifo-queue` is a linearizable FIFO queue. `total-queue` is at-least-once delivery in any order. */
export const queueModels = ['fifo-queue', 'total-queue'] as const;

export type QueueModel = (typeof queueModels)[number];

export const isQueueModel = (model: string | undefined): model is QueueModel =>
  queueModels.some((one) => one === model);

/**
 * The models of knossos-ts, plus `eventual`: once writes and faults stop, replicas converge to values that were
 * written.
 */
export type AnyConsistencyModel = ConsistencyModel | AnyTransactionModel | QueueModel | 'eventual';

/** All consistency models, strongest first. */
export const anyConsistencyModels: readonly AnyConsistencyModel[] = [
  ...anyTransactionModels,
  ...consistencyModels,
  ...queueModels,
  'eventual',
];

/** The properties that a log may claim. `at-least-once-log` is `log-integrity`, except that it allows duplicates. */
export const logModels = ['log-integrity', 'at-least-once-log'] as const;

export type LogModel = (typeof logModels)[number];

export const isLogModel = (model: string): model is LogModel => logModels.some((one) => one === model);

const logFunctions = ['send', 'poll', 'commit_offsets', 'list_committed_offsets'];

/** The properties that a job queue can claim: every accepted job runs exactly once, or at least once. */
export const jobModels = ['exactly-once-jobs', 'at-least-once-jobs'] as const;

export type JobModel = (typeof jobModels)[number];

export const isJobModel = (model: string): model is JobModel => jobModels.some((one) => one === model);

/** The properties that a single workload defines and checks (`Workload.property`). They are not consistency models. */
export const workloadProperties = [
  'echo-integrity',
  'uniqueness',
  'log-integrity',
  'at-least-once-log',
  'state-machine-safety',
  'finality',
  'watch-integrity',
  'exactly-once-jobs',
  'at-least-once-jobs',
  'invariants',
] as const;

/** A guarantee that a system can claim. */
export type Guarantee = AnyConsistencyModel | (typeof workloadProperties)[number];

/**
 * Returns the model in `known` that `given` refers to, also by one of Jepsen's or Elle's names.
 * @throws UsageError if there is none. `kind` says what the name should have been.
 */
export function findGuarantee<Model extends Guarantee>(
  given: unknown,
  known: readonly Model[],
  kind: string = 'consistency model',
): Model {
  const name = String(given);
  const standard = standardModelName(name).replace('strong-session-serializable', 'session-serializable');
  const model = known.find((one) => one === name) ?? known.find((one) => one === standard);
  if (model !== undefined) return model;
  const unsupported = describeUnsupportedModel(name);
  throw unsupported === undefined ? unknownName(kind, name, known) : new UsageError(unsupported);
}

export const isAnyTransactionModel = (model: Guarantee): model is AnyTransactionModel =>
  (anyTransactionModels as readonly Guarantee[]).includes(model);

/**
 * The round-trip time when both the request and the reply have the longest normal delay. A system with shorter timeouts
 * may never make progress, so it must not claim to recover.
 */
export const slowRoundTrip: Duration = milliseconds(100);

export interface Claim {
  readonly model: Guarantee;
  /** The functions that the claim covers. */
  readonly operations: readonly string[];
  /** The subset of `operations` that clients build from other functions. Tables of claims omit them. Default: none. */
  readonly derived?: readonly string[];
  /**
   * The faults that the claim tolerates. If a run exceeds these assumptions, the model's result is still reported, but
   * neither it nor the claim's bounds on progress and agreement affect the verdict. Crashes remain findings. Default:
   * no assumptions.
   */
  readonly assumes: {
    /** Maximum drift of any node's clock, as a fraction: 0.01 is 1%. */
    readonly maxDrift?: number;
    /**
     * Maximum offset of any node's wall clock from the true time. Simulated clocks start with offsets within this
     * bound.
     */
    readonly maxClockError?: Duration;
    /** Maximum number of nodes that are down or cut off at the same time. */
    readonly maxDown?: number;
    /** Nodes that are never killed, paused or removed, and whose disks never fail. Partitions may still cut them off. */
    readonly neverDown?: readonly NodeId[];
    /** No node is killed, and no disk fails. Being cut off or paused is not a crash. */
    readonly noCrash?: true;
    /** No node loses unsynced data, by a power loss or a failed sync. */
    readonly noPowerLoss?: true;
    /** No faults are injected. */
    readonly noFaults?: true;
    /**
     * No node presumes an incarnation dead before it has ended (`Effects.presumeDead`). With this assumption,
     * `--nemesis all` omits partitions, pauses, packet faults and slow disks.
     */
    readonly noFalseSuspicion?: true;
  };
  /**
   * Maximum time until the cluster serves again after the last fault has healed, under normal network conditions. The
   * same bound applies while other nodes stay down, if `live` requires progress of the healthy nodes and no fault
   * disturbs them. Default: no guarantee, so failing to recover is not a finding.
   */
  readonly recoversWithin?: Duration;
  /**
   * The longest time that one operation may need. If `--operation-timeout` is shorter, `recoversWithin` is not
   * enforced.
   */
  readonly operationTime?: Duration;
  /**
   * For `eventual`: the maximum time, after the last fault has healed, until `keys` keys have the same value on all
   * nodes. Default: as long as the harness waits for convergence.
   */
  convergesWithin?(keys: number): Duration;
  /**
   * Maximum time, after the last fault has healed, until all nodes hold the same value for each of `keys` keys. Later
   * disagreement is a finding. Default: no guarantee, because most models do not require equal replicas.
   */
  agreesWithin?(keys: number): Duration;
  /** For `eventual`: a key with an acknowledged write still exists at the end. Default: replicas only have to agree. */
  readonly keepsKeys?: true;
  /**
   * Maximum time, after the last fault has healed, until `System.atRest` holds. Taking longer is a finding, even under
   * `--claim eventual`. Default: no guarantee.
   */
  readonly settlesWithin?: Duration;
  /** The functions that must succeed while exactly these nodes are healthy and connected. */
  live(healthy: readonly NodeId[], nodes: readonly NodeId[]): readonly string[];
}

/** The worst crash after which acknowledged data must still exist. */
export const survivals = ['nothing', 'kill', 'power'] as const;

export type Survival = (typeof survivals)[number];

export const survivalAssumptions: { readonly [survival in Survival]: Claim['assumes'] } = {
  nothing: { noCrash: true },
  kill: { noPowerLoss: true },
  power: {},
};

/** A planted bug: a mistake seen in real implementations, reproduced as a one-line change that is enabled by name. */
export interface Bug<NemesisName extends string = string> {
  readonly name: string;
  /** What is wrong and how it becomes visible, in one sentence. */
  readonly summary: string;
  /** The nemeses or nemesis variants that reveal the bug, such as `kill` or `partition:ring`. */
  readonly nemeses: readonly (NemesisName | `${NemesisName}:${string}`)[];
  /** The options needed to reveal the bug. The correct variant is tested with the same options. */
  readonly options: SystemOptions['values'];
  /** The workload options needed to reveal the bug, such as a weight for `delete`. */
  readonly workloadOptions?: SystemOptions['values'];
  /** The number of nodes needed, if the bug does not show with every cluster size. */
  readonly nodeCount?: number;
  /** Seconds between faults, if the bug shows only when faults follow each other quickly. */
  readonly nemesisInterval?: number;
  /** The workload that reveals the bug. Default: the default workload. */
  readonly workload?: string;
  /**
   * With `every-second`, the host writes and syncs the log once a second but sends outputs immediately, which breaks
   * rule 2 in host.ts.
   */
  readonly sync?: 'every-second';
}

export interface OptionDefinition {
  readonly name: string;
  readonly summary: string;
  readonly fallback: string | number | boolean;
  /** The allowed values of a text option. */
  readonly choices?: readonly string[];
  /** The allowed range of a number. */
  readonly range?: readonly [min: number, max: number];
  /**
   * Values that `explore` chooses from if the user has not set the option. They should reach code that the default
   * rarely reaches, for example a snapshot every few entries. They may change what a claim assumes, but not which model
   * is claimed.
   */
  readonly explored?: readonly (string | number | boolean)[];
  /**
   * Values that select another correct design, which may tolerate other faults. `explore` runs some seeds as if the user
   * had set one of them.
   */
  readonly alternatives?: readonly string[];
  /**
   * For workload options: the name of a function. The option sets the fraction of calls that use this function. A value
   * of 0 disables the function, and is the default for systems that do not support it.
   */
  readonly shareOf?: string;
  /** Whether non-integer values are allowed. Default: only if `fallback` is not an integer. */
  readonly fractions?: boolean;
  /** `ms` marks a protocol time in milliseconds. `explore` scales all such options down together. */
  readonly unit?: 'ms';
  /** Whether the value is a credential, which is never written or printed. */
  readonly secret?: boolean;
  /**
   * Whether the value is the path of a file. If the user passes the contents of a PEM file instead of its path, the
   * value is rejected, so that a private key is never saved or printed.
   */
  readonly file?: boolean;
}

/** The reason why a cluster has not reached its stable state (`System.atRest`). */
export interface Unsettled {
  /** A clause without a final period, such as `the successors form 2 rings`. */
  readonly summary: string;
  /** The successor pointers of a ring, for the report to draw. */
  readonly ring?: readonly RingNode[];
}

/** The fields common to all systems. */
interface SystemBase {
  readonly name: string;
  /** The display name for reports. Default: the capitalized name. */
  readonly title?: string;
  readonly vocabulary?: Vocabulary;
  readonly summary: string;
  /** The default number of nodes. `claims` must accept this number, and may reject all others. Default: 5. */
  readonly nodeCount?: number;
  /** The workload to run if the user names none. Default: the first workload that the system supports. */
  readonly workload?: string;
  /** Returns the default workload, if it depends on the system's options. See `workload`. */
  workloadFor?(values: SystemOptions['values']): string | undefined;
  client(context: ClientContext): ClientMachine;
  /**
   * Returns the system's claims. Throws a UsageError if the options contradict each other or do not work with this
   * number of nodes. `roundTrip` is the round-trip time if both messages have the longest delay of this run. It
   * defaults to `slowRoundTrip`.
   */
  claims(options: SystemOptions, nodes: readonly NodeId[], roundTrip?: Duration): readonly Claim[];
  /** Remarks about these options for readers of the report, in whole sentences. `faults` are the injected kinds. */
  remarks?(options: SystemOptions, nodes: readonly NodeId[], faults?: readonly string[]): readonly string[];
  /** Returns a known cause that would explain the violation, in whole sentences. */
  likelyCause?(violation: Violation, options: SystemOptions, nodes?: readonly NodeId[]): string | undefined;
  readonly options: readonly OptionDefinition[];
  /**
   * Extra option sets to compare with the defaults: combinations of options, and numeric values that change the claims.
   * The choices of each single option are compared automatically.
   */
  readonly combinations?: readonly SystemOptions['values'][];
  readonly bugs: readonly Bug[];
  /** The functions that its client supports. */
  readonly operations: readonly string[];
  /** Returns the subset of `operations` that is supported with these options, or undefined if all are supported. */
  restrictOperations?(options: SystemOptions): readonly string[] | undefined;
  /** The data types for which the client supports `txn`, named as in a workload's `decides`. Default: all. */
  readonly transactions?: readonly string[];
  /** The roles that faults can target in addition to the primary, as `roleOf` or `inspect` names them. Default: none. */
  readonly roles?: readonly string[];
  /** Returns the fixed role of a node, such as `router`. Default: all nodes run the same program. */
  roleOf?(node: NodeId): string;
  /** Whether clients may connect to the node. Default: true for all nodes. */
  servesClients?(node: NodeId): boolean;
  /** The functions whose calls the client may repeat with the same id. Default: none. */
  readonly idempotent?: readonly string[];
  /** Groups the nodes into zones, each of which can fail as a whole (`kill:zone`). Default: there are no zones. */
  zones?(nodes: readonly NodeId[]): readonly (readonly NodeId[])[];
  /**
   * Why faults cannot target a leader. `leaderless`: the system has none, so `kill:primary` chooses a random node.
   * `unreported`: inspections do not reveal the leader, so that target is rejected. Default: inspections show the
   * leader.
   */
  readonly leadership?: 'leaderless' | 'unreported';
  /**
   * The time that a client needs to find the new leader by itself after a failover. The default timeouts and fault
   * durations are lengthened to allow for it.
   */
  readonly failoverWithin?: Duration;
  /** Whether the same node always leads, so that reports do not expect a failover. */
  readonly hasFixedLeader?: true;
  /**
   * Returns null if the cluster is in its stable state, given the inspections of all nodes except Byzantine ones. The
   * harness waits for that state before the first operation and after the last fault. Default: one term and one leader.
   */
  atRest?(inspections: ReadonlyMap<NodeId, Inspection>, options: SystemOptions): Unsettled | null;
  /**
   * Returns the clock error that the system is configured for, even if no claim assumes it with these options.
   * Simulated clocks start with offsets within this bound, and reports show the offsets. Default: the smallest
   * `maxClockError` of the claims.
   */
  clockBound?(options: SystemOptions): Duration;
  /**
   * Returns the number of Byzantine nodes. They are chosen from the seed (`SystemOptions.byzantine`), and the harness
   * checks neither their replicas nor their progress. They must count their misbehavior in the counters `withheld`,
   * `altered` and `contradicted`. If all three stay 0, the run is inconclusive. Default: 0.
   */
  countByzantine?(options: SystemOptions, nodes: readonly NodeId[]): number;
  /** Returns remarks for the report about the nodes' counters, which are summed over all nodes and incarnations. */
  figures?(counters: { readonly [name: string]: number }): readonly string[];
}

/** A system implemented as a harness protocol. It runs in every environment. */
export interface ProtocolSystem<D extends ProtocolTypes> extends SystemBase {
  readonly kind: 'protocol';
  readonly protocol: Protocol<D>;
  /** Draws the cluster at one step of a report's story, from the results of `Machine.captureState`. Must be pure. */
  drawState?(view: StateView<unknown>): Picture | null;
  /**
   * Whether a simulated crash drops or delays some of the node's messages that are in flight, so that a broadcast may
   * reach only some of its recipients. Default: they all arrive.
   */
  readonly interruptsBroadcasts?: true;
  /** The background repair of lagging replicas. It can hide bugs, so `explore` suppresses it in some runs. */
  readonly repair?: {
    /** The types of the messages that are needed only after a loss. `--network repair-loss` drops them. */
    readonly messages: readonly string[];
    /**
     * The sets of options for those runs, which should also avoid state transfers. A seed picks one set, and draws an
     * ordinary run if one of its options is already fixed. Default: the options are drawn as usual.
     */
    readonly options?: readonly SystemOptions['values'][];
  };
  /**
   * Builds the requests that add or remove a node and, if supported, transfer leadership. The requests can be sent to
   * any node; a node that cannot handle them replies with code 11 and a hint. `members` reads the members from an
   * inspection. Absent if the system cannot change its membership.
   */
  readonly membership?: {
    change(change: { readonly type: 'add' | 'remove'; readonly node: NodeId }): RequestBody;
    transfer?(to: NodeId): RequestBody;
    members(inspection: Inspection): readonly NodeId[];
    /** The minimum number of members. Default: half of the nodes, rounded up. */
    readonly fewest?: number;
  };
}

/** The only permitted `any`: the registry does not know the protocol's types, which only the host needs. */
// oxlint-disable-next-line typescript/no-explicit-any
export type AnyProtocolSystem = ProtocolSystem<any>;

/** What a store guarantees, besides the `claims` that every system has. */
interface StoreChecks {
  /** The models to suggest if the store has no claim of its own. */
  readonly usualClaims?: readonly string[];
  /**
   * Returns the settings that the guarantee depends on, such as a read concern. `claim` is the model given with
   * `--claim`, and `functions` are the functions that the workload calls.
   */
  settings?(
    values: SystemOptions['values'],
    claim: string | undefined,
    functions: readonly string[],
  ): SystemOptions['values'];
  /** The operations and invariants that the user's application defines for itself (`defineService`). */
  readonly own?: OwnChecks;
  /** Returns the worst crash that acknowledged data must survive. Default: `power`. */
  survives?(options: SystemOptions): Survival;
  /** Whether a node may need a manual repair before it starts again after a crash. Default: false. */
  readonly mayNeedRepair?: boolean;
  /** Parts of the lines with which a node panics on purpose when one of its threads stalls. */
  readonly intendedExits?: readonly string[] | undefined;
  /** Whether all replicas must end with the same values once the faults have healed. Default: false. */
  readonly converges?: boolean;
  /** Whether the other nodes must serve, whichever leader is cut off. Default: false. */
  readonly anyMajorityServes?: boolean;
  /** Whether the nodes that serve clients are stateless replicas, which elect no leader and need no majority. */
  readonly isStateless?: boolean;
}

/** How the nodes of a store listen and start, whichever origin they have. */
interface StoreLayout {
  readonly ports: NodePorts;
  /** Returns the ports of one node, if they differ between nodes. Default: `ports`. */
  portsOf?(node: NodeId): NodePorts;
  /** How long a node may take to start. Default 30 s. */
  readonly startWithin?: Duration;
  /**
   * The `startWithin` that the definition sets explicitly, or undefined if it sets none. Unlike the default value, an
   * explicit value also extends the time for which a crash loop is tolerated while the store starts.
   */
  readonly declaredStartWithin?: Duration;
  /** Nodes that start first, one after the other, before all others start together. Default: none. */
  readonly startFirst?: readonly string[];
  /** Set if the definition has an old version to upgrade from. */
  readonly upgradeFrom?: { readonly image?: string };
}

/**
 * How harness talks to the nodes of a store. The store's client state machine sends the same requests as any other
 * client, and the connection that `connect` returns translates them to the store's protocol.
 */
interface StoreAccess {
  /** The protocol's usual client ports, the most likely first. */
  readonly usualPorts?: readonly number[];
  /**
   * Whether the definition has its own readiness check: a `ready` hook or an invariant. If it has none, and the client
   * has no `read`, then `isReady` only checks that the port is open.
   */
  readonly hasReady?: boolean;
  /**
   * Answers a request of harness itself, such as `harness/ready`, on behalf of a node that gets faults but no
   * operations. The store's client may not speak that node's protocol. Returns undefined if the request must go through
   * the client.
   */
  answerWithoutClient?(node: NodeId, type: string, endpoint: Endpoint): Promise<ResponseBody> | undefined;
  /** Loads the client's library. Rejects with a UsageError if it is not installed. */
  load?(): Promise<unknown>;
  /** Replaces `operations` with the operations that `connect` discovered in another process. */
  setOperations?(operations: readonly string[]): void;
  /**
   * Opens a connection. A rejection means that no byte of a request was sent. A UsageError, thrown here or by the first
   * inspection, aborts the cluster's startup because the user has to fix something.
   */
  connect(host: string, port: number, context: ConnectionContext): Promise<NodeConnection>;
  /** Returns the node's view of its own role. Rejects if the node is not serving. */
  inspect(connection: NodeConnection): Promise<Inspection>;
  /** Called once all nodes are serving, with a connection to the first node. */
  setUp?(connection: NodeConnection): Promise<void>;
  /** Removes the run's data from a cluster that outlives the run. */
  tearDown?(connection: NodeConnection): Promise<void>;
  /** Called after each restart of a node, and again until it succeeds. */
  afterRestart?(connection: NodeConnection): Promise<void>;
  /** Whether the node becomes ready only after `setUp`. If so, `setUp` does not wait for it. Default: false. */
  needsSetUp?(node: NodeId): boolean;
  /**
   * If set, `inspect` is first called after `setUp` has finished. By default, `inspect` is part of the readiness check.
   */
  readonly inspectsAfterSetUp?: true;
  /** Returns remarks about the running node for readers of the report, in whole sentences. */
  nodeRemarks?(connection: NodeConnection): Promise<readonly string[]>;
  /** Returns the version of the program that the node runs. */
  version?(connection: NodeConnection): Promise<string>;
  /** Whether a node is serving after its first start. Default: as soon as `inspect` succeeds. */
  isReady?(connection: NodeConnection): Promise<boolean>;
  /** Returns the address that answered the last request of this type. Default: the connection's address. */
  answeredBy?(connection: NodeConnection, type: string): Endpoint | undefined;
  /** Returns the node's local value for the key. */
  peek?(connection: NodeConnection, key: string): Promise<Json>;
  /** Whether an error thrown by `peek` only means that other nodes own the key. Default: false. */
  isAbstention?(error: unknown): boolean;
  /** Returns the node's wall clock in milliseconds since 1970. Only needed for stores whose clock can be changed. */
  clock?(connection: NodeConnection): Promise<number>;
  /** The maintenance tasks that `--nemesis admin` runs, by name. */
  readonly admin?: ReadonlyMap<string, (connection: NodeConnection) => Promise<void>>;
  /** Returns the source text of the definition's `client`, `setup` and `afterRestart`, and of `admin.NAME`. */
  sources?(): { readonly [name: string]: string };
  /** Present if the store supports membership changes. `all` lists every node, including non-members. */
  readonly membership?: {
    /** Returns this node's view of the membership. */
    members(connection: NodeConnection, all: readonly NodeAddresses[]): Promise<readonly NodeId[]>;
    /**
     * Adds and removes nodes until the membership equals `members`. May be called again while a change is in progress.
     */
    setMembers(
      connection: NodeConnection,
      members: readonly NodeAddresses[],
      all?: readonly NodeAddresses[],
    ): Promise<void>;
    readonly transfer?: undefined;
  };
}

/** Everything about a store except its origin. */
export interface StoreBehavior extends SystemBase, StoreAccess, StoreChecks, StoreLayout {}

/** A real server with a client, whose origin is resolved. The engine and the environments know only this form. */
export interface StoreSystem extends StoreBehavior {
  readonly kind: 'store';
  readonly origin: ResolvedOrigin;
}

/**
 * A store as users see it: `defineStore` returns one, and a configuration lists it. Its `kind` and its other fields are
 * public API, so they must not change. `enterStore` in src/store-api/defined-store.ts converts it to the internal form.
 */
export interface ServiceSystem extends StoreBehavior {
  readonly kind: 'service';
  launch(context: LaunchContext): NodeLaunch;
  /** The Debian packages that contain the store. */
  readonly packages?: readonly string[] | undefined;
  /** Set if Compose files describe the nodes. `files` are their absolute paths. */
  readonly compose?: { readonly files: readonly string[] } | undefined;
  /** The contents of those files. It is set only for the system that a workload's `forSystem` receives. */
  readonly project?: ComposeProject | undefined;
}

export const portsOf = (system: StoreSystem, node: NodeId): NodePorts => system.portsOf?.(node) ?? system.ports;

/**
 * The client API of a node program in one workload: the requests that it receives and the replies that it must send
 * (Maelstrom's doc/workloads.md).
 */
export interface ProgramApi {
  /** What a correct program guarantees. `operations` lists every function of the workload. */
  readonly claim: Claim;
  /** Whether each node gets a `topology` request after `init`. */
  readonly hasTopology?: true;
  /** Returns the request for a call, without `msg_id`. */
  request(call: Call): RequestBody;
  /** Whether the call changes nothing, so that it can count as failed after a timeout. */
  isReadOnly(call: Call): boolean;
  /**
   * Checks the fields of a reply of the type `<request type>_ok`. Returns null if they are valid, and otherwise a clause
   * such as `the field "messages" must be an array, but is null`.
   */
  checkReply(request: RequestBody, reply: ResponseBody): string | null;
  /** Returns the result of a call from a reply that has passed `checkReply`. */
  result(call: Call, reply: ResponseBody): Json;
  /**
   * Returns the call's result for an error code that reveals the key's state (20, 21 or 22). If this returns undefined,
   * the call counts as failed.
   */
  observation?(call: Call, code: number): Json | undefined;
  /** Returns a common mistake that would explain the violation. */
  likelyCause?(violation: Violation): string | undefined;
}

/** An executable that speaks Maelstrom's protocol on its standard input and output (`--bin`). */
export interface ProgramSystem extends SystemBase {
  readonly kind: 'program';
  /** `path` is absolute. */
  readonly command: { readonly path: string; readonly args: readonly string[] };
  /** Returns further arguments, which pass options to the program. */
  optionArgs?(options: SystemOptions): readonly string[];
  readonly api: ProgramApi;
  /** Returns the same program with the client and the claim of another workload. */
  withApi(api: ProgramApi): ProgramSystem;
  readonly membership?: undefined;
}

export type System = AnyProtocolSystem | StoreSystem | ProgramSystem;

/** The type that the package exports as `System`. */
export type PublicSystem = AnyProtocolSystem | ServiceSystem | ProgramSystem;

/** Narrows a system to a protocol system. Throws for any other kind. */
export function asProtocol(system: System): AnyProtocolSystem {
  invariant(system.kind === 'protocol', () => `${system.name} has no protocol to run`);
  return system;
}

/** A summary of a violation, passed to a system so that it can suggest a known cause. */
export interface Violation {
  /** The consistency model or isolation level that was violated. */
  readonly model: string;
  /** The functions of the offending operations, as named in the history: `read`, `cas`, `txn`. */
  readonly functions: readonly string[];
  /** The nemeses whose faults were active or had just ended: `partition`, `power`. */
  readonly faults: readonly string[];
  /** Whether the leader changed around the time of the violation. */
  readonly failover: boolean;
  /** All values that the offending operation read. Set only if one of them was never written. */
  readonly garbageRead?: readonly unknown[];
  /** The values that the operations of the counterexample read. */
  readonly valuesRead?: readonly unknown[];
  /** The name of the anomaly, if it has one: `stale read`, `lost update`. */
  readonly anomaly?: string;
  /** Set if the missed write started after the last power loss, which therefore cannot have erased it. */
  readonly writtenAfterPowerLoss?: boolean;
  /**
   * Set if the lost data had existed for seconds while no fault was active. Replication lag is unlikely to explain
   * that.
   */
  readonly lostStableData?: boolean;
  /** The most frequent error messages of the whole run. They may show that a setting is already on. */
  readonly errors?: readonly string[];
}

/**
 * Returns a claim that `model` holds under any faults, with no liveness guarantee. The claim covers the `operations`
 * that fit the model:
 * - A log model covers the log operations, and a job model covers the job operations. No other model covers either.
 * - A queue model covers the queue operations.
 * - A transactional model covers all operations on data other than logs and jobs.
 * - Any other model covers the same operations as a transactional model, except `txn`.
 */
export const plainClaim = (model: Guarantee, operations: readonly string[]): Claim => ({
  model,
  operations: operations.filter((f) => {
    if (logFunctions.includes(f) !== isLogModel(model) || jobFunctions.includes(f) !== isJobModel(model)) return false;
    return isQueueModel(model)
      ? ['enqueue', 'dequeue', 'drain'].includes(f)
      : isAnyTransactionModel(model) || f !== 'txn';
  }),
  assumes: {},
  live: () => [],
});

export const isStateless = (system: System): boolean => system.kind === 'store' && system.isStateless === true;

/** Returns the Compose project of a store, if one describes its nodes. */
export const projectOf = (system: System): ComposeProject | undefined =>
  system.kind === 'store' && system.origin.kind === 'compose' ? system.origin.project : undefined;

/** Returns the containers of a store's Compose project, or its pods. Any other system has no members. */
export const membersOf = (system: System): readonly Member[] =>
  system.kind === 'store' ? listMembers(system.origin) : [];

/** Returns the name of the container or pod that is this node, if the system has members. */
export const memberNameOf = (system: System, node: string): string | undefined =>
  membersOf(system).find((member) => member.node === node)?.name;

/** Returns the Debian packages from which harness can launch the nodes of a store. */
export const packagesOf = ({ origin }: StoreSystem): readonly string[] | undefined =>
  origin.kind === 'launched' ? origin.packages : undefined;

export const composeNeedsDocker = (store: string): UsageError =>
  new UnsupportedError(`The store ${store} is a Compose project, which needs Docker. Use --env docker or --env sim.`);

/** Returns how to start a node. @throws UsageError if the store has neither a command nor an image. */
export function launchNode({ name, origin }: StoreSystem, context: LaunchContext): NodeLaunch {
  if (origin.kind === 'launched') return origin.launch(context);
  if (origin.kind === 'compose') throw composeNeedsDocker(name);
  throw new UsageError(
    `The store ${name} has no command, so harness cannot start it. Add command, image, build or compose, or pass the addresses of a running cluster with --nodes.`,
  );
}

export const adminFunctions = (system: System): readonly string[] =>
  system.kind === 'store' ? [...(system.admin?.keys() ?? [])] : [];
