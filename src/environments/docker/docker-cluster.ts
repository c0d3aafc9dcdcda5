/**
 * A cluster of containers on its own network. Each node has a network sidecar that owns the network namespace, a
 * container that joins the namespace but cannot change it, and a volume. Every resource is labeled with its owner.
 */
import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import pLimit, { type LimitFunction } from 'p-limit';
import { HarnessError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Observation, environmentError } from '../../core/observed/observations.ts';
import { memberAddresses } from '../../protocol/members.ts';
import { projectOf } from '../../protocol/store-accessors.ts';
import type { AddressMap } from '../../protocol/store-node.ts';
import type { NodeLauncher } from '../real/real-node.ts';
import { requireTcp } from '../stores/store-channel.ts';
import type { Address } from '../os/address.ts';
import type { Deployment } from '../environment.ts';
import type { Corruption, FaultKind } from '../faults.ts';
import { ClockFaults } from '../real/clock-faults.ts';
import { FirewalledLinks } from '../real/firewalled-links.ts';
import { type CommonParts, type NodePlatform, RealCluster } from '../real/real-cluster.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import { Janitor } from '../janitor/janitor.ts';
import { withTimeout } from '../os/timeouts.ts';
import { ContainerAssertions } from './container-assertions.ts';
import { ContainerConfinement } from './container-confinement.ts';
import { ContainerFactory } from './container-factory.ts';
import { corruptVolumes } from './corrupt-volumes.ts';
import { ComposeContainers } from './compose/compose-containers.ts';
import { serviceAddress } from './compose/run-model.ts';
import type { NodeContainers, RunContext } from './node-containers.ts';
import { createSidecar } from './create-sidecar.ts';
import { volume } from './launch.ts';
import { type Labels, runLabels, currentOwner, removeRun, temporaryFolder } from '../container-engine/leftovers.ts';
import { type RunNetwork, createNetwork, isOwnAddress } from './network.ts';
import { PacketFaults } from '../real/packet-faults.ts';
import type { DockerParts, Reach } from './parts.ts';
import { type DataFolder, saveData } from './save-data.ts';
import type { Sidecar } from './sidecar/sidecar.ts';
import { TunnelListener } from './sidecar/tunnel-listener.ts';

/** The timeout for inspecting a container. */
const inspectTimeoutMs = 2_000;
/**
 * The interval between the starts of two sidecar programs. The starts are staggered because each takes 250 ms of CPU
 * time, and clients are already running by then.
 */
const sidecarStartIntervalMs = 500;

export class ContainerPlatform implements NodePlatform {
  readonly title: string = 'docker';
  readonly epoch: number = Date.now();
  readonly folder: string = temporaryFolder('docker');
  readonly links: FirewalledLinks;
  readonly cleanupSteps: NodePlatform['cleanupSteps'];
  readonly members: NodePlatform['members'];
  readonly project: ComposeContainers | undefined;
  readonly cutOff: NodePlatform['cutOff'];
  readonly routeClient: NodePlatform['routeClient'];
  readonly run: string = randomBytes(4).toString('hex');
  readonly janitor: Janitor;
  readonly #parts: DockerParts;
  readonly #deployment: Deployment;
  readonly #context: RunContext;
  readonly #labels: Labels = runLabels(this.run, currentOwner());
  readonly #sidecars = new Map<NodeId, Sidecar>();
  readonly #containers: NodeContainers;
  readonly #addresses = new Map<NodeId, Address>();
  readonly #listeners: TunnelListener[] = [];
  #network: RunNetwork = { name: '', subnet: '', gateway: '', address: () => '' };
  #reach: Reach = 'addresses';
  /** For each node, resolves when its sidecar and container are ready. */
  #ready: ReadonlyMap<NodeId, Promise<void>> = new Map();
  /** Resolves when all pending resource creation has finished. */
  #prepared: Promise<unknown> = Promise.resolve();
  /**
   * Limits how many sidecars start concurrently. Setting up their networks takes most of the startup time. With the
   * limit, the first nodes can serve and elect a leader while the rest are still being created.
   */
  readonly #starts: LimitFunction;
  readonly #failures: string[] = [];
  #closing = false;
  readonly #closed = new AbortController();

