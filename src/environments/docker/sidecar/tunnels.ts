/**
 * Forwards connections from the sidecar's standard streams into its network, for engines whose networks are not
 * directly reachable.
 */
import { type Socket, connect } from 'node:net';

export interface TunnelEnd {
  data(channel: number, chunk: Buffer): void;
  closed(channel: number): void;
}

export class Tunnels {
  readonly #sockets = new Map<number, Socket>();
  readonly #end: TunnelEnd;

  constructor(end: TunnelEnd) {
    this.#end = end;
  }

  /**
   * Connects to the node at `host`. Loopback would not always work: the node shares this network namespace, but might
   * listen only on its own address.
   */
  open(channel: number, host: string, port: number): void {
    const socket = connect({ host, port, noDelay: true });
    this.#sockets.set(channel, socket);
    socket.on('data', (chunk: Buffer) => this.#end.data(channel, chunk));
    socket.on('error', () => {});
    socket.on('end', () => socket.destroy());
    socket.on('close', () => {
      if (this.#sockets.delete(channel)) this.#end.closed(channel);
    });
  }

  send(channel: number, chunk: Buffer): void {
    this.#sockets.get(channel)?.write(chunk);
  }

  close(channel: number): void {
    const socket = this.#sockets.get(channel);
    this.#sockets.delete(channel);
    socket?.destroy();
  }
}
