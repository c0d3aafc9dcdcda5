/** Runs the nodes of a simulated cluster as the supervised servers of a store, together with its clients. */
import type { Observation, ObservationOf } from '../../../core/observations.ts';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { NodeWarning } from '../../../core/node-warnings.ts';
import { chosenStream } from '../../../core/choices.ts';
import { StartupError, messageOf, assertSimulation } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { type Json, sameJson } from '../../../core/json.ts';
import { testClients } from '../../../core/messages.ts';
import type { Random } from '../../../core/random.ts';
import { type Cancel, type Duration, milliseconds, nanoseconds, seconds } from '../../../core/time.ts';
import { hasMembers } from '../../../protocol/origin.ts';
import type { NodeContext, Protocol, ProtocolTypes } from '../../../protocol/protocol.ts';
import { isStateless, portsOf, projectOf } from '../../../protocol/store-accessors.ts';
import type { NodeLaunch, NodeAddresses } from '../../../protocol/store-node.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import { isUnchangedCopy } from '../disk/copied-files.ts';
import { ProgramLog } from '../program/program-log.ts';
import { wakeTimer } from '../program/program-node.ts';
import { supervise } from '../../supervisor/supervised-process.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import { unlockDirectories } from '../disk/power-loss.ts';
import type { PreparedFolders } from './prepared-folders.ts';
import { ServerDisk, findUnusedVolumes } from '../disk/server-disk.ts';
import { ServerNode } from './server-node.ts';
import type { StreamHost } from './host-links.ts';
import { Streams } from './streams.ts';
import type { MessageObserver } from '../runtime/message-observer.ts';
import type { SimulatedNetwork } from '../runtime/network.ts';
import type { NodeState, SimulatedNode } from '../runtime/node.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { Deployment, Executable, StoreFacts, World } from '../../environment.ts';
import { type Corruption, type Done, type Result, defaultStop, describeStop, failure, success } from '../../faults.ts';
import { corruptFolder } from '../../corruption.ts';
import { Control } from '../../stores/control.ts';
import { CrashLoops } from '../../stores/crash-loops.ts';
import { withOutput } from '../../program-error.ts';
import { RestartHook } from '../../stores/restart-hook.ts';
import { SetupError, explainStartFailure, queryStore, startStore, startTimeoutOf } from '../../stores/store-start.ts';
import { NodeStartError, type StartFailure, classifyTimeout } from '../../stores/start-failure.ts';
import type { NodeStep, StepWatcher } from '../node-step.ts';
import { type Container, type ServerLaunch, createContainers, toContainerSettings } from './container/container.ts';
import { SimulatedProject } from './container/simulated-project.ts';
import { type StoreImages, imageFolder, listImageFiles } from './container/store-images.ts';
import { assignAddresses, describeServer } from './server-addresses.ts';
import { explainServerEnd, toFailure } from './server-end.ts';
import { ScratchFolder } from '../disk/scratch-folder.ts';
import { listBinaries, scriptName, toProgramLaunch } from './server-command.ts';
import { StatusPoller } from './status-poller.ts';
import { StoreClients } from './store-clients.ts';
import { ThreadStalls } from './thread-stalls.ts';

export interface ServersOptions {
  readonly system: StoreSystem;
  readonly deployment: Deployment;
  readonly images: StoreImages;
  /** If set, the nodes start from these folders, as after a restart. */
  readonly prepared: PreparedFolders | undefined;
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  readonly messages: MessageObserver | undefined;
  readonly random: Random;
  /** The clock of the control node. */
  readonly clock: Omit<World, 'connect'>;
  readonly node: (id: NodeId) => SimulatedNode;
  /** Observers of the servers' steps. The steps are named `write`, `sync`, `reply`, `message` and `status`. */
  readonly watchers: readonly StepWatcher[];
  readonly logClient: ((line: string) => void) | undefined;
  /** Receives the output of the Compose services that are not nodes. */
  readonly logService: ((name: string, line: string) => void) | undefined;
  readonly onRefusal: (node: string, call: string) => void;
  /** Called with a whole sentence if the clients or such a service can no longer run. */
  readonly onFailure: (failure: Observation) => void;
  /** Whether a fault has hit a node during its first start. */
  readonly isStartDisturbed: () => boolean;
}

