/** A cluster of real nodes. Disposing of it releases everything it acquired, even after a partial start. */
import { join } from 'node:path';
import { portsOf } from '../../protocol/store-accessors.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { HarnessError, UsageError, messageOf, clauseOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inMilliseconds, inSeconds } from '../../core/time.ts';
import { type Observation, environmentError, ofKind } from '../../core/observed/observations.ts';
import type { AddressMap, ClientRoute } from '../../protocol/store-node.ts';
import type { StoreSystem, System } from '../../protocol/system.ts';
import type { Address } from '../os/address.ts';
import { realClock } from '../os/clock.ts';
import { exitCodes } from './node/exit-codes.ts';
import type { Cluster, Deployment, Diagnostics, Finding, StoreCluster } from '../environment.ts';
import type { Corruption, FaultKind, Link } from '../faults.ts';
import { Membership } from '../membership.ts';
import { AdminCalls } from '../stores/admin-calls.ts';
import { ClientConnections } from './client-connections.ts';
import { Control } from '../stores/control.ts';
import { explainExit } from './exit.ts';
import { readCrash } from './node-log.ts';
import { bypassProxy } from './proxy-bypass.ts';
import { type FaultHandler, type RealParts, RealFaults } from './real-faults.ts';
import { type NodeLauncher, RealNode, type RealNodeOptions, defaultTimeoutsMs } from './real-node.ts';
import { PermanentErrors, describePermanentError } from '../stores/permanent-errors.ts';
import { RealWorld } from '../stores/real-world.ts';
import { frameChannels } from './client-channel.ts';
import { RestartHook } from '../stores/restart-hook.ts';
import { requireTcp, storeChannels } from '../stores/store-channel.ts';
import { type StoreRoster, StoreMembership } from '../stores/store-membership.ts';
import { type NodeLocations, explainStartFailure, titleOf, locateNodes, startStore } from '../stores/store-start.ts';
import { NodeStartError, type StartFailure, isRefusal } from '../stores/start-failure.ts';
import { createStore } from '../stores/store-cluster.ts';
import { SuspicionWatch } from './suspicion-watch.ts';
import { poll } from '../os/timeouts.ts';
import { observeShutdown } from '../program-error.ts';
import { readExit } from '../read-exit.ts';
import { toStepExit } from '../step-crash.ts';

/** The Compose project that a platform runs. */
interface RunningProject {
  /** Calls `start` for the node's first start, once its dependencies allow that. */
  startInOrder(node: NodeId, start: () => Promise<void>): Promise<void>;
  /** Whether a job, a health check or a dependency is still pending. */
  isStarting(): Promise<boolean>;
  /** Extends the error of a failed start with what the project knows, such as a crash loop or an unfinished job. */
  explainFailedStart(error: Error): Error;
  /** Called after the run. Resolves when a node that its policy restarts has recovered or stays down. */
  awaitRestarts(node: NodeId): Promise<void>;
}

/** The infrastructure that a cluster's nodes run on: processes and proxies, or containers and their networks. */
export interface NodePlatform {
  /** Completes the sentence "The ... cluster could not be cleaned up". */
  readonly title: string;
  /** The start of the run in milliseconds since 1970. */
  readonly epoch: number;
  /** The folder that holds the nodes' folders if the deployment specifies no directory. */
  readonly folder: string;
  readonly links: RealParts['links'];
  /** Whether the nodes' folders have the data of an earlier start, so that the store's setup is skipped. */
  readonly isRestart?: boolean;
  addressOf(node: NodeId): Address;
  /** Further addresses that clients may use, such as the names of Compose services. */
  aliases?(): AddressMap;
  /** See `Cluster.finalObservations`. */
  finalObservations?(): readonly Observation[];
  /** Polled at every tick of the driver. An observation that is returned again is recorded only once. */
  observations?(): readonly Observation[];
  /** `folder` is where the node's log is written. */
  createLauncher(node: NodeId, folder: string): NodeLauncher;
  /** Returns handlers for the fault kinds that not every environment supports. */
  extraHandlers?(parts: CommonParts): ReadonlyMap<FaultKind, FaultHandler>;
  /** Tracks the cluster's members. Only set for stores. */
  readonly members?: StoreRoster | undefined;
  /** Cuts and restores the power of the nodes' disks. Set only if the disks support that. */
  readonly power?: RealParts['power'];
  /** Damages one of the store's files on a node, and returns the evidence. The node must be down. */
  corrupt?(node: NodeId, corruption: Corruption): Promise<string>;
  /** Returns the data folder that harness has created for a store's node, as the node sees it. */
  folderOf?(node: NodeId): string | undefined;
  /** Set in a confined run whose nodes start unconfined. Permanently cuts them off from everything outside the run. */
  readonly cutOff?: (() => Promise<void>) | undefined;
  /** Set in a confined run. */
  readonly routeClient?: ClientRoute | undefined;
  /** Called before any node is started. */
  prepare(signal: AbortSignal): Promise<void>;
  /** Resolves when the node can be started. If absent, all nodes can be started once `prepare` has resolved. */
  whenStartable?(node: NodeId): Promise<void>;
  readonly project?: RunningProject | undefined;
  /** Called once all nodes have responded, to run deferred work. Must not throw. */
  afterStart?(): void;
  /** Called after the run, before its last observations are collected. Must not reject. */
  afterRun?(): Promise<void>;
  /** Steps to release the platform. All of them are run, even if some fail. */
  readonly cleanupSteps: readonly (() => unknown)[];
}

