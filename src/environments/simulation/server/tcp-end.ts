/**
 * One end of a TCP connection. Each direction delivers its segments once and in order.
 *
 * Modeled, after tcp(7): the handshake and its refusal; retransmission with backoff; flow control by the send and
 * receive buffers; half-close; resets, also on closing with unread data and from a host that has forgotten the
 * connection; keepalive; and the timeouts for connecting, for retransmitting and of TCP_USER_TIMEOUT.
 *
 * Left out: segment sizes, Nagle's algorithm, congestion control, fast retransmit, round-trip estimates and TIME_WAIT.
 * Acknowledgments and keepalive probes take no time, and only a partition or a power loss stops them. Window updates
 * always arrive at once. A closed window blocks the writer, but does not hold back bytes that it has already written.
 */
import { constants } from 'node:os';
import { assertSimulation } from '../../../core/errors.ts';
import type { ObservationOf } from '../../../core/observed/observations.ts';
import { type Cancel, type Duration, milliseconds, seconds } from '../../../core/time.ts';
import { eventKinds } from '../../supervisor/supervisor-channel.ts';
import type { Transit } from '../runtime/message-observer.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { StreamHost, HostLinks } from './host-links.ts';

/**
 * What happens to a write. With `replacement`, the connection behaves as if a proxy had given up on the writer: the peer
 * gets these bytes and then the end of the stream, and the writer gets a reset.
 */
export type Fate = 'send' | 'hold' | 'reset' | { readonly replacement: Buffer };

/** The state that both ends share. */
export interface Connection {
  readonly number: number;
  /** The port that was dialed. */
  readonly port: number;
  readonly timeline: Timeline;
  readonly links: HostLinks;
  readonly isRunning: (host: StreamHost) => boolean;
  /** Gives the passive end a socket if there is a listener. */
  readonly accept: (end: TcpEnd) => void;
  /**
   * Decides what happens to the data that an end writes. If it returns `hold`, it can call `send` later to transmit the
   * data.
   */
  readonly intercept: (end: TcpEnd, bytes: Buffer, send: () => void) => Fate;
  readonly onData: (stage: 'sent' | 'delivered', sender: TcpEnd) => void;
}

interface Socket {
  notify(kind: number, data: string | Buffer): void;
  release(): void;
}

type SegmentType = 'connect' | 'accept' | 'refuse' | 'data' | 'probe' | 'close' | 'reset';

interface Segment {
  readonly type: SegmentType;
  readonly sequence: number;
  readonly bytes: Buffer;
  readonly transit: Transit | undefined;
}

/**
 * The initial retransmission timeout is 200 ms, as in Linux. The backoff is capped lower than Linux's two minutes,
 * which would make runs needlessly long.
 */
const minRetransmissionTimeout = milliseconds(200);
const maxRetransmissionTimeout = milliseconds(800);
/** The times after which Linux gives up with the default tcp_syn_retries and tcp_retries2. */
const connectTimeout = seconds(127);
const retransmissionLimit = milliseconds(924_600);

const noBytes = Buffer.alloc(0);
const { ECONNREFUSED, ECONNRESET, ETIMEDOUT } = constants.errno;

/** Parses the `options` event. A timeout of 0 is turned off. */
function parseOptions(text: string) {
  const [sendBuffer = 0, receiveBuffer = 0, timeout = 0, idle = 0, interval = 0, probes = 0] = text
    .split(' ')
    .map(Number);
  const keepalive = { idle: seconds(idle), interval: seconds(interval), probes };
  return { sendBuffer, receiveBuffer, userTimeout: milliseconds(timeout), keepalive };
}

