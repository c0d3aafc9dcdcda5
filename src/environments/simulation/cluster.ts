import { StartupError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Instant } from '../../core/time.ts';
import type { RoleChange } from '../../core/inspection.ts';
import { type Observation, type ObservationOf, ofKind } from '../../core/observed/observations.ts';
import type { MessageCounters } from '../../protocol/wire.ts';
import type {
  Cluster,
  Deployment,
  Diagnostics,
  Executable,
  Finding,
  Simulation,
  StoreCluster,
  StoreFacts,
  VirtualTime,
  World,
} from '../environment.ts';
import { ClusterNodes, type StoreFiles } from './cluster-nodes.ts';
import { awaitSetup, explainRefusedStart, requireRunning, startServers } from './cluster-start.ts';
import type { LoopOptions } from './event-loop.ts';
import { SimulatedFaults } from './faults/faults.ts';
import { provideImages } from './server/container/store-images.ts';
import { type PreparedFolders, provideFolders } from './server/prepared-folders.ts';
import { Servers } from './server/servers.ts';

/** A cluster on the simulated network. Its event loop runs on virtual time or, for node programs, also on real time. */
export class SimulatedCluster implements Cluster, Diagnostics, Simulation {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: SimulatedFaults;
  readonly store: StoreCluster | undefined;
  readonly diagnostics: Diagnostics = this;
  readonly simulation: Simulation = this;
  readonly virtualTime: VirtualTime | undefined;
  readonly #nodes: ClusterNodes;
  #storeFacts: StoreFacts | null = null;

  /** Starts the nodes. Rejects with a UsageError if a node program or a store does not complete its setup. */
  static async deploy(deployment: Deployment, options: LoopOptions, signal: AbortSignal): Promise<SimulatedCluster> {
    const { system } = deployment;
    const images = system.kind === 'store' ? await provideImages(system, deployment, signal) : new Map();
    const prepared =
      deployment.prepared && (await provideFolders(deployment, (first) => this.#prepare(first, options, signal)));
    const cluster = new SimulatedCluster(deployment, options, { images, prepared });
    const nodes = cluster.#nodes;
    try {
      if (nodes.programs !== undefined) await awaitSetup(nodes, nodes.programs, deployment, signal);
      if (nodes.servers !== undefined) cluster.#storeFacts = await startServers(nodes, nodes.servers, signal);
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw explainRefusedStart(
        error,
        ofKind(nodes.observations, 'refused-call'),
        images.size > 0 ? 'docker' : 'local',
      );
    }
  }

  /**
   * Builds the data folders from which later runs start, so that they can skip the store's installation. It starts the
   * store, and then stops it gracefully, so that those runs need not start with a crash recovery.
   */
  static async #prepare(first: Deployment, options: LoopOptions, signal: AbortSignal): Promise<PreparedFolders> {
    const unobserved = { ...options, observe: undefined, cutOff: undefined };
    await using cluster = await this.deploy(first, unobserved, signal);
    const servers = cluster.#nodes.servers as Servers;
    const running = new Set(first.nodes);
    // Close the clients first, because a server may not shut down until its clients have disconnected.
    servers.control.close();
    for (const node of first.nodes) servers.faults.terminate(node, () => running.delete(node));
    await cluster.#nodes.runUntil(() => running.size === 0 || signal.aborted);
    requireRunning(cluster.#nodes, signal);
    const [finding] = cluster.findings();
    if (finding !== undefined) throw new StartupError(finding.text);
    return servers.saveFolders();
  }

  private constructor(deployment: Deployment, options: LoopOptions, files: StoreFiles) {
    this.#nodes = new ClusterNodes(deployment, options, files);
    const { world, faults, servers, loop } = this.#nodes;
    this.nodes = deployment.nodes;
    this.world = world;
    this.faults = faults;
    this.store = servers && this.#asStore(servers);
    this.virtualTime = loop.virtualTime;
  }

  get hasFailedStart(): boolean {
    return this.#nodes.hasFailedStart;
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    const state = { finished: false };
    start(() => {
      state.finished = true;
    });
    const { servers } = this.#nodes;
    // A blocked client also makes the start of a node throw, because its process builds the node's command.
    await this.#nodes
      .runUntil(() => state.finished && servers?.isLooping !== true)
      .finally(() => servers?.requireUnblockedClients());
    this.#nodes.programs?.finishAssertions();
  }

  findings(): readonly Finding[] {
    return this.#nodes.findings;
  }

  observations(): readonly Observation[] {
    return this.#nodes.observations;
  }

  finalObservations(): readonly Observation[] {
    const { programs, servers, rules, assertions, hasFailed, loop } = this.#nodes;
    const warnings = (programs ?? servers)?.nodeWarnings() ?? rules?.warnings ?? [];
    return [
      ...warnings.map((warning) => ({ kind: 'node-warning', warning }) as const),
      ...(hasFailed ? [] : (programs?.finalObservations() ?? [])),
      ...(servers?.finalObservations() ?? []),
      ...(servers?.stalls.observations ?? []),
      ...(assertions?.finalObservations() ?? []),
      ...(loop.realTime?.finalObservations() ?? []),
    ];
  }

  async takeStacks(node: NodeId): Promise<string> {
    return (await (this.#nodes.programs ?? this.#nodes.servers)?.takeStacks(node)) ?? '';
  }

  restoresSavedState(): boolean {
    return this.#nodes.programs?.restoresSavedState() ?? false;
  }

  executables(): readonly Executable[] | undefined {
    return this.#nodes.servers?.launcher.executables();
  }

  listHalfOpen(): readonly ObservationOf<'half-open'>[] {
    return this.#nodes.servers?.listHalfOpen() ?? [];
  }

  diskTimes(node: NodeId): ReturnType<Simulation['diskTimes']> {
    return this.#nodes.servers?.diskTimes(node);
  }

  spaceStarts(deadline: Instant): void {
    this.#nodes.servers?.recoveries.spaceStarts(deadline);
  }

  stabilizeNetwork(): void {
    this.#nodes.network.stabilize();
  }

  inputs(): { readonly [pair: string]: number } {
    return this.#nodes.inputs.counts();
  }

  roleChanges(): readonly RoleChange[] {
    return this.#nodes.roles.changes;
  }

  counters(): { readonly [name: string]: number } | undefined {
    return this.#nodes.programs && { ...this.#nodes.programs.counters };
  }

  messages(): MessageCounters | undefined {
    return (this.#nodes.programs ?? this.#nodes.servers) === undefined ? { ...this.#nodes.sent } : undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#nodes.close();
  }

  #asStore(servers: Servers): StoreCluster {
    return {
      facts: async () => this.#storeFacts,
      declareLeaderless: (group) => void servers.control.leaderless.add(group),
      recoveringNodes: () => [...servers.pendingRestarts(), ...servers.recoveries.unstartedNodes()],
    };
  }
}
