/**
 * Three-phase commit over the replicas of a key-value store (Skeen, "Nonblocking Commit Protocols", 1981).
 *
 * In two-phase commit, a participant that has voted commit cannot tell what a dead coordinator has decided, so it
 * blocks. Three-phase commit adds a phase between the votes and the decision, which establishes this invariant: no node
 * commits while a survivor is uncertain, that is, has voted but is not precommitted. The survivors can therefore decide
 * on their own. The argument needs a perfect failure detector: after a false suspicion, two groups of nodes may decide
 * differently. Each node then keeps its own decision.
 *
 * In reading order: the state machine, the rounds of one transaction, and the delivery of decisions. The operations and
 * the journal, with its locks and log, are those of two-phase commit.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import { type Instant, type Now, since } from '../../src/core/time.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, NodeContext, Protocol, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { FailureDetector, type Incarnation } from '../shared/failure-detector.ts';
import { checkSupported, isError } from '../shared/requests.ts';
import { Journal } from '../two-phase-commit/journal.ts';
import {
  type Decision,
  type Global,
  type TransactionId,
  type TwoPhaseRecord,
  compareIds,
  formatId,
  formatTransaction,
} from '../two-phase-commit/messages.ts';
import { execute, keysOf, parseOperation } from '../two-phase-commit/operations.ts';
import { parseSettings as parseJournalSettings } from '../two-phase-commit/settings.ts';
import { countLockTime } from './lock-times.ts';
import type { Prepare, RoundMessage, ThreePhaseTypes, TransactionMessage } from './messages.ts';
import { type Settings, parseSettings } from './settings.ts';

export const operations: readonly string[] = ['read', 'write', 'cas', 'insert', 'txn'];

export const threePhaseProtocol: Protocol<ThreePhaseTypes> = {
  name: 'three-phase-commit',
  start: (now, context, records, effects) => new ThreePhaseMachine({ now, effects }, context, records),
};

/** The current time and the outputs of the step being executed. */
interface Step {
  readonly now: Now;
  readonly effects: Effects<ThreePhaseTypes>;
}

/** The parts of a node that a transaction uses. */
interface Site {
  readonly self: NodeId;
  readonly settings: Settings;
  isDead(participant: Incarnation): boolean;
  /** Logs the decision, and sends it to all other nodes. */
  announce(id: TransactionId, decision: Decision, why: string, step: Step): void;
  /** Logs the decision without sending it. */
  decide(id: TransactionId, decision: Decision, why: string, step: Step): void;
}

/** Every node replicates every key, participates in every transaction, and coordinates the requests that it receives. */
class ThreePhaseMachine implements Machine<ThreePhaseTypes>, Site {
  readonly self: NodeId;
  readonly settings: Settings;
  readonly #life: number;
  readonly #peers: readonly NodeId[];
  readonly #journal: Journal;
  readonly #detector: FailureDetector;
  /** The undecided transactions on which this incarnation has voted, by id. */
  readonly #survivors = new Map<string, Survivor>();
  /**
   * The transactions that were undecided when this node restarted. `restarted` holds the peers that have also restarted
   * without knowing the decision.
   */
  readonly #recovering = new Map<string, { readonly id: TransactionId; readonly restarted: Set<NodeId> }>();
  /** The clients that wait for this node's transactions, with the response to send after a commit. */
  readonly #clients = new Map<string, { readonly request: RequestId; readonly answer: ResponseBody }>();
  /** The peers that have acknowledged the decision on each of this node's transactions. */
  readonly #acks = new Map<string, Set<NodeId>>();
  #counters: NonNullable<Inspection['counters']> = {};
  #sequence = 0;
  #timerIsSet = false;

