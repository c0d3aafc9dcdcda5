/** Detects a client that ignores the address that it is given, and so tests only one node, or another cluster. */
import type { NodeId } from '../../core/ids.ts';
import { connectionAdvice } from '../../core/observed/observation-text.ts';
import type { Observation } from '../../core/observed/observations.ts';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { NodeLocations } from '../stores/store-start.ts';

/** Identifies the server of an endpoint. A container has an address of its own, except behind ports on loopback. */
const serverOf = ({ host, port }: Endpoint): string => (/^(?:127\.|localhost$)/.test(host) ? `${host}:${port}` : host);

export class ClientConnections {
  /** Empty if the client's connections cannot be observed. */
  readonly #servers = new Set<string>();

  add(endpoint: Endpoint): void {
    this.#servers.add(serverOf(endpoint));
  }

  /** Describes the connections if none of them went to the cluster. */
  findOutside({ addresses }: NodeLocations): string | null {
    if (this.#servers.size === 0 || Object.values(addresses).some((endpoint) => this.#has(endpoint))) return null;
    return `The client connects only to ${[...this.#servers].join(', ')}, which is not part of the test. ${connectionAdvice}`;
  }

  findUnconnected({ nodes }: NodeLocations, servesClients: (node: NodeId) => boolean): readonly Observation[] {
    const missed = nodes.filter((node) => servesClients(node.name) && !this.#has(node)).map(({ name }) => name);
    return this.#servers.size === 0 || missed.length === 0 ? [] : [{ kind: 'unconnected-nodes', nodes: missed }];
  }

  #has(endpoint: Endpoint): boolean {
    return this.#servers.has(serverOf(endpoint));
  }
}
