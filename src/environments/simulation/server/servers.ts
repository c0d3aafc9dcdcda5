/** Runs the nodes of a simulated cluster as the supervised servers of a store, together with its clients. */
import type { Observation, ObservationOf } from '../../../core/observed/observations.ts';
import { rmSync } from 'node:fs';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import { chosenStream } from '../../../core/choices.ts';
import { messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import { type Json, sameJson } from '../../../core/json.ts';
import { testClients } from '../../../core/observed/messages.ts';
import { nanoseconds } from '../../../core/time.ts';
import { hasMembers } from '../../../protocol/origin.ts';
import type { NodeContext, Protocol, ProtocolTypes } from '../../../protocol/protocol.ts';
import { isStateless, projectOf } from '../../../protocol/store-accessors.ts';
import type { NodeAddresses } from '../../../protocol/store-node.ts';
import { isUnchangedCopy } from '../disk/copied-files.ts';
import { ProgramLog } from '../program/program-log.ts';
import { unlockDirectories } from '../disk/power-loss.ts';
import type { PreparedFolders } from './prepared-folders.ts';
import { ServerDisk, findUnusedVolumes } from '../disk/server-disk.ts';
import { ServerFaults } from './server-faults.ts';
import { ServerLauncher } from './server-launcher.ts';
import { ServerNode } from './server-node.ts';
import type { StreamHost } from './host-links.ts';
import type { Server, ServerParts, ServersOptions } from './server-parts.ts';
import { ServerRecoveries } from './server-recoveries.ts';
import { explainFailedSetup, startServer } from './server-start.ts';
import { Streams } from './streams.ts';
import type { NodeState } from '../runtime/node.ts';
import type { StoreFacts, World } from '../../environment.ts';
import { type Done, type Result, failure, success } from '../../faults.ts';
import { blockLimitsMs } from '../../stores/blocking-client.ts';
import { Control } from '../../stores/control.ts';
import { CrashLoops } from '../../stores/crash-loops.ts';
import { RestartHook } from '../../stores/restart-hook.ts';
import { queryStore, startStore, startTimeoutOf } from '../../stores/store-start.ts';
import type { NodeStep } from '../node-step.ts';
import { type Container, createContainers } from './container/container.ts';
import { SimulatedProject } from './container/simulated-project.ts';
import { assignAddresses, describeServer } from '../../../protocol/server-addresses.ts';
import { ScratchFolder } from '../disk/scratch-folder.ts';
import { StatusPoller } from './status-poller.ts';
import { StoreClients } from './store-clients.ts';
import { ThreadStalls } from './thread-stalls.ts';

const unknownRole: Inspection = { role: 'up' };
/** The name of the folder for the volumes that several services mount, in the run's folder and in its results. */
const sharedVolumes = 'shared-volumes';

export class Servers {
  readonly protocol: Protocol<ProtocolTypes>;
  readonly world: World;
  readonly control: Control;
  readonly stalls: ThreadStalls;
  readonly launcher: ServerLauncher;
  readonly recoveries: ServerRecoveries;
  readonly faults: ServerFaults;
  readonly #parts: ServerParts;
  readonly #options: ServersOptions;
  readonly scratch: ScratchFolder = new ScratchFolder();
  readonly #servers: Map<NodeId, Server>;
  /** All disks of the run, including those of nodes that were replaced. */
  readonly #disks: ServerDisk[] = [];
  readonly #clients: StoreClients;
  readonly #restartHook: RestartHook;
  readonly #poller: StatusPoller;
  readonly #project: SimulatedProject | undefined;
  #hasStarted = false;

  constructor(options: ServersOptions) {
    const { system, deployment, timeline, messages, random, clock } = options;
    this.#options = options;
    this.stalls = new ThreadStalls(timeline, system.intendedExits);
    const project = projectOf(system);
    const { nodes, blocked } = deployment;
    const addresses = assignAddresses(nodes.length, project);
    const clientHost = { name: testClients, address: addresses.clients, isNode: false };
    const hosts = addresses.servers.map((address, index) => ({
      name: nodes[index] ?? project?.services[index]?.name ?? '',
      address,
      isNode: index < nodes.length,
    }));
    const containers = createContainers(hosts, project, options.images, this.scratch);
    this.#servers = new Map(
      nodes.map((node, index) => [node, this.#createServer(hosts[index] as StreamHost, containers[index])]),
    );
    const streams = this.#createStreams(clientHost, hosts, (host) => containers[hosts.indexOf(host)] !== undefined);
    this.#project =
      project &&
      new SimulatedProject({
        ...options,
        project,
        hosts,
        containers,
        sharedFolder: this.scratch.subfolder(sharedVolumes),
        streams,
        startTimeout: startTimeoutOf(system),
        loops: new CrashLoops(system, { start: deployment.timing?.current.start, now: () => timeline.now() }),
      });
    this.#clients = new StoreClients({
      host: clientHost,
      streams,
      timeline,
      messages,
      seed: random.fork('store clients').below(2 ** 32),
      directory: this.scratch.subfolder('.clients'),
      log: options.logClient,
      onOperations: (operations) => system.setOperations?.(operations),
      onRefusal: (call) => options.onRefusal(clientHost.name, call),
      onBlocked: blocked && ((attempt) => blocked.add({ ...attempt, by: 'the client' })),
      onFailure: options.onFailure,
    });
    this.world = {
      ...clock,
      timing: deployment.timing,
      connect: (client, receiver) => this.#clients.connect(client, receiver),
    };
    this.control = new Control(this.world);
    this.#restartHook = new RestartHook(this.world, (node) => this.#server(node).machine !== null);
    this.#poller = new StatusPoller(timeline, this.control, pollSettingsOf(options), (node) => this.#onStatus(node));
    this.protocol = { name: system.name, start: (_now, context) => this.#startIncarnation(context) };
    this.#parts = this.#collectParts(streams, clientHost);
    this.launcher = new ServerLauncher(this.#parts);
    this.recoveries = new ServerRecoveries(this.#parts);
    this.faults = new ServerFaults(this.#parts);
  }

  #createStreams(
    clientHost: StreamHost,
    hosts: readonly StreamHost[],
    hasImage: (host: StreamHost) => boolean,
  ): Streams {
    const { system, deployment, timeline, network, messages } = this.#options;
    const { hasMessageFaults, onTcpMessage, siteAliases, blocked } = deployment;
    const serviceOf = (host: StreamHost): string =>
      projectOf(system)?.services[hosts.indexOf(host)]?.service ??
      (host.isNode ? (system.roleOf?.(host.name as NodeId) ?? 'node') : host.name);
    const streams = new Streams({
      hosts: [clientHost, ...hosts],
      timeline,
      network,
      messages,
      confinement: blocked && {
        blocked,
        nameOf: (host) => (host === clientHost ? 'the client' : host.name),
        hasImage,
      },
      onData: (stage, from, to) => this.#onData(stage, from, to),
      serviceOf: hasMessageFaults === true || onTcpMessage !== undefined ? serviceOf : undefined,
      siteAliases,
    });
    if (onTcpMessage !== undefined) streams.watch((message) => (onTcpMessage(message), 'send'));
    return streams;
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
    const launch = (node: NodeId): Promise<void> => startServer(this.#parts, this.launcher, node);
    const startNode = (node: NodeId): Promise<void> =>
      this.#project?.startNode(node, () => launch(node)) ?? launch(node);
    const isRestart = prepared !== undefined;
    if (isRestart) {
      await new Promise<void>((resume) => void timeline.after(nanoseconds(prepared.stoppedAt), resume));
      this.#restartHook.enable(system);
    }
    const first = isRestart ? [] : (system.startFirst ?? []);
    const start = { system, nodes, first, isRestart, world: this.world, control: this.control, startNode };
    await startStore(start, signal).catch((error: unknown) => {
      const explained = explainFailedSetup(this.#parts, error);
      throw this.#project?.explainFailedStart(explained) ?? explained;
    });
    const facts = await queryStore(system, this.control, nodes, signal);
    // A store must tolerate losing its own unsynced writes, but need not tolerate losing the files of its installation,
    // which the kernel has usually written back long before a crash.
    for (const { disk } of this.#servers.values()) disk.settle();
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

  /** Copies the folders for a prepared run. All nodes must be down. */
  saveFolders(): PreparedFolders {
    const { node, timeline } = this.#options;
    const nodes = [...this.#servers].map(
      ([id, { disk }]) => [id, { disk: disk.save(), incarnations: node(id).incarnation }] as const,
    );
    const shared = this.#project?.saveSharedVolumes() ?? new Map();
    return {
      nodes: new Map(nodes),
      sharedVolumes: shared,
      stoppedAt: timeline.now(),
      executed: [...this.launcher.executed],
    };
  }

  describeNodes(): readonly NodeAddresses[] {
    return [...this.#servers].map(([node, { host }]) => describeServer(this.#options.system, node, host.address));
  }

  /** See `StoreDefinition.startBeforeAdd`. */
  get startBeforeAdd(): boolean {
    return this.#options.system.membership?.startBeforeAdd === true;
  }

  /** Gives a removed node an empty disk, with which it will join `members`. The node must be down. */
  renew(node: NodeId, members: readonly NodeId[]): void {
    const { host, container, folder, log } = this.#server(node);
    unlockDirectories(folder);
    rmSync(folder, { recursive: true, force: true });
    const replacement = container?.replace(this.scratch.subfolder(`root-${this.#disks.length}`));
    this.#servers.set(node, { ...this.#createServer(host, replacement), log, joined: members });
  }

  /** Returns the result of the last status poll. */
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

  finalObservations(): readonly Observation[] {
    // Keep one observation of each kind, because the others differ only in the file that they give as an example. The
    // disks are reversed so that the first node's observation wins in the map.
    const untracked = this.#disks.toReversed().flatMap((disk) => disk.finalObservations());
    return [
      ...new Map(untracked.map((one) => [one.kind, one])).values(),
      ...findUnusedVolumes(this.#options.images.size === 0 ? [] : this.#disks),
      ...(this.#project?.finalObservations() ?? []),
      ...this.recoveries.findSilentNode(),
    ];
  }

  diskTimes(node: NodeId): ServerDisk['times'] {
    return this.#server(node).disk.times;
  }

  listHalfOpen(): readonly ObservationOf<'half-open'>[] {
    return this.#parts.streams.listHalfOpen();
  }

  takeStacks(node: NodeId): Promise<string> | undefined {
    return this.#server(node).machine?.takeStacks();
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

  /** See `StoreClients.requireUnblocked`. */
  requireUnblockedClients(): void {
    this.#clients.requireUnblocked(this.#hasStarted ? this.#options.deployment.maxClientBlockMs : blockLimitsMs.start);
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

  #collectParts(streams: Streams, clientHost: StreamHost): ServerParts {
    return {
      ...this.#options,
      servers: this.#servers,
      server: (node) => this.#server(node),
      streams,
      clientHost,
      clients: this.#clients,
      control: this.control,
      poller: this.#poller,
      stalls: this.stalls,
      project: this.#project,
    };
  }

  #server(node: NodeId): Server {
    return this.#servers.get(node) as Server;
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
      onActivity: (kind) => {
        if (kind === 'sync') this.#parts.streams.causes.startSync(host);
        this.#announce(node, kind);
      },
      fileSystem: deployment.fileSystem,
      siteAliases: deployment.siteAliases,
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

  #startIncarnation(context: NodeContext): ServerNode {
    const { self } = context;
    const machine = this.launcher.launch(context);
    this.#poller.follow(self, true);
    this.#restartHook.started(self);
    this.#project?.onStart(self);
    for (const watcher of this.#options.watchers) watcher.onStart?.(self);
    return machine;
  }

  #onStatus(node: NodeId): void {
    const server = this.#server(node);
    const status = this.status(node);
    this.recoveries.onStatus(node);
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
      if (this.#hasStarted) this.#server(sender).disk.startServing();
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

const pollSettingsOf = ({ system, hasFaults }: ServersOptions) => ({ isStateless: isStateless(system), hasFaults });