  constructor(step: Step, context: NodeContext, records: Iterable<TwoPhaseRecord>) {
    this.self = context.self;
    this.settings = parseSettings(context.options);
    this.#life = context.life;
    this.#peers = context.nodes.filter((node) => node !== context.self);
    const { heartbeat, suspectAfter, compactEvery, bugs } = this.settings;
    this.#journal = new Journal(parseJournalSettings({ bug: null, values: { compactEvery } }), records);
    this.#detector = new FailureDetector(context, { interval: heartbeat, timeout: suspectAfter }, step.effects);
    // In a single-node cluster, END is logged right after the decision. The crash may have torn the END record, so log
    // it now.
    if (this.#peers.length === 0)
      for (const { id } of this.#journal.decisionsBy(this.self)) this.#journal.end(id, step.effects);
    for (const transaction of this.#journal.ready()) {
      const { id } = transaction;
      step.effects.log?.(`recovered undecided ${formatTransaction(transaction)}`);
      this.#recovering.set(formatId(id), { id, restarted: new Set() });
      if (bugs.has('restarted-node-decides') && id.coordinator === this.self)
        this.decide(id, 'abort', 'it was undecided when this node crashed', step);
    }
    this.#resend(step);
    this.#setTimer(step);
  }

  step(now: Now, input: Input<ThreePhaseTypes>, effects: Effects<ThreePhaseTypes>): void {
    assertion(input.kind !== 'scoped', () => 'three-phase-commit has no child machine');
    const step = { now, effects };
    if (input.kind === 'message') this.#onMessage(input.from, input.message, step);
    else if (input.kind === 'request') this.#onRequest(input.id, input.body, step);
    else if (input.timer === 'resend') this.#resend(step);
    else if (this.#detector.tick(effects).length > 0) this.#pollSurvivors(step);
    this.#setTimer(step);
  }

  inspect(): Inspection {
    let precommitted = 0;
    let terminating = 0;
    for (const survivor of this.#survivors.values()) {
      if (survivor.isPrecommitted) precommitted++;
      if (survivor.isBackupCoordinator) terminating++;
    }
    return {
      role: terminating > 0 ? 'backup-coordinator' : 'replica',
      keys: this.#journal.keyCount,
      uncertain: this.#survivors.size - precommitted,
      precommitted,
      terminating,
      recovering: this.#recovering.size,
      unacknowledged: this.#journal.decidedCount(this.self),
      counters: this.#counters,
    };
  }

  peek(key: string): Json {
    return this.#journal.valueOf(key)?.value ?? null;
  }

  isDead({ node, life }: Incarnation): boolean {
    return this.#detector.isDead(node, life);
  }

  /**
   * Executes the operation on the local replica. Every commit needs this node's vote, so an unlocked key always holds
   * its latest committed value. An operation that writes nothing therefore needs no commit protocol.
   */
  #onRequest(request: RequestId, body: RequestBody, step: Step): void {
    const { effects } = step;
    const operation = checkSupported(threePhaseProtocol.name, body, operations) ?? parseOperation(body);
    if (isError(operation)) return effects.reply(request, operation);
    const keys = keysOf(operation);
    if (keys.some((key) => this.#journal.isLocked(key))) return effects.reply(request, conflict);
    const { writes, answer } = execute(operation, (key) => this.#journal.valueOf(key));
    if (writes.length === 0) return effects.reply(request, answer);

    const participants = [{ node: this.self, life: this.#life }];
    for (const node of this.#peers) {
      const life = this.#detector.lifeOf(node);
      if (life === null || this.#detector.isDead(node, life))
        return effects.reply(request, unavailable(`${node} is unreachable and cannot vote`));
      participants.push({ node, life });
    }
    const unfinished = [...this.#journal.ready(), ...this.#journal.decisionsBy(this.self)]
      .map(({ id }) => id)
      .filter(({ coordinator }) => coordinator === this.self);
    if (unfinished.length >= this.settings.maxOpen)
      return effects.reply(request, unavailable('too many transactions are unfinished'));

    const id = { coordinator: this.self, life: this.#life, number: ++this.#sequence };
    const oldest = unfinished.reduce((one, other) => (compareIds(one, other) < 0 ? one : other), id);
    const prepare: Prepare = { type: 'prepare', id, keys, writes, participants, oldest };
    effects.log?.(`preparing ${formatTransaction(prepare)}`);
    this.#clients.set(formatId(id), { request, answer });
    this.#lock(prepare, step).requestVotes(step);
  }

  #onMessage(from: NodeId, message: ThreePhaseTypes['message'], step: Step): void {
    if (message.type === 'heartbeat') {
      if (this.#detector.heard(from, message.life) === 'new') this.#pollSurvivors(step);
    } else if ('id' in message) this.#onTransactionMessage(from, message, step);
    else if (message.type === 'ack') for (const id of message.ids) this.#acknowledge(from, id, step);
    else this.#onDecisions(from, message, step);
  }

  /** Dispatches on this node's state in the transaction: survivor, restarted, not voted, decided or finished. */
  #onTransactionMessage(from: NodeId, message: TransactionMessage, step: Step): void {
    const { id } = message;
    if (message.type === 'prepare') this.#journal.forgetOlder(message.oldest);
    const survivor = this.#survivors.get(formatId(id));
    if (survivor !== undefined) {
      if (message.type === 'prepare') survivor.vote(step);
      else if (message.type !== 'recover') survivor.onMessage(from, message, step);
      return;
    }
    const recovering = this.#recovering.get(formatId(id));
    if (recovering !== undefined) {
      if (message.type === 'recover') recovering.restarted.add(from);
      return;
    }
    if (this.#hasNotVoted(id)) {
      if (message.type === 'prepare') this.#onPrepare(message, step);
      else this.decide(id, 'abort', `${from} asked about it before this node had voted`, step);
    }
    const decision = this.#journal.decisionOn(id);
    if (decision !== null) step.effects.send(from, { type: `global-${decision}`, ids: [id] });
  }

  /**
   * Whether this node has yet to vote on the transaction. Always false for its own transactions: a coordinator logs a
   * transaction before it sends anything, so an unknown one must already be finished.
   */
  #hasNotVoted(id: TransactionId): boolean {
    const journal = this.#journal;
    if (id.coordinator === this.self || journal.isFinished(id)) return false;
    return !journal.isReady(id) && journal.decisionOn(id) === null;
  }

  /**
   * Votes on a transaction. Votes abort if PREPARE names an earlier incarnation of this node, because the termination
   * protocol would not ask the current incarnation for its state.
   */
  #onPrepare(prepare: Prepare, step: Step): void {
    const { id, keys, participants } = prepare;
    if (!participants.some(({ node, life }) => node === this.self && life === this.#life))
      return this.decide(id, 'abort', 'PREPARE names an earlier incarnation of this node', step);
    const locked = keys.find((key) => this.#journal.isLocked(key));
    if (locked !== undefined)
      return this.decide(id, 'abort', `${locked} is locked by ${this.#journal.lockOwner(locked)}`, step);
    for (const { node, life } of participants) this.#detector.watch(node, life);
    step.effects.log?.(`voted to commit ${formatTransaction(prepare)}`);
    this.#lock(prepare, step).vote(step);
  }

  #lock(prepare: Prepare, { now, effects }: Step): Survivor {
    const { id, keys, writes } = prepare;
    this.#journal.prepare({ id, keys, writes }, effects);
    const survivor = new Survivor(this, prepare, now.monotonic);
    this.#survivors.set(formatId(id), survivor);
    return survivor;
  }

  announce(id: TransactionId, decision: Decision, why: string, step: Step): void {
    this.decide(id, decision, why, step);
    for (const peer of this.#peers) step.effects.send(peer, { type: `global-${decision}`, ids: [id] });
  }

  /** Logs the decision, which applies the writes and releases the locks, and answers the client. */
  decide(id: TransactionId, decision: Decision, why: string, { now, effects }: Step): void {
    const name = formatId(id);
    const survivor = this.#survivors.get(name);
    const client = this.#clients.get(name);
    effects.log?.(`${pastTense[decision]} ${survivor?.description ?? name}: ${why}`);
    this.#journal.decide(id, decision, effects);
    if (this.#peers.length === 0) this.#journal.end(id, effects);
    if (survivor?.isTerminating === true)
      this.#counters = countLockTime(this.#counters, since(survivor.votedAt, now.monotonic));
    if (client !== undefined) effects.reply(client.request, decision === 'commit' ? client.answer : aborted(why));
    for (const table of [this.#survivors, this.#recovering, this.#clients]) table.delete(name);
  }

  /** Adopts decisions from any node. The original coordinator passes them on, and collects the acknowledgments. */
  #onDecisions(from: NodeId, { type, ids }: Global, step: Step): void {
    const decision = type === 'global-commit' ? 'commit' : 'abort';
    for (const id of ids) {
      const own = this.#journal.decisionOn(id);
      if (this.#journal.isReady(id) || this.#hasNotVoted(id)) {
        const why = `${from} ${pastTense[decision]} it`;
        if (id.coordinator === this.self) this.announce(id, decision, why, step);
        else this.decide(id, decision, why, step);
      } else if (own !== null && own !== decision)
        step.effects.log?.(
          `split decision on ${formatId(id)}: ${pastTense[own]} here, ${pastTense[decision]} on ${from}`,
        );
    }
    if (ids[0]?.coordinator === from) step.effects.send(from, { type: 'ack', ids });
  }

  /**
   * Records a peer's acknowledgment, and forgets the transaction once all peers have logged the decision. The peers
   * forget it later, when a PREPARE carries a newer `oldest`.
   */
  #acknowledge(from: NodeId, id: TransactionId, { effects }: Step): void {
    if (this.#journal.decisionOn(id) === null) return;
    const acks = this.#acks.get(formatId(id)) ?? new Set<NodeId>();
    this.#acks.set(formatId(id), acks.add(from));
    if (acks.size < this.#peers.length) return;
    this.#acks.delete(formatId(id));
    this.#journal.end(id, effects);
  }

  #resend(step: Step): void {
    this.#timerIsSet = false;
    this.#resendDecisions(step);
    this.#pollSurvivors(step);
    this.#recover(step);
  }

  #pollSurvivors(step: Step): void {
    for (const survivor of this.#survivors.values()) survivor.poll(step);
  }

  #resendDecisions({ effects }: Step): void {
    const decided = this.#journal.decisionsBy(this.self);
    for (const peer of this.#peers) {
      if (!this.#detector.isAlive(peer)) continue;
      const missing = decided.filter(({ id }) => this.#acks.get(formatId(id))?.has(peer) !== true);
      for (const decision of ['commit', 'abort'] as const) {
        const ids = missing.filter((one) => one.decision === decision).map(({ id }) => id);
        if (ids.length > 0) effects.send(peer, { type: `global-${decision}`, ids });
      }
    }
  }

  /**
   * Resolves the transactions that were undecided at the restart. The node keeps its locks and asks for the decision,
   * since the survivors may have decided without it. If all nodes have crashed, it waits to hear from every one of
   * them. If all have restarted undecided, no node has committed and none ever will, because only survivors commit, and
   * they log the decision before they reveal it.
   */
  #recover(step: Step): void {
    const { length } = this.#peers;
    const needed = this.settings.bugs.has('recovery-by-majority') ? length / 2 : length;
    for (const { id, restarted } of this.#recovering.values())
      if (restarted.size >= needed)
        this.announce(id, 'abort', `${[this.self, ...restarted].join(' ')} restarted undecided`, step);
      else for (const peer of this.#peers) step.effects.send(peer, { type: 'recover', id });
  }

  /** Starts the retransmission timer unless the node is idle. */
  #setTimer({ effects }: Step): void {
    if (this.#timerIsSet || this.#journal.readyCount + this.#journal.decidedCount(this.self) === 0) return;
    this.#timerIsSet = true;
    effects.setTimer('resend', this.settings.resend);
  }
}

/** A request that the coordinator of a round has sent to the other participants. */
interface Phase {
  readonly type: 'prepare' | 'state-request' | 'precommit';
  /** The participants that have not answered. */
  waiting: readonly Incarnation[];
}

/**
 * One undecided transaction at a node that has voted commit and has not crashed since.
 *
 * Round 0 is the commit protocol: the coordinator collects all votes, sends PRECOMMIT, and commits when every survivor
 * has acknowledged it.
 *
 * Later rounds are the termination protocol. If the coordinator of a round is presumed dead, the next participant
 * becomes the backup coordinator and collects the states of the survivors. It adopts any decision. Otherwise, if all
 * are uncertain, no node can have committed, so it aborts. If one is precommitted, it precommits the others and commits.
 * Skeen's backup coordinator (section 5) collects no states, and decides from its own.
 */
class Survivor {
  readonly votedAt: Instant;
  readonly #site: Site;
  readonly #prepare: Prepare;
  #round = 0;
  #isPrecommitted = false;
  /** Null unless this node coordinates the current round. */
  #phase: Phase | null = null;

  constructor(site: Site, prepare: Prepare, votedAt: Instant) {
    this.#site = site;
    this.#prepare = prepare;
    this.votedAt = votedAt;
  }

  get description(): string {
    return formatTransaction(this.#prepare);
  }

  get isPrecommitted(): boolean {
    return this.#isPrecommitted;
  }

  get isTerminating(): boolean {
    return this.#round > 0;
  }

  get isBackupCoordinator(): boolean {
    return this.isTerminating && this.#phase !== null;
  }

  get #coordinator(): Incarnation {
    const { participants } = this.#prepare;
    return participants[this.#round % participants.length] as Incarnation;
  }

  requestVotes(step: Step): void {
    this.#startPhase('prepare', step);
  }

  vote({ effects }: Step): void {
    const { id } = this.#prepare;
    effects.send(id.coordinator, { type: 'vote-commit', id, round: 0 });
  }

  /**
   * Handles a message, unless it is from an earlier round. A dead coordinator's PRECOMMIT may still be in flight, and
   * must not change a state that this node has already reported to the backup coordinator.
   */
  onMessage(from: NodeId, { type, round }: RoundMessage, step: Step): void {
    if (round < this.#round) return;
    if (round > this.#round) this.#enterRound(round, step);
    switch (type) {
      case 'vote-commit':
        return this.#onAnswer('prepare', from, step);
      case 'precommit':
        this.#precommit(`on the request of ${from}`, step);
        return this.#send(from, 'precommit-ack', step);
      case 'precommit-ack':
        return this.#onAnswer('precommit', from, step);
      case 'state-request':
        return this.#send(from, this.#isPrecommitted ? 'state-precommitted' : 'state-uncertain', step);
      case 'state-precommitted':
        this.#precommit(`because ${from} is precommitted`, step);
        return this.#onAnswer('state-request', from, step);
      case 'state-uncertain':
        return this.#onAnswer('state-request', from, step);
      case 'ask':
        return;
    }
  }

  /** Replaces a dead coordinator, stops waiting for dead participants, and retransmits. */
  poll(step: Step): void {
    const site = this.#site;
    const { id } = this.#prepare;
    const isOverdue = since(this.votedAt, step.now.monotonic) >= site.settings.timeout;
    const phase = this.#phase;
    if (phase?.type === 'prepare' && isOverdue)
      return site.announce(id, 'abort', `${formatNodes(phase.waiting)} did not vote in time`, step);
    if (phase !== null) return this.#advance(phase, step) ? undefined : this.#sendRequests(phase, step);
    if (site.settings.bugs.has('commit-on-timeout') && this.#isPrecommitted && isOverdue)
      return site.decide(id, 'commit', 'it is precommitted, and no decision arrived in time', step);
    while (site.isDead(this.#coordinator)) this.#enterRound(this.#round + 1, step);
    if (this.isTerminating && this.#phase === null) this.#send(this.#coordinator.node, 'ask', step);
  }

  #enterRound(round: number, step: Step): void {
    this.#round = round;
    this.#phase = null;
    if (this.#coordinator.node !== this.#site.self) return;
    step.effects.log?.(`took over ${this.description} from ${this.#prepare.id.coordinator} as backup coordinator`);
    this.#startPhase('state-request', step);
  }

  #precommit(why: string, { effects }: Step): void {
    if (!this.#isPrecommitted) effects.log?.(`precommitted ${this.description} ${why}`);
    this.#isPrecommitted = true;
  }

  #startPhase(type: Phase['type'], step: Step): void {
    const phase = { type, waiting: this.#prepare.participants.filter(({ node }) => node !== this.#site.self) };
    this.#phase = phase;
    if (!this.#advance(phase, step)) this.#sendRequests(phase, step);
  }

  #onAnswer(type: Phase['type'], from: NodeId, step: Step): void {
    const phase = this.#phase;
    if (phase?.type !== type) return;
    phase.waiting = phase.waiting.filter(({ node }) => node !== from);
    this.#advance(phase, step);
  }

  /** Ends the phase if every participant has answered or is presumed dead. Returns whether it has ended. */
  #advance({ type, waiting }: Phase, step: Step): boolean {
    const site = this.#site;
    if (!waiting.every((participant) => site.isDead(participant))) return false;
    const { id } = this.#prepare;
    const dead = waiting.length === 0 ? '' : `; presumed dead: ${formatNodes(waiting)}`;
    if (type === 'precommit') site.announce(id, 'commit', `all survivors are precommitted${dead}`, step);
    else if (type === 'prepare' && waiting.length > 0) site.announce(id, 'abort', `votes are missing${dead}`, step);
    else if (type === 'state-request' && !this.#isPrecommitted)
      site.announce(id, 'abort', `all survivors are uncertain${dead}`, step);
    else if (type === 'state-request' && site.settings.bugs.has('termination-always-aborts'))
      site.announce(id, 'abort', `no survivor knows the decision${dead}`, step);
    else this.#startPrecommit(step);
    return true;
  }

  #startPrecommit(step: Step): void {
    const site = this.#site;
    this.#precommit('after the last vote', step);
    if (site.settings.bugs.has('commit-before-acks') && !this.isTerminating) {
      for (const { node } of this.#prepare.participants.slice(1)) this.#send(node, 'precommit', step);
      return site.announce(this.#prepare.id, 'commit', 'PRECOMMIT was sent', step);
    }
    this.#startPhase('precommit', step);
  }

  #sendRequests({ type, waiting }: Phase, step: Step): void {
    for (const { node } of waiting)
      if (type === 'prepare') step.effects.send(node, this.#prepare);
      else this.#send(node, type, step);
  }

  #send(to: NodeId, type: RoundMessage['type'], { effects }: Step): void {
    effects.send(to, { type, id: this.#prepare.id, round: this.#round });
  }
}

const pastTense = { commit: 'committed', abort: 'aborted' };

const formatNodes = (participants: readonly Incarnation[]): string => participants.map(({ node }) => node).join(' ');

const conflict = errorBody(codes.transactionConflict, 'Another transaction holds a conflicting lock');

const unavailable = (why: string): ResponseBody => errorBody(codes.temporarilyUnavailable, `Not started: ${why}`);

/** The response to an aborted transaction. The error is definite, because a decision is final. */
const aborted = (why: string): ResponseBody => errorBody(codes.temporarilyUnavailable, `Aborted: ${why}`);
