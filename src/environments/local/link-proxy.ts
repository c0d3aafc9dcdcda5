/**
 * A proxy on the link from one node to another. It forwards complete frames, or drops them while the link is cut. Each
 * ordered pair of nodes has its own proxy, so cutting n1 -> n2 does not affect n2 -> n1. Pings are forwarded and
 * dropped like frames, so a cut link goes silent and its sender keeps reconnecting, as in a real network failure. A
 * slow link delays its frames and keeps their order.
 */
import { once } from 'node:events';
import { type Server, type Socket, connect, createServer } from 'node:net';
import { Lines, decodeLines } from '../lines.ts';
import type { ProbeFate } from '../real/link-checker.ts';
import type { ShapingRule } from '../real/shaping.ts';
import { DelayLine } from './delay-line.ts';

export interface LinkAddress {
  /** The link's name, such as `n1>n2`. */
  readonly name: string;
  /** The Unix socket on which the proxy listens. `target` is the Unix socket to which it forwards. */
  readonly listen: string;
  readonly target: string;
}

/** The maximum number of bytes buffered for a node that is not reading. Further frames are dropped. */
const maxBufferedBytes = 8 * 1024 * 1024;

export class LinkProxy {
  readonly #address: LinkAddress;
  readonly #onProbe: (nonce: number, fate: ProbeFate) => void;
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();
  #newest: Socket | null = null;
  readonly #delayed = new DelayLine();
  #delay: ShapingRule['delay'] = null;
  cut = false;

  /** `onProbe` is called for every probe that reaches this proxy. */
  constructor(address: LinkAddress, onProbe: (nonce: number, fate: ProbeFate) => void) {
    this.#address = address;
    this.#onProbe = onProbe;
    this.#server = createServer((inbound) => this.#accept(inbound));
  }

  async open(): Promise<void> {
    await once(this.#server.listen(this.#address.listen), 'listening');
    this.#server.on('error', () => {});
  }

  setDelay(delay: ShapingRule['delay']): void {
    this.#delay = delay;
  }

  /** Handles the frame as if the sending node had just sent it. */
  inject(frame: string): void {
    this.#pass(Buffer.from(`${frame}\n`), this.#newest);
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  #accept(inbound: Socket): void {
    const outbound = connect({ path: this.#address.target });
    this.#newest = outbound;
    for (const socket of [inbound, outbound]) {
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.on('close', () => this.#sockets.delete(socket));
    }
    const lines = new Lines();
    inbound.on('data', (chunk: Buffer) => {
      let whole: Buffer | null;
      try {
        whole = lines.push(chunk);
      } catch {
        inbound.destroy();
        return;
      }
      if (whole !== null) this.#pass(whole, outbound);
    });
    outbound.on('data', (chunk: Buffer) => {
      if (!inbound.writableNeedDrain) inbound.write(chunk);
    });
    // If the sender dies, deliver the frames that are still delayed before closing the connection to the receiver.
    inbound.on('close', () => this.#delayed.add(0, 0, () => outbound.end()));
    outbound.on('close', () => {
      if (this.#newest === outbound) this.#newest = null;
      inbound.destroy();
    });
  }

  #pass(whole: Buffer, outbound: Socket | null): void {
    const passes =
      !this.cut &&
      outbound !== null &&
      outbound.writable &&
      outbound.writableLength + this.#delayed.bytes <= maxBufferedBytes;
    const delayMs = this.#delay === null ? 0 : this.#delay.mean + this.#delay.jitter * (2 * Math.random() - 1);
    if (passes) this.#delayed.add(delayMs, whole.length, () => outbound.write(whole));
    if (!whole.includes('"harness/probe"')) return;
    for (const line of decodeLines(whole)) {
      const probe = /"type":"harness\/probe","nonce":(\d+)/.exec(line);
      if (probe !== null) this.#onProbe(Number(probe[1]), this.cut ? 'cut' : passes ? 'forwarded' : 'lost');
    }
  }
}
