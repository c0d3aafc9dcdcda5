/** The types with which users describe their own store. `defineStore` turns a definition into a system. */
import type { Vocabulary } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { Survival } from '../protocol/claim.ts';
import type { AnyConsistencyModel, AnyTransactionModel, JobModel, LogModel } from '../protocol/guarantees.ts';
import type { AddressMap, PodCredentials } from '../protocol/store-node.ts';
import type { ModelAlias } from 'knossos-ts';
import type { Random } from '../core/random.ts';
import type { PastOperations } from '../protocol/invariants.ts';
import type { Violation } from '../protocol/system.ts';
import type { TransactionPart } from '../protocol/transactions.ts';
import type { KeyDeletion, KeysPut, WatchRequest, WatchResponse } from '../protocol/watches.ts';
import type { CommandFields } from './commands/command-fields.ts';

export type Options = { readonly [name: string]: string | number | boolean };

/** An option with a description for `harness list`. */
export interface DescribedOption {
  /** The default value. */
  readonly value: string | number | boolean;
  readonly summary: string;
  /** The allowed values of a string option. */
  readonly choices?: readonly string[];
  /** The allowed range of a numeric option, inclusive. */
  readonly range?: readonly [min: number, max: number];
  /**
   * The values from which `harness explore` and `sweep disk` draw for each seed, unless the user sets the option. List values that reach
   * code which a short run would miss, such as small batches or a low snapshot threshold. The claims must hold for all.
   */
  readonly explored?: readonly (string | number | boolean)[];
  /** Whether the value is a credential. */
  readonly secret?: boolean;
  /**
   * Whether the value is the path of a file. If the user passes the contents of a PEM file instead of its path, the
   * value is rejected, so that a private key is never saved or printed.
   */
  readonly file?: boolean;
}

/** A node's name and addresses, for use in commands and configuration files. */
export interface StoreNode {
  /** `n1`, `n2`, ... */
  readonly name: string;
  /** The `host:port` on which the node accepts clients, as seen from the other nodes. */
  readonly client: string;
  /** The `host:port` on which the node accepts connections from its peers. */
  readonly peer: string;
  /** The node's key in `roles`. Undefined for a store without roles. */
  readonly role?: string;
  /** The node's service in the Compose file. Undefined for a store without `compose`. */
  readonly service?: string;
  /** The node's position among the nodes of its role, from 0. The harness always sets it. */
  readonly index?: number;
}

/**
 * How a node was started. `environment` and `command` are those of its Compose service or pod. harness always sets both,
 * though they may be empty.
 */
export interface NodeSettings extends PodCredentials {
  readonly environment?: { readonly [name: string]: string };
  /** The service's `entrypoint`, followed by its `command`. */
  readonly command?: readonly string[];
  /** The data folder that harness has created for the node. A Compose service or a pod has none. */
  readonly folder?: string;
}

/**
 * A node, plus the address at which clients can reach it. With some container engines, this address differs from the
 * node's `client` address.
 */
export interface ReachableNode extends StoreNode, NodeSettings {
  readonly host: string;
  readonly port: number;
  /** `http://host:port` */
  readonly url: string;
}

/** A kind of node, such as a router or an arbiter. Fields that it omits are taken from the store. */
export interface StoreRole extends Pick<
  OriginFields,
  'ports' | 'command' | 'environment' | 'files' | 'image' | 'build' | 'data' | 'user' | 'services'
> {
  /** The number of nodes. The last role may omit it, and then gets the remaining nodes of `--node-count`. */
  readonly count?: number;
  /**
   * If false, these nodes receive operations only through redirects. Hooks still get a client for every node, but see
   * docs/reference/store-reference.md. Default: true.
   */
  readonly serves?: boolean;
  /** Whether these nodes become ready only after `setup`. If so, `setup` does not wait for them. Default: false. */
  readonly afterSetup?: boolean;
}