export class TcpEnd {
  readonly host: StreamHost;
  readonly peer: TcpEnd;
  /** Null until the connection is accepted, and after the socket is closed or reset. */
  socket: Socket | null = null;
  readonly #connection: Connection;
  #options = parseOptions('');
  /** An end that is `gone` sends nothing of its own, and its host answers each segment with a reset. */
  #state: 'open' | 'finished' | 'reset' | 'gone' = 'open';
  #sent = 0;
  #delivered = 0;
  /** The segments that arrived out of order, and wait for an earlier segment. */
  readonly #early = new Map<number, Segment>();
  /** The segments that wait for the retransmission timer, because they or their acknowledgments were lost. */
  #lost: Segment[] = [];
  #lossReason: 'cut' | 'lost' | 'down' = 'lost';
  #retransmissionTimeout: number = minRetransmissionTimeout;
  /** The time of the first loss since the last acknowledgment. */
  #stalledAt: number | null = null;
  #heardAt = 0;
  #cancelKeepalive: Cancel | undefined;
  /**
   * Byte counts of the data that this end has sent: in total, delivered to the peer, acknowledged by the peer, read by
   * the peer, and freed from the send buffer.
   */
  readonly #bytes = { sent: 0, delivered: 0, acknowledged: 0, read: 0, freed: 0 };

  constructor(host: StreamHost, connection: Connection, peer: TcpEnd | StreamHost) {
    this.host = host;
    this.#connection = connection;
    this.peer = peer instanceof TcpEnd ? peer : new TcpEnd(peer, connection, this);
  }

  get isEstablished(): boolean {
    return this.#delivered > 0 && this.peer.#delivered > 0;
  }

