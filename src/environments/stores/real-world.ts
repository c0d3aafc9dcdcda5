import type { NodeId } from '../../core/ids.ts';
import type { Cancel, Duration, Instant } from '../../core/time.ts';
import type { Attempt } from '../../protocol/client.ts';
import type { ClientId, RequestBody } from '../../protocol/wire.ts';
import type { Clock } from '../os/clock.ts';
import type { ClientConnection, ClientReceiver, World } from '../environment.ts';

/** A connection from one client to one node. */
export interface Channel {
  request(attempt: Attempt, body: RequestBody): void;
  /** Closes the channel. The receiver is not called afterwards. */
  close(): void;
}

export interface ChannelEnds {
  readonly client: ClientId;
  readonly node: NodeId;
  readonly receiver: ClientReceiver;
  /**
   * Must be called when the channel becomes unusable, before its pending attempts are reported as undeliverable. Must
   * not be called while the channel is being opened.
   */
  readonly onClose: () => void;
}

type OpenChannel = (ends: ChannelEnds) => Channel;

/**
 * The control node's clock and its connections to the nodes. There is one connection per client and node, opened
 * lazily.
 */
export class RealWorld implements World {
  readonly timing: World['timing'];
  readonly #clock: Clock;
  readonly #open: OpenChannel;
  readonly #connections = new Set<ClientConnection>();

  constructor(clock: Clock, open: OpenChannel, timing?: World['timing']) {
    this.timing = timing;
    this.#clock = clock;
    this.#open = open;
  }

  now(): Instant {
    return this.#clock.monotonic();
  }

  after(delay: Duration, fire: () => void): Cancel {
    return this.#clock.after(delay, fire);
  }

  connect(client: ClientId, receiver: ClientReceiver): ClientConnection {
    const channels = new Map<NodeId, Channel>();
    const open = (node: NodeId): Channel => {
      const channel: Channel = this.#open({
        client,
        node,
        receiver,
        onClose: () => {
          if (channels.get(node) === channel) channels.delete(node);
        },
      });
      channels.set(node, channel);
      return channel;
    };
    let closed = false;
    const connection: ClientConnection = {
      request: (attempt, node, body) => {
        if (!closed) (channels.get(node) ?? open(node)).request(attempt, body);
      },
      close: () => {
        closed = true;
        this.#connections.delete(connection);
        for (const channel of channels.values()) channel.close();
        channels.clear();
      },
    };
    this.#connections.add(connection);
    return connection;
  }

  close(): void {
    for (const connection of this.#connections) connection.close();
  }
}