  /** `isDiscovery` is whether the containers are started only to find out which of them are nodes. */
  constructor(deployment: Deployment, parts: DockerParts, isDiscovery = false) {
    this.#parts = parts;
    this.#starts = pLimit(parts.engine.facts.cpus + 1);
    this.#deployment = deployment;
    // Lift the limit on listeners, because every incarnation of every node temporarily adds two to this signal.
    setMaxListeners(0, this.#closed.signal);
    this.janitor = new Janitor();
    const { run, epoch, folder, janitor } = this;
    const labels = this.#labels;
    const closed = this.#closed.signal;
    const assertions = deployment.collectsAssertions === true ? new ContainerAssertions(run, epoch) : undefined;
    const network = (): RunNetwork => this.#network;
    this.#context = { deployment, parts, run, labels, epoch, folder, janitor, assertions, closed, network };
    const { system } = deployment;
    const project =
      system.kind === 'store' && system.origin.kind === 'compose'
        ? new ComposeContainers(this.#context, system, system.origin.project, isDiscovery)
        : undefined;
    this.project = project;
    this.#containers = project ?? new ContainerFactory(this.#context);
    this.members = this.#containers.members;
    this.links = new FirewalledLinks(this.#sidecars, this.#containers.linkPorts);
    const confinement =
      deployment.blocked &&
      new ContainerConfinement(this.#context, deployment.blocked, {
        listSidecars: () => new Map<string, Sidecar>([...this.#sidecars, ...(project?.serviceSidecars ?? [])]),
        listClientPorts: () => deployment.nodes.map((node) => this.#containers.portsOf(node).clients),
        listEndpoints: () => [...this.#addresses.values(), ...this.#listeners.map(({ address }) => address)],
      });
    this.cutOff = confinement?.cutOff;
    this.routeClient = confinement?.routeClient;
    this.janitor.register(this.run, { kind: 'containers', run: this.run, location: parts.engine.location });
    this.janitor.register(this.folder, { kind: 'path', path: this.folder });
    this.cleanupSteps = [
      // Set the flag first, so that no more sidecars start while the nodes' data is saved.
      () => (this.#closing = true),
      () => deployment.blocked?.collect?.(),
      () => this.#containers.stop?.(),
      async () =>
        deployment.directory === null ? null : await saveData(await this.#dataFolders(), deployment.directory),
      () => this.#disconnect(),
      () => this.#remove(),
      () => this.#closed.abort(),
      () => this.janitor.close(),
      () => rmSync(this.folder, { recursive: true, force: true }),
    ];
  }

  addressOf(node: NodeId): Address {
    return this.#addresses.get(node) ?? { kind: 'tcp', host: '127.0.0.1', port: 1 };
  }

  folderOf(): string | undefined {
    return this.project === undefined ? volume : undefined;
  }

  /** Available once the node is startable. */
  sidecarOf(node: NodeId): Sidecar {
    return this.#sidecars.get(node) as Sidecar;
  }

  /** Returns an address at which this machine reaches any port of a node. It lasts until the cleanup. */
  async openPort(node: NodeId, port: number): Promise<Address> {
    const sidecar = this.sidecarOf(node);
    if (this.#reach === 'addresses') return { kind: 'tcp', host: sidecar.address, port };
    const listener = await TunnelListener.open(sidecar, port);
    this.#listeners.push(listener);
    return listener.address;
  }

  aliases(): AddressMap {
    const project = projectOf(this.#deployment.system);
    if (project === undefined) return {};
    const clientPort = (node: NodeId): number => this.#containers.portsOf(node).clients;
    return memberAddresses(project, clientPort, (service, inner) => {
      if (this.#reach === 'addresses') return { host: serviceAddress(this.#context, project, service), port: inner };
      if (service.node === null || inner !== clientPort(service.node)) return null;
      const { host, port } = requireTcp(this.addressOf(service.node));
      return { host, port };
    });
  }

  observations(): readonly Observation[] {
    return [
      ...this.#failures.map(environmentError),
      ...(this.#containers.observations?.() ?? []),
      ...(this.#context.assertions?.failures ?? []),
    ];
  }

  async afterRun(): Promise<void> {
    await this.#context.assertions?.finish();
  }

  finalObservations(): readonly Observation[] {
    return [
      ...(this.#containers.finalObservations?.() ?? []),
      ...(this.#context.assertions?.finalObservations() ?? []),
    ];
  }

  createLauncher(node: NodeId, folder: string): NodeLauncher {
    return this.#containers.createLauncher(node, {
      docker: this.#parts.engine.docker,
      folder,
      sidecar: () => {
        const sidecar = this.#sidecars.get(node);
        if (sidecar === undefined) throw new HarnessError(`${node} has no network to join`);
        sidecar.assertConnected();
        return sidecar;
      },
      isBuiltIn: this.#deployment.system.kind === 'protocol',
      memory: this.#parts.limits.memory,
      closed: this.#closed.signal,
      isSidecarRunning: async () => (await this.#inspectSidecar(node)) === 'there',
    });
  }

  extraHandlers(parts: CommonParts): ReadonlyMap<FaultKind, FaultHandler> {
    const common = { ...parts, sidecars: this.#sidecars };
    const all = new Map<FaultKind, FaultHandler>([
      ['clock', new ClockFaults({ ...parts, clocks: this.#sidecars, epoch: this.epoch })],
      ['packets', new PacketFaults({ ...common, port: this.#containers.linkPorts?.[0] ?? null })],
    ]);
    return new Map([...all].filter(([kind]) => this.#parts.faults.has(kind)));
  }

  async corrupt(node: NodeId, corruption: Corruption): Promise<string> {
    const all = await this.#dataFolders();
    // A shared volume may hold the data of every node.
    const shared = new Set(all.flatMap((one) => (one.node === node ? [] : (one.volume ?? []))));
    const own = all.filter((one) => one.node === node && !shared.has(one.volume ?? ''));
    return await corruptVolumes(own, corruption, (path) => this.#containers.isData?.(node, path) ?? true, this);
  }

  /** Creates the network, and starts creating the sidecars and node containers in the background. */
  async prepare(signal: AbortSignal): Promise<void> {
    const preparing = this.#prepare(signal);
    this.#prepared = preparing.then(
      () => Promise.allSettled(this.#ready.values()),
      () => null,
    );
    await preparing;
  }

  async whenStartable(node: NodeId): Promise<void> {
    await this.#ready.get(node);
  }

  afterStart(): void {
    void this.#startSidecarPrograms();
  }

  /**
   * Starts the sidecar programs one at a time. If a fault needs a sidecar before its turn, that sidecar's program is
   * started on demand.
   */
  async #startSidecarPrograms(): Promise<void> {
    for (const sidecar of this.#sidecars.values()) {
      await sleep(sidecarStartIntervalMs, null, { ref: false });
      if (this.#closing) return;
      // Any error is reported later, when a fault needs this sidecar.
      await sidecar.clock().catch(() => null);
    }
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const { docker, facts } = this.#parts.engine;
    const wanted = await this.#containers.prepare(signal);
    const isPublished = this.#parts.reach === undefined ? this.#isDesktop : this.#parts.reach === 'published';
    // Do not use an internal network with Podman, which writes no firewall rules for such networks. If Docker runs on
    // the same host and blocks all other forwarding, Podman's containers would be unable to reach each other.
    const internal = wanted.internal && facts.product !== 'Podman' && !isPublished;
    const network = await createNetwork(docker, {
      ...wanted,
      name: `harness-${this.run}`,
      labels: this.#labels,
      internal,
    });
    this.#network = network;
    signal.throwIfAborted();
    const reach = this.#parts.reach ?? (await this.#chooseReach(network));
    this.#reach = reach;
    await this.#context.assertions?.createVolume(docker, this.#labels);
    const { nodes } = this.#deployment;
    const create = async (node: NodeId): Promise<Sidecar> => {
      const published = reach === 'published' ? this.#containers.portsOf(node).clients : undefined;
      return await createSidecar(this.#context, node, await this.#containers.prepareSidecar(node), published);
    };
    const sidecars = new Map(nodes.map((node) => [node, create(node)]));
    this.#ready = new Map(nodes.map((node) => [node, this.#createContainers(node, sidecars, reach)]));
  }

  /** Starts a node's sidecar, and creates the node's container. */
  async #createContainers(node: NodeId, sidecars: ReadonlyMap<NodeId, Promise<Sidecar>>, reach: Reach): Promise<void> {
    const sidecar = (await sidecars.get(node)) as Sidecar;
    const parts = [
      this.#containers.create(node, sidecars),
      this.#starts(() => this.#start(node, sidecar))
        .then(() => this.#followAssertions(node, sidecar))
        .then(() => this.#locate(node, sidecar, reach))
        .then((location) => this.#addresses.set(node, location)),
    ];
    // Wait for both even if one fails, because a resource created after the cleanup would leak.
    await Promise.allSettled(parts);
    await Promise.all(parts);
  }

  /** The first node's sidecar follows all files. No container of a store starts before every node is startable. */
  async #followAssertions(node: NodeId, sidecar: Sidecar): Promise<void> {
    const { nodes, system } = this.#deployment;
    const writers = projectOf(system)?.services.map((service) => service.node ?? service.name) ?? nodes;
    if (node === nodes[0]) await this.#context.assertions?.start(sidecar, writers);
  }

  /** Starts a sidecar and only then registers it, because requests to a sidecar that is not running would hang. */
  async #start(node: NodeId, sidecar: Sidecar): Promise<void> {
    try {
      if (this.#closing) throw new HarnessError('The cluster was closed during startup.');
      await sidecar.start();
    } catch (error) {
      sidecar.close();
      throw error;
    }
    this.#sidecars.set(node, sidecar);
    void sidecar.ended.then(() => this.#reportSidecarLoss(node));
  }

  /**
   * Chooses how clients connect to the nodes. Container addresses are unreachable if the engine runs on another host or
   * in a virtual machine.
   */
  async #chooseReach({ gateway }: RunNetwork): Promise<Reach> {
    if (await isOwnAddress(gateway)) return 'addresses';
    return this.#isDesktop ? 'published' : 'tunnels';
  }

  /** Whether the engine runs in a local virtual machine, which can publish ports on this host. */
  get #isDesktop(): boolean {
    const { desktop, remote } = this.#parts.engine.facts;
    return desktop && !remote;
  }

  async #locate(node: NodeId, sidecar: Sidecar, reach: Reach): Promise<Address> {
    const { clients } = this.#containers.portsOf(node);
    if (reach !== 'published') return await this.openPort(node, clients);
    const { NetworkSettings: settings } = await this.#parts.engine.docker.getContainer(sidecar.id).inspect();
    const port = Number(settings.Ports[`${clients}/tcp`]?.[0]?.HostPort);
    if (!Number.isInteger(port)) throw new HarnessError(`The engine did not publish the port of ${node}.`);
    return { kind: 'tcp', host: '127.0.0.1', port };
  }

  async #inspectSidecar(node: NodeId): Promise<'there' | 'gone' | 'silent'> {
    const running = this.#sidecars.get(node)?.isRunning() ?? Promise.resolve(false);
    const seen = await withTimeout(
      inspectTimeoutMs,
      running.catch(() => null),
    );
    if (seen === null) return 'silent';
    return seen ? 'there' : 'gone';
  }

  /**
   * Records the loss of a sidecar as a failure. Without its sidecar, a node cannot be restarted and its faults cannot
   * be injected or healed, so the run is inconclusive.
   */
  async #reportSidecarLoss(node: NodeId): Promise<void> {
    if (this.#closing) return;
    const seen = await this.#inspectSidecar(node);
    const { endpoint } = this.#parts.engine.facts;
    const texts = {
      there: `The engine at ${endpoint} closed the connection to the network sidecar of ${node}.`,
      gone: `The network sidecar of ${node} has exited: its container was stopped externally.`,
      silent: `The engine at ${endpoint} stopped responding, and the connection to the network sidecar of ${node} was lost.`,
    };
    this.#failures.push(texts[seen]);
  }

  async #dataFolders(): Promise<readonly DataFolder[]> {
    const folders = [...this.#sidecars].map(([node, sidecar]) => this.#containers.dataFolders(node, sidecar));
    return (await Promise.all(folders)).flat();
  }

  /** Closes all tunnel listeners and all connections to sidecars. */
  #disconnect(): void {
    for (const listener of this.#listeners) listener.close();
    for (const sidecar of [...this.#sidecars.values(), ...(this.project?.serviceSidecars.values() ?? [])])
      sidecar.close();
  }

  async #remove(): Promise<void> {
    // Wait for resources that are still being created, so that the cleanup finds them.
    await this.#prepared;
    this.#disconnect();
    let failures: readonly string[];
    try {
      failures = await removeRun(this.#parts.engine.docker, this.run);
    } catch (error) {
      failures = [messageOf(error)];
    }
    if (failures.length > 0)
      throw new HarnessError(`${failures.join('; ')}. To remove the leftovers, run: harness clean`);
    this.janitor.forget(this.run);
  }
}

export class DockerCluster extends RealCluster {
  readonly #platform: ContainerPlatform;

  /** Starts only the janitor process. */
  constructor(deployment: Deployment, parts: DockerParts) {
    const platform = new ContainerPlatform(deployment, parts);
    super(deployment, platform);
    this.#platform = platform;
  }

  /** The name of the run, which labels every resource that the cluster creates. */
  get runName(): string {
    return this.#platform.run;
  }

  /** The PID of the process that cleans up if the harness is killed. */
  get janitor(): number | undefined {
    return this.#platform.janitor.pid;
  }
}
