/**
 * TCP between supervised hosts: listeners, connections and their segments. Each direction of a connection delivers its
 * segments once and in order. A segment that the network drops is retransmitted, and holds up the later ones.
 */
import { createHash } from 'node:crypto';
import { constants } from 'node:os';
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, microseconds, milliseconds } from '../../../core/time.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import { type RequestEvent, type ResponseEvent, eventKinds } from '../../supervisor/supervisor-channel.ts';
import type { MessageObserver, Transit } from '../runtime/message-observer.ts';
import type { SimulatedNetwork } from '../runtime/network.ts';
import type { Timeline } from '../runtime/timeline.ts';

export interface StreamHost {
  readonly name: string;
  readonly address: string;
  /**
   * Whether the host is a node. False for the host that runs the clients, whose links have a constant delay and no
   * faults.
   */
  readonly isNode: boolean;
}

export interface StreamsOptions {
  readonly hosts: readonly StreamHost[];
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  /** Observes the segments between nodes. */
  readonly messages: MessageObserver | undefined;
  /** Called when data has been sent, and when it has been delivered. */
  readonly onData: (stage: 'sent' | 'delivered', from: StreamHost, to: StreamHost) => void;
}

/** The sockets of one incarnation of a host. */
export interface Sockets {
  /** Handles an event of a socket. The event's bytes are copied. */
  handle(event: ResponseEvent): void;
  /** Closes all sockets, as the kernel does when the processes end. */
  close(): void;
}

interface Incarnation {
  readonly send: (event: RequestEvent) => void;
  readonly listeners: Map<number, { readonly address: string; readonly port: number }>;
  readonly ends: Map<number, End>;
  lastId: number;
}

interface Connection {
  readonly number: number;
  /** The address and the port that were dialed. */
  readonly address: string;
  readonly port: number;
  readonly sourcePort: number;
}

type SegmentType = 'connect' | 'accept' | 'refuse' | 'data' | 'close' | 'reset';

interface Segment {
  readonly type: SegmentType;
  readonly sequence: number;
  readonly bytes: Buffer;
  readonly transit: Transit | undefined;
}

/** One end of a connection, together with the state of the data that it sends. */
class End {
  readonly host: StreamHost;
  readonly connection: Connection;
  readonly peer: End;
  /** Null until the connection is accepted, and after the socket is closed or reset. */
  socket: { readonly incarnation: Incarnation; readonly id: number } | null = null;
  hasFinished = false;
  sent = 0;
  delivered = 0;
  /** The segments that arrived out of order, and wait for an earlier segment. */
  readonly early: Map<number, Segment> = new Map();
  /** The segments that wait for the retransmission timer. */
  lost: Segment[] = [];
  /** Whether the most recently lost segment was dropped by a partition. */
  isCut = false;
  retransmissionTimeout: number = minRetransmissionTimeout;
  undeliveredBytes = 0;

  constructor(host: StreamHost, connection: Connection, peer: End | StreamHost) {
    this.host = host;
    this.connection = connection;
    this.peer = peer instanceof End ? peer : new End(peer, connection, this);
  }
}

/**
 * The initial retransmission timeout is 200 ms, as in Linux. The backoff is capped lower than Linux's two minutes,
 * which would make runs needlessly long.
 */
const minRetransmissionTimeout = milliseconds(200);
const maxRetransmissionTimeout = milliseconds(800);
const loopbackDelay = microseconds(10);
const clientDelay = microseconds(100);
/** The simulation never blocks a sender. Instead, it resets the connection when this much data is undelivered. */
const maxUndeliveredBytes = 64 * 2 ** 20;
/** Observers and the trace receive at most this many bytes of a segment, as text. */
const maxTextBytes = 200;

const noBytes = Buffer.alloc(0);
const { ECONNREFUSED, ENETUNREACH } = constants.errno;

export class Streams {
  readonly #options: StreamsOptions;
  readonly #running = new Map<StreamHost, Incarnation>();
  #connections = 0;

  constructor(options: StreamsOptions) {
    this.#options = options;
  }

