/**
 * Runs a store as local processes. Normally they listen on free ports of this machine. If the run's faults
 * require it, each node gets its own network namespace instead.
 */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { basename, dirname, join, normalize, relative, resolve } from 'node:path';
import { HarnessError, UsageError, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Observation, environmentError } from '../../core/observed/observations.ts';
import { launchNode, portsOf } from '../../protocol/store-accessors.ts';
import { peerPort } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { Address } from '../os/address.ts';
import { AssertionLog } from '../assertions/assertion-log.ts';
import { realClock } from '../os/clock.ts';
import { corruptFolder } from '../corruption.ts';
import type { Deployment } from '../environment.ts';
import type { Corruption, FaultKind } from '../faults.ts';
import { ClockFaults } from '../real/clock-faults.ts';
import { FirewalledLinks } from '../real/firewalled-links.ts';
import { PacketFaults } from '../real/packet-faults.ts';
import type { CommonParts, NodePlatform } from '../real/real-cluster.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import { Roster } from '../stores/store-membership.ts';
import { findRelay } from './client-relays.ts';
import { DiskFaults } from './disk-faults.ts';
import { IoGroup, whyNoIoLimits } from './io-group.ts';
import { LocalAssertions } from './local-assertions.ts';
import { LocalPlatform } from './local-platform.ts';
import { NamespaceNetwork } from './namespace-network.ts';
import { NodeClock } from './node-clock.ts';
import { NodeDisk } from './node-disk.ts';
import type { ProcessLauncher } from './process-launcher.ts';

const loopback = '127.0.0.1';

export type NodePorts = ReadonlyMap<NodeId, { readonly client: number; readonly peer: number }>;

interface StoreOptions {
  readonly janitor?: () => LocalPlatform['janitor'];
  /** Set if the nodes have run once before, on these ports, and their folders still have that data. */
  readonly earlierPorts?: NodePorts | undefined;
}

