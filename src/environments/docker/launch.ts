/** Defines what runs in a node's container: the built-in node program, or the program of a store. */
import { posix } from 'node:path';
import type Docker from 'dockerode';
import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { launchNode, packagesOf, portsOf } from '../../protocol/store-accessors.ts';
import { type NodeLaunch, type NodePorts, peerPort } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { Deployment } from '../environment.ts';
import { clockVariables } from '../real/faketime.ts';
import { buildNodeConfig } from '../real/build-node-config.ts';
import { Roster, type StoreRoster } from '../stores/store-membership.ts';
import type { Sidecar } from './sidecar/sidecar.ts';
import { storeImage } from './images/store-image.ts';
import type { DockerParts } from './parts.ts';

/** The mount point of a node's volume, both in the node's container and in its sidecar. */
export const volume = '/data';
export const clockFile: string = `${volume}/clock`;
/** The folder where built-in nodes keep their record log. */
export const recordsFolder: string = `${volume}/records`;

/** The ports of built-in nodes. They are below the ephemeral range, so they are still free after a restart. */
const ownPorts = { peers: [7000], clients: 7001 } as const;

export interface Launch {
  portsOf(node: NodeId): NodePorts;
  /** Tracks the cluster's members. Set only for stores. */
  readonly members?: StoreRoster | undefined;
  /** The ports that link faults affect. Null means all ports, because a store's nodes may use any of them. */
  readonly linkPorts: readonly number[] | null;
  /** The Linux capabilities of the network sidecar. */
  readonly sidecarCapabilities: readonly string[];
  /** Whether a file in the node's volumes is its current data, and not a file of the harness. Default: true. */
  isData?(node: NodeId, path: string): boolean;
  /** Ensures that the images exist. */
  prepare(signal: AbortSignal): Promise<void>;
  containerSettings(
    node: NodeId,
    incarnation: number,
  ): {
    readonly Image: string;
    readonly Entrypoint?: string[];
    readonly Cmd?: string[];
    readonly Env: string[];
    readonly User?: string;
    /** The mount points of further volumes, by a name that is unique within the node. */
    readonly volumes?: { readonly [name: string]: string };
    /** Overrides the confinement of the container. */
    readonly permissions?: Docker.HostConfig;
  };
  /**
   * Writes the files that an incarnation needs to the node's volume. Resolves to the text to write to the incarnation's
   * standard input.
   */
  provide(node: NodeId, incarnation: number, sidecar: Sidecar): Promise<string>;
}

export interface LaunchContext {
  readonly deployment: Deployment;
  readonly parts: DockerParts;
  /** The start of the run in milliseconds since the Unix epoch. */
  readonly epoch: number;
  readonly addressOf: (node: NodeId) => string;
}

export const createLaunch = (context: LaunchContext): Launch => {
  const { system } = context.deployment;
  return system.kind === 'store' ? storeLaunch(context, system) : protocolLaunch(context);
};

function protocolLaunch({ deployment, parts, epoch, addressOf }: LaunchContext): Launch {
  const { images, program } = parts;
  const clock = images.faketime === null ? {} : clockVariables(images.faketime, clockFile);
  const [peers] = ownPorts.peers;
  return {
    portsOf: () => ownPorts,
    linkPorts: ownPorts.peers,
    sidecarCapabilities: ['NET_ADMIN'],
    prepare: async () => undefined,
    containerSettings: () => ({
      Image: images.node,
      Entrypoint: ['/usr/local/bin/node', program],
      Cmd: ['-'],
      Env: formatVariables(clock),
    }),
    async provide(self, incarnation) {
      const config = buildNodeConfig(deployment, {
        self,
        life: incarnation,
        epoch,
        listen: { peers: `tcp:${addressOf(self)}:${peers}`, clients: `tcp:${addressOf(self)}:${ownPorts.clients}` },
        peer: (other) => `tcp:${addressOf(other)}:${peers}`,
        directory: recordsFolder,
        ...(images.faketime === null ? {} : { clockFile }),
      });
      return `${JSON.stringify(config)}\n`;
    },
  };
}

