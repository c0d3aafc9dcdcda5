/**
 * A Byzantine replica made of two correct copies with the same identity (Bano et al., "Twins: BFT Systems Made Robust").
 * Each correct replica and each client talks to one of the copies, and the assignment changes periodically. To its peers,
 * the replica therefore equivocates, forgets its votes and omits messages.
 *
 * Several such replicas collude: they derive the same assignment from their wall clocks, and each copy talks to its
 * counterparts.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import { seeded } from '../../src/core/random.ts';
import type { Now } from '../../src/core/time.ts';
import type { Effects, Input, Machine, NodeContext } from '../../src/protocol/protocol.ts';
import type { PbftMessage, PbftTypes, Vote } from './messages.ts';
import { CorrectNode } from './protocol.ts';
import { parseSettings } from './settings.ts';

type TwinName = 'twin-a' | 'twin-b';

interface Twin {
  readonly node: CorrectNode;
  readonly effects: Effects<PbftTypes>;
}

/** The length of an epoch, in view timeouts. Peers and clients are reassigned to the two copies in each epoch. */
const timeoutsPerEpoch = 3;

/** The number of recent sequence numbers whose votes are remembered, in order to detect contradictory votes. */
const maxRememberedVotes = 256;

export class TwinsNode implements Machine<PbftTypes> {
  readonly #byzantine: readonly NodeId[];
  readonly #correct: readonly NodeId[];
  readonly #epochLength: number;
  readonly #twins: Record<TwinName, Twin>;
  readonly #counters = { withheld: 0, altered: 0, contradicted: 0 };
  /** For each recent sequence number, the first vote that either copy sent for it in the latest view. */
  readonly #sent = new Map<number, { readonly vote: Vote; isContradicted: boolean }>();
  #epoch: number | null = null;
  #peersOfA: readonly NodeId[] = [];

  constructor(now: Now, context: NodeContext, effects: Effects<PbftTypes>) {
    this.#byzantine = context.options.byzantine ?? [];
    this.#correct = context.nodes.filter((node) => !this.#byzantine.includes(node));
    this.#epochLength = timeoutsPerEpoch * parseSettings(context.options).viewTimeout;
    this.#assignPeers(now, effects);
    this.#twins = {
      'twin-a': this.#startTwin('twin-a', context, effects),
      'twin-b': this.#startTwin('twin-b', context, effects),
    };
  }

  step(now: Now, input: Input<PbftTypes>, effects: Effects<PbftTypes>): void {
    this.#assignPeers(now, effects);
    const twin = this.#twins[this.#route(input)];
    twin.node.step(now, input.kind === 'scoped' ? (input.input as Input<PbftTypes>) : input, twin.effects);
  }

  /** Reports this node as the primary if either copy is the primary, and sums the counters of both copies. */
  inspect(): Inspection {
    const a = this.#twins['twin-a'].node.inspect();
    const b = this.#twins['twin-b'].node.inspect();
    const counters: Record<string, number> = { ...this.#counters };
    for (const [name, count] of Object.entries(a.counters ?? {})) counters[name] = count + (b.counters?.[name] ?? 0);
    return { ...(b.leads === true ? b : a), counters };
  }

  peek(key: string): Json {
    return this.#twins['twin-a'].node.peek(key);
  }

  #startTwin(name: TwinName, context: NodeContext, root: Effects<PbftTypes>): Twin {
    const scope = root.scope<PbftTypes>(name);
    const send = (to: NodeId, message: PbftMessage): void => {
      if (this.#byzantine.includes(to)) scope.effects.send(to, message);
      else if (this.#twinOf(to) === name) {
        if (message.type === 'pre-prepare') this.#noteVote(message, root);
        if (message.type === 'prepare') for (const vote of message.votes) this.#noteVote(vote, root);
        root.send(to, message);
      } else if (message.type !== 'status') this.#counters.withheld++;
    };
    const effects = { ...scope.effects, send };
    return { node: new CorrectNode(context, scope.records, effects), effects };
  }

  #assignPeers(now: Now, effects: Effects<PbftTypes>): void {
    const epoch = Math.floor(now.wall / this.#epochLength);
    if (epoch === this.#epoch) return;
    this.#epoch = epoch;
    const random = seeded(epoch).fork(this.#byzantine.join());
    this.#peersOfA = random.shuffle(this.#correct).slice(0, 1 + random.below(Math.max(1, this.#correct.length - 1)));
    effects.log?.(
      `Byzantine: twin-a talks to ${this.#peersOfA.toSorted().join(', ')}, and twin-b to the other correct replicas`,
    );
  }

  #twinOf(peer: NodeId): TwinName {
    return this.#peersOfA.includes(peer) ? 'twin-a' : 'twin-b';
  }

  #route(input: Input<PbftTypes>): TwinName {
    if (input.kind === 'scoped') return input.scope as TwinName;
    if (input.kind === 'message') return this.#twinOf(input.from);
    return input.kind === 'request' && Number(input.body['client']) % 2 === 1 ? 'twin-b' : 'twin-a';
  }

  #noteVote(vote: Vote, effects: Effects<PbftTypes>): void {
    const { view, sequence, digest } = vote;
    const first = this.#sent.get(sequence % maxRememberedVotes);
    if (first?.vote.view !== view || first.vote.sequence !== sequence)
      this.#sent.set(sequence % maxRememberedVotes, { vote, isContradicted: false });
    else if (first.vote.digest !== digest && !first.isContradicted) {
      first.isContradicted = true;
      this.#counters.contradicted++;
      effects.log?.(`Byzantine: equivocated on batch ${sequence} of view ${view}`);
    }
  }
}