interface Server {
  readonly host: StreamHost;
  /** Undefined if the node runs this machine's programs. */
  readonly container: Container | undefined;
  readonly folder: string;
  readonly disk: ServerDisk;
  /** The members that the node has rejoined, if it has been removed before. */
  readonly joined?: readonly NodeId[];
  /** Whether the node has not been launched with this folder yet. */
  isFresh: boolean;
  /** The real paths of the files that were written from `files`. */
  readonly provided: Set<string>;
  /** The output of the latest incarnation. */
  log: ProgramLog;
  /** Null while the node is down. */
  machine: ServerNode | null;
  /** The role that the current incarnation has last reported. */
  role: Inspection;
  /** Why the last incarnation exited on its own. */
  exit: string | null;
  /** The same exit as in `exit`, as structured data. */
  failure: StartFailure | null;
  /** Whether the restart policy has covered the last exit. */
  isRestarted: boolean;
  /** Set from a crash or a disk error until the node is ready again. */
  recovery: { exits: number; isReached: boolean } | null;
}

const unknownRole: Inspection = { role: 'up' };
/** The name of the folder for the volumes that several services mount, in the run's folder and in its results. */
const sharedVolumes = 'shared-volumes';
const readinessInterval = milliseconds(200);

/**
 * The choices for how often an incarnation's threads are preempted. A value of n means at one in n system calls, and 0
 * means never.
 */
const preemptionPeriods = [0, 0, 200, 20];

export class Servers {
  readonly protocol: Protocol<ProtocolTypes>;
  readonly world: World;
  readonly control: Control;
  readonly stalls: ThreadStalls;
  /** The real paths of the executables that the servers have started. */
  readonly #executed = new Set<string>();
  /** The arguments of all commands. */
  readonly #arguments = new Set<string>();
  /** The scripts among the files of the nodes, by path. */
  readonly #scripts = new Map<string, Executable>();
  readonly #options: ServersOptions;
  readonly scratch: ScratchFolder = new ScratchFolder();
  readonly #servers: Map<NodeId, Server>;
  /** All disks of the run, including those of nodes that were replaced. */
  readonly #disks: ServerDisk[] = [];
  readonly #streams: Streams;
  readonly #clientHost: StreamHost;
  readonly #clients: StoreClients;
  readonly #restartHook: RestartHook;
  readonly #poller: StatusPoller;
  readonly #project: SimulatedProject | undefined;
  /** A warning for each node that has exited during a recovery, and has started after all. */
  readonly #lateStarts = new Map<NodeId, Observation>();
  readonly #upgraded = new Set<NodeId>();
  #hasStarted = false;

