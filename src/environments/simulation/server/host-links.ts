/** Carries the packets of TCP and UDP between supervised hosts. Only the links between nodes have faults. */
import { createHash } from 'node:crypto';
import type { NodeId } from '../../../core/ids.ts';
import { microseconds } from '../../../core/time.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import type { MessageObserver, Transit } from '../runtime/message-observer.ts';
import type { SimulatedNetwork } from '../runtime/network.ts';
import { type Timeline, maxDetailBytes } from '../runtime/timeline.ts';

export interface StreamHost {
  readonly name: string;
  readonly address: string;
  /** Whether the host is a node. False for the clients and for the other services of a project. */
  readonly isNode: boolean;
}

export interface HostLinksOptions {
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  /** Observes the packets between nodes. */
  readonly messages: MessageObserver | undefined;
}

interface Packet {
  readonly type: string;
  readonly port: number;
  /** The number of the TCP connection, or 0 for UDP. */
  readonly connection: number;
  readonly bytes: Buffer;
}

const loopbackDelay = microseconds(10);
const clientDelay = microseconds(100);
/** Observers and the trace receive at most this many bytes of a packet, as text. */
const maxTextBytes = 200;

export class HostLinks {
  /** The hosts that have no power. */
  readonly poweredOff: Set<StreamHost> = new Set();
  readonly #options: HostLinksOptions;

  constructor(options: HostLinksOptions) {
    this.#options = options;
  }

  /** Adds a packet to the trace, and returns its observer. Retransmissions are not recorded. */
  record(from: StreamHost, to: StreamHost, { type, port, connection, bytes }: Packet): Transit | undefined {
    const { timeline, messages } = this.#options;
    const text = bytes.toString('latin1', 0, maxTextBytes);
    const rest = bytes.length > maxTextBytes ? createHash('sha1').update(bytes).digest('hex') : '';
    timeline.trace(from.name, type, `${connection} ${to.name}:${port} ${text}${rest}`, () =>
      bytes.toString('latin1', 0, maxDetailBytes),
    );
    if (messages === undefined || !crossesNetwork(from, to)) return undefined;
    const body = { type, port, connection, ...(type === 'data' ? { bytes: bytes.length, text } : {}) };
    return messages.sent(from.name, to.name, encodeFrame(from.name, to.name, body));
  }

  /** Sends a packet once, and reports the fate of each copy to `transit`. */
  transmit(from: StreamHost, to: StreamHost, type: string, transit: Transit): void {
    const { timeline, network } = this.#options;
    const handled = (): void => (this.isSilent(from, to) ? transit.dropped('down') : transit.handled());
    if (crossesNetwork(from, to))
      network.sendSegment(from.name as NodeId, to.name as NodeId, type, { ...transit, handled });
    else timeline.after(from === to ? loopbackDelay : clientDelay, handled);
  }

  /** Records a packet and sends it without retransmission. `arrive` is called for each copy that arrives. */
  send(from: StreamHost, to: StreamHost, packet: Packet, arrive: (transit: Transit | undefined) => void): void {
    const transit = this.record(from, to, packet);
    this.transmit(from, to, packet.type, {
      delayed: () => transit?.delayed(),
      dropped: (reason) => transit?.dropped(reason),
      handled: () => arrive(transit),
    });
  }

  /** Whether a power loss keeps `to` from answering. To the clients, a power loss looks like a kill. */
  isSilent(from: StreamHost, to: StreamHost): boolean {
    return from.isNode && this.poweredOff.has(to);
  }

  isCut(from: StreamHost, to: StreamHost): boolean {
    return crossesNetwork(from, to) && this.#options.network.isCut(from.name as NodeId, to.name as NodeId);
  }
}

const crossesNetwork = (from: StreamHost, to: StreamHost): boolean => from !== to && from.isNode && to.isNode;
