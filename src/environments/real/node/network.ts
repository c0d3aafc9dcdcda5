/**
 * A node's network on sockets: one listener for peers, one for clients, and a separate link to every peer. Input is
 * delivered frame by frame. A connection that sends invalid data is closed and never harms the node.
 */
import { once } from 'node:events';
import { type Server, type Socket, createServer } from 'node:net';
import { ignoreErrors } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Encoded } from '../../../protocol/encoding.ts';
import type { NodeNetwork } from '../../../protocol/node-runtime.ts';
import { type ClientId, decodeFrame } from '../../../protocol/wire.ts';
import { type Address, listenOptions } from '../../os/address.ts';
import { Lines, decodeLines } from '../../lines.ts';
import { type LinkTiming, PeerLink, linkTiming, ping, pong } from './peer-link.ts';

export interface NetworkOptions {
  /** Where this node listens. */
  readonly listen: { readonly peers: Address; readonly clients: Address };
  /** The addresses of the other nodes. */
  readonly peers: ReadonlyMap<NodeId, Address>;
  readonly timing?: LinkTiming;
}

export interface FrameReceiver {
  receivePeer(frame: string): void;
  receiveClient(frame: string): void;
}

/** Maximum size of the replies that a client has not read yet, in bytes. Beyond it, the client is disconnected. */
const maxUnreadBytes = 64 * 1024 * 1024;
/** If a connection from a peer is idle for this long, its link is considered dead and the connection is closed. */
const peerIdleTimeoutMs = 60_000;

export class RealNetwork implements NodeNetwork {
  readonly #options: NetworkOptions;
  readonly #links = new Map<NodeId, PeerLink>();
  readonly #clients = new Map<ClientId, Socket>();
  readonly #sockets = new Set<Socket>();
  readonly #servers: Server[] = [];

  constructor(options: NetworkOptions) {
    this.#options = options;
    for (const [peer, address] of options.peers)
      this.#links.set(peer, new PeerLink(address, options.timing ?? linkTiming));
  }

  /** Resolves when both listeners are open. Nothing is received before that. */
  async listen(receiver: FrameReceiver): Promise<void> {
    const { peers, clients } = this.#options.listen;
    await Promise.all([
      this.#serve(peers, (socket) => this.#acceptPeer(socket, receiver)),
      this.#serve(clients, (socket) => this.#acceptClient(socket, receiver)),
    ]);
  }

  send(to: NodeId, frame: Encoded): void {
    this.#links.get(to)?.send(frame.toString());
  }

  answer(client: ClientId, frame: Encoded): void {
    const socket = this.#clients.get(client);
    if (socket === undefined) return;
    if (socket.writableLength > maxUnreadBytes) socket.destroy();
    else socket.write(`${frame.toString()}\n`);
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
    for (const server of this.#servers) server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #serve(address: Address, accept: (socket: Socket) => void): Promise<void> {
    const server = createServer({ noDelay: true }, (socket) => {
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => this.#sockets.delete(socket));
      accept(socket);
    });
    this.#servers.push(server);
    await once(server.listen(listenOptions(address)), 'listening');
    // If accepting fails, for example for lack of file descriptors, the connection is lost but the node continues.
    server.on('error', () => {});
  }

  #acceptPeer(socket: Socket, receiver: FrameReceiver): void {
    socket.setTimeout(peerIdleTimeoutMs, () => socket.destroy());
    eachLine(socket, (line) => {
      if (line === ping) {
        if (!socket.writableNeedDrain) socket.write(`${pong}\n`);
      } else if (line.startsWith('{"src":') && line.endsWith('}')) receiver.receivePeer(line);
      else socket.destroy();
    });
  }

  #acceptClient(socket: Socket, receiver: FrameReceiver): void {
    const names = new Set<ClientId>();
    socket.on('close', () => {
      for (const name of names) if (this.#clients.get(name) === socket) this.#clients.delete(name);
    });
    eachLine(socket, (line) => {
      const name = ignoreErrors(() => decodeFrame(line).src as ClientId);
      if (name === null) {
        socket.destroy();
        return;
      }
      names.add(name);
      this.#clients.set(name, socket);
      receiver.receiveClient(line);
    });
  }
}

function eachLine(socket: Socket, onLine: (line: string) => void): void {
  const lines = new Lines();
  socket.on('data', (chunk: Buffer) => {
    let whole: Buffer | null;
    try {
      whole = lines.push(chunk);
    } catch {
      socket.destroy();
      return;
    }
    if (whole === null) return;
    for (const line of decodeLines(whole)) {
      if (socket.destroyed) return;
      onLine(line);
    }
  });
}