/** A node's view of its own role. */
export interface NodeStatus {
  readonly leader: boolean;
  /** The election term or epoch. It must grow with each new leader of the group. */
  readonly term?: number;
  /** The node's replication group, such as a shard. Each group has its own leader. Default: there is one group. */
  readonly group?: string | number;
  /** The node's id as the store's logs print it. If it has at least 8 characters, reports show the node's name instead. */
  readonly id?: string;
}

/** The node that `command` is about to start. */
export interface StartedNode extends StoreNode {
  /** The node's data folder. No other folder is guaranteed to be writable or to survive a restart. */
  readonly folder: string;
  /** The node's incarnation: 1 on its first start, and one more after each restart. */
  readonly life: number;
  /**
   * Whether the node is rejoining an existing cluster with an empty folder, after `setMembers` removed it. In that
   * case, the `all` argument of `command` lists only the current members.
   */
  readonly joins: boolean;
  readonly options: Options;
}

/** A program and its arguments, or several programs by name: `{ server: [...], agent: [...] }`. */
export type NodeCommand = readonly string[] | { readonly [name: string]: readonly string[] };

/** One consistency model, or a list of models that the store claims to satisfy all at once. */
export type ClaimedModels =
  | AnyConsistencyModel
  | LogModel
  | JobModel
  | ModelAlias
  | readonly (AnyConsistencyModel | LogModel | JobModel | ModelAlias)[];

/** The node that a client connects to. */
export interface StoreAddress extends NodeSettings {
  readonly host: string;
  readonly port: number;
  /** `http://host:port` */
  readonly url: string;
  /** `n1`, `n2`, ... */
  readonly node: string;
  /** The node's key in `roles`. Undefined for a store without roles. */
  readonly role?: string;
  /** The node's service in the Compose file. Undefined for a store without `compose`. */
  readonly service?: string;
  /** All nodes of the cluster, including this one. The harness always sets it. */
  readonly nodes?: readonly ReachableNode[];
  readonly options: Options;
  /** An id of lowercase letters and digits, for the names of the run's tables and queues. The harness always sets it. */
  readonly run?: string;
  /** The models that the run is checked against, from `--claim` or else from the definition. The harness always sets it. */
  readonly claims?: readonly string[];
  /** The path of a log file for the client. It is saved with the run. */
  readonly log?: string;
  /**
   * Maps each node's `client` address, as passed to `command`, to the address at which clients can reach it; see
   * `translateAddress`. Undefined for a cluster that the harness did not start (`--nodes`).
   */
  readonly addresses?: AddressMap;
}

/**
 * The operations of a store. The functions that a client implements determine which workloads can run.
 *
 * Returning means that the operation took effect. `throw new Refused(reason)` means that it definitely did not and
 * never will; `throw new Redirect(reason, to)` also sends it to another node. Any other error, or a timeout, leaves the
 * outcome unknown. Only the functions that the definition lists in `idempotent` get an `id`.
 */
export interface StoreClient {
  /** Returns the value, or null if the key does not exist. */
  read?(key: string): Promise<Json>;
  write?(key: string, value: Json, id?: string): Promise<unknown>;
  /** Removes the key, and succeeds even if it does not exist. Called only with `--set delete=WEIGHT`. */
  delete?(key: string): Promise<unknown>;
  /** Compare-and-set. Returns whether the value was swapped. */
  cas?(key: string, from: Json, to: Json, id?: string): Promise<boolean>;
  /** Writes the value if the key does not exist. Returns whether it was written. */
  insert?(key: string, value: Json, id?: string): Promise<boolean>;
  /** Adds an element to a set. */
  add?(key: string, element: Json, id?: string): Promise<unknown>;
  /** Returns all elements of a set, in any order. */
  elements?(key: string): Promise<readonly Json[]>;
  /** Adds an integer to a counter, which starts at 0. */
  increment?(key: string, by: number, id?: string): Promise<unknown>;
  count?(key: string): Promise<number>;
  /** Adds a value to a queue. */
  enqueue?(key: string, value: Json, id?: string): Promise<unknown>;
  /** Removes and returns a value from a queue, or returns null if it is empty. */
  dequeue?(key: string): Promise<Json>;
  /** Removes and returns all values of a queue. */
  drain?(key: string): Promise<readonly Json[]>;
  /**
   * Tries to acquire a lock. Returns true or a fencing token on success, and false otherwise. The lock must not expire
   * during a run without faults, or when a connection closes.
   */
  acquire?(key: string, owner: string): Promise<boolean | number>;
  /** Releases a lock. Returns false if the owner did not hold it; any other result except 0 means it was released. */
  release?(key: string, owner: string): Promise<unknown>;
  /**
   * Executes the parts in order, in one transaction: `['append', key, element]` appends to a list, `['write', key,
   * value]` replaces a value, and `['read', key, null]` reads either. Returns the parts, with the null of each read
   * replaced by its result. A transaction never mixes lists and single values.
   */
  txn?(parts: readonly TransactionPart[]): Promise<readonly (readonly Json[])[]>;
  close?(): unknown;
}

