/** Assigns the roles of a store to its nodes. n1, n2, ... take them in the order of the definition. */
import { UsageError } from '../core/errors.ts';
import type { MemberNode } from '../protocol/members.ts';
import type { NodePorts } from '../protocol/store-node.ts';
import type { StoreSystem } from '../protocol/system.ts';
import type { StoreDefinition, StoreNode, StoreRole } from './definition.ts';

export interface Roles extends Pick<StoreDefinition, 'name' | 'roles' | 'ports' | 'nodeCount'> {
  /**
   * The containers or pods that are the nodes n1, n2, and so on. If this field is set, it determines the nodes' roles.
   */
  readonly memberNodes?: readonly MemberNode[] | undefined;
}

/**
 * The default number of nodes for a role without a `count`. Three is the smallest group that survives a node failure.
 */
const defaultCount = 3;

const nodeIndex = (node: string): number => Number(node.slice(1)) - 1;

/** Returns the node's member, its role and its index within the role. Without roles, the index counts all nodes. */
export function locateNode(
  { roles = {}, memberNodes }: Roles,
  node: string,
): Pick<StoreNode, 'service' | 'role' | 'index'> {
  let index = nodeIndex(node);
  const own = memberNodes?.[index];
  if (memberNodes !== undefined && own !== undefined) {
    const { role, member } = own;
    const first = memberNodes.findIndex((other) => other.role === role);
    return { ...(role !== undefined && { role }), index: index - first, service: member };
  }
  for (const [role, { count = Infinity }] of Object.entries(roles)) {
    if (index < count) return { role, index };
    index -= count;
  }
  return { index };
}

/**
 * Returns the fields of the node's role. If the node is a container or pod, its `memberNodes` entry overrides the
 * role's `ports` and `serves`.
 */
export function roleFields(store: Roles, node: string): StoreRole {
  const role = store.roles?.[locateNode(store, node).role ?? ''] ?? {};
  const own = store.memberNodes?.[nodeIndex(node)];
  return own === undefined ? role : { ...role, ports: { client: own.port }, serves: own.serves };
}

/** Returns the total number of nodes, assuming `rest` nodes for a role without a `count`. */
const countNodes = ({ roles = {} }: Roles, rest: number): number =>
  Object.values(roles).reduce((sum, { count = rest }) => sum + count, 0);

/** @throws UsageError if the roles or the Compose file need another number of nodes. */
export function checkNodeCount(store: Roles, nodeCount: number): void {
  const { length = nodeCount } = store.memberNodes ?? {};
  if (length !== nodeCount)
    throw new UsageError(
      `The Compose file of ${store.name} has ${length} nodes; got ${nodeCount}. Remove --node-count, or change the file.`,
    );
  if (store.roles === undefined || store.memberNodes !== undefined) return;
  const min = countNodes(store, 1);
  const max = countNodes(store, Infinity);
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
  const { memberNodes, nodeCount } = store;
  const ports = toNodePorts(store.ports);
  if (store.roles === undefined && memberNodes === undefined)
    return { ports, ...(nodeCount === undefined ? {} : { nodeCount }) };
  const roles = [...new Set(memberNodes?.flatMap(({ role }) => role ?? []) ?? Object.keys(store.roles ?? {}))];
  return {
    ports,
    nodeCount: memberNodes?.length ?? nodeCount ?? countNodes(store, defaultCount),
    ...(roles.length === 0 ? {} : { roles, roleOf: (node) => locateNode(store, node).role ?? 'node' }),
    portsOf: (node) => toNodePorts(roleFields(store, node).ports ?? store.ports),
    servesClients: (node) => roleFields(store, node).serves !== false,
    needsSetUp: (node) => roleFields(store, node).afterSetup === true,
  };
}
