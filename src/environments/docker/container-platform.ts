/**
 * The platform of a cluster of containers: a separate network, and for each node a holder that owns the network
 * namespace, a container that joins the namespace but cannot change it, and a volume. Everything is labelled with its
 * owner.
 */
import { randomBytes } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type Docker from 'dockerode';
import type { LimitFunction } from 'p-limit';
import pLimit from 'p-limit';
import { HarnessError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Address } from '../../runtimes/real/address.ts';
import type { Deployment } from '../environment.ts';
import type { FaultKind } from '../faults.ts';
import type { CommonParts, NodePlatform } from '../real/real-cluster.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import { Supervisor } from '../real/supervisor.ts';
import { withTimeout } from '../real/timeouts.ts';
import { ClockFaults } from '../real/clock-faults.ts';
import { FirewalledLinks } from '../real/firewalled-links.ts';
import { ContainerFactory } from './container-factory.ts';
import { ContainerLauncher } from './container-launcher.ts';
import type { Holder } from './holder/holder.ts';
import { keepData } from './kept-data.ts';
import type { Labels } from './labels.ts';
import { labelsOf, ownOwner } from './labels.ts';
import type { Launch } from './launch.ts';
import { launchOf } from './launch.ts';
import { removeRun } from './leftovers.ts';
import type { RunNetwork } from './network.ts';
import { createNetwork, isOwnAddress } from './network.ts';
import { PacketFaults } from './packet-faults.ts';
import type { DockerParts, Reach } from './parts.ts';
import { temporaryFolder } from './temporary-folders.ts';
import { TunnelEntrance } from './tunnel-entrance.ts';

/** Timeout for the state of a container. */
const inspectTimeoutMs = 2_000;
/**
 * Milliseconds between the starts of two holder programs. Each start keeps a processor busy for a quarter of a second,
 * while clients are already being served.
 */
const wakeEvery = 500;

export class ContainerPlatform implements NodePlatform {
  readonly title: string = 'docker';
  readonly epoch: number = Date.now();
  readonly folder: string = temporaryFolder('docker');
  readonly links: FirewalledLinks;
  readonly cleanupSteps: NodePlatform['cleanupSteps'];
  readonly members: NodePlatform['members'];
  readonly run: string = randomBytes(4).toString('hex');
  readonly supervisor: Supervisor;
  readonly #parts: DockerParts;
  readonly #deployment: Deployment;
  readonly #launch: Launch;
  readonly #labels: Labels = labelsOf(this.run, ownOwner());
  readonly #factory: ContainerFactory;
  readonly #holders = new Map<NodeId, Holder>();
  readonly #containers = new Map<NodeId, Docker.Container>();
  readonly #addresses = new Map<NodeId, Address>();
  readonly #entrances: TunnelEntrance[] = [];
  #network: RunNetwork | null = null;
  /** By node: resolves when its holder and container are ready. */
  #standing: ReadonlyMap<NodeId, Promise<void>> = new Map();
  /** Resolves when nothing is being created any more. */
  #prepared: Promise<unknown> = Promise.resolve();
  /**
   * Limits how many holders start at the same time. Their networks take most of the start of a cluster: so the first
   * nodes serve and elect a leader while the last ones are created.
   */
  readonly #starts: LimitFunction;
  readonly #troubles: string[] = [];
  #closing = false;
  readonly #closed = new AbortController();