/**
 * A client with the functions of every workload. They are not part of `StoreClient`, because its implementations may use
 * these names for their own helpers. Add new functions here.
 */
export interface ExtendedStoreClient extends StoreClient {
  /** Lists all keys that start with the prefix, in any order. Called only with `--set scan=true`. */
  scan?(prefix: string): Promise<readonly (readonly [key: string, value: Json])[]>;
  /** Appends a value to a log. Returns its offset, a nonnegative integer. Offsets may have gaps. */
  send?(key: string, value: Json): Promise<number>;
  /**
   * Returns the next messages of a log, from the offset `from` on, without removing them. It may return any number, but
   * none only at the end of the log.
   */
  poll?(key: string, from: number): Promise<readonly (readonly [offset: number, value: Json])[]>;
  /** Sets the keys `prefix/name` to the value in one revision, and returns that revision. */
  putKeys?(prefix: string, put: KeysPut): Promise<number>;
  deleteKey?(prefix: string, name: string): Promise<KeyDeletion>;
  /** Returns the store's current revision, from a linearizable read. */
  readRevision?(prefix: string): Promise<number>;
  /** Discards the events before the revision. Succeeds even if they are gone already. */
  compactAt?(prefix: string, revision: number): Promise<unknown>;
  /** Watches the keys with the prefix, and returns the responses as they arrived. Must not resume a broken watch. */
  watchKeys?(prefix: string, request: WatchRequest): Promise<readonly WatchResponse[]>;
  /** Submits a background job. `job` is a unique string, which the job must record when it runs. */
  submit?(job: string, id?: string): Promise<unknown>;
  /** Returns the strings that the jobs have recorded, once for each execution. Other strings are ignored. */
  listDone?(): Promise<readonly string[]>;
}

/** An operation that a service defines for itself. `defineService` checks the type of its input. */
export interface OwnOperation<C> {
  /** Draws the input, which must be JSON. Use only `random`, so that a seed repeats the run. */
  input?(random: Random): unknown;
  /**
   * Performs the operation. As in `StoreClient`, returning means that it took effect, throwing `Refused` means that it
   * definitely did not, and any other error leaves the outcome unknown. `id` is a UUID for this operation, which the
   * invariants also receive.
   */
  call(client: C, input: never, id: string): Promise<unknown>;
}

export interface OwnInvariant<C> {
  /**
   * Set this if `read` returns an atomic snapshot and the invariant must hold at every instant. The invariant is then
   * checked throughout the run. Otherwise it is checked only after the faults have healed and the workload's `deadline`
   * has passed. Default: false.
   */
  readonly atomic?: boolean;
  /** Reads the data that `check` receives, as JSON. An error means that the service could not be reached. */
  read(client: C): Promise<unknown>;
  /**
   * Checks the result of `read`. To report a violation, fail an assertion, return false, or return a message. Any other
   * error is treated as a bug in this function.
   */
  check(value: never, operations: PastOperations<never>): unknown;
}

/**
 * The fields that say where the nodes come from: a command, an image or a Compose project. A definition without any of
 * these tests nodes that already run, at the addresses of `--nodes` or in the pods of `--env kubernetes`.
 */
