/**
 * Links between nodes that each have their own network stack: containers, or processes in network namespaces. A link is
 * cut by firewall rules in the receiver's network sidecar, and the rules' counters show the dropped packets. A probe is
 * a connection attempt from the sender's sidecar, which shares the sender's address. A built-in node is probed on its
 * peer port: the kernel accepts the connection if the node is paused, and refuses it if the node is dead. A store is
 * probed on a port of its sidecar instead, because the store may not listen on its peer port, and its accept queue
 * may fill up while it is paused.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Link } from '../faults.ts';
import type { ProbeFate, LinkObserver } from './link-checker.ts';
import type { DialResult } from './tcp-probes.ts';

/** The network sidecar of a node. */
export interface LinkEnd {
  readonly address: string;
  /** Drops packets from exactly these addresses to these ports, or to all ports if `ports` is null. */
  cut(sources: readonly string[], ports: readonly number[] | null): Promise<void>;
  /** Returns the number of dropped packets by source address. */
  dropped(): Promise<{ readonly [source: string]: number }>;
  /** Attempts a connection from this node's network. */
  dial(host: string, port: number, within: number): Promise<DialResult>;
  /** Resolves to a port on which the sidecar itself accepts connections. */
  answering(): Promise<number>;
}

export class FirewalledLinks implements LinkObserver {
  readonly #sidecars: ReadonlyMap<NodeId, LinkEnd>;
  readonly #ports: readonly number[] | null;

  /**
   * `ports` are the destination ports to block, or null to block all packets. A built-in node sends only over
   * connections that it opened, so blocking the receiver's port cuts just one direction. A store may open a
   * connection from either side, so all of its ports must be blocked.
   */
  constructor(sidecars: ReadonlyMap<NodeId, LinkEnd>, ports: readonly number[] | null) {
    this.#sidecars = sidecars;
    this.#ports = ports;
  }

  async cut(links: readonly Link[]): Promise<void> {
    await Promise.all(
      [...this.#sidecars].map(async ([node, sidecar]) => {
        const sources = new Set(links.filter(([, to]) => to === node).map(([from]) => this.#lookUp(from).address));
        await sidecar.cut([...sources], this.#ports);
      }),
    );
  }

  async watch(
    [from, to]: Link,
    _nonce: number,
    send: (() => Promise<unknown>) | null,
    within: number,
  ): Promise<ProbeFate | null> {
    const sender = this.#lookUp(from);
    const receiver = this.#lookUp(to);
    const port = this.#ports?.[0] ?? (await receiver.answering());
    const before = (await receiver.dropped())[sender.address] ?? 0;
    const [dialled] = await Promise.all([sender.dial(receiver.address, port, Math.min(within, 500)), send?.()]);
    if (dialled === 'connected') return 'forwarded';
    if (dialled === 'refused') return 'lost';
    const after = (await receiver.dropped())[sender.address] ?? 0;
    return after > before ? 'cut' : null;
  }

  #lookUp(node: NodeId): LinkEnd {
    const sidecar = this.#sidecars.get(node);
    if (sidecar === undefined) throw new Error(`${node} has no network`);
    return sidecar;
  }
}
