/** Creates the containers and volumes of nodes that the harness or a store's definition describes. */
import type Docker from 'dockerode';
import type { NodeId } from '../../core/ids.ts';
import { ContainerLauncher } from './container-launcher.ts';
import { confinement, attachedStdio } from './container-streams.ts';
import { type Launch, createLaunch, formatVariables, recordsFolder, volume } from './launch.ts';
import type { LauncherOptions, NodeContainers, RunContext, SidecarSettings } from './node-containers.ts';
import { type DataFolder, listVolumes } from './save-data.ts';
import type { Sidecar } from './sidecar/sidecar.ts';

interface Created {
  readonly container: Docker.Container;
  readonly settings: ReturnType<Launch['containerSettings']>;
}

export class ContainerFactory implements NodeContainers {
  readonly portsOf: Launch['portsOf'];
  readonly members: Launch['members'];
  readonly linkPorts: Launch['linkPorts'];
  readonly #context: RunContext;
  readonly #launch: Launch;
  /** The current container of each node. */
  readonly #created = new Map<NodeId, Created>();

  constructor(context: RunContext) {
    this.#context = context;
    this.#launch = createLaunch({ ...context, addressOf: (node) => this.#address(node) });
    this.portsOf = (node) => this.#launch.portsOf(node);
    this.members = this.#launch.members;
    this.linkPorts = this.#launch.linkPorts;
  }

  async prepare(signal: AbortSignal): ReturnType<NodeContainers['prepare']> {
    await this.#launch.prepare(signal);
    return { internal: true };
  }

  async prepareSidecar(node: NodeId): Promise<SidecarSettings> {
    return {
      address: this.#address(node),
      hostname: node,
      aliases: [node],
      capabilities: this.#launch.sidecarCapabilities,
      hostConfig: { Mounts: [await this.#createVolume(this.#mount(node, volume))] },
    };
  }

  async create(node: NodeId, sidecars: ReadonlyMap<NodeId, Promise<Sidecar>>): Promise<void> {
    await this.#provide(node, (await sidecars.get(node)) as Sidecar, 1);
  }

  createLauncher(node: NodeId, options: LauncherOptions): ContainerLauncher {
    return new ContainerLauncher({
      ...options,
      container: () => (this.#created.get(node) as Created).container,
      prepare: async (incarnation) => {
        const sidecar = options.sidecar();
        await this.#provide(node, sidecar, incarnation);
        return await this.#launch.provide(node, incarnation, sidecar);
      },
    });
  }

  isData(node: NodeId, path: string): boolean {
    return this.#launch.isData?.(node, path) ?? true;
  }

  async dataFolders(node: NodeId, { id }: Sidecar): Promise<readonly DataFolder[]> {
    const { parts, deployment } = this.#context;
    const shared = { node, container: parts.engine.docker.getContainer(id), savedAs: '.' };
    if (deployment.system.kind !== 'store') return [{ ...shared, path: recordsFolder }];
    const created = this.#created.get(node);
    const volumes = created === undefined ? [] : await listVolumes(node, created.container);
    return [{ ...shared, path: volume }, ...volumes.filter(({ path }) => path !== volume)];
  }

  /**
   * Creates the container for an incarnation, unless the existing one has the right settings. A store may need a
   * different command on restart, and the command of an existing container cannot be changed.
   */
  async #provide(node: NodeId, sidecar: Sidecar, incarnation: number): Promise<void> {
    const { parts, run, labels, assertions } = this.#context;
    const { limits } = parts;
    const existing = this.#created.get(node);
    const settings = this.#launch.containerSettings(node, incarnation);
    if (JSON.stringify(existing?.settings) === JSON.stringify(settings)) return;
    await existing?.container.remove({ force: true, v: true });
    const { volumes = {}, permissions, ...program } = settings;
    const mounts = [this.#mount(node, volume), ...(assertions === undefined ? [] : [assertions.mount])];
    for (const [name, path] of Object.entries(volumes))
      mounts.push(await this.#createVolume(this.#mount(`${node}-${name}`, path)));
    const container = await parts.engine.docker.createContainer({
      ...attachedStdio,
      ...program,
      Env: [...program.Env, ...formatVariables(assertions?.variablesOf(node) ?? {})],
      name: `harness-${run}-${node}`,
      Labels: labels,
      HostConfig: {
        ...confinement([]),
        ...permissions,
        NetworkMode: `container:${sidecar.id}`,
        Mounts: mounts,
        ...(limits.memory === null ? {} : { Memory: limits.memory, MemorySwap: limits.memory }),
        ...(limits.cpus === null ? {} : { NanoCpus: Math.round(limits.cpus * 1e9) }),
      },
    });
    this.#created.set(node, { container, settings });
    await assertions?.lookForNativeLibrary(node, container);
  }

  /** Volumes are created explicitly, because Podman drops the labels of those that are created with a container. */
  async #createVolume(mount: Docker.MountSettings): Promise<Docker.MountSettings> {
    const { parts, labels } = this.#context;
    await parts.engine.docker.createVolume({ Name: mount.Source, Driver: 'local', Labels: { ...labels } });
    return mount;
  }

  #mount(name: string, path: string): Docker.MountSettings {
    return { Type: 'volume', Source: `harness-${this.#context.run}-${name}`, Target: path };
  }

  #address(node: NodeId): string {
    return this.#context.network().address(this.#context.deployment.nodes.indexOf(node));
  }
}
