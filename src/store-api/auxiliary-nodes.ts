/**
 * Handles auxiliary nodes, which get faults but no operations, such as the etcd that a database uses for coordination.
 * The store's client and hooks may not work on these nodes, so harness answers its own requests on their behalf.
 */
import type { NodeId } from '../core/ids.ts';
import { type MemberNode, noPort } from '../protocol/members.ts';
import { codes } from '../protocol/outcomes.ts';
import type { Endpoint } from '../protocol/store-node.ts';
import { type ResponseBody, errorBody } from '../protocol/wire.ts';
import type { StoreDefinition } from './definition.ts';
import { reach } from './reach.ts';

const maxStatusAttempts = 10;

/**
 * Answers the requests that harness sends to auxiliary nodes. An auxiliary node is ready once its port is open, and
 * belongs to no replication group.
 *
 * If the definition gives the node a role with `serves: false`, the store's hooks might work on it, as they do on the
 * shards behind a router. For such a node, the requests other than the readiness check still go to the hooks. That
 * stops if `status` has not succeeded on the node after `maxStatusAttempts` calls.
 */
export class AuxiliaryNodes {
  readonly #nodes: readonly MemberNode[];
  readonly #roles: StoreDefinition['roles'];
  readonly #hasStatus: boolean;
  /** How often `status` was called for each node, or -Infinity once it has worked. */
  readonly #attempts = new Map<string, number>();

  constructor(nodes: readonly MemberNode[], store: Pick<StoreDefinition, 'roles'> & { readonly status?: unknown }) {
    this.#nodes = nodes;
    this.#roles = store.roles;
    this.#hasStatus = store.status !== undefined;
  }

  onStatus(node: string): void {
    this.#attempts.set(node, -Infinity);
  }

  /** Returns undefined if the request needs the store's hooks. */
  answer(node: NodeId, type: string, endpoint: Endpoint): Promise<ResponseBody> | undefined {
    const own = this.#nodes[Number(node.slice(1)) - 1];
    if (own === undefined || own.serves || !type.startsWith('harness/') || type === 'harness/set-up') return undefined;
    const inspection = this.#hasStatus ? { role: 'node', groups: [], unasked: true } : { role: 'node' };
    const reply = { type: `${type}_ok`, inspection, abstains: true };
    if (type === 'harness/ready') return (own.port === noPort ? Promise.resolve() : reach(endpoint)).then(() => reply);
    const isInspection = type === 'harness/inspect';
    const attempts = this.#attempts.get(node) ?? 0;
    const mayTakeHooks = this.#roles?.[own.role ?? '']?.serves === false;
    if (mayTakeHooks && attempts < maxStatusAttempts && (this.#hasStatus || !isInspection)) {
      if (isInspection) this.#attempts.set(node, attempts + 1);
      return undefined;
    }
    const isOptional = isInspection || type === 'harness/peek' || type === 'harness/after-restart';
    return Promise.resolve(isOptional ? reply : errorBody(codes.notSupported, `${own.member} gets only faults`));
  }
}
