/**
 * A Byzantine replica that runs the correct protocol but alters or withholds some of its output. It is needed to test
 * message validation, because the Twins behavior (twins.ts) sends only messages that a correct replica could send. The
 * replica signs only with its own name.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import type { Now } from '../../src/core/time.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, NodeContext } from '../../src/protocol/protocol.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { readResponse } from '../shared/register.ts';
import type { Certified, NewView, PbftMessage, PbftRecord, PbftTypes, Proposal } from './messages.ts';
import { CorrectNode } from './protocol.ts';
import { decodeRequest } from './requests.ts';
import { Signer, digestOf } from './signatures.ts';

/**
 * A client gets forged replies if its number is a multiple of this stride. All lying replicas send it the same forged
 * replies.
 */
const deceivedClientStride = 5;

/** Rare messages are altered more often, so that short runs cover them too. */
const lieProbability = ({ type }: PbftMessage): number =>
  type === 'view-change' || type === 'new-view' || type === 'state' ? 0.5 : 0.1;

/** Forges a reply: a read finds no key, and any other operation is reported as aborted. */
const forgeReply = ({ type, key }: RequestBody): ResponseBody =>
  type === 'read' && typeof key === 'string' ? readResponse(key, undefined) : errorBody(codes.abort, 'Aborted');

interface Lie {
  /** The message to send instead of the original, or null to withhold it. */
  readonly replacement: PbftMessage | null;
  /** The replicas that are lied to. All other recipients get the original message. */
  readonly recipients: readonly NodeId[];
}

export class LyingNode implements Machine<PbftTypes> {
  readonly #context: NodeContext;
  readonly #random: Random;
  readonly #signer: Signer;
  readonly #effects: Effects<PbftTypes>;
  readonly #node: CorrectNode;
  readonly #counters = { withheld: 0, altered: 0, contradicted: 0 };
  /**
   * The latest outgoing message and the lie chosen for it. It is cached so that all copies of a broadcast use the same
   * lie.
   */
  #latest: { readonly message: PbftMessage; readonly lie: Lie | null } | null = null;
  /** The key of the latest request, which forged writes target. */
  #key: Json = '';

  constructor(context: NodeContext, records: Iterable<PbftRecord>, effects: Effects<PbftTypes>) {
    this.#context = context;
    this.#random = context.random.fork('lies');
    this.#signer = new Signer(context.self);
    this.#effects = { ...effects, send: (to, message) => this.#send(to, message, effects) };
    this.#node = new CorrectNode(context, records, this.#effects);
  }

  step(now: Now, input: Input<PbftTypes>, effects: Effects<PbftTypes>): void {
    if (input.kind !== 'request') return this.#node.step(now, input, this.#effects);
    this.#key = input.body['key'] ?? this.#key;
    const request = decodeRequest(input.body);
    if (request === null || request.client % deceivedClientStride !== 0)
      return this.#node.step(now, input, this.#effects);
    this.#counters.altered++;
    effects.log?.(`Byzantine: forged the reply to a ${input.body.type} of process ${request.client}`);
    effects.reply(input.id, forgeReply(input.body));
    // Pass the request on as a forwarded one, so that it is ordered as usual but gets no second reply.
    const message: PbftMessage = { type: 'forward', requests: [request] };
    this.#node.step(now, { kind: 'message', from: this.#context.self, message }, this.#effects);
  }

  inspect(): Inspection {
    const inspection = this.#node.inspect();
    return { ...inspection, counters: { ...inspection.counters, ...this.#counters } };
  }

  peek(key: string): Json {
    return this.#node.peek(key);
  }

  #send(to: NodeId, message: PbftMessage, effects: Effects<PbftTypes>): void {
    if (this.#latest?.message !== message) this.#latest = { message, lie: this.#drawLie(message) };
    const { lie } = this.#latest;
    if (lie === null || !lie.recipients.includes(to)) return effects.send(to, message);
    const action = lie.replacement === null ? 'withheld' : 'altered';
    this.#counters[action]++;
    effects.log?.(`Byzantine: ${action} a ${message.type} message for ${to}`);
    if (lie.replacement !== null) effects.send(to, lie.replacement);
  }

  #drawLie(message: PbftMessage): Lie | null {
    const random = this.#random;
    if (message.type === 'status' || !random.chance(lieProbability(message))) return null;
    const { nodes } = this.#context;
    return {
      replacement: random.chance(0.25) ? null : this.#alter(message),
      recipients: random.chance(0.5) ? nodes : nodes.filter(() => random.chance(0.5)),
    };
  }

  /** Returns a falsified version of the message, or null if the message only asks for data. */
  #alter(message: PbftMessage): PbftMessage | null {
    const signer = this.#signer;
    switch (message.type) {
      case 'forward':
        return { ...message, requests: this.#forgeBatch(1) };
      case 'pre-prepare': {
        const { view, sequence, batch } = message;
        const other = batch.length > 0 && this.#random.chance(0.5) ? batch.slice(1) : this.#forgeBatch(sequence);
        return { ...message, ...signer.proposal(view, sequence, other) };
      }
      case 'prepare':
      case 'commit':
        return { ...message, votes: message.votes.map((vote) => signer.vote(message.type, { ...vote, digest: 0 })) };
      case 'committed':
        return { ...message, certificates: message.certificates.map((one) => this.#forgeCertificate(one)) };
      case 'checkpoint':
        return { ...message, ...signer.checkpoint({ ...message, digest: 0 }) };
      case 'stable':
        return { ...message, checkpoint: { ...message.checkpoint, sequence: 2 * message.checkpoint.sequence } };
      case 'state': {
        const items = message.chunk.items.map((item) =>
          item.kind === 'value' ? { ...item, value: -1 } : { ...item, sequence: 0 },
        );
        return { ...message, chunk: { ...message.chunk, items } };
      }
      case 'view-change': {
        if (message.prepared.length === 0) return signer.viewChange({ ...message, view: message.view + 1 });
        const prepared = this.#random.chance(0.5) ? [] : message.prepared.map((one) => this.#forgeCertificate(one));
        return signer.viewChange({ ...message, prepared });
      }
      case 'new-view':
        return this.#forgeNewView(message);
      case 'fetch':
      case 'status':
        break;
    }
    return null;
  }

  /** Returns a write that no client has requested, so its signature is invalid. */
  #forgeBatch(timestamp: number): Proposal['batch'] {
    return [this.#signer.request({ client: -1, timestamp, operation: { type: 'write', key: this.#key, value: -1 } })];
  }

  #forgeCertificate(certificate: Certified<Proposal>): Certified<Proposal> {
    const batch = this.#forgeBatch(certificate.sequence);
    return { ...certificate, batch, digest: digestOf(batch) };
  }

  /** Forges a new-view message: replaces its prepared batches with empty ones, and appends a forged batch. */
  #forgeNewView(message: NewView): PbftMessage {
    const { view, base } = message;
    const batches = [...message.proposals.map(() => []), this.#forgeBatch(base + message.proposals.length + 1)];
    const proposals = batches.map((batch, index) => this.#signer.proposal(view, base + 1 + index, batch));
    return this.#signer.newView({ ...message, proposals });
  }
}
