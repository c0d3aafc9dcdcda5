/** The types shared by a store and its environment: addresses, launch settings and connections. */
import type { NodeId } from '../core/ids.ts';
import type { SystemOptions } from './protocol.ts';
import type { RequestBody, ResponseBody } from './wire.ts';

/** The addresses of a node as seen by the other nodes, both as `host:port`. */
export interface NodeAddresses {
  readonly name: NodeId;
  readonly client: string;
  readonly peer: string;
}

/** The TCP ports of a node: the peer ports, which partitions block, and the client port. */
export interface NodePorts {
  readonly peers: readonly number[];
  readonly clients: number;
}

/** The port on which a node accepts its peers. */
export const peerPort = ({ peers, clients }: NodePorts): number => peers[0] ?? clients;

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Maps a node's `host:port` inside the cluster to the endpoint at which clients reach it. */
export type AddressMap = { readonly [internal: string]: Endpoint };

/**
 * Translates an address that a node has announced, for example in a redirect to its primary, to an address that clients
 * can reach. The two differ when containers are reached through published ports or tunnels. Unknown addresses are
 * returned unchanged.
 */
export const translateAddress = ({ addresses }: { readonly addresses?: AddressMap }, announced: Endpoint): Endpoint =>
  addresses?.[`${announced.host}:${announced.port}`] ?? announced;

export interface ConnectionContext {
  readonly node: NodeId;
  readonly options: SystemOptions;
  /** All nodes, each with the endpoint at which clients reach it. */
  readonly nodes?: readonly (NodeAddresses & Endpoint)[];
  /** An id that is unique to the run. */
  readonly run: string;
  /** The file that receives the standard error of clients. */
  readonly log?: string;
  /**
   * Maps addresses inside the cluster to the endpoints that clients use. Missing if the harness did not start the
   * cluster.
   */
  readonly addresses?: AddressMap;
  /** Returns the data folder that harness has created for a node, as the node sees it. */
  readonly folderOf?: (node: NodeId) => string | undefined;
  /** Called for each TCP connection that a JavaScript client of a Compose project opens. */
  readonly onConnect?: (endpoint: Endpoint) => void;
  /** Set in a confined run. Allows, blocks or relays each connection of a JavaScript client. */
  readonly route?: ClientRoute | undefined;
  /** Kubernetes only: returns the settings of the pod that clients reach at this endpoint. */
  readonly settingsOf?: (endpoint: Endpoint) => (PodCredentials & Pick<NodeLaunch, 'environment'>) | undefined;
}

/**
 * Decides how the client reaches an address, which is `host:port` or the path of a Unix socket: directly, not at all,
 * or through the Unix socket `relay`.
 */
export type ClientRoute = (address: string) => 'direct' | 'blocked' | { readonly relay: string };

export interface Login {
  readonly user?: string | undefined;
  readonly password?: string | undefined;
  readonly database?: string | undefined;
}

/** The credentials in the Secrets of a pod. They are set only on Kubernetes. */
export interface PodCredentials {
  readonly logins?: readonly Login[];
  readonly tls?: {
    /** Whether the port has answered a TLS handshake. */
    readonly isUsed: boolean;
    /** The host names of the pod and of its Services. The pod's certificate should match one of them. */
    readonly names: readonly string[];
    /** The CAs, as PEM. */
    readonly ca?: string;
    /** A client certificate and its key, if the port demands one. */
    readonly cert?: string;
    readonly key?: string;
  };
}

/**
 * The version that an upgrade starts on: the absolute path of a folder with its programs, the name of its image, or true
 * for the one in the store's definition.
 */
export type UpgradeSource = string | true;

/** The version of a node that does not report one. */
export const unknownVersion = 'unknown';

export const isProgramFolder = (source: UpgradeSource): boolean => source !== true && source.startsWith('/');

export interface LaunchContext {
  /** Set while the node runs the old version. */
  readonly upgradeFrom?: UpgradeSource | undefined;
  readonly self: NodeId;
  /** The nodes of the cluster. */
  readonly nodes: readonly NodeId[];
  /** Whether the node joins an existing cluster: it was removed, and now returns with an empty directory. */
  readonly joins: boolean;
  readonly options: SystemOptions;
  /** Returns the address of a node on the cluster's network. */
  readonly addressOf: (node: NodeId) => string;
  /** Returns the `host:port` on which a node serves clients. */
  readonly clientOf: (node: NodeId) => string;
  /** Returns the `host:port` on which a node serves its peers. */
  readonly peerOf: (node: NodeId) => string;
  /** The incarnation number, counting from 1. */
  readonly life: number;
  /** The node's data folder, which survives restarts. It is the only writable folder besides /tmp and /run. */
  readonly directory: string;
}

export interface NodeLaunch {
  /** The container image, which is pulled if it is missing. Default: the image of the built-in systems. */
  readonly image?: string;
  /** The user that runs the command in a container. Default: the image's user. */
  readonly user?: string;
  /** The absolute path of a folder with a Dockerfile, from which the image is built. */
  readonly build?: string;
  /** The absolute paths of the image's folders that hold the node's data. */
  readonly data?: readonly string[];
  /** The program and its arguments. If it is empty, the node runs the image's entry point. */
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string };
  /** Files to write before the first start, keyed by their path within the directory. */
  readonly files?: { readonly [path: string]: string };
}

/** A connection to a node of a store. Several requests may be in progress at the same time. */
export interface NodeConnection {
  /** Rejects if it is unknown whether the request took effect. */
  request(body: RequestBody): Promise<ResponseBody>;
  /** Whether the connection failed between two requests, so that the next request needs a new one. */
  readonly isLost?: boolean;
  close(): void;
}
