/** The sockets of supervised hosts. Finds the listener of each TCP connection, and the host of each UDP datagram. */
import { constants } from 'node:os';
import type { SiteAliases } from '../../../core/observed/site-aliases.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { ObservationOf } from '../../../core/observed/observations.ts';
import type { BlockedAttempts } from '../../blocked-attempts.ts';
import type { SentMessage } from '../../environment.ts';
import { type RequestEvent, type ResponseEvent, eventKinds } from '../../supervisor/supervisor-channel.ts';
import { Causes } from './causes.ts';
import { type StreamHost, HostLinks, type HostLinksOptions } from './host-links.ts';
import type { Sessions } from './protocols/protocol.ts';
import { TcpConversation } from './tcp-conversation.ts';
import { type Connection, type Fate, TcpEnd } from './tcp-end.ts';

export interface StreamsOptions extends HostLinksOptions {
  readonly hosts: readonly StreamHost[];
  /** Called when data has been sent, and when it has been delivered. */
  readonly onData: (stage: 'sent' | 'delivered', from: StreamHost, to: StreamHost) => void;
  /**
   * Returns the name under which a host appears as the sender or receiver of a message, such as its Compose service. If
   * this function is not given, `watch` sees no messages.
   */
  readonly serviceOf?: ((host: StreamHost) => string) | undefined;
  readonly siteAliases?: SiteAliases | undefined;
  /**
   * Set in a confined run. The loopback connections of a host without an image are recorded too, because outside the
   * simulation they would reach the machine's servers.
   */
  readonly confinement?:
    | { readonly blocked: BlockedAttempts; nameOf(host: StreamHost): string; hasImage(host: StreamHost): boolean }
    | undefined;
}

/** Decides what happens to a message. A watcher that returns `hold` can call `send` later to release the message. */
type MessageWatcher = (message: SentMessage, send: () => void) => Fate;

/** The sockets of one incarnation of a host. */
export interface Sockets {
  /** Handles an event of a socket. The event's bytes are copied. */
  handle(event: ResponseEvent): void;
  /** Closes all sockets, as the kernel does when the processes end. */
  close(): void;
}

interface Listener {
  readonly address: string;
  readonly port: number;
  readonly isV6Only: boolean;
}

interface Incarnation {
  readonly send: (event: RequestEvent) => void;
  readonly listeners: Map<number, Listener>;
  readonly ends: Map<number, TcpEnd>;
  lastId: number;
}

const { ECONNRESET, ENETUNREACH } = constants.errno;

