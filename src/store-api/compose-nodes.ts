/** Decides which services of a Compose project are the nodes of a store, and on which ports they accept clients. */
import { UsageError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { unknownName } from '../core/suggest.ts';
import { type ComposeProject, type ComposeService, isJob } from '../protocol/compose-project.ts';
import type { StoreDefinition } from './definition.ts';

export interface ComposeNode {
  readonly service: string;
  readonly port: number;
  readonly serves: boolean;
}

/** The fields that a project adds to a definition. */
export interface ComposeFields extends Pick<StoreDefinition, 'roles' | 'nodeCount' | 'startWithin'> {
  readonly project?: ComposeProject;
  /** The entries for n1, n2, ... */
  readonly composeNodes?: readonly ComposeNode[];
}

type Selection = Pick<StoreDefinition, 'services' | 'skipServices' | 'roles' | 'ports' | 'startWithin'>;

/** The default startup timeout, in seconds, of a project in which nodes may have to wait for health checks or jobs. */
const stagedStartTimeout = 90;

/** @throws UsageError if the definition names an unknown service, or if a node's client port is unknown. */
export function assignNodes(store: Selection, whole: ComposeProject): ComposeFields {
  const skipped = select([...whole.services, ...whole.skipped], store.skipServices ?? []);
  const all = whole.services.filter((service) => !skipped.includes(service));
  const groups = Object.entries(store.roles ?? { node: { services: store.services } }).map(([name, role]) => ({
    name,
    role: store.roles?.[name] ?? {},
    members: role.services === undefined ? guessNodes(all) : select(all, role.services),
  }));
  const nodes = groups.flatMap(({ members }) => members);
  if (nodes.length === 0)
    throw new UsageError("No service of the Compose file is a node. List the nodes, as in services: ['kv1', 'kv2'].");
  const twice = nodes.find((service, index) => nodes.indexOf(service) < index);
  if (twice !== undefined) throw new UsageError(`The service ${twice.name} has two roles. Remove it from one of them.`);
  const composeNodes = groups.flatMap(({ role, members }) =>
    choosePorts(members, (role.ports ?? store.ports)?.client).map((node) => ({
      ...node,
      serves: role.serves ?? node.serves,
    })),
  );
  const services = [...nodes, ...all.filter((service) => !nodes.includes(service))].map((service, index) => ({
    ...service,
    node: index < nodes.length ? (`n${index + 1}` as NodeId) : null,
    dependencies: service.dependencies.filter((dependency) => all.some(({ name }) => name === dependency.service)),
  }));
  const isStaged = all.some(
    (service) => isJob(service, all) || service.dependencies.some(({ condition }) => condition !== 'service_started'),
  );
  const roles = Object.fromEntries(groups.map(({ name, role, members }) => [name, { ...role, count: members.length }]));
  return {
    project: { ...whole, services, skipped },
    composeNodes,
    nodeCount: nodes.length,
    ...(isStaged ? { startWithin: store.startWithin ?? stagedStartTimeout } : {}),
    ...(store.roles === undefined ? {} : { roles }),
  };
}

/** Returns the services with these names, in the order of the names. A final `*` matches any text. */
function select(all: readonly ComposeService[], names: readonly string[]): readonly ComposeService[] {
  const found = names.flatMap((wanted) => {
    const matches = all.filter(({ name, service }) =>
      wanted.endsWith('*') ? name.startsWith(wanted.slice(0, -1)) : [name, service].includes(wanted),
    );
    if (matches.length === 0) throw unknownName('service', wanted, [...new Set(all.map(({ service }) => service))]);
    return matches;
  });
  return [...new Set(found)];
}

const toolName = /(?:^|[_.-])(?:cli|client|shell|tests?|bench\w*)$/i;
const replicaName = /master|primary|leader|replica|slave|secondary|follower|standby|arbiter/i;

/**
 * Returns the servers that share their image with another one. They are usually the store, whereas a proxy or a
 * dashboard runs once. A server with an image of its own is included if its name suggests a replica, or if it starts
 * with the same word and has the same port as a node. If no image is shared, all servers are nodes.
 */
function guessNodes(all: readonly ComposeService[]): readonly ComposeService[] {
  const servers = all.filter((one) => !isJob(one, all) && (one.ports.length > 0 || !toolName.test(one.service)));
  const replicated = servers.filter((one) => servers.some((other) => other !== one && other.origin === one.origin));
  if (replicated.length === 0) return servers;
  return servers.filter(
    (one) =>
      replicaName.test(one.name) ||
      replicated.some((other) => firstWord(other) === firstWord(one) && other.ports[0] === one.ports[0]),
  );
}

const firstWord = ({ name }: ComposeService): string => name.replace(/[\d_.-].*/, '');

/**
 * By default, a node's client port is the first one that it declares. If `wanted` is given and only some nodes declare
 * it, the nodes that declare only other ports get no operations.
 */
function choosePorts(nodes: readonly ComposeService[], wanted: number | undefined): readonly ComposeNode[] {
  const declared = nodes.map((node) => declaredPorts(node, nodes));
  const isDeclared = declared.some((ports) => ports.some((port) => port === wanted));
  const inner = nodes.map(({ published }) => published[String(wanted)]).find((port) => port !== undefined);
  if (!isDeclared && inner !== undefined)
    throw new UsageError(
      `${wanted} is a published port. Give the port inside the container: ports: { client: ${inner} }.`,
    );
  return nodes.map(({ name: service }, index) => {
    const ports = declared[index] ?? [];
    const [first] = ports;
    if (wanted !== undefined && (first === undefined || !isDeclared || ports.includes(wanted)))
      return { service, port: wanted, serves: true };
    if (first !== undefined) return { service, port: first, serves: wanted === undefined };
    throw new UsageError(
      `The Compose file names no port for ${service}. Next to the client, add the port on which it accepts clients, as in ports: { client: 8080 }. If it is not a node, list the nodes in services.`,
    );
  });
}

/** Files often publish the ports of only one node, so a node without ports gets those of the most similar node. */
function declaredPorts(node: ComposeService, nodes: readonly ComposeService[]): readonly number[] {
  const peers = nodes.filter(({ origin, ports }) => origin === node.origin && ports.length > 0);
  if (peers.includes(node)) return node.ports;
  const stem = node.name.replace(/\d+$/, '');
  const similar =
    peers.find(({ name }) => name.startsWith(stem)) ?? peers.find((peer) => firstWord(peer) === firstWord(node));
  return (similar ?? peers[0])?.ports ?? [];
}