export class StorePlatform extends LocalPlatform {
  readonly links: NodePlatform['links'];
  readonly routeClient: NodePlatform['routeClient'];
  readonly #system: StoreSystem;
  /** The nodes' network namespaces. Null if the run injects no network, disk or clock faults. */
  readonly #network: NamespaceNetwork | null;
  /** The nodes' dedicated disks. A disk is added when its node's launcher is created. */
  readonly #disks = new Map<NodeId, NodeDisk>();
  readonly #hasDisks: boolean;
  /** The nodes' clocks, if the run injects clock faults. */
  readonly #clocks = new Map<NodeId, NodeClock>();
  readonly power: NonNullable<NodePlatform['power']> = {
    lose: async (nodes) => void (await this.#onDisks(nodes, (disk) => disk.losePower())),
    regain: async (nodes) => {
      const lost = await this.#onDisks(nodes, (disk) => disk.regainPower()).catch((error: unknown) => {
        this.#failures.push(`A disk could not be attached again after a power failure: ${messageOf(error)}`);
        throw error;
      });
      return lost.every(Boolean) ? null : 'unflushed writes survived the power failure';
    },
  };
  /** Each node's current folder, and the paths in it that were written from `files`. */
  readonly #folders = new Map<NodeId, { readonly content: string; readonly provided: readonly string[] }>();
  /** Each node's original folder. A node that rejoins the cluster gets a fresh subfolder of it. */
  readonly #roots = new Map<NodeId, string>();
  readonly #roster: Roster;
  readonly members: NonNullable<NodePlatform['members']>;
  readonly #failures: string[] = [];
  readonly #failedAssertions: Observation[] = [];
  readonly #assertionLog: AssertionLog;
  /** Created at the first launch, unless the deployment collects no assertions. */
  #assertions: LocalAssertions | undefined;
  readonly #earlierPorts: NodePorts | undefined;
  /** Set by `prepare`. */
  ports: NodePorts = new Map();

  constructor(deployment: Deployment, system: StoreSystem, { janitor, earlierPorts }: StoreOptions = {}) {
    super(deployment, countOpenFiles(deployment), janitor);
    this.#system = system;
    // The namespaces block all other connections.
    this.routeClient =
      deployment.blocked &&
      ((address) => {
        const relay = findRelay(system.clientMayReach ?? [], address);
        return relay === undefined ? 'direct' : { relay };
      });
    this.#earlierPorts = earlierPorts;
    const clock = realClock(this.epoch);
    this.#assertionLog = new AssertionLog(
      () => clock.monotonic(),
      (failure) => void this.#failedAssertions.push(failure),
    );
    this.#roster = new Roster(deployment.nodes, deployment.upgradeFrom);
    this.members = {
      roster: this.#roster,
      all: () => deployment.nodes.map((name) => ({ name, client: this.#clientOf(name), peer: this.#peerOf(name) })),
    };
    const { nodes, hasPartitions, hasDiskFaults = false } = deployment;
    const hasMounts = hasDiskFaults || deployment.hasClockFaults === true;
    this.#network = hasPartitions === true || hasMounts ? new NamespaceNetwork(nodes, hasMounts) : null;
    this.#hasDisks = hasDiskFaults;
    for (const pid of this.#network?.pids ?? []) this.own(pid);
    this.links = this.#network === null ? unconnected : new FirewalledLinks(this.#network.nodes, null);
  }

  get isRestart(): boolean {
    return this.#earlierPorts !== undefined;
  }

  addressOf(node: NodeId): Address {
    return { kind: 'tcp', host: this.#hostOf(node), port: this.ports.get(node)?.client ?? 1 };
  }

  folderOf(node: NodeId): string | undefined {
    return this.#roots.get(node);
  }

  createLauncher(self: NodeId, folder: string): ProcessLauncher {
    const { options } = this.deployment;
    // The path must be absolute, because some programs change their working directory.
    const root = resolve(folder, 'data');
    this.#roots.set(self, root);
    const namespace = this.#network?.nodes.get(self);
    const group = this.#hasDisks ? this.#createGroup(self) : null;
    if (this.#hasDisks && namespace !== undefined)
      this.#disks.set(self, new NodeDisk(namespace, join(this.folder, `${self}.disk`), root, group));
    return this.launcher(self, folder, (incarnation) => {
      const clock = this.#clockOf(self, folder);
      const placement = this.#roster.placement(self, root);
      const { command, environment, files, data } = launchNode(this.#system, {
        ...placement,
        options,
        addressOf: (node) => this.#hostOf(node),
        clientOf: (node) => this.#clientOf(node),
        peerOf: (node) => this.#peerOf(node),
        life: incarnation + Number(this.isRestart),
        upgradeFrom: this.#roster.oldVersion(self),
      });
      // On this machine, the nodes would share the folders in `data`, and might overwrite the user's own files there.
      if (command.length === 0 || data !== undefined)
        throw new UsageError(
          `The store ${this.#system.name} runs only in its image, because it has ${data === undefined ? 'no command' : 'data'}. Use --env docker or --env sim.`,
        );
      if (this.#roster.takeFresh(self)) {
        const content = join(this.#disks.get(self)?.content ?? root, relative(root, placement.directory));
        this.#folders.set(self, { content, provided: Object.keys(files ?? {}).map((path) => normalize(`./${path}`)) });
        mkdirSync(content, { recursive: true });
        if (!this.isRestart || placement.joins)
          for (const [path, text] of Object.entries(files ?? {})) writeDurably(join(content, path), text);
        if (placement.joins) this.#disks.get(self)?.flushSync();
      }
      const timed = clock?.inside(command) ?? command;
      const grouped = group?.inside(timed) ?? timed;
      if (this.deployment.collectsAssertions === true)
        this.#assertions ??= new LocalAssertions(this.#assertionLog, this.janitor);
      return {
        command: namespace?.inside(grouped) ?? grouped,
        directory: root,
        environment: { ...environment, ...this.#assertions?.open(self) },
      };
    });
  }

  async corrupt(node: NodeId, corruption: Corruption): Promise<string> {
    const folder = this.#folders.get(node);
    if (folder === undefined) throw new HarnessError(`${node} has never started`);
    return corruptFolder(folder.content, corruption, (path) => !folder.provided.includes(path)).evidence;
  }

  /** Returns the node's clock, or null if the run injects no clock faults. */
  #clockOf(node: NodeId, folder: string): NodeClock | null {
    if (this.deployment.hasClockFaults !== true) return null;
    mkdirSync(folder, { recursive: true });
    const clock = this.#clocks.get(node) ?? new NodeClock(resolve(folder, 'clock'));
    this.#clocks.set(node, clock);
    return clock;
  }

  /** Creates the node's cgroup. Returns null if disks cannot be slowed down on this machine. */
  #createGroup(node: NodeId): IoGroup | null {
    if (whyNoIoLimits() !== null) return null;
    const group = new IoGroup(`${basename(this.folder)}-${node}`);
    for (const path of group.created) this.janitor.register(path, { kind: 'cgroup', path });
    return group;
  }

  extraHandlers({ nodes, control, isCut }: CommonParts): ReadonlyMap<FaultKind, FaultHandler> {
    const clocks = { clocks: this.#clocks, nodes, control, epoch: 0, mustRespond: true };
    const packets = this.#network && new PacketFaults({ sidecars: this.#network.nodes, nodes, isCut, port: null });
    return new Map<FaultKind, FaultHandler>([
      ...(packets === null ? [] : [['packets', packets] as const]),
      ...(this.#hasDisks ? [['disk', new DiskFaults({ nodes, control, disks: this.#disks })] as const] : []),
      ...(this.deployment.hasClockFaults === true ? [['clock', new ClockFaults(clocks)] as const] : []),
    ]);
  }

  async prepare(): Promise<void> {
    const { nodes } = this.deployment;
    if (this.#network !== null) {
      this.ports = new Map(
        nodes.map((node) => {
          const ports = portsOf(this.#system, node);
          return [node, { client: ports.clients, peer: peerPort(ports) }];
        }),
      );
      await this.#network.connect();
      await this.#onDisks(nodes, (disk) => disk.attach());
      return;
    }
    this.ports = this.#earlierPorts ?? (await choosePorts(nodes));
  }

  protected async closeLinks(): Promise<void> {
    for (const clock of this.#clocks.values()) clock.close();
    this.#assertions?.close();
    try {
      if (this.deployment.directory !== null) for (const disk of this.#disks.values()) disk.save();
    } finally {
      await this.#network?.close();
    }
  }

  override observations(): readonly Observation[] {
    return [...super.observations(), ...this.#failures.map(environmentError), ...this.#failedAssertions];
  }

  async afterRun(): Promise<void> {
    this.#assertions?.finish();
  }

  finalObservations(): readonly Observation[] {
    return this.#assertionLog.finalObservations();
  }

  afterStart(): void {
    void this.#onDisks(this.deployment.nodes, (disk) => disk.flush()).catch((error: unknown) =>
      this.#failures.push(messageOf(error)),
    );
  }

  async #onDisks<T>(nodes: readonly NodeId[], change: (disk: NodeDisk) => Promise<T>): Promise<readonly T[]> {
    return await Promise.all(nodes.flatMap((node) => this.#disks.get(node) ?? []).map(change));
  }

  #clientOf(node: NodeId): string {
    return `${this.#hostOf(node)}:${this.ports.get(node)?.client}`;
  }

  #peerOf(node: NodeId): string {
    return `${this.#hostOf(node)}:${this.ports.get(node)?.peer}`;
  }

  #hostOf(node: NodeId): string {
    return this.#network?.nodes.get(node)?.address ?? loopback;
  }
}

export const unconnected: NodePlatform['links'] = {
  watch: async () => null,
  async cut(links) {
    if (links.length > 0)
      throw new HarnessError('The nodes cannot be partitioned, because they do not run in network namespaces.');
  },
};

function writeDurably(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  // Flush the file, so that it survives a power failure. The node cannot restart without it.
  writeFileSync(path, text, { flush: true });
}

/** Extra file descriptors for pipes to processes and briefly opened files. */
const spareFiles = 30;

export const countOpenFiles = ({ clients = 0, nodes }: Deployment): number => (clients + 4) * nodes.length + spareFiles;

/** This range is below the ephemeral ports, so a restarted node finds its port still free. */
const minPort = 15_000;
const maxPort = 32_000;
const attemptsPerPort = 100;

async function choosePorts(nodes: readonly NodeId[]): Promise<NodePorts> {
  const ports = await freePorts(loopback, 2 * nodes.length);
  return new Map(
    nodes.map((node, at) => [node, { client: ports[2 * at] as number, peer: ports[2 * at + 1] as number }]),
  );
}

/** Returns distinct TCP ports that are currently free, for programs that cannot choose their own. */
async function freePorts(host: string, count: number): Promise<readonly number[]> {
  const found = new Set<number>();
  for (let tries = 0; found.size < count; tries++) {
    if (tries >= count * attemptsPerPort)
      throw new HarnessError(`Could not find ${count} free ports between ${minPort} and ${maxPort}.`);
    const port = randomInt(minPort, maxPort);
    if (!found.has(port) && (await isFree(host, port))) found.add(port);
  }
  return [...found];
}

async function isFree(host: string, port: number): Promise<boolean> {
  const server = createServer();
  try {
    server.listen({ host, port, exclusive: true });
    await once(server, 'listening');
    return true;
  } catch {
    return false;
  } finally {
    server.close();
  }
}
