/**
 * HTTP/2 without TLS (RFC 9113), and gRPC on top of it. A gRPC call is named by its method. A stream has one site for
 * its first message, one for its later messages, and one for its end.
 */
import hpack from 'hpack.js';
import { type Headers, addOperation, awaitsBody, markBody, nameRequest } from './http.ts';
import {
  type Message,
  type Parser,
  type Parsers,
  type WireProtocol,
  type Rules,
  type Side,
  answer,
  remember,
  bodyPart,
} from './protocol.ts';
import { maxPieceBytes } from './reader.ts';

const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';

const frameTypes = { data: 0, headers: 1, reset: 3, settings: 4, pushPromise: 5, continuation: 9 };
const frameFlags = { endStream: 1, endHeaders: 4, padded: 8, priority: 32 };

export const http2: WireProtocol = {
  recognizes: (opening) => opening.toString('latin1', 0, preface.length) === preface,
  open: ({ rules }) => new Http2(rules),
};

/** A server may send its settings before it has seen the client's preface. */
export const http2FromServer: WireProtocol = {
  ...http2,
  serverStarts: true,
  recognizes: (opening) =>
    opening.length >= 9 &&
    opening.readUIntBE(0, 3) % 6 === 0 &&
    opening[3] === frameTypes.settings &&
    opening.readUIntBE(4, 5) === 0,
};

/** Stands for settings, pings, flow control, and the parts of a call that have no site of their own. */
const otherFrame: Message = { name: 'other HTTP/2 frame', role: 'handshake' };

interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly stream: number;
  /** The payload without its padding. Of a very large frame, it has only the start. */
  readonly body: Buffer;
  /** The full length of `body`. */
  readonly length: number;
}

function* readFrame(): Parser<Frame> {
  const header = yield 9;
  const size = header.readUIntBE(0, 3);
  const type = header.readUInt8(3);
  const flags = header.readUInt8(4);
  const payload = yield size;
  const mayPad = [frameTypes.data, frameTypes.headers, frameTypes.pushPromise].includes(type);
  const [start, end] = mayPad && (flags & frameFlags.padded) !== 0 ? [1, size - payload.readUInt8()] : [0, size];
  const stream = header.readUInt32BE(5) & 0x7f_ff_ff_ff;
  return { type, flags, stream, body: payload.subarray(start, end), length: end - start };
}

/** Decodes the header blocks of one direction. They share a table, so every block must be decoded, and in order. */
class HeaderDecoder {
  /** A peer may enlarge its table from the initial 4,096 bytes. */
  readonly #decompressor = hpack.decompressor.create({ table: { maxSize: maxPieceBytes } });

  constructor() {
    this.#decompressor.updateTableSize(4096);
  }

