/** Assigns the roles of a store to its nodes. n1, n2, ... take them in the order of the definition. */
import { UsageError } from '../core/errors.ts';
import type { NodePorts } from '../protocol/store-node.ts';
import type { StoreSystem } from '../protocol/system.ts';
import type { ComposeFields } from './compose-nodes.ts';
import type { StoreDefinition, StoreNode, StoreRole } from './definition.ts';

type Roles = Pick<StoreDefinition, 'name' | 'roles' | 'ports' | 'nodeCount'> & ComposeFields;

/**
 * The default number of nodes for a role without a `count`. Three is the smallest group that survives a node failure.
 */
const defaultCount = 3;

const nodeIndex = (node: string): number => Number(node.slice(1)) - 1;

/** Returns the node's service, its role and its index within the role. Without roles, the index counts all nodes. */
export function locateNode(
  { roles = {}, composeNodes }: Roles,
  node: string,
): Pick<StoreNode, 'service' | 'role' | 'index'> {
  let index = nodeIndex(node);
  const composed = composeNodes?.[index];
  const service = composed === undefined ? {} : { service: composed.service };
  for (const [role, { count = Infinity }] of Object.entries(roles)) {
    if (index < count) return { role, index, ...service };
    index -= count;
  }
  return { index, ...service };
}

/** Returns the fields that the node's role or Compose service sets. */
export function roleFields(store: Roles, node: string): StoreRole {
  const role = store.roles?.[locateNode(store, node).role ?? ''] ?? {};
  const composed = store.composeNodes?.[nodeIndex(node)];
  return composed === undefined ? role : { ...role, ports: { client: composed.port }, serves: composed.serves };
}

/** Returns the total number of nodes, assuming `rest` nodes for a role without a `count`. */
const countNodes = ({ roles = {} }: Roles, rest: number): number =>
  Object.values(roles).reduce((sum, { count = rest }) => sum + count, 0);

/** @throws UsageError if the roles or the Compose file need another number of nodes. */
export function checkNodeCount(store: Roles, nodeCount: number): void {
  const { length = nodeCount } = store.composeNodes ?? {};
  if (length !== nodeCount)
    throw new UsageError(
      `The Compose file of ${store.name} has ${length} nodes; got ${nodeCount}. Remove --node-count, or change the file.`,
    );
  if (store.roles === undefined) return;
  const [min, max] = [countNodes(store, 1), countNodes(store, Infinity)];
  if (nodeCount >= min && nodeCount <= max) return;
  const counts = Object.entries(store.roles).map(([role, { count }]) => `${role}: ${count ?? '1 or more'}`);
  throw new UsageError(
    `The roles of the store ${store.name} need ${min === max ? '' : 'at least '}${min} nodes (${counts.join(', ')}); got ${nodeCount}. Change the node count or the roles.`,
  );
}

function toNodePorts(ports: StoreDefinition['ports']): NodePorts {
  const { client = 0, peer } = ports ?? {};
  return { clients: client, peers: peer === undefined ? [] : [peer] };
}

export function adaptRoles(
  store: Roles,
): Pick<StoreSystem, 'nodeCount' | 'ports' | 'roles' | 'roleOf' | 'portsOf' | 'servesClients' | 'needsSetUp'> {
  const { roles, nodeCount } = store;
  const ports = toNodePorts(store.ports);
  if (roles === undefined && store.composeNodes === undefined)
    return { ports, ...(nodeCount === undefined ? {} : { nodeCount }) };
  return {
    ports,
    nodeCount: nodeCount ?? countNodes(store, defaultCount),
    ...(roles === undefined
      ? {}
      : { roles: Object.keys(roles), roleOf: (node) => locateNode(store, node).role ?? 'node' }),
    portsOf: (node) => toNodePorts(roleFields(store, node).ports ?? store.ports),
    servesClients: (node) => roleFields(store, node).serves !== false,
    needsSetUp: (node) => roleFields(store, node).afterSetup === true,
  };
}
