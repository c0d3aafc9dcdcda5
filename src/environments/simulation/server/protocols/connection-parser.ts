/** Recognizes the protocol of a TCP connection from its first bytes, and feeds its writes to that protocol's parsers. */
import type { Message, ParserContext, Parsers, WireProtocol, Side } from './protocol.ts';
import { Reader } from './reader.ts';

const maxOpeningBytes = 16_384;

const openReaders = (parsers: Parsers): Record<Side, Reader> => ({
  caller: new Reader(parsers.requests()),
  server: new Reader(parsers.replies()),
});

export class ConnectionParser {
  readonly #protocols: readonly WireProtocol[];
  readonly #context: ParserContext;
  readonly #openFallback: (hasGivenUp: boolean) => Parsers;
  #readers: Record<Side, Reader>;
  /** The bytes of the side that has written first. Null once the protocol is known, or the other side has written. */
  #opening: { readonly side?: Side; readonly bytes: Buffer } | null = { bytes: Buffer.alloc(0) };

  /** The fallback gets the writes while no protocol is recognized, and after the protocol's parser has given up. */
  constructor(
    protocols: readonly WireProtocol[],
    context: ParserContext,
    openFallback: (hasGivenUp: boolean) => Parsers,
  ) {
    this.#protocols = protocols;
    this.#context = context;
    this.#openFallback = openFallback;
    this.#readers = openReaders(openFallback(false));
  }

  /** Returns the messages that the write completes. */
  read(side: Side, bytes: Buffer): readonly Message[] {
    const unparsed = this.#recognize(side, bytes) ?? bytes;
    const messages = this.#readers[side].read(unparsed);
    if (messages !== null) return messages;
    this.#readers = openReaders(this.#openFallback(true));
    return this.#readers[side].read(bytes) ?? [];
  }

  /** If this write reveals the protocol, switches to its parsers, and returns all bytes of the connection so far. */
  #recognize(side: Side, written: Buffer): Buffer | undefined {
    const opening = this.#opening;
    this.#opening = null;
    if (opening === null || (opening.side ?? side) !== side) return undefined;
    const bytes = Buffer.concat([opening.bytes, written]);
    const protocol = this.#protocols.find(
      (one) => (one.serverStarts ? 'server' : 'caller') === side && one.recognizes(bytes),
    );
    if (protocol !== undefined) this.#readers = openReaders(protocol.open(this.#context));
    else if (bytes.length < maxOpeningBytes) this.#opening = { side, bytes };
    return protocol && bytes;
  }
}
