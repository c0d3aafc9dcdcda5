/** The interfaces of the three kinds of system under test: protocols, stores and node programs. */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection, RingNode, Vocabulary } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { Picture } from '../core/pictures/picture.ts';
import type { Duration } from '../core/time.ts';
import type { Claim, Survival } from './claim.ts';
import type { Call, ClientContext, ClientMachine } from './client.ts';
import type { CommandSupport } from '../core/store-commands.ts';
import type { OwnChecks } from './invariants.ts';
import type { OptionDefinition } from './option-definition.ts';
import type { ResolvedOrigin } from './origin.ts';
import type { ProtocolTypes, Protocol, SystemOptions } from './protocol.ts';
import type { ConnectionContext, Endpoint, NodeConnection, NodeAddresses, NodePorts } from './store-node.ts';
import type { RequestBody, ResponseBody } from './wire.ts';
import type { StateView } from './state-view.ts';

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
  /** Set if the definition has the hooks of the workload `commands`. */
  readonly commands?: CommandSupport;
  /** Returns the worst crash that acknowledged data must survive. Default: `power`. */
  survives?(options: SystemOptions): Survival;
  /** Whether a fault may make a lock expire. Default: false. */
  readonly locksExpire?: boolean;
  /** Whether a node may need a manual repair before it starts again after a crash. Default: false. */
  readonly mayNeedRepair?: boolean;
  /** Parts of the lines with which a node panics on purpose when one of its threads stalls. */
  readonly intendedExits?: readonly string[] | undefined;
  /** Whether all replicas must end with the same values once the faults have healed. Default: false. */
  readonly converges?: boolean;
  /** The longest time that the replicas may take to agree. Default: three minutes. */
  readonly convergesWithin?: Duration;
  /**
   * Calls `run`. What the store's clients print meanwhile goes to `log`, and only its first lines reach the terminal.
   */
  readonly captureClientOutput?: <T>(log: (entry: string) => void, run: () => T) => T;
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
  /** The addresses outside a confined run to which the client may connect, as `host:port` or the path of a socket. */
  readonly clientMayReach?: readonly string[] | undefined;
  /** The patterns of the addresses, host names and paths whose blocking does not affect the verdict. */
  readonly worksWithout?: readonly string[] | undefined;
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
    /** Whether a returning node is started before the cluster lists it as a member. Default: false. */
    readonly startBeforeAdd?: boolean;
    readonly transfer?: undefined;
  };
}

/** A real server with a client, whose origin is resolved. The engine and the environments know only this form. */
export interface StoreSystem extends SystemBase, StoreAccess, StoreChecks, StoreLayout {
  readonly kind: 'store';
  readonly origin: ResolvedOrigin;
}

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
