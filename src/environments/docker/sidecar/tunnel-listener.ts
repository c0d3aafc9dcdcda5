/**
 * Listens on a loopback port and forwards each connection to a node. This is needed if the node's address is
 * unreachable, as on a remote engine. The data travels through the engine, over the standard streams of the node's
 * sidecar.
 */
import { type Server, type Socket, createServer } from 'node:net';
import type { Address } from '../../os/address.ts';
import type { Sidecar } from './sidecar.ts';

export class TunnelListener {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  private constructor(server: Server) {
    this.#server = server;
  }

  static async open(sidecar: Sidecar, port: number): Promise<TunnelListener> {
    const server = createServer({ noDelay: true });
    const listener = new TunnelListener(server);
    server.on('connection', (socket) => listener.#accept(socket, sidecar, port));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen({ host: '127.0.0.1', port: 0 }, resolve);
    });
    return listener;
  }

  get address(): Address {
    const bound = this.#server.address();
    return { kind: 'tcp', host: '127.0.0.1', port: typeof bound === 'object' && bound !== null ? bound.port : 1 };
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(socket: Socket, sidecar: Sidecar, port: number): void {
    this.#sockets.add(socket);
    const channel = sidecar.tunnel(port, {
      data: (chunk) => socket.write(chunk),
      closed: () => socket.destroy(),
    });
    socket.on('data', (chunk: Buffer) => channel.send(chunk));
    socket.on('error', () => {});
    socket.on('close', () => {
      this.#sockets.delete(socket);
      channel.close();
    });
  }
}