export interface OriginFields {
  /** The Compose file that describes the nodes, or several files to merge. Relative to the working directory. */
  readonly compose?: string | readonly string[];
  /**
   * The Compose services that are nodes, such as `['kv*', 'etcd:faults']`. The other services run without faults.
   * Default: harness starts the project to find them.
   */
  readonly services?: readonly string[];
  /** The Compose services that are not started, such as a dashboard. */
  readonly skipServices?: readonly string[];
  /**
   * The ports to listen on when each node has its own IP address. Otherwise, the harness assigns free ports. With
   * `compose`, the default is the port on which the client works.
   */
  readonly ports?: { readonly client: number; readonly peer?: number };
  /**
   * Returns the program and arguments that start a node. Requires `ports`. Default: the entry point of `image` or
   * `build`.
   *
   * Several programs start together under `sh`. Faults affect all of them, and the node stops when any of them exits.
   * Programs should listen only on `me.client` and `me.peer`.
   */
  command?(me: StartedNode, all: readonly StoreNode[]): NodeCommand;
  /**
   * The roles of the nodes, for a store with several kinds of node. They are assigned to n1, n2, ... in the order
   * listed. Faults can target a role by name.
   */
  readonly roles?: { readonly [name: string]: StoreRole };
  /** The default of `--node-count`. If omitted, it is the number of nodes that the roles need, or 5. */
  readonly nodeCount?: number;
  /** The container image that provides the program. Default: the image used for the built-in systems. */
  readonly image?: string;
  /** A folder with a Dockerfile, from which the image is built. Relative to the working directory. */
  readonly build?: string;
  /** The image's folders that are writable and survive a restart, such as `['/var/lib/kv']`. */
  readonly data?: readonly string[];
  /**
   * The Debian packages that provide the program. If `image` is not set or cannot be pulled, the harness builds an
   * image from them, which requires root and a Debian mirror.
   */
  readonly packages?: readonly string[];
  /** The user that runs the command in a container. Default: the image's user. */
  readonly user?: string;
  /** Returns the environment variables for the command. */
  environment?(me: StartedNode, all: readonly StoreNode[]): { readonly [name: string]: string };
  /**
   * Returns the files to write into the node's folder before its first start, as a map from relative path to contents.
   */
  files?(me: StartedNode, all: readonly StoreNode[]): { readonly [path: string]: string };
  /** The fields that differ in the old version, on which `--nemesis upgrade` starts the nodes. Requires `version`. */
  readonly upgradeFrom?: Pick<OriginFields, 'command' | 'environment' | 'image'>;
  /** The startup timeout of a node, in seconds. Default: 30, or 300 with `compose`. */
  readonly startWithin?: number;
  /** The nodes to start first, one at a time, such as `['n1']`. The remaining nodes then start together. */
  readonly order?: readonly string[];
}