  constructor(deployment: Deployment, parts: DockerParts) {
    this.#parts = parts;
    this.#starts = pLimit(parts.engine.facts.cpus + 1);
    this.#deployment = deployment;
    // Each life of each node adds two listeners and removes them again.
    setMaxListeners(0, this.#closed.signal);
    this.#launch = launchOf({
      deployment,
      parts,
      epoch: this.epoch,
      addressOf: (node) => this.#network?.address(deployment.nodes.indexOf(node)) ?? '',
    });
    this.#factory = new ContainerFactory({ parts, launch: this.#launch, run: this.run, labels: this.#labels });
    this.members = this.#launch.members;
    const { peers, clients } = this.#launch.ports;
    this.links = new FirewalledLinks(this.#holders, {
      cut: this.#launch.linkPorts,
      probe: peers[0] ?? clients,
    });
    this.supervisor = new Supervisor(new URL('./supervisor-program.js', import.meta.url));
    this.supervisor.register(this.run, { kind: 'run', run: this.run, place: parts.engine.place });
    this.supervisor.register(this.folder, { kind: 'remove', path: this.folder });
    this.cleanupSteps = [
      // First, so that no more holders start while data is collected.
      () => (this.#closing = true),
      () => (deployment.directory === null ? null : keepData(this.#holders, deployment.directory, this.epoch)),
      () => this.#hangUp(),
      () => this.#remove(),
      () => this.#closed.abort(),
      () => this.supervisor.close(),
      () => rmSync(this.folder, { recursive: true, force: true }),
    ];
  }

  addressOf(node: NodeId): Address {
    return this.#addresses.get(node) ?? { kind: 'tcp', host: '127.0.0.1', port: 1 };
  }

  failures(): readonly string[] {
    return this.#troubles;
  }

  createLauncher(node: NodeId, folder: string): ContainerLauncher {
    return new ContainerLauncher({
      docker: this.#parts.engine.docker,
      folder,
      container: () => this.#containers.get(node) as Docker.Container,
      prepare: async (life) => {
        const holder = this.#holders.get(node);
        if (holder === undefined) throw new HarnessError(`${node} has no network to join`);
        holder.assertThere();
        if (!this.#factory.hasMade(node, life)) await this.#adapt(node, life, holder);
        return await this.#launch.provide(node, life, holder);
      },
      isOurs: this.#deployment.system.kind === 'protocol',
      memory: this.#parts.limits.memory,
      closed: this.#closed.signal,
      isStanding: async () => (await this.#lookAt(node)) === 'there',
    });
  }

  /** The command of a container cannot be changed, so a service that starts differently this time gets another one. */
  async #adapt(node: NodeId, life: number, holder: Holder): Promise<void> {
    await this.#containers.get(node)?.remove({ force: true, v: true });
    this.#containers.set(node, await this.#factory.createNode(node, holder, life));
  }

  extraHandlers(parts: CommonParts): ReadonlyMap<FaultKind, FaultHandler> {
    const common = { ...parts, holders: this.#holders };
    const all = new Map<FaultKind, FaultHandler>([
      ['clock', new ClockFaults({ ...parts, clocks: this.#holders, epoch: this.epoch })],
      ['packets', new PacketFaults({ ...common, port: this.#launch.linkPorts?.[0] ?? null })],
    ]);
    return new Map([...all].filter(([kind]) => this.#parts.faults.has(kind)));
  }

  /** Creates the network, and begins to create the holders and containers. */
  async prepare(signal: AbortSignal): Promise<void> {
    const preparing = this.#prepare(signal);
    this.#prepared = preparing.then(
      () => Promise.allSettled(this.#standing.values()),
      () => null,
    );
    await preparing;
  }

  async whenStartable(node: NodeId): Promise<void> {
    await this.#standing.get(node);
  }

  afterStart(): void {
    void this.#wake();
  }

  /** Starts the programs of the holders one by one. An earlier fault starts those that it needs. */
  async #wake(): Promise<void> {
    for (const holder of this.#holders.values()) {
      await sleep(wakeEvery, null, { ref: false });
      if (this.#closing) return;
      // An error will be reported when a fault needs the holder.
      await holder.clock().catch(() => null);
    }
  }

  async #prepare(signal: AbortSignal): Promise<void> {
    const { docker, facts } = this.#parts.engine;
    await this.#launch.prepare(signal);
    const isPublished = this.#parts.reach === undefined ? this.#isDesktop : this.#parts.reach === 'published';
    // Podman writes no firewall rules for internal networks. If Docker runs on the same machine and blocks all other
    // forwarding, Podman's containers could not reach each other.
    const internal = facts.product !== 'Podman' && !isPublished;
    const network = await createNetwork(docker, { name: `harness-${this.run}`, labels: this.#labels, internal });
    this.#network = network;
    signal.throwIfAborted();
    const reach = this.#parts.reach ?? (await this.#reachOf(network));
    const { nodes } = this.#deployment;
    this.#standing = new Map(nodes.map((node) => [node, this.#found(node, network, reach)]));
  }

  /** Creates and starts the holder of a node, and creates its container. */
  async #found(node: NodeId, network: RunNetwork, reach: Reach): Promise<void> {
    const address = network.address(this.#deployment.nodes.indexOf(node));
    const holder = await this.#factory.createHolder(node, network.name, address, reach);
    const parts = [
      this.#factory.createNode(node, holder).then((container) => this.#containers.set(node, container)),
      this.#starts(() => this.#start(node, holder))
        .then(() => this.#locate(node, holder, reach))
        .then((location) => this.#addresses.set(node, location)),
    ];
    // If one fails, still wait for the others: anything created after the removal would be left behind.
    await Promise.allSettled(parts);
    await Promise.all(parts);
  }

  /** Registers the holder only after it has started, because others would wait for its answers. */
  async #start(node: NodeId, holder: Holder): Promise<void> {
    try {
      if (this.#closing) throw new HarnessError('The cluster was closed while it was made.');
      await holder.start();
    } catch (error) {
      holder.close();
      throw error;
    }
    this.#holders.set(node, holder);
    void holder.ended.then(() => this.#noticeEnd(node));
  }

  /**
   * Chooses how clients reach the nodes. If the engine runs on another machine or in a virtual one, the addresses of
   * its networks cannot be reached.
   */
  async #reachOf({ gateway }: RunNetwork): Promise<Reach> {
    if (await isOwnAddress(gateway)) return 'addresses';
    return this.#isDesktop ? 'published' : 'tunnels';
  }

  /** Whether the engine runs in a virtual machine on this one, which publishes ports here. */
  get #isDesktop(): boolean {
    const { desktop, remote } = this.#parts.engine.facts;
    return desktop && !remote;
  }

  async #locate(node: NodeId, holder: Holder, reach: Reach): Promise<Address> {
    if (reach === 'tunnels') {
      const entrance = await TunnelEntrance.open(holder, this.#launch.ports.clients);
      this.#entrances.push(entrance);
      return entrance.address;
    }
    if (reach === 'addresses') return { kind: 'tcp', host: holder.address, port: this.#launch.ports.clients };
    const { NetworkSettings: settings } = await this.#parts.engine.docker.getContainer(holder.id).inspect();
    const port = Number(settings.Ports[`${this.#launch.ports.clients}/tcp`]?.[0]?.HostPort);
    if (!Number.isInteger(port)) throw new HarnessError(`The engine did not publish the port of ${node}.`);
    return { kind: 'tcp', host: '127.0.0.1', port };
  }

  async #lookAt(node: NodeId): Promise<'there' | 'gone' | 'silent'> {
    const running = this.#holders.get(node)?.isRunning() ?? Promise.resolve(false);
    const seen = await withTimeout(
      inspectTimeoutMs,
      running.catch(() => null),
    );
    if (seen === null) return 'silent';
    return seen ? 'there' : 'gone';
  }

  /**
   * Reports the loss of a holder. Without it, no faults can begin or end on the node, and it cannot be restarted, so
   * the run proves nothing.
   */
  async #noticeEnd(node: NodeId): Promise<void> {
    if (this.#closing) return;
    const seen = await this.#lookAt(node);
    const { endpoint } = this.#parts.engine.facts;
    const texts = {
      there: `The engine at ${endpoint} broke the connection to the network holder of ${node}.`,
      gone: `The network holder of ${node} has ended: somebody or something stopped its container.`,
      silent: `The engine at ${endpoint} does not answer any more: the connection to the network holder of ${node} broke.`,
    };
    this.#troubles.push(texts[seen]);
  }

  /** Closes all listeners and connections to holders. */
  #hangUp(): void {
    for (const entrance of this.#entrances) entrance.close();
    for (const holder of this.#holders.values()) holder.close();
  }

  async #remove(): Promise<void> {
    // Anything that is still being created would otherwise be missed.
    await this.#prepared;
    this.#hangUp();
    let failures: readonly string[];
    try {
      failures = await removeRun(this.#parts.engine.docker, this.run);
    } catch (error) {
      failures = [messageOf(error)];
    }
    if (failures.length > 0) throw new HarnessError(`${failures.join('; ')}. Remove it with: harness clean`);
    this.supervisor.forget(this.run, { kind: 'gone', run: this.run });
  }
}
