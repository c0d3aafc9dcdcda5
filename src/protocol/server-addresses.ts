/** The IPv4 addresses of a simulated store's servers and clients. */
import type { NodeId } from '../core/ids.ts';
import type { ComposeProject } from './compose-project.ts';
import { portsOf } from './store-accessors.ts';
import type { NodeAddresses } from './store-node.ts';
import type { StoreSystem } from './system.ts';

export interface ServerAddresses {
  /** The addresses of the nodes, followed by those of a project's other services. */
  readonly servers: readonly string[];
  readonly clients: string;
}

export const defaultAddress = (index: number): string => `10.0.0.${index + 1}`;

/**
 * In a project with static addresses, the other hosts get the first free addresses of its subnet, because a store may
 * accept connections only from there. The clients come first, and so usually have the address of Docker's gateway.
 */
export function assignAddresses(nodeCount: number, project: ComposeProject | undefined): ServerAddresses {
  const fixed = project?.services.map(({ address }) => address) ?? Array.from({ length: nodeCount }, () => null);
  if (fixed.every((address) => address === null))
    return { servers: fixed.map((_, index) => defaultAddress(index)), clients: '10.0.0.254' };
  const bytes = Uint8Array.from((project?.subnet ?? '10.0.0.0').split(/[./]/, 4), Number);
  const view = new DataView(bytes.buffer);
  const takeFree = (): string => {
    do view.setUint32(0, view.getUint32(0) + 1);
    while (fixed.includes(bytes.join('.')));
    return bytes.join('.');
  };
  const clients = takeFree();
  return { servers: fixed.map((address) => address ?? takeFree()), clients };
}

export function describeServer(system: StoreSystem, name: NodeId, address: string): NodeAddresses {
  const { clients, peers } = portsOf(system, name);
  return { name, client: `${address}:${clients}`, peer: `${address}:${peers[0] ?? clients + 1}` };
}