export class Streams {
  /** Knows what has caused each write, if `serviceOf` is given. */
  readonly causes: Causes<StreamHost> = new Causes(() => this.#options.timeline.now());
  readonly #options: StreamsOptions;
  readonly #links: HostLinks;
  readonly #running = new Map<StreamHost, Incarnation>();
  /** The ends of each host since its last power loss. Closed ones are included, because they may still retransmit. */
  readonly #ends: ReadonlyMap<StreamHost, TcpEnd[]>;
  readonly #watchers = new Set<MessageWatcher>();
  readonly #sessions: Sessions = new Map();
  #connections = 0;

  constructor(options: StreamsOptions) {
    this.#options = options;
    this.#links = new HostLinks(options);
    this.#ends = new Map(options.hosts.map((host) => [host, []]));
  }

  /** Starts an incarnation of the host. `send` queues an event for its supervisor. */
  attach(host: StreamHost, send: Incarnation['send']): Sockets {
    const incarnation: Incarnation = { send, listeners: new Map(), ends: new Map(), lastId: 2 };
    this.#running.set(host, incarnation);
    this.#links.poweredOff.delete(host);
    return {
      handle: (event) => this.#handle(host, incarnation, event),
      close: () => {
        if (this.#running.get(host) === incarnation) this.#running.delete(host);
        for (const end of incarnation.ends.values()) end.close();
      },
    };
  }

  /** Returns the text of the `network` event: the address and name of the host, then those of the other nodes. */
  settings(host: StreamHost, hostname: string = host.name): string {
    const others = this.#options.hosts.filter((one) => one.isNode && one !== host);
    return [`${host.address} ${hostname}`, ...others.map(({ address, name }) => `${address} ${name}`)].join('\n');
  }

  /** Returns the addresses on which the host listens, as `address:port`. */
  listeners(host: StreamHost): readonly string[] {
    return Array.from(this.#running.get(host)?.listeners.values() ?? [], ({ address, port }) =>
      address.includes(':') ? `[${address}]:${port}` : `${address}:${port}`,
    );
  }

  /** Lists the half-open connections between running nodes. */
  listHalfOpen(): readonly ObservationOf<'half-open'>[] {
    return [...this.#running.values()]
      .flatMap(({ ends }) => [...ends.values()])
      .flatMap(({ host, peer, halfOpen }) =>
        host.isNode && peer.host.isNode && this.#running.has(peer.host) ? (halfOpen ?? []) : [],
      );
  }

  /** Resets the connections between two hosts at both ends, as a firewall can. Data in flight is lost. */
  resetBetween(one: StreamHost, other: StreamHost): void {
    const ends = [one, other].flatMap((host) => [...(this.#running.get(host)?.ends.values() ?? [])]);
    for (const end of ends)
      if (end.isEstablished && end.peer.host === (end.host === one ? other : one)) end.abort(ECONNRESET);
  }

  /** Resets all connections between the nodes and the other services, and returns their number. */
  resetServices(clients: StreamHost): number {
    const ends = [...this.#running.values()]
      .flatMap((incarnation) => [...incarnation.ends.values()])
      .filter(({ isEstablished, host, peer }) => isEstablished && new Set([clients, host, peer.host]).size === 3);
    for (const end of ends) end.abort(ECONNRESET);
    return Math.ceil(ends.length / 2);
  }

  /** Lets `watcher` decide what happens to each message between two hosts. Returns a function that ends this. */
  watch(watcher: MessageWatcher): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  /**
   * Silences a host until its next incarnation, which leaves the connections of other nodes half-open. Must be called
   * before its sockets are closed. Clients are spared, because a library that waits forever would hide the node.
   */
  powerOff(host: StreamHost): void {
    this.#links.poweredOff.add(host);
    for (const end of this.#ends.get(host)?.splice(0) ?? []) if (end.peer.host.isNode) end.forget();
  }

  #handle(host: StreamHost, incarnation: Incarnation, { kind, number: id, bytes }: ResponseEvent): void {
    const end = incarnation.ends.get(id);
    if (end !== undefined) end.handle(kind, bytes);
    else if (kind === eventKinds.connect) this.#connect(host, incarnation, id, bytes.toString());
    else if (kind === eventKinds.close) incarnation.listeners.delete(id);
    else if (kind === eventKinds.listen) {
      const [address = '', port, v6Only] = bytes.toString().split(' ');
      incarnation.listeners.set(id, { address, port: Number(port), isV6Only: v6Only === '1' });
      this.#options.confinement?.blocked.addOwnPort(Number(port));
    } else if (kind === eventKinds.datagram || kind === eventKinds.unreachable)
      this.#sendDatagram(host, { kind, number: id, data: Buffer.from(bytes) });
  }

  #route(from: StreamHost, address: string): StreamHost | undefined {
    if (address === '::1' || address.startsWith('127.')) return from;
    return this.#options.hosts.find((one) => one.address === address);
  }

  #connect(host: StreamHost, incarnation: Incarnation, id: number, endpoints: string): void {
    const [address = '', port] = endpoints.split(' ');
    const target = this.#route(host, address);
    this.#noteIfOutside(host, target, `${address.includes(':') ? `[${address}]` : address}:${port}`);
    if (target === undefined)
      return incarnation.send({ kind: eventKinds.connected, number: id, data: `${ENETUNREACH}` });
    const { serviceOf, siteAliases, onData } = this.#options;
    // A connection within one host has no sites, but its writes pass their cause on.
    const causes = serviceOf && this.causes.connect(host, target);
    const conversation =
      serviceOf && host !== target
        ? new TcpConversation(serviceOf(host), serviceOf(target), this.#sessions, causes?.opener, siteAliases)
        : null;
    const connection: Connection = {
      number: ++this.#connections,
      port: Number(port),
      timeline: this.#options.timeline,
      links: this.#links,
      intercept: (from, bytes, send) => {
        const chain = causes?.write(from === end ? 'caller' : 'server');
        if (conversation === null) return 'send';
        return this.#intercept(from, conversation[from === end ? 'request' : 'reply'](bytes, chain), send);
      },
      onData(stage, from) {
        if (stage === 'delivered' && from === end) conversation?.arrived();
        if (stage === 'delivered') causes?.deliver(from === end ? 'caller' : 'server');
        onData(stage, from.host, from.peer.host);
      },
      isRunning: (one) => this.#running.has(one),
      accept: (end) => {
        const server = this.#running.get(target);
        const listener = server && chooseListener(server, address, connection);
        if (server === undefined || listener === undefined) return;
        causes?.accept();
        this.#open(end, server, (server.lastId += 2));
        end.socket?.notify(eventKinds.accept, `${listener} ${endpoints}`);
      },
    };
    const end = new TcpEnd(host, connection, target);
    this.#open(end, incarnation, id);
    end.connect();
  }

  #noteIfOutside(from: StreamHost, to: StreamHost | undefined, target: string): void {
    const { confinement } = this.#options;
    if (to === undefined) confinement?.blocked.add({ kind: 'connection', target, by: confinement.nameOf(from) });
    else if (to === from && confinement?.hasImage(from) === false)
      confinement.blocked.addLoopback(target, confinement.nameOf(from));
  }

  #intercept({ host, peer }: TcpEnd, sites: SentMessage['sites'], send: () => void): Fate {
    const nodes = [host, peer.host].flatMap(({ isNode, name }) => (isNode ? (name as NodeId) : []));
    const link = nodes[0] === undefined ? null : ([nodes[0], nodes[1] ?? nodes[0]] as const);
    const message = { at: this.#options.timeline.now(), sites, from: host.name, to: peer.host.name, link };
    for (const watcher of this.#watchers) {
      const fate = watcher(message, send);
      if (fate !== 'send') return fate;
    }
    return 'send';
  }

  #open(end: TcpEnd, { send, ends }: Incarnation, id: number): void {
    end.socket = { notify: (kind, data) => send({ kind, number: id, data }), release: () => void ends.delete(id) };
    ends.set(id, end);
    this.#ends.get(end.host)?.push(end);
  }

  /** Sends a datagram, or the answer that its port is closed. The recipient's supervisor finds the socket. */
  #sendDatagram(from: StreamHost, event: RequestEvent & { readonly data: Buffer }): void {
    const headerEnd = event.data.indexOf('\n');
    const [address = '', port, sourceAddress, sourcePort] = event.data.toString('latin1', 0, headerEnd).split(' ');
    const to = this.#route(from, address);
    if (to === undefined) return;
    const isData = event.kind === eventKinds.datagram;
    const bytes = event.data.subarray(headerEnd + 1);
    const packet = {
      type: isData ? 'data' : 'unreachable',
      port: Number(isData ? port : sourcePort),
      connection: 0,
      bytes,
    };
    this.#links.send(from, to, packet, (transit) => {
      const recipient = this.#running.get(to);
      if (recipient === undefined) {
        transit?.dropped('down');
        const data = Buffer.from(`${sourceAddress} ${sourcePort} ${address} ${port}\n`);
        if (isData) this.#sendDatagram(to, { ...event, kind: eventKinds.unreachable, data });
        return;
      }
      transit?.handled();
      recipient.send(event);
      if (isData) this.#options.onData('delivered', from, to);
    });
    if (isData) this.#options.onData('sent', from, to);
  }
}

/** Returns the id of the listener that matches most closely. Listeners with SO_REUSEPORT share the connections. */
function chooseListener({ listeners }: Incarnation, address: string, { port, number }: Connection): number | undefined {
  const isV6 = address.includes(':');
  const candidates = [...listeners].filter(([, one]) => one.port === port && (isV6 || !one.isV6Only));
  for (const bound of isV6 ? [address, '::'] : [address, '0.0.0.0', '::']) {
    const group = candidates.filter(([, one]) => one.address === bound);
    if (group.length > 0) return group[number % group.length]?.[0];
  }
  return undefined;
}