/** The fields that say how harness talks to a node: the client, and the hooks that receive one. */
export interface ClientFields<C extends StoreClient> {
  /** The protocol's usual client ports, the most likely first. The first one is the default port of `--nodes`. */
  readonly usualPorts?: readonly number[];
  /**
   * The failover time in seconds, including the time for a client library to find the new leader. It raises three
   * defaults: calls may take the failover time, faults last twice that time, and the time limit is at least eight times
   * that time. Default: the run measures it, and only the last two follow.
   */
  readonly failoverWithin?: number;
  /** Loads the client's library before any node starts, so that a missing package is reported at once. */
  load?(): Promise<unknown>;
  /** Connects to one node. Each client of a run has one connection per node at a time. */
  client(address: StoreAddress): C | Promise<C>;
  /**
   * The functions that the client implements. If omitted, they are detected once the nodes are running, so an
   * unsupported workload is only rejected at that point.
   */
  readonly functions?: readonly Exclude<keyof ExtendedStoreClient, 'close'>[];
  /**
   * The functions or operations that take effect at most once per id. Each name maps to the number of seconds for which
   * the store remembers an id. harness passes a UUID as the last argument, and repeats some calls with the same UUID.
   */
  readonly idempotent?: { readonly [name: string]: number | undefined };
  /** Prepares the store, for example by creating a table. Called once, on the first node, when all nodes are ready. */
  setup?(client: C, address: StoreAddress): Promise<unknown>;
  /**
   * Removes the run's data from a cluster that outlives the run (`--nodes`). Called on one node after another until it
   * succeeds, also after an interrupt or a failed `setup`.
   */
  teardown?(client: C, address: StoreAddress): Promise<unknown>;
  /**
   * Prepares a node after each restart, for example by unsealing it. Called once the node accepts connections, and again
   * whenever it throws or times out (after at least 10 s), so it must be idempotent. Clients do not wait for it.
   */
  afterRestart?(client: C, address: StoreAddress): Promise<unknown>;
  /**
   * Returns whether the node is ready. Polled after the node's first start until it returns true, but not after
   * restarts. By default, a node is ready once a read succeeds.
   */
  ready?(client: C, address: StoreAddress): Promise<boolean>;
  /** Returns the version of the node's program. Called once per node before the test, and shown in all reports. */
  version?(client: C, address: StoreAddress): Promise<string>;
  /**
   * Returns sentences to show next to the verdict, for example about a part of the store that the run does not test.
   * Called once per node after `setup`.
   */
  remarks?(client: C, address: StoreAddress): Promise<readonly string[]>;
  /**
   * Returns the node's role, which is shown in reports and used to aim faults at the leader. A node in several groups
   * returns a list. A node in no group, such as a router, returns an empty list. Not called until `setup` has finished.
   */
  status?(client: C, address: StoreAddress): Promise<NodeStatus | readonly NodeStatus[]>;
  /**
   * Returns the address of the node that answered the last call of function `f`, so that reports can name it. Useful if
   * the client is redirected, for example to a primary. Default: the node that the client connected to.
   */
  answeredBy?(client: C, f: string): { readonly host: string; readonly port: number } | undefined;
  /**
   * Returns this node's local value of the key, without contacting other nodes. Throws `Redirect` if the key belongs to
   * other nodes.
   */
  peek?(client: C, key: string): Promise<Json>;
  /**
   * Returns the names of the cluster's voting members, as this node sees them. Together with `setMembers`, it enables
   * `--nemesis membership`.
   */
  members?(client: C, all: readonly StoreNode[]): Promise<readonly string[]>;
  /**
   * Adds and removes nodes so that the cluster consists of exactly `members`. Called repeatedly, on the leader first,
   * until the `members` function reports the change. Calls on different nodes may overlap. A removed node is stopped,
   * and returns with an empty folder.
   */
  setMembers?(client: C, members: readonly StoreNode[], all: readonly StoreNode[]): Promise<unknown>;
  /**
   * Whether a returning node must run before it can be added, for example because it asks to join. Needs `setMembers`.
   * Default: false, so the node is started only after the other nodes list it.
   */
  readonly startBeforeAdd?: boolean;
  /**
   * Maintenance tasks by name, such as `snapshot` or `compact`, which `--nemesis admin` runs on random nodes. A task must
   * not change the data that clients see. It has at least 10 s, and must throw if it did nothing.
   */
  readonly admin?: { readonly [name: string]: (client: C, address: StoreAddress) => Promise<unknown> };
  /**
   * Returns the wall-clock time that the node's program sees, in milliseconds since 1970. It enables `--nemesis clock`
   * for local processes if the program works with libfaketime, which Go programs do not.
   */
  clock?(client: C): Promise<number>;
  /**
   * The kinds of transaction that `txn` supports: on lists, or on single values (`key-value`). Default:
   * `['list-append']`.
   */
  readonly transactions?: readonly ('list-append' | 'key-value')[];
}

