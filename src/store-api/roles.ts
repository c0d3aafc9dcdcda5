/** Assigns the roles of a store to its nodes. n1, n2, ... take them in the order of the definition. */
import { UsageError } from '../core/errors.ts';
import type { ServicePorts } from '../protocol/service.ts';
import type { ServiceSystem } from '../protocol/system.ts';
import type { StoreDefinition, StoreNode, StoreRole } from './definition.ts';

type Roles = Pick<StoreDefinition, 'name' | 'roles' | 'ports' | 'nodeCount'>;

/**
 * The default number of nodes for a role without a `count`. Three is the smallest group that survives a node failure.
 */
const defaultCount = 3;

/** Returns the node's role and its index within it. Without roles, the index counts all nodes. */
export function locateNode({ roles = {} }: Roles, node: string): Pick<StoreNode, 'role' | 'index'> {
  let index = Number(node.slice(1)) - 1;
  for (const [role, { count = Infinity }] of Object.entries(roles)) {
    if (index < count) return { role, index };
    index -= count;
  }
  return { index };
}

/** Returns the fields that the node's role sets. */
export const roleFields = (store: Roles, node: string): StoreRole =>
  store.roles?.[locateNode(store, node).role ?? ''] ?? {};

/** Returns the total number of nodes, assuming `rest` nodes for a role without a `count`. */
const countNodes = ({ roles = {} }: Roles, rest: number): number =>
  Object.values(roles).reduce((sum, { count = rest }) => sum + count, 0);

/** @throws UsageError if the roles need another number of nodes. */
export function checkNodeCount(store: Roles, nodeCount: number): void {
  if (store.roles === undefined) return;
  const [min, max] = [countNodes(store, 1), countNodes(store, Infinity)];
  if (nodeCount >= min && nodeCount <= max) return;
  const counts = Object.entries(store.roles).map(([role, { count }]) => `${role}: ${count ?? '1 or more'}`);
  throw new UsageError(
    `The roles of the store ${store.name} need ${min === max ? '' : 'at least '}${min} nodes (${counts.join(', ')}); got ${nodeCount}. Change the node count or the roles.`,
  );
}

function toServicePorts(ports: StoreDefinition['ports']): ServicePorts {
  const { client = 0, peer } = ports ?? {};
  return { clients: client, peers: peer === undefined ? [] : [peer] };
}

export function adaptRoles(
  store: Roles,
): Pick<ServiceSystem, 'nodeCount' | 'ports' | 'roles' | 'roleOf' | 'portsOf' | 'servesClients' | 'needsSetUp'> {
  const { roles, nodeCount } = store;
  const ports = toServicePorts(store.ports);
  if (roles === undefined) return { ports, ...(nodeCount === undefined ? {} : { nodeCount }) };
  return {
    ports,
    nodeCount: nodeCount ?? countNodes(store, defaultCount),
    roles: Object.keys(roles),
    roleOf: (node) => locateNode(store, node).role ?? 'node',
    portsOf: (node) => toServicePorts(roleFields(store, node).ports ?? store.ports),
    servesClients: (node) => roleFields(store, node).serves !== false,
    needsSetUp: (node) => roleFields(store, node).afterSetup === true,
  };
}
