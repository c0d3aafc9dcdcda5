/**
 * A distributed hash table on Chord (Stoica et al., SIGCOMM 2001), with the corrections of Zave, "Reasoning about
 * Identifier Spaces: How to Make Chord Correct" (IEEE TSE 2017).
 *
 * This file dispatches inputs to the three parts of a node. Read `ring.ts`, `router.ts` and `replica.ts`, in that order.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import { type Duration, type Now, nanoseconds } from '../../src/core/time.ts';
import type { Effects, Input, Machine, NodeContext, Protocol } from '../../src/protocol/protocol.ts';
import type { Version } from '../quorum/messages.ts';
import type { ChordTypes, Message, Step } from './messages.ts';
import { Replica } from './replica.ts';
import { Ring } from './ring.ts';
import { Router } from './router.ts';
import { parseSettings } from './settings.ts';
import type { ChordState } from './picture.ts';

export const chordProtocol: Protocol<ChordTypes> = {
  name: 'chord',
  start: (_now, context, records, effects) => new ChordNode(context, records, effects),
};

class ChordNode implements Machine<ChordTypes> {
  readonly #interval: Duration;
  readonly #ring: Ring;
  readonly #router: Router;
  readonly #replica: Replica;

  constructor(context: NodeContext, records: Iterable<Version>, effects: Effects<ChordTypes>) {
    const settings = parseSettings(context.options);
    this.#interval = settings.stabilize;
    this.#ring = new Ring(context, settings);
    this.#router = new Router(this.#ring, context.life, settings);
    this.#replica = new Replica(this.#ring, settings, records);
    effects.setTimer('stabilize', nanoseconds(context.random.fork('first round').below(this.#interval)));
  }

  step(_now: Now, input: Input<ChordTypes>, effects: Effects<ChordTypes>): void {
    const { self } = this.#ring;
    const local: Message[] = [];
    const step: Step = {
      effects,
      send: (to, message) => (to === self ? void local.push(message) : effects.send(to, message)),
    };
    if (input.kind === 'request') this.#router.onRequest(input.id, input.body, step);
    else if (input.kind === 'message') this.#deliver(input.from, input.message, step);
    else if (input.kind === 'timer') this.#tick(step);
    for (const message of local) this.#deliver(self, message, step);
  }

  inspect(): Inspection {
    return { ...this.#ring.inspect(), counters: { ...this.#router.counters } };
  }

  captureState(): ChordState {
    const ring = this.#ring;
    return { position: ring.position(ring.self), successor: ring.isJoining ? null : ring.successor };
  }

  peek(key: string): Json | undefined {
    return this.#replica.peek(key);
  }

  #tick(step: Step): void {
    this.#ring.tick(step);
    this.#router.tick(step);
    this.#replica.tick(step);
    step.effects.setTimer('stabilize', this.#interval);
  }

  #deliver(from: NodeId, message: Message, step: Step): void {
    switch (message.type) {
      case 'stabilize':
        return this.#ring.onStabilize(from, message, step);
      case 'neighbors':
        return this.#ring.onNeighbors(from, message, step);
      case 'lookup':
        return this.#router.onLookup(message, step);
      case 'found':
        return this.#router.onFound(from, message, step);
      case 'get':
        return step.send(from, { type: 'get-reply', id: message.id, version: this.#replica.get(message.key) });
      case 'put':
        this.#replica.store(message.version, step);
        return step.send(from, { type: 'put-reply', id: message.id });
      case 'get-reply':
      case 'put-reply':
        return this.#router.onOwnerReply(from, message, step);
      case 'transfer':
        return this.#replica.onTransfer(from, message.versions, step);
      case 'transferred':
        return this.#replica.confirm(from, message.held);
    }
  }
}
