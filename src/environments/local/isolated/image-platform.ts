/** Runs a store's servers in a sandbox (see enclosure.ts), with the same images and addresses as in the simulation. */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { UnsupportedError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { ComposeProject, ComposeService } from '../../../protocol/compose-project.ts';
import { memberAddresses } from '../../../protocol/members.ts';
import { type ServerAddresses, assignAddresses, describeServer } from '../../../protocol/server-addresses.ts';
import { launchNode, portsOf, projectOf } from '../../../protocol/store-accessors.ts';
import type { AddressMap, NodeAddresses } from '../../../protocol/store-node.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { Deployment } from '../../environment.ts';
import type { Address } from '../../os/address.ts';
import type { NodePlatform } from '../../real/real-cluster.ts';
import { unlockDirectories } from '../../simulation/disk/power-loss.ts';
import { type Container, createContainers, toContainerSettings } from '../../simulation/server/container/container.ts';
import { findMountUse } from '../../simulation/server/container/shared-volumes.ts';
import { type StoreImages, imageFolder } from '../../simulation/server/container/store-images.ts';
import { Roster } from '../../stores/store-membership.ts';
import { startTimeoutOf } from '../../stores/store-start.ts';
import { LocalPlatform } from '../local-platform.ts';
import type { ProcessLaunch, ProcessLauncher } from '../process-launcher.ts';
import { countOpenFiles, unconnected } from '../store-platform.ts';
import { connect } from './bridge.ts';
import { launchContainer } from './container-launch.ts';
import { IsolatedProject } from './isolated-project.ts';

export class ImagePlatform extends LocalPlatform {
  readonly links: NodePlatform['links'] = unconnected;
  readonly members: NonNullable<NodePlatform['members']>;
  readonly project: IsolatedProject | undefined;
  readonly #system: StoreSystem;
  readonly #compose: ComposeProject | undefined;
  readonly #roster: Roster;
  readonly #supervisor: string;
  /** In this field and in `#containers`, the nodes come first, followed by the Compose project's other services. */
  readonly #addresses: ServerAddresses;
  readonly #containers: (Container | undefined)[];

  constructor(
    deployment: Deployment,
    system: StoreSystem,
    images: StoreImages,
    supervisor: string,
    janitor: () => LocalPlatform['janitor'],
  ) {
    super(deployment, countOpenFiles(deployment), janitor);
    const { nodes, upgradeFrom } = deployment;
    const compose = projectOf(system);
    this.#system = system;
    this.#compose = compose;
    this.#supervisor = supervisor;
    this.#roster = new Roster(nodes, upgradeFrom);
    this.#addresses = assignAddresses(nodes.length, compose);
    const hosts = this.#addresses.servers.map((address, index) => ({
      name: nodes[index] ?? compose?.services[index]?.name ?? '',
      address,
    }));
    // Copies of mounted folders are not cached for later runs, because the cache is read-only inside the sandbox.
    const scratch = { subfolder: (name: string) => this.#subfolder(name), beforeRemoval: () => {} };
    this.#containers = [...createContainers(hosts, compose, images, scratch)];
    this.members = { roster: this.#roster, all: () => nodes.map((node) => this.#describe(node)) };
    this.project =
      compose &&
      new IsolatedProject(compose, startTimeoutOf(system), (service) =>
        this.launcher(service.name as NodeId, this.#subfolder(`service-${service.name}`), (incarnation) =>
          this.#launchService(compose, service, incarnation),
        ),
      );
  }

  addressOf(node: NodeId): Address {
    return { kind: 'tcp', host: this.#hostOf(node), port: portsOf(this.#system, node).clients };
  }

  aliases(): AddressMap {
    const compose = this.#compose;
    if (compose === undefined) return {};
    const clientPort = (node: NodeId): number => portsOf(this.#system, node).clients;
    return memberAddresses(compose, clientPort, (service, port) => ({
      host: this.#addresses.servers[compose.services.indexOf(service)] as string,
      port,
    }));
  }

  folderOf(): string | undefined {
    return this.#compose === undefined ? imageFolder : undefined;
  }

  async prepare(): Promise<void> {
    if (this.#containers.includes(undefined) || this.deployment.upgradeFrom !== undefined)
      throw new UnsupportedError(
        'Isolated processes run one image for each node, and no program of this machine beside them.',
      );
    await connect(this.#addresses, this.#compose?.subnet?.split('/')[1] ?? '24');
  }

  createLauncher(node: NodeId, folder: string): ProcessLauncher {
    const compose = this.#compose;
    const index = this.deployment.nodes.indexOf(node);
    mkdirSync(folder, { recursive: true });
    return this.launcher(node, folder, (incarnation) =>
      compose === undefined
        ? this.#launchNode(node, incarnation)
        : this.#launchService(compose, compose.services[index] as ComposeService, incarnation),
    );
  }

  protected async closeLinks(): Promise<void> {
    await this.project?.close();
    // A server may have made its folders read-only, which would prevent their removal.
    unlockDirectories(this.folder);
  }

  #launchService(compose: ComposeProject, service: ComposeService, incarnation: number): ProcessLaunch {
    const index = compose.services.indexOf(service);
    const container = this.#containers[index] as Container;
    if (incarnation === 1)
      container.create(service, (mount) => findMountUse(compose, service, mount, this.#subfolder('shared-volumes')));
    return launchContainer(this.#supervisor, container, this.#addresses.servers[index] as string, service);
  }

  #launchNode(self: NodeId, incarnation: number): ProcessLaunch {
    const index = this.deployment.nodes.indexOf(self);
    const settings = toContainerSettings(
      launchNode(this.#system, {
        ...this.#roster.placement(self, imageFolder),
        directory: imageFolder,
        options: this.deployment.options,
        addressOf: (node) => this.#hostOf(node),
        clientOf: (node) => this.#describe(node).client,
        peerOf: (node) => this.#describe(node).peer,
        life: incarnation,
      }),
    );
    // A node that rejoins its cluster gets a new container, and so loses its data.
    if (this.#roster.takeFresh(self)) {
      if (incarnation > 1)
        this.#containers[index] = this.#containers[index]?.replace(this.#subfolder(`root-${index}-${incarnation}`));
      this.#containers[index]?.create(settings);
    }
    return launchContainer(this.#supervisor, this.#containers[index] as Container, this.#hostOf(self), settings);
  }

  #hostOf(node: NodeId): string {
    return this.#addresses.servers[this.deployment.nodes.indexOf(node)] as string;
  }

  #describe(node: NodeId): NodeAddresses {
    return describeServer(this.#system, node, this.#hostOf(node));
  }

  #subfolder(name: string): string {
    const path = join(this.folder, name);
    mkdirSync(path, { recursive: true });
    return path;
  }
}