/** The parts of a cluster that are available to all fault handlers. */
export interface CommonParts extends Pick<RealParts, 'nodes' | 'links' | 'control'> {
  readonly isCut: (link: Link) => boolean;
}

/** How long to wait for a node's exit to be reported. Querying a container engine for the cause can take seconds. */
const exitTimeoutMs = 5_000;

export class RealCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: RealWorld;
  readonly faults: RealFaults;
  readonly store: StoreCluster | undefined;
  readonly diagnostics: Diagnostics = {
    takeStacks: async (node) => (this.#store === null ? '' : ((await this.#nodes.get(node)?.takeStacks()) ?? '')),
    messages: () => this.#control.messages(),
  };
  readonly #platform: NodePlatform;
  /** The system under test, if it is a store. Null for protocol systems. */
  readonly #store: StoreSystem | null;
  readonly #control: Control;
  readonly #permanent: PermanentErrors | null;
  readonly #admin: AdminCalls;
  readonly #restartHook: RestartHook;
  /** Handles the membership faults of a store. Null for protocol systems, which use `Membership` instead. */
  readonly #members: StoreMembership | null;
  readonly #nodes: ReadonlyMap<NodeId, RealNode>;
  readonly #findings: Finding[] = [];
  readonly #observations: Observation[] = [];
  /** The platform's observations that have already been copied to `#observations`, as JSON. */
  readonly #copied = new Set<string>();
  readonly #suspicions: SuspicionWatch | null;
  /**
   * Nodes whose exit has already been reported as a finding or an environment failure. `start` must not also reject
   * because of such an exit.
   */
  readonly #reported = new Set<NodeId>();
  /**
   * Nodes that have passed the readiness check. The check is not repeated after a pause, because other faults may then
   * keep the node from serving.
   */
  readonly #served = new Set<NodeId>();
  /** A mistake in the store's definition that the user must fix before any request can succeed. */
  #usageError: UsageError | null = null;
  #locations: NodeLocations = { nodes: [], addresses: {} };
  readonly #connections = new ClientConnections();
  #restoreProxy = (): void => {};
  #disposal: Promise<void> | null = null;

  /** Does not start any node; see `start`. */
  constructor(deployment: Deployment, platform: NodePlatform) {
    this.#platform = platform;
    this.#store = deployment.system.kind === 'store' ? deployment.system : null;
    this.nodes = deployment.nodes;
    const { system } = deployment;
    const addressOf = (node: NodeId): Address => platform.addressOf(node);
    const isPending = async (): Promise<boolean> => (await platform.project?.isStarting()) === true;
    const start = deployment.timing?.current.start;
    this.#permanent = this.#store && new PermanentErrors(this.#store, { start, isPending });
    const open =
      this.#permanent !== null
        ? storeChannels(
            this.#permanent.system,
            addressOf,
            () => ({
              options: deployment.options,
              run: platform.epoch.toString(36),
              log: join(deployment.directory ?? platform.folder, 'client.log'),
              ...this.#locations,
              folderOf: (node) => platform.folderOf?.(node),
              route: platform.routeClient,
              onConnect: (endpoint) => this.#connections.add(endpoint),
            }),
            (error) => (this.#usageError ??= error),
            deployment.nodes,
          )
        : frameChannels(addressOf);
    this.world = new RealWorld(realClock(platform.epoch), open, deployment.timing);
    this.#control = new Control(this.world, { inspected: (node, seen) => this.#nodes.get(node)?.logRole(seen) });
    this.#admin = new AdminCalls(this.world);
    this.#restartHook = new RestartHook(this.world, (node) => this.#nodes.get(node)?.isAlive === true);
    this.store =
      system.kind === 'store' ? createStore(system, this.nodes, this.#control, this.#restartHook) : undefined;
    const folders = new Map(this.nodes.map((name) => [name, join(deployment.directory ?? platform.folder, name)]));
    this.#suspicions = deployment.watchesSuspicions === true ? this.#watchSuspicions(folders) : null;
    this.#nodes = new Map([...folders].map(([name, folder]) => [name, this.#node(name, folder, system)]));
    const parts = { nodes: this.#nodes, links: platform.links, control: this.#control };
    const { members } = platform;
    const { nodes, world } = this;
    const startBeforeAdd = system.kind === 'store' && system.membership?.startBeforeAdd === true;
    const hasFaults = (): boolean => this.faults.hasActive;
    this.#members =
      members === undefined ? null : new StoreMembership({ ...parts, members, world, hasFaults, startBeforeAdd });
    const extraHandlers =
      platform.extraHandlers?.({ ...parts, isCut: (link) => this.faults.isCut(link) }) ??
      new Map<FaultKind, FaultHandler>();
    this.faults = new RealFaults({
      ...parts,
      admin: this.#admin,
      corrupt: platform.corrupt?.bind(platform),
      upgrade: (node) => members?.roster.upgrade(node),
      takesProbes: capabilitiesOf(system).takesProbes,
      ...(platform.power === undefined ? {} : { power: platform.power }),
      onSilent: (node) => void this.#detectExternalPause(node),
      extraHandlers: extraHandlers,
      membership: (faults) => this.#members ?? new Membership({ system, nodes, world, faults }),
    });
  }

  /**
   * Starts all nodes. If a node fails to start, rejects with the tail of its log. Crashes, external kills and platform
   * failures do not reject; they are reported through `findings` and `observations`, as during a run.
   */
  async start(signal: AbortSignal): Promise<void> {
    await this.#platform.prepare(signal);
    signal.throwIfAborted();
    const system = this.#store;
    const { nodes, world } = this;
    const startNode = (name: NodeId): Promise<void> => this.#startNode(this.#nodes.get(name) as RealNode, signal);
    if (system === null) await Promise.all(nodes.map(startNode));
    else {
      await this.#locateNodes(signal);
      const hasFailed = (): boolean =>
        ofKind(this.observations(), 'environment-error').length + this.#findings.length > 0;
      const isRestart = this.#platform.isRestart === true;
      const first = isRestart ? [] : (system.startFirst ?? []);
      if (isRestart) this.#restartHook.enable(system);
      const beforeSetUp = this.#platform.cutOff;
      const start = {
        system,
        nodes,
        first,
        isRestart,
        world,
        control: this.#control,
        startNode,
        hasFailed,
        beforeSetUp,
      };
      await startStore(start, signal).catch((error: unknown) => {
        throw error instanceof UsageError ? (this.#platform.project?.explainFailedStart(error) ?? error) : error;
      });
      this.#restartHook.enable(system);
    }
    this.#platform.afterStart?.();
  }

  #requireClientInside(): void {
    const outside = this.#connections.findOutside(this.#locations);
    if (outside !== null) throw new UsageError(outside);
  }

  /** Resolves all addresses before the first client connects, because a client may be redirected to any node. */
  async #locateNodes(signal: AbortSignal): Promise<void> {
    await Promise.all(this.nodes.map(async (node) => await this.#platform.whenStartable?.(node)));
    signal.throwIfAborted();
    const aliases = this.#platform.aliases?.() ?? {};
    this.#locations = locateNodes(
      this.#platform.members?.all() ?? [],
      (node) => this.#platform.addressOf(node),
      aliases,
    );
    const names = Object.keys(aliases).map((address) => address.replace(/:\d+$/, ''));
    const hosts = [...this.#locations.nodes.map(({ host }) => host), ...names];
    this.#restoreProxy = bypassProxy(hosts, process.env);
  }

  #watchSuspicions(folders: ReadonlyMap<NodeId, string>): SuspicionWatch {
    return new SuspicionWatch(folders, {
      now: () => this.world.now(),
      incarnationOf: (node) => this.#nodes.get(node)?.incarnation ?? null,
      observe: (observation) => void this.#observations.push(observation),
    });
  }

  async #startNode(node: RealNode, signal: AbortSignal): Promise<void> {
    await this.#platform.whenStartable?.(node.name);
    signal.throwIfAborted();
    const start = async (): Promise<void> => void (await node.settle());
    await (this.#platform.project?.startInOrder(node.name, start) ?? start()).catch((error: unknown) => {
      if (this.#reported.has(node.name) || this.#hasPlatformFailed()) return;
      if (this.#store === null || !(error instanceof HarnessError)) throw error;
      // A store that never starts is usually defined incorrectly, which is neither a finding nor a failure of harness.
      const message =
        error instanceof NodeStartError
          ? explainStartFailure(this.#withUnreachable(error.failure), this.#platform.addressOf(node.name), this.#store)
          : error.message;
      throw new UsageError(message, { cause: error });
    });
  }

  /** Names a node that accepts no connections, because it may be why the failed node could not serve. */
  #withUnreachable(failure: StartFailure): StartFailure {
    const [node, why] = [...this.#control.unready].find(([, clientError]) => isRefusal(clientError)) ?? [];
    if (node === undefined || failure.problem.kind !== 'unready') return failure;
    return { ...failure, notes: [`The cause may be that ${node} accepts no connections: ${why}.`] };
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    await new Promise<void>((resolve) => start(resolve));
    await this.#awaitExits();
    await this.#platform.afterRun?.();
  }

  findings(): readonly Finding[] {
    return this.#findings;
  }

  observations(): readonly Observation[] {
    this.#suspicions?.readLogs();
    for (const observation of this.#platform.observations?.() ?? []) {
      const id = JSON.stringify(observation);
      if (!this.#copied.has(id)) this.#observations.push(observation);
      this.#copied.add(id);
    }
    return this.#observations;
  }

  finalObservations(): readonly Observation[] {
    const servesClients = (node: NodeId): boolean => this.#store?.servesClients?.(node) !== false;
    const unconnected = this.#connections.findUnconnected(this.#locations, servesClients);
    return [...(this.#platform.finalObservations?.() ?? []), ...unconnected];
  }

  #hasPlatformFailed(): boolean {
    return ofKind(this.#platform.observations?.() ?? [], 'environment-error').length > 0;
  }

  /** Idempotent. Each step has its own deadline, and all steps run even if some fail. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#disposal ??= this.#dispose();
    await this.#disposal;
  }

  async #dispose(): Promise<void> {
    const failures: string[] = [];
    const steps = [
      () => this.#members?.close(),
      () => this.#restartHook.close(),
      () => Promise.all([...this.#nodes.values()].map((node) => node.close())),
      () => this.#control.close(),
      () => this.#admin.close(),
      () => this.world.close(),
      this.#restoreProxy,
      ...this.#platform.cleanupSteps,
    ];
    for (const step of steps)
      try {
        await step();
      } catch (error) {
        failures.push(messageOf(error));
      }
    if (failures.length > 0)
      throw new HarnessError(`The ${this.#platform.title} cluster could not be cleaned up: ${failures.join('; ')}`);
  }

  /** Waits for exits that have happened but have not been reported yet, so that no finding is missed. */
  async #awaitExits(): Promise<void> {
    const noticed = [...this.#nodes.values()].map(async (node) => {
      if (!node.isHealthy) return;
      await this.#platform.project?.awaitRestarts(node.name);
      const answers = await this.#control.inspect(node.name).then(
        () => true,
        () => false,
      );
      if (!answers) await poll(exitTimeoutMs, () => (node.isAlive ? null : true));
    });
    await Promise.all(noticed);
  }

  /**
   * Checks whether an unresponsive node was paused from outside the harness. If so, reports an environment failure
   * rather than a finding.
   */
  async #detectExternalPause(name: NodeId): Promise<void> {
    const node = this.#nodes.get(name);
    if (node?.isHealthy !== true || this.#reported.has(name)) return;
    const seen = await node.observe().catch(() => null);
    if (seen !== 'stopped' || !node.isHealthy || this.#reported.has(name)) return;
    this.#reported.add(name);
    this.#observations.push({ kind: 'external-pause', node: name, at: this.world.now() });
  }

  async #requireReady(node: NodeId): Promise<void> {
    await this.#control.ready(node).catch(async (error: unknown) => {
      if (this.#usageError !== null) throw this.#usageError;
      const permanent = await this.#permanent?.find(requireTcp(this.#platform.addressOf(node)));
      if (!permanent || this.#store === null) throw error;
      const port = `The port ${portsOf(this.#store, node).clients} of ${titleOf(this.#store, node)}`;
      throw new UsageError(describePermanentError(port, permanent));
    });
  }

  #node(name: NodeId, folder: string, system: System): RealNode {
    const isBuiltIn = system.kind === 'protocol';
    return new RealNode({
      name,
      folder,
      ...(isBuiltIn ? {} : { store: system.name }),
      now: () => this.world.now(),
      launcher: this.#platform.createLauncher(name, folder),
      wanted: () => this.faults.wanted(name),
      stopsGracefully: () => this.faults.stopsGracefully(name),
      responds: async (incarnation) => {
        if (isBuiltIn) await this.#control.inspect(name);
        else if (incarnation > 1 || this.#served.has(name)) return false;
        else await this.#requireReady(name);
        this.#requireClientInside();
        this.#served.add(name);
        return true;
      },
      ...startTimeout(system),
      onStarted: () => this.#restartHook.started(name),
      onEnded: (incarnation) => this.#suspicions?.ended(name, incarnation),
      onShutdown: ({ signal, code }, output) => {
        const crash = observeShutdown(name, this.world.now(), signal ?? code, output);
        if (crash !== null) this.#observations.push(crash);
      },
      onExit: (ended, text, log) => {
        const at = this.world.now();
        const circumstances = this.faults.circumstancesOf(name);
        const exit = { ...readExit(ended.signal ?? ended.code, log), circumstances };
        if (circumstances.length > 0) {
          // The fault's handler restarts the node in any case, but an external signal is no exit of the store.
          if (ended.isInterruption !== true) this.#observations.push({ kind: 'exit', node: name, at, text, exit });
          return;
        }
        const explanation = explainExit(name, ended, isBuiltIn, text, inSeconds(at));
        const kind = isBuiltIn && ended.code === exitCodes.crashed ? 'crash' : 'exit';
        if (kind === 'crash' || ended.isInterruption === true) this.#reported.add(name);
        const crash = kind === 'crash' ? readCrash(folder) : null;
        if (explanation === null)
          this.#findings.push({
            kind,
            node: name,
            at,
            text: crash ?? text,
            exit: crash === null ? exit : toStepExit(crash),
          });
        else this.#observations.push(environmentError(explanation));
      },
    });
  }
}

function startTimeout(system: System): Pick<RealNodeOptions, 'timeoutsMs'> {
  if (system.kind !== 'store' || system.startWithin === undefined) return {};
  return { timeoutsMs: { ...defaultTimeoutsMs, start: inMilliseconds(system.startWithin) } };
}

/** Creates a cluster with `make` and starts it. Disposes of it if the start fails or is aborted. */
export async function startCluster<C extends RealCluster>(make: () => C, signal: AbortSignal): Promise<C> {
  signal.throwIfAborted();
  const cluster = make();
  const dispose = (): void => void cluster[Symbol.asyncDispose]().catch(() => null);
  signal.addEventListener('abort', dispose);
  try {
    await cluster.start(signal);
    signal.throwIfAborted();
    return cluster;
  } catch (error) {
    const left = await cluster[Symbol.asyncDispose]().then(() => null, messageOf);
    if (signal.aborted) throw signal.reason;
    // Append a cleanup failure to the original error instead of replacing it. The failure is often just a consequence,
    // and must not hide why the cluster did not start.
    if (left !== null && error instanceof HarnessError)
      throw new HarnessError(`${clauseOf(error)}. ${left}`, { cause: error });
    throw error;
  } finally {
    signal.removeEventListener('abort', dispose);
  }
}