/** The fields that say what the store guarantees. */
export interface CheckFields<C extends StoreClient> {
  /**
   * The consistency model that the store claims. It is required unless the definition has `invariants` or `dump`. Use a function
   * if the model depends on the options.
   */
  readonly claim?: ClaimedModels | ((options: Options) => ClaimedModels);
  /** The isolation level claimed for transactions, if `claim` covers only single operations. Default: none. */
  readonly isolation?:
    | AnyTransactionModel
    | ModelAlias
    | ((options: Options) => AnyTransactionModel | ModelAlias | undefined);
  /** The service's own operations, by name. They need `invariants` or `dump`. */
  readonly operations?: { readonly [name: string]: OwnOperation<C> };
  /** What must be true of the service's data, by name. With invariants, `claim` is optional. */
  readonly invariants?: { readonly [name: string]: OwnInvariant<C> };
  /**
   * Whether the nodes that serve clients keep their data elsewhere, so that they have no failover and no quorum.
   * Default: true if these nodes are the replicas of one Compose service, the definition has no `status`, and each
   * database behind them has a single node.
   */
  readonly stateless?: boolean;
  /**
   * Whether a lock expires when its owner is unresponsive for some time. If so, the claims about locks apply only to
   * runs without faults. Default: false.
   */
  readonly locksExpire?: boolean;
  /**
   * The worst crash that acknowledged data survives. With `kill`, the claims do not cover power losses and failed syncs.
   * With `nothing`, they do not cover kills and disk errors either. Default: `power`.
   */
  readonly survives?: Survival | ((options: Options) => Survival);
  /**
   * Set this if the store documents a manual step, such as a repair tool or a bootstrap, that a node may need after a
   * crash. A node that does not start again is then no finding. Default: false.
   */
  readonly mayNeedRepair?: boolean;
  /**
   * A failed assertion or a panic after `pause:thread` has stalled a thread fails the run. If the store has a watchdog
   * that ends the node in that way, list a part of its line here, such as `'disk stall detected'`.
   */
  readonly intendedExits?: readonly string[];
  /**
   * Set this if every replica catches up by itself once the faults have healed. In simulation, replicas that still differ
   * after `convergesWithin` then fail the run. Requires `peek`. Default: false, and a difference is only a note.
   */
  readonly converges?: boolean;
  /**
   * The longest time, in seconds, that the replicas may take to agree once the writes have stopped and the faults have
   * healed. It applies to the claim `eventual` and to `converges`. `--recovery-time` overrides it. Default: 180.
   */
  readonly convergesWithin?: number;
  /**
   * Set this if any majority of the nodes elects a leader and serves. In simulation, each leader is cut off in turn, and
   * the run fails unless the others serve within the recovery time. Requires `status`. Default: false, and an outage is
   * only a note.
   */
  readonly anyMajorityServes?: boolean;
  /** The models to suggest if a built-in client is used without a claim. */
  readonly usualClaims?: readonly string[];
  /**
   * Returns the settings that the guarantee depends on, such as a read concern. The report of a passing run shows them.
   * `functions` are the functions that the workload calls. Default: the options that have `choices`.
   */
  settings?(run: {
    readonly options: Options;
    readonly claims: readonly string[];
    readonly functions: readonly string[];
  }): Options;
  /**
   * Explains a violation from known behavior of the store, in full sentences. Reports show the text as the likely
   * cause. It does not affect the verdict.
   */
  likelyCause?(violation: Violation, options: Options): string | undefined;
}

/** A store is defined by a client, its checks and an origin. */
export interface StoreDefinition<C extends StoreClient = StoreClient>
  extends ClientFields<C>, CheckFields<C>, CommandFields<C, StoreAddress>, OriginFields {
  /** The name to pass to `--system`. */
  readonly name: string;
  /** The name shown in reports. Default: `name`, capitalized. */
  readonly title?: string;
  readonly vocabulary?: Vocabulary;
  readonly summary?: string;
  /** The options that `--set` can change, with their defaults. Functions receive the values as `options`. */
  readonly options?: { readonly [name: string]: string | number | boolean | DescribedOption };
}

/** The client side of a store definition. Add a `claim` to use it as the file of `--client`. */
export type ClientDefinition<C extends StoreClient = StoreClient> = Omit<StoreDefinition<C>, 'name' | 'admin'> & {
  readonly usualPorts: readonly number[];
  readonly usualClaims: readonly string[];
};