  /** Starts an incarnation of the host. `send` queues an event for its supervisor. */
  attach(host: StreamHost, send: Incarnation['send']): Sockets {
    const incarnation: Incarnation = { send, listeners: new Map(), ends: new Map(), lastId: 2 };
    this.#running.set(host, incarnation);
    return {
      handle: (event) => this.#handle(host, incarnation, event),
      close: () => {
        if (this.#running.get(host) === incarnation) this.#running.delete(host);
        for (const end of incarnation.ends.values()) this.#close(end);
      },
    };
  }

  /** Returns the addresses on which the host listens, as `address:port`. */
  listeners(host: StreamHost): readonly string[] {
    return Array.from(this.#running.get(host)?.listeners.values() ?? [], ({ address, port }) => `${address}:${port}`);
  }

  /** Resets the connections between two hosts at both ends, as a firewall can. Data in flight is lost. */
  resetBetween(one: StreamHost, other: StreamHost): void {
    const ends = [one, other].flatMap((host) => [...(this.#running.get(host)?.ends.values() ?? [])]);
    for (const end of ends) {
      const isEstablished = end.delivered > 0 && end.peer.delivered > 0;
      if (isEstablished && end.peer.host === (end.host === one ? other : one))
        this.#notify(end, eventKinds.reset, '', true);
    }
  }

  #handle(host: StreamHost, incarnation: Incarnation, { kind, number: id, bytes }: ResponseEvent): void {
    if (kind === eventKinds.listen || kind === eventKinds.connect) {
      const [address = '', port, sourcePort] = bytes.toString().split(' ');
      if (kind === eventKinds.listen) return void incarnation.listeners.set(id, { address, port: Number(port) });
      const connection = { number: ++this.#connections, address, port: Number(port), sourcePort: Number(sourcePort) };
      return this.#connect(host, { incarnation, id }, connection);
    }
    const end = incarnation.ends.get(id);
    if (end === undefined) {
      if (kind === eventKinds.close) incarnation.listeners.delete(id);
    } else if (kind === eventKinds.data) this.#sendData(end, Buffer.from(bytes));
    else if (kind === eventKinds.shutdown) this.#finish(end);
    else if (kind === eventKinds.close) this.#close(end);
  }

  #connect(host: StreamHost, socket: NonNullable<End['socket']>, connection: Connection): void {
    const { address } = connection;
    const target = isLocal(address) ? host : this.#options.hosts.find((one) => one.address === address);
    if (target === undefined)
      return socket.incarnation.send({ kind: eventKinds.connected, number: socket.id, data: `${ENETUNREACH}` });
    const end = new End(host, connection, target);
    end.socket = socket;
    socket.incarnation.ends.set(socket.id, end);
    this.#send(end, 'connect');
  }

  #sendData(end: End, bytes: Buffer): void {
    if (end.undeliveredBytes + bytes.length > maxUndeliveredBytes) {
      this.#notify(end, eventKinds.reset, '', true);
      return this.#reset(end);
    }
    this.#send(end, 'data', bytes);
    this.#options.onData('sent', end.host, end.peer.host);
  }

  #finish(end: End): void {
    if (!end.hasFinished) this.#send(end, 'close');
    end.hasFinished = true;
  }

  #close(end: End): void {
    release(end);
    this.#finish(end);
  }

  #reset(end: End): void {
    end.hasFinished = true;
    this.#send(end, 'reset');
  }

