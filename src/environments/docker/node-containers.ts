/** The part of a Docker cluster that depends on who describes the nodes' containers: the harness, or a Compose file. */
import type Docker from 'dockerode';
import type { NodeId } from '../../core/ids.ts';
import type { Deployment } from '../environment.ts';
import type { Janitor } from '../janitor/janitor.ts';
import type { NodePlatform } from '../real/real-cluster.ts';
import type { NodeLauncher } from '../real/real-node.ts';
import type { ContainerAssertions } from './container-assertions.ts';
import type { ContainerOptions } from './container-launcher.ts';
import type { Launch } from './launch.ts';
import type { Labels } from '../container-engine/leftovers.ts';
import type { NetworkOptions, RunNetwork } from './network.ts';
import type { DockerParts } from './parts.ts';
import type { DataFolder } from './save-data.ts';
import type { Sidecar } from './sidecar/sidecar.ts';

export interface RunContext {
  readonly deployment: Deployment;
  readonly parts: DockerParts;
  /** The run's name, which appears in the names of its containers and volumes. */
  readonly run: string;
  readonly labels: Labels;
  /** The start of the run in milliseconds since the Unix epoch. */
  readonly epoch: number;
  /** The run's temporary folder. */
  readonly folder: string;
  readonly janitor: Pick<Janitor, 'register'>;
  /** Undefined unless the deployment collects assertions. */
  readonly assertions?: ContainerAssertions | undefined;
  /** Aborts when the cluster has been removed. */
  readonly closed: AbortSignal;
  /** Returns the run's network. Its names and addresses are empty until it exists. */
  readonly network: () => RunNetwork;
}

/** The identity and settings that a node gets from its network sidecar. */
export interface SidecarSettings {
  readonly address: string;
  readonly hostname: string;
  readonly aliases: readonly string[];
  readonly capabilities: readonly string[];
  readonly hostConfig: Docker.HostConfig;
}

export interface LauncherOptions extends Omit<ContainerOptions, 'container' | 'prepare'> {
  /** Returns the node's sidecar. Throws if it is gone. */
  readonly sidecar: () => Sidecar;
}

export interface NodeContainers
  extends
    Pick<Launch, 'portsOf' | 'members' | 'linkPorts' | 'isData'>,
    Pick<NodePlatform, 'observations' | 'finalObservations'> {
  /** Ensures that the images exist, and returns the network that the nodes need. */
  prepare(signal: AbortSignal): Promise<Pick<NetworkOptions, 'internal' | 'subnet'>>;
  prepareSidecar(node: NodeId): Promise<SidecarSettings>;
  /** Creates the node's container without starting it. */
  create(node: NodeId, sidecars: ReadonlyMap<NodeId, Promise<Sidecar>>): Promise<void>;
  createLauncher(node: NodeId, options: LauncherOptions): NodeLauncher;
  /** Returns the folders to save with the run. */
  dataFolders(node: NodeId, sidecar: Sidecar): Promise<readonly DataFolder[]>;
  /** Stops the containers that are not nodes. */
  stop?(): void;
}
