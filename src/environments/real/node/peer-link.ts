/**
 * The sending end of a link between two nodes. The sender opens a separate connection for each link. Delivery is
 * unreliable, as with datagrams: frames that cannot be sent soon are dropped, oldest first. While connected, the sender
 * pings every 250 ms and the receiver replies with `pong`. A link that stays silent for a second is closed and
 * redialed, so recovery time does not depend on TCP's backoff. Silence is measured in unanswered pings and not in time,
 * so a node that was paused does not mistake its own pause for a dead peer.
 */
import { type Socket, connect } from 'node:net';
import { type Address, connectOptions } from '../../os/address.ts';

export const ping = 'ping';
export const pong = 'pong';

export interface LinkTiming {
  /** All values are in milliseconds. */
  readonly pingEvery: number;
  readonly silence: number;
  readonly redialAfter: number;
  readonly dialTimeout: number;
}

export const linkTiming: LinkTiming = { pingEvery: 250, silence: 1000, redialAfter: 75, dialTimeout: 1000 };

/** Maximum number of frames queued while the socket is full or disconnected. */
export const queueLimit = 1024;
/** Maximum total length of the queued frames, in UTF-16 code units. */
const queuedTextLimit = 8 * 1024 * 1024;

export class PeerLink {
  readonly #address: Address;
  readonly #timing: LinkTiming;
  #queue: string[] = [];
  #queuedText = 0;
  #socket: Socket | null = null;
  #connected = false;
  #flushSoon = false;
  #unanswered = 0;
  #dropped = 0;
  #dials = 0;
  #timer: NodeJS.Timeout | undefined;
  #closed = false;

  /** Dials immediately. */
  constructor(address: Address, timing: LinkTiming = linkTiming) {
    this.#address = address;
    this.#timing = timing;
    this.#dial();
  }

  /** The number of dropped frames, the number of dials, and whether the link is connected. */
  get state(): { readonly dropped: number; readonly dials: number; readonly connected: boolean } {
    return { dropped: this.#dropped, dials: this.#dials, connected: this.#connected };
  }

  send(frame: string): void {
    if (this.#closed) return;
    this.#queue.push(frame);
    this.#queuedText += frame.length;
    while (this.#queue.length > queueLimit || (this.#queuedText > queuedTextLimit && this.#queue.length > 1)) {
      this.#queuedText -= (this.#queue.shift() as string).length;
      this.#dropped++;
    }
    if (this.#flushSoon || !this.#connected) return;
    this.#flushSoon = true;
    // All frames of one turn of the event loop are sent with one write.
    process.nextTick(() => {
      this.#flushSoon = false;
      this.#flush();
    });
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#timer);
    this.#socket?.destroy();
  }

  #flush(): void {
    const socket = this.#socket;
    if (socket === null || !this.#connected || socket.writableNeedDrain || this.#queue.length === 0) return;
    socket.write(`${this.#queue.join('\n')}\n`);
    this.#queue = [];
    this.#queuedText = 0;
  }

  #dial(): void {
    this.#dials++;
    const socket = connect(connectOptions(this.#address));
    this.#socket = socket;
    this.#timer = setTimeout(() => socket.destroy(), this.#timing.dialTimeout);
    socket.on('connect', () => this.#opened(socket));
    socket.on('drain', () => this.#flush());
    // The peer sends nothing but pongs, so any data counts as a pong.
    socket.on('data', () => (this.#unanswered = 0));
    // The cause does not matter: 'close' follows, and the link is redialed.
    socket.on('error', () => {});
    socket.on('end', () => socket.destroy());
    socket.on('close', () => this.#lost());
  }

  #opened(socket: Socket): void {
    clearTimeout(this.#timer);
    this.#connected = true;
    this.#unanswered = 0;
    this.#flush();
    const beat = (): void => {
      if (this.#unanswered * this.#timing.pingEvery >= this.#timing.silence) return void socket.destroy();
      this.#unanswered++;
      if (!socket.writableNeedDrain) socket.write(`${ping}\n`);
      this.#timer = setTimeout(beat, this.#timing.pingEvery);
    };
    beat();
  }

  #lost(): void {
    clearTimeout(this.#timer);
    this.#connected = false;
    this.#socket = null;
    this.#dropped += this.#queue.length;
    this.#queue = [];
    this.#queuedText = 0;
    if (!this.#closed) this.#timer = setTimeout(() => this.#dial(), this.#timing.redialAfter);
  }
}
