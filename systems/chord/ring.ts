/**
 * Ring maintenance: Zave's join, stabilize and rectify. All of this state is volatile.
 *
 * A successor list is only ever copied from a member, or loses a dead first entry. Without a false suspicion, every list
 * therefore contains the next node of the stable base and skips none, however late a reply arrives. The successors
 * thus always form a single ordered ring, into which stabilization inserts the remaining members.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { NodeContext } from '../../src/protocol/protocol.ts';
import { isInOpenArc, ringPosition } from '../shared/hash-ring.ts';
import { type RingView, formatList, idealSuccessors, listLength, sortClockwise } from './ideal-ring.ts';
import type { MessageOf, Round, Step } from './messages.ts';
import { type Settings, maxSilentRounds } from './settings.ts';

export class Ring {
  readonly self: NodeId;
  readonly #life: number;
  readonly #settings: Settings;
  readonly #contacts: readonly NodeId[];
  readonly #positions: ReadonlyMap<NodeId, number>;
  /** The latest incarnation of each node that has replied. */
  readonly #incarnations = new Map<NodeId, number>();
  #role: RingView['role'];
  #round = 0;
  #successors: readonly NodeId[];
  #predecessors: readonly NodeId[] = [];
  /** The local round number at which this node last heard from each neighbor. */
  readonly #heardIn = { successor: 0, predecessor: 0 };
  /** The round of the predecessor's latest request. */
  #predecessorRound: Round = [0, 0];

  constructor({ self, life, nodes, random }: NodeContext, settings: Settings) {
    this.self = self;
    this.#life = life;
    this.#settings = settings;
    this.#contacts = random.fork('contacts').shuffle(nodes.filter((node) => node !== self));
    this.#positions = new Map(nodes.map((node) => [node, ringPosition(node)]));
    this.#successors = life === 1 ? idealSuccessors(sortClockwise(nodes), self) : [];
    if (life === 1) this.#role = 'starting';
    else this.#role = settings.merge === 'on' ? 'member' : 'joining';
  }

  get isJoining(): boolean {
    return this.#role === 'joining';
  }

  /** The number of stabilization rounds since this node started. */
  get round(): number {
    return this.#round;
  }

  /** The node to join through or to probe in this round. */
  get contact(): NodeId {
    return this.#contacts[this.#round % this.#contacts.length] ?? this.self;
  }

  /** A member without successors is a ring of one, and owns all keys. */
  get successor(): NodeId {
    return this.#successors[0] ?? this.self;
  }

  /** The next nodes clockwise, nearest first. */
  get successors(): readonly NodeId[] {
    return this.#successors;
  }

  /**
   * The previous nodes, nearest first. Stabilization uses only the first; the others mark the bounds of the key ranges
   * that this node replicates.
   */
  get predecessors(): readonly NodeId[] {
    return this.#predecessors;
  }

  position(node: NodeId): number {
    return this.#positions.get(node) as number;
  }

  inspect(): RingView {
    return { role: this.#role, predecessor: this.#predecessors[0] ?? null, successors: this.#successors };
  }

  /**
   * Joins the ring by copying the predecessor's successor list, which may still name this node's previous incarnation.
   */
  join(predecessor: NodeId, successors: readonly NodeId[], step: Step): void {
    if (!this.isJoining) return;
    this.#role = 'member';
    step.effects.log?.(`joined the ring after ${predecessor}`);
    const others = successors.filter((node) => node !== this.self);
    this.#setSuccessors(others.length > 0 ? others : [predecessor], step);
    this.#query(this.successor, step);
  }

  /** Starts a round of stabilization. */
  tick(step: Step): void {
    this.#round++;
    if (this.#isOverdue(this.#heardIn.predecessor)) this.#predecessors = [];
    const [successor] = this.#successors;
    // The nodes of the initial ring may start at different times, so a starting node waits for its successor.
    if (this.#role === 'member' && successor !== undefined && this.#isOverdue(this.#heardIn.successor)) {
      step.effects.presumeDead(successor, this.#incarnations.get(successor) ?? 1);
      this.#setSuccessors(this.#successors.slice(1), step);
    }
    this.#query(this.successor, step);
    if (this.#settings.merge === 'on' && this.contact !== this.successor) this.#query(this.contact, step);
  }

  onStabilize(from: NodeId, request: MessageOf<'stabilize'>, step: Step): void {
    if (!this.isJoining) this.#rectify(from, request);
    step.send(from, {
      type: 'neighbors',
      round: request.round,
      life: this.#life,
      predecessor: this.#predecessors[0] ?? null,
      successors: this.isJoining ? null : this.#successors,
    });
  }

  /**
   * Handles a reply from the successor or a closer member. Copies the sender's successor list, and queries the sender's
   * predecessor if that node is closer still.
   */
  onNeighbors(from: NodeId, { round, life, predecessor, successors }: MessageOf<'neighbors'>, step: Step): void {
    if (round[0] !== this.#life || this.#isOverdue(round[1]) || life < (this.#incarnations.get(from) ?? 1)) return;
    this.#incarnations.set(from, life);
    if (from !== this.successor && (successors === null || !this.#isBetween(from, this.self, this.successor))) return;
    this.#role = 'member';
    if (successors === null) {
      this.#setSuccessors(this.#successors.slice(1), step);
      return this.#query(this.successor, step);
    }
    const { bugs } = this.#settings;
    const rest = bugs.has('frozen-successor-list') ? this.#successors.slice(1) : successors;
    this.#setSuccessors([from, ...rest.filter((node) => this.#isBetween(node, from, this.self))], step);
    if (predecessor === null || !this.#isBetween(predecessor, this.self, from)) return;
    if (bugs.has('adopt-unasked')) this.#setSuccessors([predecessor], step);
    this.#query(predecessor, step);
  }

  /**
   * Makes the sender the predecessor if it is closer than the current predecessor, or if the current one has timed out.
   */
  #rectify(from: NodeId, { round, predecessors }: MessageOf<'stabilize'>): void {
    const [current = this.self] = this.#predecessors;
    if (from === current ? isEarlier(round, this.#predecessorRound) : !this.#isBetween(from, current, this.self))
      return;
    const rest = predecessors.filter((node) => this.#isBetween(node, this.self, from));
    this.#predecessors = [from, ...rest].slice(0, listLength);
    this.#predecessorRound = round;
    this.#heardIn.predecessor = this.#round;
  }

  #query(node: NodeId, step: Step): void {
    if (node === this.self) return;
    step.send(node, { type: 'stabilize', round: [this.#life, this.#round], predecessors: this.#predecessors });
  }

  #setSuccessors(nodes: readonly NodeId[], { effects }: Step): void {
    const before = this.#successors;
    this.#successors = nodes.slice(0, listLength);
    this.#heardIn.successor = this.#round;
    if (nodes[0] !== before[0])
      effects.log?.(`changed its successors from ${formatList(before)} to ${formatList(this.#successors)}`);
  }

  #isOverdue(round: number): boolean {
    return this.#round - round > maxSilentRounds(this.#settings);
  }

  #isBetween(node: NodeId, from: NodeId, to: NodeId): boolean {
    return isInOpenArc(this.position(node), this.position(from), this.position(to));
  }
}

const isEarlier = (one: Round, other: Round): boolean => (one[0] - other[0] || one[1] - other[1]) < 0;
