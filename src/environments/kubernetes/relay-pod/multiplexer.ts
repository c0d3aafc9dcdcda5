/**
 * Carries many byte streams over one pair of pipes. harness has one end, and the relay's pod the other.
 *
 * `node:http2` has streams and flow control too, but does not suit a fault test. Its server closes the whole session
 * after a burst of about 1,000 stream resets, as a defense against the Rapid Reset attack (CVE-2023-44487). It also
 * reports the end of the pipes as a normal end of every stream, as if the store had closed the connection.
 */
import { Duplex, type Readable, type Writable } from 'node:stream';

export interface Multiplexer {
  /** Asks the other end for a stream. It emits `connect` once the other end has accepted, or else an error. */
  open(request: string): Duplex;
  /** Makes the other end answer. */
  heartbeat(): void;
  /** Destroys all streams. */
  fail(error: Error): void;
}

export interface Responder {
  /** Must call `accept`, or destroy the stream. */
  onOpen(request: string, stream: Duplex, accept: () => void): void;
  onHeartbeat(): void;
}

const types = { open: 0, accept: 1, data: 2, acknowledge: 3, end: 4, reset: 5, ping: 6, pong: 7 };
const headerBytes = 9;
const windowBytes = 256 * 1024;
const acknowledgedBytes = 64 * 1024;

/**
 * A frame has a stream id (4 bytes), a type (1), a length (4) and a payload. A sender waits while a window of its data
 * is unacknowledged, so a slow reader holds up only its own stream.
 */
export function multiplex(from: Readable, to: Writable, responder?: Responder): Multiplexer {
  const streams = new Map<number, { readonly stream: Duplex; receive(type: number, payload: Buffer): void }>();
  const send = (id: number, type: number, content: Buffer | string = ''): void => {
    const header = Buffer.alloc(headerBytes);
    const payload = Buffer.from(content);
    header.writeUInt32BE(payload.length, header.writeUInt8(type, header.writeUInt32BE(id)));
    to.write(Buffer.concat([header, payload]));
  };
  const create = (id: number): Duplex => {
    let sent = 0;
    let received = 0;
    let resume: (() => void) | null = null;
    const acknowledge = (): void => {
      if (received < acknowledgedBytes) return;
      send(id, types.acknowledge, String(received));
      received = 0;
    };
    const stream = new Duplex({
      read: acknowledge,
      write(chunk: Buffer, _encoding, done) {
        send(id, types.data, chunk);
        sent += chunk.length;
        if (sent < windowBytes) done();
        else resume = done;
      },
      final: (done) => (send(id, types.end), done()),
      destroy(error, done) {
        const isComplete = stream.readableEnded && stream.writableFinished;
        if (streams.delete(id) && !isComplete) send(id, types.reset, error?.message ?? 'read ECONNRESET');
        done(error);
      },
    });
    const receive = (type: number, payload: Buffer): void => {
      if (type === types.accept) stream.emit('connect');
      if (type === types.end) stream.push(null);
      if (type === types.reset && streams.delete(id)) stream.destroy(new Error(payload.toString()));
      if (type === types.data) received += payload.length;
      if (type === types.data && stream.push(payload)) acknowledge();
      if (type !== types.acknowledge || (sent -= Number(payload.toString())) >= windowBytes) return;
      const done = resume;
      resume = null;
      done?.();
    };
    streams.set(id, { stream, receive });
    return stream;
  };
  let rest = Buffer.alloc(0);
  let lastId = 0;
  from.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes && rest.length >= headerBytes + rest.readUInt32BE(5)) {
      const id = rest.readUInt32BE(0);
      const type = rest.readUInt8(4);
      const payload = rest.subarray(headerBytes, headerBytes + rest.readUInt32BE(5));
      rest = rest.subarray(headerBytes + payload.length);
      if (type === types.open) responder?.onOpen(payload.toString(), create(id), () => send(id, types.accept));
      else if (type === types.ping) {
        responder?.onHeartbeat();
        send(0, types.pong);
      } else streams.get(id)?.receive(type, payload);
    }
  });
  return {
    open: (request) => (send(++lastId, types.open, request), create(lastId)),
    heartbeat: () => send(0, types.ping),
    fail: (error) => streams.forEach(({ stream }) => stream.destroy(error)),
  };
}