  /** Describes this end if its program still has it open, although the peer has forgotten the connection. */
  get halfOpen(): ObservationOf<'half-open'> | null {
    const { host, peer, socket } = this;
    if (socket === null || peer.#state !== 'gone' || !this.isEstablished) return null;
    const times = { since: this.#heardAt, keepalive: this.#options.keepalive.idle };
    return { kind: 'half-open', node: host.name, peer: peer.host.name, port: this.#connection.port, ...times };
  }

  connect(): void {
    this.#send('connect');
  }

  /** Handles an event of the socket. */
  handle(kind: number, bytes: Buffer): void {
    switch (kind) {
      case eventKinds.data:
        this.#bytes.sent += bytes.length;
        this.#send('data', Buffer.from(bytes));
        return this.#connection.onData('sent', this);
      case eventKinds.window:
        return this.peer.#countRead(Number(bytes.toString()));
      case eventKinds.options:
        return this.#configure(bytes.toString());
      case eventKinds.shutdown:
        return this.#finish();
      case eventKinds.reset:
        return this.#reset();
      case eventKinds.close:
        return this.close();
    }
  }

  /** Closes the socket. That resets the connection if the program has left data unread. */
  close(): void {
    if (this.peer.#bytes.read < this.peer.#bytes.delivered) return this.#reset();
    this.#release();
    this.#finish();
  }

  /** Fails the socket with an errno, and forgets the connection without telling the peer. */
  abort(errno: number): void {
    this.socket?.notify(this.peer.#delivered === 0 ? eventKinds.connected : eventKinds.reset, `${errno}`);
    this.forget();
  }

  /** Forgets the connection without telling the program or the peer. */
  forget(): void {
    if (this.#state === 'gone') return;
    this.#state = 'gone';
    this.#release();
    for (const segment of this.#lost.splice(0)) this.#lose(segment);
    // A peer that waits for the handshake or for an open window keeps asking.
    const { peer } = this;
    if (peer.socket !== null && (this.#delivered === 0 || peer.#bytes.delivered > peer.#windowEnd)) peer.#send('probe');
  }

  #release(): void {
    this.#cancelKeepalive?.();
    this.socket?.release();
    this.socket = null;
  }

  #finish(): void {
    if (this.#state !== 'open') return;
    this.#state = 'finished';
    this.#send('close');
  }

  #reset(): void {
    this.#release();
    if (this.#state === 'reset') return;
    this.#state = 'reset';
    this.#send('reset');
  }

  #configure(text: string): void {
    const { sendBuffer } = this.#options;
    this.#options = parseOptions(text);
    // A larger buffer may make the socket writable.
    if (sendBuffer !== 0 && sendBuffer !== this.#options.sendBuffer) this.#freeBuffer(0);
    this.peer.#freeBuffer();
    this.#cancelKeepalive?.();
    if (this.#options.keepalive.idle > 0) this.#keepAliveAfter(this.#options.keepalive.idle, 0);
  }

  #countRead(count: number): void {
    const read = (this.#bytes.read += count);
    const { delivered } = this.#bytes;
    assertSimulation(read <= delivered, () => `a socket has read ${read} bytes, but only ${delivered} were delivered`);
    this.#freeBuffer();
  }

  get #windowEnd(): number {
    return this.#bytes.read + this.peer.#options.receiveBuffer;
  }

  /** Frees the acknowledged bytes that fit the peer's window. It does so in batches, because each costs a step. */
  #freeBuffer(minBytes = this.#options.sendBuffer / 4 || Infinity): void {
    const count = Math.max(0, Math.min(this.#bytes.acknowledged, this.#windowEnd) - this.#bytes.freed);
    if (count < minBytes) return;
    this.#bytes.freed += count;
    this.socket?.notify(eventKinds.window, `${count}`);
  }

  #keepAliveAfter(delay: number, unanswered: number): void {
    this.#cancelKeepalive = this.#connection.timeline.after(delay as Duration, () => this.#keepAlive(unanswered));
  }

  #keepAlive(unanswered: number): void {
    const { timeline, links } = this.#connection;
    const { userTimeout, keepalive } = this.#options;
    const { host, peer } = this;
    const silence = timeline.now() - this.#heardAt;
    if (this.#stalledAt !== null || !this.isEstablished) return this.#keepAliveAfter(keepalive.idle, 0);
    if (silence < keepalive.idle) return this.#keepAliveAfter(keepalive.idle - silence, 0);
    if (userTimeout > 0 ? unanswered > 0 && silence >= userTimeout : unanswered >= keepalive.probes)
      return this.abort(ETIMEDOUT);
    if (links.isSilent(host, peer.host) || links.isCut(host, peer.host) || links.isCut(peer.host, host))
      return this.#keepAliveAfter(keepalive.interval, unanswered + 1);
    if (peer.#state === 'gone') return this.abort(ECONNRESET);
    this.#heardAt = timeline.now();
    this.#keepAliveAfter(keepalive.idle, 0);
  }

  #send(type: SegmentType, bytes: Buffer = noBytes): void {
    const { links, port, number: connection } = this.#connection;
    const transit = links.record(this.host, this.peer.host, { type, port, connection, bytes });
    const segment = { type, sequence: this.#sent++, bytes, transit };
    const fate = type === 'data' ? this.#connection.intercept(this, bytes, () => this.#transmit(segment)) : 'send';
    // Holding this segment also holds back all later ones, because the peer delivers segments in order.
    if (fate === 'hold') return transit?.delayed();
    if (fate === 'reset') {
      transit?.dropped('lost');
      this.abort(ECONNRESET);
      return this.peer.abort(ECONNRESET);
    }
    if (fate === 'send') return this.#enqueue(segment);
    this.#bytes.sent += fate.replacement.length - bytes.length;
    this.#enqueue({ ...segment, bytes: fate.replacement });
    this.socket?.notify(eventKinds.reset, `${ECONNRESET}`);
    this.#release();
    this.#finish();
  }

  #enqueue(segment: Segment): void {
    // If only acknowledgments are missing, new data flows until the first timeout.
    const last = this.#lost.at(-1);
    if (last === undefined || (last.sequence < this.#delivered && this.#stalledFor < minRetransmissionTimeout))
      this.#transmit(segment);
    else this.#lose(segment);
  }

  get #stalledFor(): number {
    return this.#stalledAt === null ? 0 : this.#connection.timeline.now() - this.#stalledAt;
  }

  #transmit(segment: Segment): void {
    this.#connection.links.transmit(this.host, this.peer.host, segment.type, {
      delayed: () => segment.transit?.delayed(),
      dropped: (reason) => this.#lose(segment, reason),
      handled: () => this.#arrive(segment),
    });
  }

  #lose(segment: Segment, reason = this.#lossReason): void {
    const transit = segment.sequence < this.#delivered ? undefined : segment.transit;
    if (this.#state === 'gone') return transit?.dropped(reason);
    this.#lossReason = reason;
    transit?.delayed();
    if (reason === 'cut') transit?.stalled?.();
    if (this.#lost.push(segment) > 1) return;
    const { timeline } = this.#connection;
    const timeout = this.#retransmissionTimeout;
    this.#stalledAt ??= timeline.now();
    this.#retransmissionTimeout = Math.min(maxRetransmissionTimeout, 2 * timeout);
    timeline.after(timeout as Duration, () => this.#retransmit());
  }

  #retransmit(): void {
    const isConnecting = this.peer.#delivered === 0;
    const limit = this.#options.userTimeout || (isConnecting ? connectTimeout : retransmissionLimit);
    if (this.#stalledFor >= limit || (isConnecting && this.socket === null)) return this.abort(ETIMEDOUT);
    const { links } = this.#connection;
    // The network may have duplicated a segment, and lost both copies.
    for (const segment of new Set(this.#lost.splice(0))) {
      if (this.#lost.length > 0) this.#lost.push(segment);
      else if (links.isCut(this.peer.host, this.host)) this.#lose(segment, 'cut');
      else if (links.isSilent(this.host, this.peer.host)) this.#lose(segment, 'down');
      else this.#transmit(segment);
    }
  }

  #arrive(segment: Segment): void {
    const { timeline, links, isRunning } = this.#connection;
    const { peer } = this;
    const isAcknowledged = !links.isCut(peer.host, this.host);
    if (peer.#state === 'gone') return this.#bounce(segment);
    if (segment.type === 'connect' && !isAcknowledged) return this.#lose(segment, 'cut');
    peer.#heardAt = timeline.now();
    if (segment.sequence >= this.#delivered) this.#early.set(segment.sequence, segment);
    if (segment.sequence > this.#delivered) return segment.transit?.delayed();
    for (let next; (next = this.#early.get(this.#delivered)) !== undefined;) {
      this.#early.delete(this.#delivered++);
      const delivered = (this.#bytes.delivered += next.bytes.length);
      const { sent } = this.#bytes;
      assertSimulation(delivered <= sent, () => `${delivered} bytes were delivered, but only ${sent} were sent`);
      if (isRunning(peer.host)) next.transit?.handled();
      else next.transit?.dropped('down');
      peer.#receive(next);
    }
    const missing = this.#bytes.sent - this.#bytes.delivered;
    assertSimulation(
      this.#delivered < this.#sent || missing === 0,
      () => `all ${this.#sent} segments were delivered, but ${missing} bytes are missing`,
    );
    if (!isAcknowledged) return this.#lose(segment, 'cut');
    this.#heardAt = timeline.now();
    this.#stalledAt = null;
    this.#retransmissionTimeout = minRetransmissionTimeout;
    this.#bytes.acknowledged = this.#bytes.delivered;
    this.#freeBuffer();
  }

  /** Handles a segment whose recipient does not know the connection. It is retransmitted until a reset gets back. */
  #bounce(segment: Segment): void {
    const { links, port, number: connection } = this.#connection;
    if (this.socket === null) this.forget();
    this.#lose(segment, 'lost');
    if (this.#lost.length !== 1) return;
    links.send(this.peer.host, this.host, { type: 'reset', port, connection, bytes: noBytes }, (transit) => {
      transit?.handled();
      this.abort(ECONNRESET);
    });
  }

  #receive({ type, sequence, bytes }: Segment): void {
    const isHandshake = type === 'connect' || type === 'accept' || type === 'refuse';
    assertSimulation(!isHandshake || sequence === 0, () => `a ${type} segment has the sequence number ${sequence}`);
    assertSimulation(type !== 'data' || sequence > 0, () => 'data arrived before the handshake');
    switch (type) {
      case 'connect':
        this.#connection.accept(this);
        return this.#send(this.socket === null ? 'refuse' : 'accept');
      case 'accept':
        return this.socket?.notify(eventKinds.connected, '0');
      case 'refuse':
        this.socket?.notify(eventKinds.connected, `${ECONNREFUSED}`);
        return this.forget();
      case 'close':
        return this.socket?.notify(eventKinds.shutdown, '');
      case 'reset':
        return this.abort(ECONNRESET);
      case 'probe':
        return;
      case 'data':
        if (this.socket === null) return this.#reset();
        this.socket.notify(eventKinds.data, bytes);
        this.#connection.onData('delivered', this.peer);
    }
  }
}
