/**
 * Links between nodes with a network of their own (containers, or processes in network namespaces). They are cut by firewall rules at the receiver's holder, whose counters show dropped
 * packets. If a node is down or paused, a connection from the sender's holder, which has the same address, is used as
 * the probe: the kernel accepts it for a paused node and refuses it for a dead one.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Link } from '../faults.ts';
import type { ProbeFate, LinkObserver } from './link-prover.ts';
import type { DialResult } from './trying.ts';

/** The holder of a node's network. */
export interface LinkEnd {
  readonly address: string;
  /** Drops all packets from these addresses, and from no others. Null: to all ports. */
  cut(sources: readonly string[], ports: readonly number[] | null): Promise<void>;
  /** The number of dropped packets by address. */
  dropped(): Promise<{ readonly [source: string]: number }>;
  /** Tries a connection from this network. */
  dial(host: string, port: number, within: number): Promise<DialResult>;
}

export interface CutPorts {
  /**
   * Only packets to these ports are dropped. Null: all packets. For our own nodes, the sender opens the link, so the
   * port identifies the direction. For services, either side may open connections of any kind, so ports do not help.
   */
  readonly cut: readonly number[] | null;
  /** A port that accepts connections. */
  readonly probe: number;
}

export class FirewalledLinks implements LinkObserver {
  readonly #holders: ReadonlyMap<NodeId, LinkEnd>;
  readonly #ports: CutPorts;

  constructor(holders: ReadonlyMap<NodeId, LinkEnd>, ports: CutPorts) {
    this.#holders = holders;
    this.#ports = ports;
  }

  async cut(links: readonly Link[]): Promise<void> {
    await Promise.all(
      [...this.#holders].map(async ([node, holder]) => {
        const sources = new Set(links.filter(([, to]) => to === node).map(([from]) => this.#holder(from).address));
        await holder.cut([...sources], this.#ports.cut);
      }),
    );
  }

  async watch(
    [from, to]: Link,
    _nonce: number,
    send: (() => Promise<unknown>) | null,
    within: number,
  ): Promise<ProbeFate | null> {
    const [sender, receiver] = [this.#holder(from), this.#holder(to)];
    const before = (await receiver.dropped())[sender.address] ?? 0;
    const [dialled] = await Promise.all([
      sender.dial(receiver.address, this.#ports.probe, Math.min(within, 500)),
      send?.(),
    ]);
    if (dialled === 'connected') return 'forwarded';
    if (dialled === 'refused') return 'lost';
    const after = (await receiver.dropped())[sender.address] ?? 0;
    return after > before ? 'cut' : null;
  }

  #holder(node: NodeId): LinkEnd {
    const holder = this.#holders.get(node);
    if (holder === undefined) throw new Error(`${node} has no network`);
    return holder;
  }
}