  constructor(options: ServersOptions) {
    const { system, deployment, timeline, network, messages, random, clock } = options;
    this.#options = options;
    this.stalls = new ThreadStalls(timeline, system.intendedExits);
    for (const path of options.prepared?.executed ?? []) this.#executed.add(path);
    const project = projectOf(system);
    const { nodes, hasMessageFaults, onTcpMessage } = deployment;
    const addresses = assignAddresses(nodes.length, project);
    const clientHost = (this.#clientHost = { name: testClients, address: addresses.clients, isNode: false });
    const hosts = addresses.servers.map((address, index) => ({
      name: nodes[index] ?? project?.services[index]?.name ?? '',
      address,
      isNode: index < nodes.length,
    }));
    const serviceOf = (host: StreamHost): string =>
      project?.services[hosts.indexOf(host)]?.service ??
      (host.isNode ? (system.roleOf?.(host.name as NodeId) ?? 'node') : host.name);
    const containers = createContainers(hosts, project, options.images, this.scratch);
    this.#servers = new Map(
      nodes.map((node, index) => [node, this.#createServer(hosts[index] as StreamHost, containers[index])]),
    );
    this.#streams = new Streams({
      hosts: [clientHost, ...hosts],
      timeline,
      network,
      messages,
      onData: (stage, from, to) => this.#onData(stage, from, to),
      serviceOf: hasMessageFaults === true || onTcpMessage !== undefined ? serviceOf : undefined,
    });
    if (onTcpMessage !== undefined) this.#streams.watch((message) => (onTcpMessage(message), 'send'));
    this.#project =
      project &&
      new SimulatedProject({
        ...options,
        project,
        hosts,
        containers,
        sharedFolder: this.scratch.subfolder(sharedVolumes),
        streams: this.#streams,
        startTimeout: startTimeoutOf(system),
        loops: new CrashLoops(system, { start: deployment.timing?.current.start, now: () => timeline.now() }),
      });
    this.#clients = new StoreClients({
      host: clientHost,
      streams: this.#streams,
      timeline,
      messages,
      seed: random.fork('store clients').below(2 ** 32),
      directory: this.scratch.subfolder('.clients'),
      log: options.logClient,
      onOperations: (operations) => system.setOperations?.(operations),
      onRefusal: (call) => options.onRefusal(clientHost.name, call),
      onFailure: options.onFailure,
    });
    this.world = {
      ...clock,
      timing: deployment.timing,
      connect: (client, receiver) => this.#clients.connect(client, receiver),
    };
    this.control = new Control(this.world);
    this.#restartHook = new RestartHook(this.world, (node) => this.#server(node).machine !== null);
    this.#poller = new StatusPoller(timeline, this.control, isStateless(system), (node) => this.#onStatus(node));
    this.protocol = { name: system.name, start: (_now, context) => this.#startIncarnation(context) };
  }

  /**
   * Starts the nodes in the order that the store defines, runs the store's setup, and returns the store's version. The
   * event loop must keep running during the call, and must let promises settle after each event.
   */
  async start(signal: AbortSignal): Promise<StoreFacts> {
    const { system, deployment, prepared, timeline } = this.#options;
    const { nodes, options, source } = deployment;
    const addresses = Object.fromEntries([...this.#servers].map(([node, { host }]) => [node, host.address]));
    const members = hasMembers(system.origin) ? system.origin : undefined;
    this.#clients.load({ system: system.name, source, members, options, addresses });
    const startNode = (node: NodeId): Promise<void> =>
      this.#project?.startNode(node, () => this.#startNode(node)) ?? this.#startNode(node);
    const isRestart = prepared !== undefined;
    if (isRestart) {
      await new Promise<void>((resume) => void timeline.after(nanoseconds(prepared.stoppedAt), resume));
      this.#restartHook.enable(system);
    }
    const first = isRestart ? [] : (system.startFirst ?? []);
    const start = { system, nodes, first, isRestart, world: this.world, control: this.control, startNode };
    await startStore(start, signal).catch((error: unknown) => {
      const explained = this.#explainFailedSetup(error);
      throw this.#project?.explainFailedStart(explained) ?? explained;
    });
    const facts = await queryStore(system, this.control, nodes, signal);
    // Flush the disks. A store must tolerate losing its own unsynced writes, but need not tolerate losing the files of
    // its installation.
    for (const { disk } of this.#servers.values()) disk.flush();
    this.#hasStarted = true;
    this.#poller.start();
    this.#restartHook.enable(system);
    return facts;
  }

  /**
   * Reacts to a change of the node's state. Stops the node's processes if the node is down, and polls its status only
   * while it is running.
   */
  follow(node: NodeId, state: NodeState): void {
    const server = this.#server(node);
    if (state === 'down') {
      server.machine?.stop();
      server.machine = null;
      server.role = unknownRole;
    }
    this.#poller.follow(node, state === 'running' && server.machine !== null);
  }

  /** Stops the node gracefully, and reports the outcome as the end of the sentence "n2 ...". */
  terminate(node: NodeId, done: (outcome: string) => void): void {
    const [{ timeline }, server] = [this.#options, this.#server(node)];
    const { machine } = server;
    if (machine === null) return done('was already down');
    let cancel: Cancel | undefined;
    const finishAfter = (delay: Duration, hasExited: boolean): void => {
      cancel?.();
      cancel = timeline.after(delay, () => {
        if (server.machine !== machine) return done('was killed by another fault after SIGTERM');
        this.#options.node(node).stop(describeStop(hasExited));
        done(describeStop(hasExited));
      });
    };
    finishAfter(defaultStop.gracePeriod, false);
    machine.terminate(() => finishAfter(seconds(0), true));
  }

  /** Copies the folders for a prepared run. All nodes must be down. */
  saveFolders(): PreparedFolders {
    const { node, timeline } = this.#options;
    const nodes = [...this.#servers].map(
      ([id, { disk }]) => [id, { disk: disk.save(), incarnations: node(id).incarnation }] as const,
    );
    const shared = this.#project?.saveSharedVolumes() ?? new Map();
    return { nodes: new Map(nodes), sharedVolumes: shared, stoppedAt: timeline.now(), executed: [...this.#executed] };
  }

  /** Makes the node run the new version from its next start on. */
  upgrade(node: NodeId): void {
    this.#upgraded.add(node);
  }

  /** Must be called before the kill of a power loss, so that the node's connections are left half-open. */
  powerOff(node: NodeId): void {
    this.#streams.powerOff(this.#server(node).host);
  }

  describeNodes(): readonly NodeAddresses[] {
    return [...this.#servers].map(([node, { host }]) => describeServer(this.#options.system, node, host.address));
  }

  /** Gives a removed node an empty disk, with which it will join `members`. The node must be down. */
  renew(node: NodeId, members: readonly NodeId[]): void {
    const { host, container, folder, log } = this.#server(node);
    unlockDirectories(folder);
    rmSync(folder, { recursive: true, force: true });
    const replacement = container?.replace(this.scratch.subfolder(`root-${this.#disks.length}`));
    this.#servers.set(node, { ...this.#createServer(host, replacement), log, joined: members });
  }

  /** Damages a file of a node that is down. */
  corrupt(node: NodeId, corruption: Corruption): Result<string> {
    const { folder, disk, container, provided, machine } = this.#server(node);
    assertSimulation(machine === null, () => `a file of ${node} is corrupted while the node is running`);
    const isData = (path: string): boolean =>
      !provided.has(path) && (container === undefined || !isUnchangedCopy(path));
    this.#server(node).recovery = null;
    // Flush first, so that no later power loss undoes writes to the damaged file.
    disk.flush();
    if (container !== undefined) unlockDirectories(folder);
    try {
      const { evidence } = corruptFolder(folder, corruption, (path) => isData(join(folder, path)));
      this.#options.timeline.trace(node, 'corrupt', evidence);
      return success(`${node}: ${evidence}`);
    } catch (error) {
      return failure(messageOf(error));
    }
  }

  resetConnections(one: NodeId, other: NodeId): void {
    this.#streams.resetBetween(this.#server(one).host, this.#server(other).host);
  }

  /** Resets all connections except those of the clients, and returns their number. */
  resetAllConnections(): number {
    return this.#streams.resetServices(this.#clientHost);
  }

  watchMessages(...[watcher]: Parameters<Streams['watch']>): Cancel {
    return this.#streams.watch(watcher);
  }

  disk(node: NodeId): ServerDisk {
    return this.#server(node).disk;
  }

  /** Returns the result of the last poll. */
  status(node: NodeId): Result<Inspection> {
    return this.#poller.status(node);
  }

  /** Sends a control request, and reports its result. */
  ask<T>(request: (control: Control) => Promise<T>, done: Done<T>): void {
    request(this.control).then(
      (value) => done(success(value)),
      (error: unknown) => done(failure(messageOf(error))),
    );
  }

  executables(): readonly Executable[] {
    return [
      ...listBinaries(this.#executed, this.#arguments, process.env['PATH'] ?? ''),
      ...this.#scripts.values(),
      ...listImageFiles(this.#options.images, projectOf(this.#options.system)),
      ...(this.#project?.mountedFolders() ?? []),
    ];
  }

  finalObservations(): readonly Observation[] {
    // Keep one observation of each kind, because the others differ only in the file that they give as an example. The
    // disks are reversed so that the first node's observation wins in the map.
    const untracked = this.#disks.toReversed().flatMap((disk) => disk.finalObservations());
    return [
      ...new Map(untracked.map((one) => [one.kind, one])).values(),
      ...findUnusedVolumes(this.#options.images.size === 0 ? [] : this.#disks),
      ...this.#lateStarts.values(),
      ...(this.#project?.finalObservations() ?? []),
      ...this.#findSilentNode(),
    ];
  }

  /** Reports the first node that is running, but does not listen for clients or has failed its last status poll. */
  #findSilentNode(): readonly Observation[] {
    for (const [node, { machine }] of this.#servers)
      if (machine !== null && !(this.status(node).ok && this.#listensForClients(node))) {
        const state = this.#describeSilence(node, `${node} did not respond at the end of the run`);
        return [{ kind: 'silent-node', node, state }];
      }
    return [];
  }

  takeStacks(node: NodeId): Promise<string> | undefined {
    return this.#server(node).machine?.takeStacks();
  }

  /** Must be called when a fault takes the node down. */
  expectRecovery(node: NodeId): void {
    const server = this.#server(node);
    server.recovery ??= { exits: 0, isReached: false };
    server.isRestarted = true;
  }

  unstartedNodes(): readonly ObservationOf<'unstarted'>[] {
    return [...this.#servers].flatMap(([node, { recovery, exit, log }]) => {
      const status = this.status(node);
      if (recovery === null || status.ok) return [];
      const { exits, isReached } = recovery;
      const state = exits > 0 ? (exit ?? '') : withOutput(`It is not ready (${status.error})`, log.tail, true);
      return { kind: 'unstarted', node, exits, state, isClientStuck: !isReached && this.#listensForClients(node) };
    });
  }

  /** Whether a killed node must start again by itself, with its data. */
  get survivesKills(): boolean {
    const { system, deployment } = this.#options;
    return system.mayNeedRepair !== true && system.survives?.(deployment.options) !== 'nothing';
  }

  nodeWarnings(): readonly NodeWarning[] {
    const deadThreads = [...this.#servers].flatMap(([node, { log }]) => log.findDeadThread(node) ?? []);
    return [...deadThreads, ...this.stalls.warnings.values()];
  }

  pendingRestarts(): readonly ObservationOf<'pending-restart'>[] {
    return this.#restartHook.pending();
  }

  /** Whether a service keeps exiting, and may still recover. */
  get isLooping(): boolean {
    return this.#project?.isLooping === true;
  }

  /**
   * Must be called when a server has exited. Returns the delay after which it restarts, or null. A recovering server is
   * retried even without a restart policy, because it may have to wait for a peer or for a lease to expire.
   */
  restartDelay(node: NodeId, hasFaults: boolean): Duration | null {
    const server = this.#server(node);
    const { recovery } = server;
    if (recovery !== null) recovery.exits = hasFaults ? 1 : recovery.exits + 1;
    const exit = {
      isSuccess: server.failure?.problem.kind === 'exited' && server.failure.problem.code === 0,
      hasFaults: hasFaults || recovery !== null,
      text: server.exit ?? '',
    };
    if (server.failure !== null) this.#project?.onExit(node, server.failure);
    const backoff = recovery && seconds(Math.min(20, 1.5 ** (recovery.exits - 1)));
    const delay = this.#project?.restartDelay(node, exit) ?? backoff;
    server.isRestarted = delay !== null;
    return delay;
  }

  /** Must be called after all nodes are down. */
  close(): void {
    this.#clients.stop();
    this.#project?.stop();
    const folders = [...this.#servers].map(([node, { folder }]) => [node, folder] as const);
    // Save only changed files, because a bind mount may contain the results folder with all earlier runs.
    this.scratch.remove(
      this.#options.deployment.directory,
      [...folders, [sharedVolumes, this.scratch.subfolder(sharedVolumes)]],
      this.#options.images.size > 0 ? isUnchangedCopy : undefined,
    );
  }

  #server(node: NodeId): Server {
    return this.#servers.get(node) as Server;
  }

  #listensForClients(node: NodeId): boolean {
    const port = `:${portsOf(this.#options.system, node).clients}`;
    return this.#streams.listeners(this.#server(node).host).some((one) => one.endsWith(port));
  }

  #createServer(host: StreamHost, container: Container | undefined): Server {
    const node = host.name as NodeId;
    const { timeline, random, deployment } = this.#options;
    const folder = container?.root.disk ?? this.scratch.subfolder(`node-${this.#disks.length}`);
    const disk = new ServerDisk({
      node,
      folder,
      volumes: container && (() => container.root.volumes()),
      isShared: container && ((path) => container.root.isShared(path)),
      timeline,
      random: chosenStream(deployment.choices, `${node} files`, random.fork(`files ${node}`)),
      send: (event) => this.#server(node).machine?.send(event),
      onActivity: (kind) => this.#announce(node, kind),
      onCall: deployment.onDiskCall && ((call) => deployment.onDiskCall?.(node, timeline.now(), call)),
    });
    this.#disks.push(disk);
    return {
      host,
      container,
      isFresh: true,
      provided: new Set(),
      folder,
      disk,
      log: new ProgramLog(),
      machine: null,
      role: unknownRole,
      exit: null,
      failure: null,
      isRestarted: false,
      recovery: null,
    };
  }

  async #startNode(node: NodeId): Promise<void> {
    const { system, timeline } = this.#options;
    const server = this.#server(node);
    const within = startTimeoutOf(system);
    const deadline = timeline.now() + within;
    // Build the command before the node starts, so that a mistake in the definition is not reported as a crash of the
    // node.
    if (this.#project === undefined) {
      const launch = this.#launch(node, 1);
      server.container?.create(toContainerSettings(launch));
    }
    this.#options.node(node).start();
    const isAlive = (): boolean => server.exit === null || server.isRestarted;
    let why: string | null = '';
    while (why !== null && isAlive() && timeline.now() < deadline) {
      await new Promise<void>((resume) => void timeline.after(readinessInterval, resume));
      why = await this.control.ready(node).then(() => null, messageOf);
      if (this.#clients.mistake !== null) throw this.#clients.mistake;
      if (why !== null) this.#project?.requireNoCrashLoop();
    }
    if (why === null && isAlive()) return;
    const error = new NodeStartError(
      server.failure ?? {
        node,
        problem: classifyTimeout(within, why ?? ''),
        log: server.log.tail,
        notes: this.#diagnose(node),
      },
    );
    // A server that does not even listen may hang because of the simulation, so do not guess at another cause.
    const mayHang = server.exit === null && this.#streams.listeners(server.host).length === 0;
    const address = { kind: 'tcp', host: server.host.address, port: portsOf(system, node).clients } as const;
    const message = mayHang ? error.message : explainStartFailure(error.failure, address, system, true);
    throw new StartupError(message, { cause: error });
  }

  /**
   * Returns lines for an error message that say which addresses a running server listens on, and what it is waiting
   * for.
   */
  #diagnose(node: NodeId): readonly string[] {
    const { host, machine } = this.#server(node);
    return [`It listens on ${this.#streams.listeners(host).join(', ') || 'no port'}.`, ...(machine?.diagnose() ?? [])];
  }

  #describeSilence(node: NodeId, sentence: string): string {
    return [withOutput(sentence, this.#server(node).log.tail), ...this.#diagnose(node)].join('\n');
  }

  /** Adds the exit of a node to a failed setup, or else the state of the node that was called. */
  #explainFailedSetup(error: unknown): unknown {
    if (!(error instanceof SetupError)) return error;
    const exit = [...this.#servers.values()].find((server) => server.exit !== null && !server.isRestarted)?.exit;
    const details = exit ?? this.#describeSilence(error.node, `${error.node} is still running`);
    return new StartupError(`${error.message}\n${details}`, { cause: error });
  }

  #launch(node: NodeId, life: number): NodeLaunch {
    const { container, joined } = this.#server(node);
    const upgradeFrom = this.#upgraded.has(node) ? undefined : this.#options.deployment.upgradeFrom;
    return this.#clients.launch({ node, life, folder: container && imageFolder, joined, upgradeFrom });
  }

  #prepareLaunch(node: NodeId, life: number): ServerLaunch {
    const server = this.#server(node);
    const { container, folder, joined, isFresh } = server;
    server.isFresh = false;
    if (container !== undefined && this.#project !== undefined) return container.launch(this.#project.service(node));
    const launch = this.#launch(node, life);
    if (isFresh && joined !== undefined) container?.create(toContainerSettings(launch));
    const files = isFresh ? Object.entries(launch.files ?? {}) : [];
    for (const [path] of files)
      server.provided.add(container?.root.locate(`${imageFolder}/${path}`) ?? join(folder, path));
    for (const [path, text] of files) if (scriptName.test(path)) this.#scripts.set(path, { path, text });
    if (container !== undefined) return container.launch(toContainerSettings(launch));
    for (const [path, text] of files) {
      mkdirSync(dirname(join(folder, path)), { recursive: true });
      writeFileSync(join(folder, path), text);
    }
    for (const argument of launch.command.map(String)) this.#arguments.add(argument);
    return { launch: toProgramLaunch(launch, folder), events: [] };
  }

  #startIncarnation(context: NodeContext): ServerNode {
    const { self, nodes, random } = context;
    const prepared = this.#options.prepared?.nodes.get(self);
    const life = context.life + (prepared?.incarnations ?? 0);
    const server = this.#server(self);
    const { host, container, disk } = server;
    const { launch, events } = this.#prepareLaunch(self, life);
    if (prepared !== undefined && context.life === 1) disk.restore(prepared.disk);
    const seeds = { random: random.below(2 ** 32), pid: 100 * (life % 100) + nodes.indexOf(self) };
    const preemption = preemptionPeriods[seeds.random % preemptionPeriods.length] ?? 0;
    const network = {
      kind: eventKinds.network,
      number: preemption,
      data: this.#streams.settings(host, container?.hostname),
    };
    const onRefusal = (call: string): void => this.#options.onRefusal(self, call);
    server.log = new ProgramLog(server.log, () => this.#options.timeline.now());
    const { deployment } = this.#options;
    const release = (thread: number): void =>
      void (server.machine === machine && machine.send({ kind: eventKinds.stalls, number: thread, data: '' }));
    const shouldStall =
      deployment.hasThreadStalls === true
        ? (question: Buffer) => this.stalls.answer(self, question, release)
        : undefined;
    const hooks = { onRefusal, shouldStall, debugger: deployment.debugger?.forNode(self) };
    const machine: ServerNode = new ServerNode(context, {
      supervisor: supervise({ ...launch, ...hooks }, seeds, [network, ...events, ...disk.attach()]),
      host,
      disk,
      log: server.log,
      streams: this.#streams,
      timeline: this.#options.timeline,
      wake: () => this.#options.node(self).fire(wakeTimer),
      inspect: () => server.role,
      onExecuted: (path) => void this.#executed.add(path),
      explainEnd: (end, output, diagnosis) => {
        const error = explainServerEnd(self, end, output, container !== undefined);
        error.message = [error.message, ...diagnosis].join('\n');
        server.exit = error.message;
        const ended = toFailure(self, end, output, container !== undefined);
        server.failure = ended && { ...ended, notes: diagnosis };
        return error;
      },
    });
    server.machine = machine;
    this.#poller.follow(self, true);
    this.#restartHook.started(self);
    this.#project?.onStart(self);
    for (const watcher of this.#options.watchers) watcher.onStart?.(self);
    return machine;
  }

  #onStatus(node: NodeId): void {
    const [server, status] = [this.#server(node), this.status(node)];
    if (status.ok && (server.recovery?.exits ?? 0) > 0)
      this.#lateStarts.set(node, { kind: 'late-start', node, exit: server.exit?.split('\n')[0] ?? '' });
    if (status.ok) server.recovery = null;
    const before = server.role;
    server.role = status.ok && status.value.role !== 'node' ? status.value : unknownRole;
    if (sameJson(before as Json, server.role as Json)) return;
    // Trigger a step, because the role is only logged after a step.
    server.machine?.wake();
    this.#announce(node, 'status', before);
  }

  #onData(stage: 'sent' | 'delivered', from: StreamHost, to: StreamHost): void {
    const recovery = stage === 'delivered' && !from.isNode ? this.#servers.get(to.name as NodeId)?.recovery : null;
    if (recovery) recovery.isReached = true;
    if (!from.isNode || from === to) return;
    const sender = from.name as NodeId;
    if (stage === 'sent' && !to.isNode) {
      if (this.#hasStarted) this.disk(sender).startServing();
      this.#announce(sender, 'reply');
    }
    if (stage === 'delivered' && to.isNode)
      this.#announce(to.name as NodeId, 'message', undefined, {
        kind: 'message',
        from: sender,
        message: { type: 'message' },
      });
  }

  #announce(node: NodeId, name: string, before?: Inspection, input?: NodeStep['input']): void {
    const after = this.#server(node).role;
    const step = {
      node,
      name,
      input: input ?? { kind: 'timer', timer: name },
      before: before ?? after,
      after,
    } as const;
    for (const watcher of this.#options.watchers) watcher.onStep(step);
  }
}
