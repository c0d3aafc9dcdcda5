/**
 * A connection from one client to one node. It distinguishes two kinds of failed attempts. If connecting failed, the
 * attempt was never sent and has definitely failed. If the connection broke after the attempt was written, the attempt
 * may have arrived and its outcome is unknown.
 */
import { type Socket, connect } from 'node:net';
import type { NodeId } from '../../core/ids.ts';
import { messageOf } from '../../core/errors.ts';
import type { Attempt } from '../../protocol/client.ts';
import { type ClientId, type RequestBody, type ResponseBody, decodeFrame, encodeFrame } from '../../protocol/wire.ts';
import { type Address, connectOptions } from '../os/address.ts';
import { Lines, decodeLines } from '../lines.ts';
import type { ClientReceiver } from '../environment.ts';
import type { Channel, ChannelEnds } from '../stores/real-world.ts';

/** Timeout for connecting, in milliseconds. */
const connectTimeout = 1_000;

/** Returns a factory for channels that use the harness's own frame format. */
export const frameChannels =
  (addressOf: (node: NodeId) => Address) =>
  (ends: ChannelEnds): Channel =>
    new ClientChannel(addressOf(ends.node), ends);

class ClientChannel implements Channel {
  readonly #client: ClientId;
  readonly #node: NodeId;
  readonly #receiver: ClientReceiver;
  readonly #socket: Socket;
  /** Frames queued until the connection opens. */
  readonly #waiting: { readonly attempt: Attempt; readonly frame: string }[] = [];
  readonly #written = new Set<Attempt>();
  #connected = false;
  #reason = 'the connection was closed before a response arrived';
  #closed = false;

  constructor(address: Address, { client, node, receiver, onClose }: ChannelEnds) {
    this.#client = client;
    this.#node = node;
    this.#receiver = receiver;
    this.#socket = connect(connectOptions(address));
    const timeout = setTimeout(() => this.#fail(`connecting timed out after ${connectTimeout} ms`), connectTimeout);
    this.#socket.on('connect', () => {
      clearTimeout(timeout);
      this.#opened();
    });
    const lines = new Lines();
    this.#socket.on('data', (chunk: Buffer) => this.#onData(lines, chunk));
    this.#socket.on('error', (error) => (this.#reason = error.message));
    this.#socket.on('end', () => this.#socket.destroy());
    this.#socket.on('close', () => {
      clearTimeout(timeout);
      onClose();
      this.#failPending();
    });
  }

  request(attempt: Attempt, body: RequestBody): void {
    const frame = encodeFrame(this.#client, this.#node, { ...body, msg_id: attempt });
    if (this.#connected) this.#write(attempt, frame);
    else this.#waiting.push({ attempt, frame });
  }

  /** Closes the channel. The receiver is not called afterwards. */
  close(): void {
    this.#closed = true;
    this.#socket.destroy();
  }

  #opened(): void {
    this.#connected = true;
    for (const { attempt, frame } of this.#waiting.splice(0)) this.#write(attempt, frame);
  }

  #write(attempt: Attempt, frame: string): void {
    this.#written.add(attempt);
    this.#socket.write(`${frame}\n`);
  }

  #onData(lines: Lines, chunk: Buffer): void {
    try {
      const whole = lines.push(chunk);
      if (whole === null) return;
      for (const text of decodeLines(whole)) {
        if (this.#closed) return;
        const body = decodeFrame(text).body as ResponseBody;
        const attempt = body['in_reply_to'];
        if (typeof attempt !== 'number') throw new SyntaxError('in_reply_to is missing');
        if (this.#written.delete(attempt)) this.#receiver.reply(attempt, body);
      }
    } catch (error) {
      this.#fail(`invalid response: ${messageOf(error)}`);
    }
  }

  #fail(why: string): void {
    this.#reason = why;
    this.#socket.destroy();
  }

  #failPending(): void {
    if (this.#closed) return;
    for (const { attempt } of this.#waiting.splice(0)) this.#receiver.undeliverable(attempt, 'before', this.#reason);
    for (const attempt of this.#written) this.#receiver.undeliverable(attempt, 'after', this.#reason);
    this.#written.clear();
  }
}