  #send(end: End, type: SegmentType, bytes: Buffer = noBytes): void {
    const { timeline, messages } = this.#options;
    const [from, to, { number: connection, port }] = [end.host, end.peer.host, end.connection];
    const text = bytes.toString('latin1', 0, maxTextBytes);
    const rest = bytes.length > maxTextBytes ? createHash('sha1').update(bytes).digest('hex') : '';
    timeline.trace(from.name, type, `${connection} ${to.name}:${port} ${text}${rest}`);
    const body = { type, port, connection, ...(type === 'data' ? { bytes: bytes.length, text } : {}) };
    const transit = crossesNetwork(end)
      ? messages?.sent(from.name, to.name, encodeFrame(from.name, to.name, body))
      : undefined;
    const segment = { type, sequence: end.sent++, bytes, transit };
    end.undeliveredBytes += bytes.length;
    if (end.lost.length === 0) this.#transmit(end, segment);
    else this.#lose(end, segment);
  }

  #transmit(end: End, segment: Segment): void {
    const { timeline, network } = this.#options;
    const [from, to] = [end.host, end.peer.host];
    const arrive = (): void => this.#arrive(end, segment);
    if (!crossesNetwork(end)) return void timeline.after(from === to ? loopbackDelay : clientDelay, arrive);
    const transit: Transit = {
      delayed: () => segment.transit?.delayed(),
      dropped: (reason) => {
        end.isCut = reason === 'cut';
        this.#lose(end, segment);
      },
      handled: arrive,
    };
    network.sendSegment(from.name as NodeId, to.name as NodeId, segment.type, transit);
  }

  #lose(end: End, segment: Segment): void {
    segment.transit?.delayed();
    if (end.isCut) segment.transit?.stalled?.();
    if (end.lost.push(segment) > 1) return;
    const timeout = end.retransmissionTimeout;
    end.retransmissionTimeout = Math.min(maxRetransmissionTimeout, 2 * timeout);
    this.#options.timeline.after(timeout as Duration, () => this.#retransmit(end));
  }

  #retransmit(end: End): void {
    const { lost } = end;
    end.lost = [];
    // Do not retransmit if the program has abandoned the connection attempt.
    if (end.socket === null && lost.some(({ type }) => type === 'connect') && end.delivered === 0) {
      for (const { transit } of lost) transit?.dropped(end.isCut ? 'cut' : 'lost');
      return;
    }
    for (const segment of lost)
      if (end.lost.length === 0) this.#transmit(end, segment);
      else end.lost.push(segment);
  }

  #arrive(from: End, segment: Segment): void {
    if (segment.sequence < from.delivered) return;
    from.early.set(segment.sequence, segment);
    if (segment.sequence > from.delivered) return segment.transit?.delayed();
    from.retransmissionTimeout = minRetransmissionTimeout;
    for (let next: Segment | undefined = segment; next !== undefined; next = from.early.get(from.delivered)) {
      from.early.delete(from.delivered++);
      from.undeliveredBytes -= next.bytes.length;
      if (this.#running.has(from.peer.host)) next.transit?.handled();
      else next.transit?.dropped('down');
      this.#deliver(from.peer, next);
    }
  }

  #deliver(end: End, { type, bytes }: Segment): void {
    switch (type) {
      case 'connect':
        return this.#accept(end);
      case 'accept':
        return this.#notify(end, eventKinds.connected, '0');
      case 'refuse':
        return this.#notify(end, eventKinds.connected, `${ECONNREFUSED}`, true);
      case 'close':
        return this.#notify(end, eventKinds.shutdown, '');
      case 'reset':
        return this.#notify(end, eventKinds.reset, '', true);
      case 'data':
        if (end.socket === null) return this.#reset(end);
        this.#notify(end, eventKinds.data, bytes);
        this.#options.onData('delivered', end.peer.host, end.host);
    }
  }

  #accept(end: End): void {
    const { address: dialed, port, sourcePort } = end.connection;
    const address = dialed === anyAddress ? '127.0.0.1' : dialed;
    const incarnation = this.#running.get(end.host);
    const [listener] =
      [...(incarnation?.listeners ?? [])].find(
        ([, bound]) => bound.port === port && (bound.address === anyAddress || bound.address === address),
      ) ?? [];
    if (incarnation === undefined || listener === undefined) return this.#send(end, 'refuse');
    end.socket = { incarnation, id: (incarnation.lastId += 2) };
    incarnation.ends.set(end.socket.id, end);
    const source = isLocal(address) ? '127.0.0.1' : end.peer.host.address;
    this.#notify(end, eventKinds.accept, `${listener} ${address} ${source} ${sourcePort}`);
    this.#send(end, 'accept');
  }

  #notify(end: End, kind: number, data: string | Buffer, isLast = false): void {
    end.socket?.incarnation.send({ kind, number: end.socket.id, data });
    if (isLast) release(end);
  }
}

const anyAddress = '0.0.0.0';

const isLocal = (address: string): boolean => address === anyAddress || address.startsWith('127.');

const crossesNetwork = ({ host, peer }: End): boolean => host !== peer.host && host.isNode && peer.host.isNode;

function release(end: End): void {
  end.socket?.incarnation.ends.delete(end.socket.id);
  end.socket = null;
}