  /** Reads the rest of the block that starts with this frame. Returns null if the block cannot be decoded. */
  *read(first: Frame): Parser<Headers | null> {
    const hasPriority = (first.flags & frameFlags.priority) !== 0;
    let block = first.body.subarray(first.type === frameTypes.pushPromise ? 4 : hasPriority ? 5 : 0);
    for (let frame = first; (frame.flags & frameFlags.endHeaders) === 0;) {
      frame = yield* readFrame();
      if (frame.type !== frameTypes.continuation || block.length > maxPieceBytes) return null;
      block = Buffer.concat([block, frame.body]);
    }
    try {
      this.#decompressor.write(block);
      this.#decompressor.execute();
    } catch {
      return null;
    }
    const headers = new Map<string, string>();
    for (let field; (field = this.#decompressor.read()) !== null;) headers.set(field.name, field.value);
    return headers;
  }
}

/** Counts the gRPC messages in one direction of a stream. Each starts with a flag byte and a length of four bytes. */
class GrpcMessages {
  count = 0;
  #prefix: number[] = [];
  /** The number of bytes up to the next message. */
  #left = 0;

  add({ body, length }: Frame): void {
    let at = this.#left;
    for (; at < length; at++) {
      if (this.#prefix.push(body[at] ?? 0) === 1) this.count++;
      if (this.#prefix.length === 5) at += Buffer.from(this.#prefix.splice(0)).readUInt32BE(1);
    }
    this.#left = at - length;
  }
}

interface Stream {
  request: Message;
  /** Whether the request gets its site only with the first part of its body. */
  isDeferred?: boolean;
  /** Set for a gRPC call. */
  readonly messages?: Readonly<Record<Side, GrpcMessages>>;
  /** The mark for the parts of the reply's body. */
  replyPart?: Message;
}

class Http2 implements Parsers {
  readonly #rules: Rules;
  readonly #streams = new Map<number, Stream>();
  #hasPreface = false;

  constructor(rules: Rules) {
    this.#rules = rules;
  }

  *requests(): Parser {
    this.#hasPreface = (yield preface.length).toString('latin1') === preface;
    if (!this.#hasPreface) return;
    yield otherFrame;
    yield* this.#readFrames('caller');
  }

  replies(): Parser {
    return this.#readFrames('server');
  }

  *#readFrames(side: Side): Parser {
    for (const decoder = new HeaderDecoder(); ;) {
      const frame = yield* readFrame();
      const hasHeaders = frame.type === frameTypes.headers || frame.type === frameTypes.pushPromise;
      const headers = hasHeaders ? yield* decoder.read(frame) : undefined;
      if (headers === null) return;
      // The server's first settings get no site, because a probe of its port receives them too.
      if (!this.#hasPreface) continue;
      const messages = this.#name(side, frame, frame.type === frameTypes.headers ? headers : undefined);
      if (messages.every((one) => one === bodyPart))
        yield side === 'caller' ? otherFrame : { ...otherFrame, reply: 'push' };
      yield* messages;
    }
  }

  #name(side: Side, frame: Frame, headers: Headers | undefined): readonly Message[] {
    const isOpening = side === 'caller' && headers?.has(':method') === true;
    if (isOpening) remember(this.#streams, frame.stream, this.#open(headers));
    const stream = this.#streams.get(frame.stream);
    if (stream === undefined) return [];
    const isEnd = frame.type <= frameTypes.headers && (frame.flags & frameFlags.endStream) !== 0;
    if (frame.type === frameTypes.reset || (isEnd && side === 'server')) this.#streams.delete(frame.stream);
    const status = Number(headers?.get(':status') ?? 0);
    if (status >= 400 || (headers?.get('grpc-status') ?? '0') !== '0') return [answer(stream.request, 'error')];
    if (stream.messages !== undefined) return nameGrpcFrame(side, frame, isEnd, stream.request, stream.messages[side]);
    if (stream.isDeferred === true && side === 'caller' && (isEnd || frame.type === frameTypes.data)) {
      const name = addOperation(stream.request.name, frame.body.toString('latin1', 0, 65_536));
      stream.request = { name, role: 'durable' };
      stream.isDeferred = false;
      return [stream.request];
    }
    if (isOpening) return stream.isDeferred === true ? [] : [stream.request];
    if (frame.type === frameTypes.data) return [(side === 'server' && stream.replyPart) || bodyPart];
    if (headers === undefined || status < 200) return [];
    stream.replyPart = markBody(headers);
    return [answer(stream.request, 'plain')];
  }

  #open(headers: Headers): Stream {
    const method = headers.get(':method') ?? '';
    const [path = ''] = (headers.get(':path') ?? '').split('?', 1);
    if (headers.get('content-type')?.startsWith('application/grpc') !== true) {
      const name = nameRequest(method, path, headers, this.#rules);
      return { request: { name, role: 'durable' }, isDeferred: awaitsBody(method, headers) };
    }
    const messages = { caller: new GrpcMessages(), server: new GrpcMessages() };
    return { request: { name: path.slice(1), role: 'durable' }, messages };
  }
}

/**
 * A stream may stay open and carry the work of many calls, both reads and writes. Its later messages are therefore also
 * named by their cause.
 */
function nameGrpcFrame(
  side: Side,
  frame: Frame,
  isEnd: boolean,
  request: Message,
  messages: GrpcMessages,
): readonly Message[] {
  const before = messages.count;
  if (frame.type === frameTypes.data) messages.add(frame);
  const { count } = messages;
  const later: Message = { ...request, ...(side === 'server' && { reply: 'push' }) };
  const named: Message[] = [];
  if (before === 0 && (count > 0 || isEnd)) named.push(side === 'server' ? answer(request, 'plain') : request);
  if (count > Math.max(1, before))
    named.push({ ...later, name: `${request.name}, later message`, isNamedByCause: true });
  if (isEnd && count > 1) named.push({ ...later, name: `${request.name}, end of stream` });
  return named;
}