function storeLaunch({ deployment, parts, addressOf }: LaunchContext, system: StoreSystem): Launch {
  const { nodes, options } = deployment;
  const clientOf = (node: NodeId): string => `${addressOf(node)}:${portsOf(system, node).clients}`;
  const peerOf = (node: NodeId): string => `${addressOf(node)}:${peerPort(portsOf(system, node))}`;
  const roster = new Roster(nodes, deployment.upgradeFrom);
  const contextOf = (self: NodeId) => ({ ...roster.placement(self, volume), options, addressOf, clientOf, peerOf });
  const currentLaunch = (self: NodeId, life: number = 1) =>
    launchNode(system, { ...contextOf(self), life, upgradeFrom: roster.oldVersion(self) });
  /** The image for each `build` or `image`. Null stands for the harness's node image. */
  const images = new Map<string | undefined, string | null>();
  return {
    portsOf: (node) => portsOf(system, node),
    linkPorts: null,
    // The sidecar needs extra capabilities to write to the volume, because the engine initializes a new volume with the
    // files, owner and mode of the image's /data. The volume option NoCopy would avoid that, but would hide the image's
    // files in /data.
    sidecarCapabilities: ['NET_ADMIN', 'DAC_OVERRIDE', 'FOWNER'],
    members: { roster, all: () => nodes.map((name) => ({ name, client: clientOf(name), peer: peerOf(name) })) },
    prepare: async (signal) => {
      const { engine, pull, progress } = parts;
      // Resolve each distinct image only once. A slow registry then delays the run only once, and all nodes get the
      // same fallback image.
      const launches = nodes.flatMap((node) => [
        currentLaunch(node),
        launchNode(system, { ...contextOf(node), life: 1 }),
      ]);
      for (const { image, build, command, data } of launches) {
        if (deployment.upgradeFrom !== undefined && data === undefined && (command.length === 0 || build !== undefined))
          throw new UsageError(
            `An upgrade replaces the containers of ${system.name}, and keeps only ${volume} and the folders in data. List the store's data folders in its field data.`,
          );
        // Debian's version must not stand in for a missing image of an upgrade, which might then be a downgrade.
        const packages = deployment.upgradeFrom !== undefined && image !== undefined ? [] : (packagesOf(system) ?? []);
        if (!images.has(build ?? image))
          images.set(build ?? image, await storeImage(engine, { image, build, packages }, { pull, progress, signal }));
      }
    },
    containerSettings: (node, incarnation) => {
      const launch = currentLaunch(node, incarnation);
      const { image, build, user, command, data = [], environment = {} } = launch;
      // The name changes when a removed node rejoins, so that it gets empty volumes.
      const prefix = posix.basename(roster.placement(node, volume).directory);
      const paths = [...new Set(data)].filter((path) => path !== volume);
      return {
        Image: images.get(build ?? image) ?? parts.images.node,
        ...(command.length === 0 ? {} : { Entrypoint: command.slice(0, 1), Cmd: command.slice(1) }),
        Env: formatVariables(environment),
        ...(user === undefined ? {} : { User: user }),
        volumes: Object.fromEntries(paths.map((path, index) => [`${prefix}-${index}`, path])),
        ...(command.length === 0 || build !== undefined
          ? { permissions: defaultPermissions(currentLaunch(node, 1), currentLaunch(node, 2)) }
          : {}),
      };
    },
    isData: (node, path) => isDataFile(path, roster.placement(node, volume).directory, currentLaunch(node)),
    async provide(node, incarnation, sidecar) {
      if (!roster.takeFresh(node)) return '';
      const { directory } = roster.placement(node, volume);
      const { files = {} } = currentLaunch(node, incarnation);
      for (const folder of ancestorFolders(Object.keys(files))) await sidecar.share(posix.join(directory, folder));
      for (const [path, text] of Object.entries(files)) await sidecar.write(`${directory}/${path}`, text);
      return '';
    },
  };
}

/** `directory` is the node's current folder. The rest of its volume is from before the node rejoined. */
function isDataFile(path: string, directory: string, { files = {}, data = [] }: NodeLaunch): boolean {
  const isIn = (folder: string): boolean => path.startsWith(`${folder}/`);
  if (path === clockFile || Object.keys(files).some((file) => posix.join(directory, file) === path)) return false;
  return !isIn(volume) || [directory, ...data].some(isIn);
}

/**
 * Returns the permissions of `docker run`, for which Dockerfiles and entry points are written. If a restart needs a new
 * container and the store names no `data`, the root stays read-only: its files would be lost, and the store blamed.
 */
function defaultPermissions(first: NodeLaunch, second: NodeLaunch): Docker.HostConfig {
  const losesFiles = first.data === undefined && JSON.stringify(first) !== JSON.stringify(second);
  return { CapDrop: [], SecurityOpt: [], ...(losesFiles ? {} : { ReadonlyRootfs: false, Tmpfs: {} }) };
}

/** Returns all ancestor folders of these relative paths. The first is `.`, and parents precede their children. */
const ancestorFolders = (paths: readonly string[]): ReadonlySet<string> =>
  new Set([
    '.',
    ...paths.flatMap((path) => path.split('/').map((_, depth, names) => names.slice(0, depth).join('/') || '.')),
  ]);

export const formatVariables = (environment: { readonly [name: string]: string }): string[] =>
  Object.entries(environment).map(([name, value]) => `${name}=${value}`);
