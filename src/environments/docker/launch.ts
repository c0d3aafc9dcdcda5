/** Defines what runs in the container of a node: our host with a protocol, or the program of an existing service. */
import { posix } from 'node:path';
import type { NodeId } from '../../core/ids.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import type { Deployment } from '../environment.ts';
import { clockVariables } from '../real/faketime.ts';
import { buildNodeConfig } from '../real/build-node-config.ts';
import { Roster, type ServiceMembers } from '../real/service-membership.ts';
import type { Holder } from './holder/holder.ts';
import { serviceImage } from './images/service-image.ts';
import type { DockerParts } from './parts.ts';

/** The mount point of the volume in both containers of a node. */
export const volume = '/data';
export const clockFile: string = `${volume}/clock`;
/** The folder where our nodes keep their log of records. */
export const recordsFolder: string = `${volume}/records`;

/** Below the range of ephemeral ports, so that they are still free after a restart. */
const ownPorts = { peers: [7000], clients: 7001 } as const;

export interface Launch {
  readonly ports: { readonly peers: readonly number[]; readonly clients: number };
  /** Only for services: who belongs to the cluster. */
  readonly members?: ServiceMembers;
  /** The ports that faults of links affect. Null: all, because the nodes of a service may talk over any connection. */
  readonly linkPorts: readonly number[] | null;
  /** The Linux capabilities of a network holder. */
  readonly holderCapabilities: readonly string[];
  /** Makes sure that the images exist. */
  prepare(signal: AbortSignal): Promise<void>;
  containerOf(
    node: NodeId,
    life: number,
  ): {
    readonly Image: string;
    readonly Entrypoint: string[];
    readonly Cmd: string[];
    readonly Env: string[];
    readonly User?: string;
  };
  /**
   * Writes the files that a life needs to the volume. Resolves to the first input for the container's standard input.
   */
  provide(node: NodeId, life: number, holder: Holder): Promise<string>;
}

export interface LaunchPlace {
  readonly deployment: Deployment;
  readonly parts: DockerParts;
  /** In milliseconds since 1970. */
  readonly epoch: number;
  readonly addressOf: (node: NodeId) => string;
}

export const launchOf = (place: LaunchPlace): Launch => {
  const { system } = place.deployment;
  return system.kind === 'service' ? serviceLaunch(place, system) : protocolLaunch(place);
};

function protocolLaunch({ deployment, parts, epoch, addressOf }: LaunchPlace): Launch {
  const { images, program } = parts;
  const clock = images.faketime === null ? {} : clockVariables(images.faketime, clockFile);
  const [peers] = ownPorts.peers;
  return {
    ports: ownPorts,
    linkPorts: ownPorts.peers,
    holderCapabilities: ['NET_ADMIN'],
    prepare: async () => undefined,
    containerOf: () => ({
      Image: images.node,
      Entrypoint: ['/usr/local/bin/node', program],
      Cmd: ['-'],
      Env: variables(clock),
    }),
    async provide(self, life) {
      const config = buildNodeConfig(deployment, {
        self,
        life,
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

function serviceLaunch({ deployment, parts, addressOf }: LaunchPlace, system: ServiceSystem): Launch {
  const { nodes, options } = deployment;
  const { clients, peers } = system.ports;
  const clientOf = (node: NodeId): string => `${addressOf(node)}:${clients}`;
  const peerOf = (node: NodeId): string => `${addressOf(node)}:${peers[0] ?? clients}`;
  const roster = new Roster(nodes);
  const of = (self: NodeId, life: number = 1) =>
    system.launch({ ...roster.placement(self, volume), options, addressOf, clientOf, peerOf, life });
  /** Null: the image of our own nodes. */
  const images = new Map<NodeId, string | null>();
  return {
    ports: system.ports,
    linkPorts: null,
    // The engine gives a new volume the files, owner and mode of the image's /data, and the holder must still write to
    // it. The volume option NoCopy would need no capabilities, but would hide the files that an image has there.
    holderCapabilities: ['NET_ADMIN', 'DAC_OVERRIDE', 'FOWNER'],
    members: { roster, all: () => nodes.map((name) => ({ name, client: clientOf(name), peer: peerOf(name) })) },
    prepare: async (signal) => {
      const { engine, pull, progress } = parts;
      const { packages = [] } = system;
      // Once per image, so that a slow registry is waited for once, and all nodes get the same fallback.
      for (const image of new Set(nodes.map((node) => of(node).image))) {
        const name = await serviceImage(engine, { image, packages }, { pull, progress, signal });
        for (const node of nodes) if (of(node).image === image) images.set(node, name);
      }
    },
    containerOf: (node, life) => {
      const { user, command, environment = {} } = of(node, life);
      return {
        Image: images.get(node) ?? parts.images.node,
        Entrypoint: command.slice(0, 1),
        Cmd: command.slice(1),
        Env: variables(environment),
        ...(user === undefined ? {} : { User: user }),
      };
    },
    async provide(node, life, holder) {
      if (!roster.takeFresh(node)) return '';
      const { directory } = roster.placement(node, volume);
      const { files = {} } = of(node, life);
      for (const folder of foldersOf(Object.keys(files))) await holder.share(posix.join(directory, folder));
      for (const [path, text] of Object.entries(files)) await holder.write(`${directory}/${path}`, text);
      return '';
    },
  };
}

/** The folders that contain these relative paths, at any depth. The first is `.`, and parents precede their children. */
const foldersOf = (paths: readonly string[]): ReadonlySet<string> =>
  new Set([
    '.',
    ...paths.flatMap((path) => path.split('/').map((_, depth, names) => names.slice(0, depth).join('/') || '.')),
  ]);

const variables = (environment: { readonly [name: string]: string }): string[] =>
  Object.entries(environment).map(([name, value]) => `${name}=${value}`);
