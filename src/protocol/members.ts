/**
 * The members of a store that harness finds instead of launching: the containers of a Compose project, or the pods of a
 * namespace. Some members become nodes, and the others only run beside them. All types here are plain JSON.
 */
import type { NodeId } from '../core/ids.ts';
import { isSecretName } from '../core/secrets.ts';
import type { MemberEntry } from './member-entries.ts';
import type { AddressMap, Endpoint } from './store-node.ts';

export interface Member {
  /**
   * The name of the pod or Compose service. If a service has several replicas, they are `NAME-1`, `NAME-2`, and so on.
   */
  readonly name: string;
  /** The name of the Compose service, which its replicas share. For a pod, it equals `name`. */
  readonly service: string;
  /** Identifies the image's repository or Dockerfile, so that members with the same software can be recognized. */
  readonly software: string;
  /** The node that this member is. Null if it gets neither operations nor faults, or if no nodes are assigned yet. */
  readonly node: NodeId | null;
  /** Set if the member is listed as `NAME:job`, which means that it is expected to exit. */
  readonly exits?: true;
  /** Set if the member has no network, or uses the network of another member. */
  readonly hasNoAddress?: true;
  /** All host names that resolve to this member. */
  readonly aliases: readonly string[];
  /** The TCP ports that the member declares, as numbered inside its container. */
  readonly ports: readonly number[];
  /** Maps each port that is published on the host to the container's port. */
  readonly published: { readonly [port: string]: number };
  /** Replaces the image's ENTRYPOINT and discards its CMD. Null keeps the image's ENTRYPOINT. */
  readonly entrypoint: readonly string[] | null;
  /** Replaces the image's CMD, unless it is null. */
  readonly command: readonly string[] | null;
  readonly environment: { readonly [name: string]: string };
  /** The members that this one waits for before it starts. */
  readonly dependencies: readonly Dependency[];
}

export interface Dependency {
  /** The `name` of another member. */
  readonly service: string;
  readonly condition: 'service_started' | 'service_healthy' | 'service_completed_successfully';
}

/** How a test uses a member that is a node. */
export interface MemberNode {
  /** The `name` of the member. */
  readonly member: string;
  /** The port on which clients connect, or `noPort`. */
  readonly port: number;
  /** Whether clients send operations to the node. Otherwise it gets only faults. */
  readonly serves: boolean;
  /** The node's role, which faults can target. Undefined if the store has no roles. */
  readonly role: string | undefined;
}

/**
 * The questions that the store's definition and `--services` leave unanswered: which members are nodes, and on which
 * ports they serve clients. Discovery answers them by trying the store's client on the running members.
 */
export interface OpenQuestions {
  /** Whether the user has listed the nodes, so that only their client ports are unknown. */
  readonly isListed: boolean;
  readonly candidates: readonly Candidate[];
}

/** A member that may be a node. */
export interface Candidate extends MemberEntry {
  /** Whether discovery must try the client on this member: on `port` if that is set, and otherwise on all its ports. */
  readonly isOpen: boolean;
}

/** The placeholder for a node's client port if that port is unknown. Nothing listens on port 1. */
export const noPort = 1;

/** Returns a member that has only a name, for example because it comes from the `--services` of a saved run. */
export const namedMember = (name: string): Member => ({
  name,
  service: name,
  software: name,
  node: null,
  aliases: [name],
  ports: [],
  published: {},
  entrypoint: null,
  command: null,
  environment: {},
  dependencies: [],
});

/** Whether a member is expected to exit: it is listed as a job, or another one waits for its completion. */
export const isJob = ({ name, exits }: Member, all: readonly Member[]): boolean =>
  exits === true ||
  all.some(({ dependencies }) =>
    dependencies.some(({ service, condition }) => service === name && condition === 'service_completed_successfully'),
  );

/** Matches --name or -name, but not -n, and looks ahead to its value, in a command or in a variable such as REDIS_ARGS. */
const flagPattern = /(?<!\S)(-[\w-]{2,})(?=[= ]+(?!--)(?:"([^"]*)"|'([^']*)'|([^\s;]+)))/g;

type Started = Pick<Member, 'environment' | 'command'> & Partial<Pick<Member, 'entrypoint'>>;

/** Returns the name and the value of each variable and each flag. A switch such as ALLOW_EMPTY_PASSWORD is left out. */
export const listSettings = (members: readonly Started[]): readonly (readonly [name: string, value: string])[] =>
  members.flatMap(({ environment, entrypoint, command }) => {
    // Quote an argument that follows a flag, because it may contain spaces.
    const words = [...(entrypoint ?? []), ...(command ?? [])].map((word, at, all) =>
      /^--[\w-]+$/.test(all[at - 1] ?? '') && word.includes(' ') ? `"${word}"` : word,
    );
    const flags = [words.join(' '), ...Object.values(environment)]
      .flatMap((text) => [...text.matchAll(flagPattern)])
      .map(([, name = '', ...values]) => [name, values.join('')] as const);
    return [...Object.entries(environment), ...flags].filter(
      ([, value]) => !/^(?:yes|no|true|false|[01])$/i.test(value),
    );
  });

/** Returns the values that the members' variables and flags declare as secrets. They are removed from histories too. */
export const listSecrets = (members: readonly Started[]): readonly string[] =>
  listSettings(members).flatMap(([name, value]) =>
    isSecretName(name) || /^--(?:requirepass|(?:master|primary)?auth)$/.test(name) ? value : [],
  );

const unreachable: Endpoint = { host: '127.0.0.1', port: noPort };

/**
 * Maps each `name:port` of the members, and each published port on localhost, to the endpoint that clients must use.
 * `locate` returns null for a port that clients cannot reach. Unreachable ports, and the ports of `skipped` members,
 * map to an endpoint on which nothing listens. If they were left unmapped, a client could connect to another copy of
 * the store that the user happens to run on the same ports.
 */
export function memberAddresses<M extends Member>(
  { services, skipped }: { readonly services: readonly M[]; readonly skipped: readonly M[] },
  clientPort: (node: NodeId) => number,
  locate: (member: M, port: number) => Endpoint | null,
): AddressMap {
  const addresses: { [address: string]: Endpoint } = {};
  for (const member of [...services, ...skipped]) {
    const add = (hosts: readonly string[], outer: number | string, inner: number): void => {
      const endpoint = skipped.includes(member) ? null : locate(member, inner);
      for (const host of hosts) addresses[`${host.toLowerCase()}:${outer}`] ??= endpoint ?? unreachable;
    };
    const { node, aliases, ports, published } = member;
    for (const port of node === null ? ports : [clientPort(node), ...ports]) add(aliases, port, port);
    for (const [outer, inner] of Object.entries(published))
      add(['localhost', '127.0.0.1', '::1', '0.0.0.0'], outer, inner);
  }
  return addresses;
}

/**
 * Guesses from service names which Compose services are nodes, as earlier releases did. Their plans do not list the
 * nodes.
 */
export interface NodeGuesses {
  isJob(service: Member): boolean;
  /** Returns the services that are nodes. `services` must not contain one-off jobs, such as a migration. */
  chooseNodes<M extends Member>(services: readonly M[]): readonly M[];
  /** Returns the ports on which one of the `nodes` is assumed to listen. */
  portsOf(node: Member, nodes: readonly Member[]): readonly number[];
}
