/**
 * Two-phase commit over the replicas of a key-value store (Gray 1978).
 *
 * In reading order: the state machine that dispatches inputs, the coordinator, the participant, and reads. The messages
 * are in messages.ts, a node's durable state is in journal.ts, and client operations are in operations.ts.
 */
import { pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { type Json, brief } from '../../src/core/json.ts';
import { type Now, plus, type Instant } from '../../src/core/time.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, NodeContext, Protocol, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, errorBody, type ErrorBody, type ResponseBody } from '../../src/protocol/wire.ts';
import { type Decided, Journal } from './journal.ts';
import {
  type TwoPhaseTypes,
  type TwoPhaseMessage,
  type TwoPhaseRecord,
  type Global,
  type TransactionId,
  type Ack,
  type Ask,
  type Decision,
  type Vote,
  compareIds,
  formatId,
  formatTransaction,
  type Transaction,
  type Prepare,
} from './messages.ts';
import { parseOperation, execute, isReadOnly, keysOf, type Operation } from './operations.ts';
import { parseSettings, type Settings } from './settings.ts';

/** The number of keys whose values are logged after a restart. */
const maxLoggedKeys = 8;

export const twoPhaseProtocol: Protocol<TwoPhaseTypes> = {
  name: 'two-phase-commit',
  start: (now, context, records, effects) => new TwoPhaseMachine({ now, effects }, context, records),
};

/** The state machine of one node. Exported so that tests can inspect `node`. */
export class TwoPhaseMachine implements Machine<TwoPhaseTypes> {
  readonly node: TwoPhaseNode;
  readonly #coordinator: Coordinator;
  readonly #participant: Participant;
  readonly #readers: Readers;
  #timerIsSet = false;

  constructor(step: Step, context: NodeContext, records: Iterable<TwoPhaseRecord>) {
    this.node = new TwoPhaseNode(context, records);
    this.#coordinator = new Coordinator(this.node);
    this.#participant = new Participant(this.node);
    this.#readers = new Readers(this.node);
    if (context.life > 1 && step.effects.log !== undefined)
      for (const line of formatRecovery(this.node.journal)) step.effects.log(line);
    this.#coordinator.recover(step);
    this.#participant.requestDecisions(step);
    this.#setTimer(step);
  }

  step(now: Now, input: Input<TwoPhaseTypes>, effects: Effects<TwoPhaseTypes>): void {
    assertion(input.kind !== 'scoped', () => 'two-phase-commit has no child machine');
    const step = { now, effects };
    if (input.kind === 'message') this.#onMessage(input.from, input.message, step);
    else if (input.kind === 'request') this.#onRequest(input.id, input.body, step);
    else this.#onTimer(step);
    this.#readers.serve(step);
    this.#setTimer(step);
  }

  inspect(): Inspection {
    const { journal } = this.node;
    return {
      role: 'replica',
      keys: journal.keyCount,
      ready: journal.readyCount,
      unacknowledged: this.#coordinator.unacknowledged,
      reads: this.#readers.count,
    };
  }

  peek(key: string): Json {
    return this.node.journal.valueOf(key)?.value ?? null;
  }

  #onMessage(from: NodeId, message: TwoPhaseMessage, step: Step): void {
    switch (message.type) {
      case 'prepare':
        return this.#participant.onPrepare(from, message, step);
      case 'global-commit':
      case 'global-abort':
        return this.#participant.onGlobal(from, message, step);
      case 'vote-commit':
      case 'vote-abort':
        return this.#coordinator.onVote(from, message, step);
      case 'ack':
        return this.#coordinator.onAck(from, message, step);
      case 'ask':
        return this.#coordinator.onAsk(from, message, step);
    }
  }

  #onRequest(id: RequestId, body: RequestBody, step: Step): void {
    const operation = parseOperation(body);
    if ('code' in operation) return step.effects.reply(id, operation);
    if (operation.type === 'read') return this.#readers.onRead(id, operation.key, step);
    this.#coordinator.onOperation(id, operation, step);
  }

  #onTimer(step: Step): void {
    this.#timerIsSet = false;
    this.#coordinator.onTimer(step);
    this.#participant.requestDecisions(step);
    this.#readers.onTimer(step);
  }

  /** Starts the timer unless the node is idle. */
  #setTimer({ effects }: Step): void {
    const isIdle = this.#readers.count + this.node.journal.readyCount + this.#coordinator.unacknowledged === 0;
    if (this.#timerIsSet || isIdle) return;
    this.#timerIsSet = true;
    effects.setTimer('upkeep', this.node.settings.resend);
  }
}

/**
 * The state that all parts of a node share. Every node replicates every key, participates in every transaction, and
 * coordinates the requests it receives.
 */
export class TwoPhaseNode {
  readonly self: NodeId;
  /** The other participants. */
  readonly peers: readonly NodeId[];
  /** The incarnation of this node. */
  readonly life: number;
  readonly settings: Settings;
  readonly journal: Journal;

  constructor({ self, nodes, life, options }: NodeContext, records: Iterable<TwoPhaseRecord>) {
    this.self = self;
    this.peers = nodes.filter((node) => node !== self);
    this.life = life;
    this.settings = parseSettings(options);
    this.journal = new Journal(this.settings, records);
  }
}

/** The current time and the outputs of the step being executed. */
export interface Step {
  readonly now: Now;
  readonly effects: Effects<TwoPhaseTypes>;
}

/** Groups decisions into messages of at most `batch` transactions each. */
const buildDecisionMessages = (decided: readonly Decided[], { batch }: Pick<Settings, 'batch'>): readonly Global[] =>
  (['commit', 'abort'] as const).flatMap((decision) => {
    const ids = decided.filter((one) => one.decision === decision).map(({ id }) => id);
    return splitIntoBatches(ids, batch).map((part): Global => ({ type: `global-${decision}`, ids: part }));
  });

/**
 * Splits `ids` into batches of at most `limit`. Callers send all batches at once, because sending one batch per
 * `resend` interval would make the recovery time grow with the number of locked keys.
 */
const splitIntoBatches = (ids: readonly TransactionId[], limit: number): readonly (readonly TransactionId[])[] =>
  Array.from({ length: Math.ceil(ids.length / limit) }, (_, part) => ids.slice(part * limit, (part + 1) * limit));

/** A transaction whose votes are being collected. */
interface Voting {
  readonly transaction: Transaction;
  readonly request: RequestId;
  /** The response to send to the client if the transaction commits. */
  readonly answer: ResponseBody;
  readonly votes: Set<NodeId>;
  readonly expires: Instant;
  answered: boolean;
}

/**
 * The coordinator of the transactions that clients send to this node. It is also a participant in them.
 *
 * Phase 1: it logs PREPARE, sends it to all other participants and waits for their votes (state WAIT).
 *
 * Phase 2: it logs GLOBAL-COMMIT if all vote commit, or GLOBAL-ABORT if a participant votes abort or a vote times out.
 * It then sends the decision to all participants. The commit point is the log write, so the client gets its reply
 * without waiting for the ACKs: a participant that has not received the decision still holds its locks, which block
 * reads.
 *
 * After a crash, the coordinator aborts its undecided transactions and resends its logged decisions. It forgets a
 * transaction only when every participant has acknowledged the decision, so it can answer any participant that is still
 * in doubt.
 */
class Coordinator {
  readonly #node: TwoPhaseNode;
  readonly #waiting = new Map<string, Voting>();
  /** The participants that have acknowledged each decided transaction. Not persisted. */
  readonly #acks = new Map<string, Set<NodeId>>();
  #sequence = 0;

  constructor(node: TwoPhaseNode) {
    this.#node = node;
  }

  /** The number of this coordinator's decisions that some participant has not acknowledged yet. */
  get unacknowledged(): number {
    return this.#node.journal.decidedCount(this.#node.self);
  }

  /**
   * Aborts the transactions that were undecided at the crash, and resends decisions. Aborting is safe because no commit
   * is sent before it is logged.
   */
  recover(step: Step): void {
    const { self, peers, journal } = this.#node;
    // In a single-node cluster, END is logged right after the decision. The crash may have torn the END record, so log
    // it now.
    if (peers.length === 0) for (const { id } of journal.decisionsBy(self)) journal.end(id, step.effects);
    for (const { id } of journal.ready())
      if (id.coordinator === self) {
        step.effects.log?.(`aborted ${formatId(id)}: it was undecided when the node crashed`);
        this.#log(id, 'abort', step);
      }
    this.#resendDecisions(step);
  }

  onOperation(request: RequestId, operation: Operation, step: Step): void {
    const { peers, journal, settings } = this.#node;
    const { effects, now } = step;
    const keys = keysOf(operation);
    const ignoresLocks = settings.bugs.has('audit-ignores-locks') && isReadOnly(operation);
    if (!ignoresLocks && keys.some((key) => journal.isLocked(key))) {
      effects.log?.(`rejected ${operation.type}: ${formatLocks(journal, keys)}`);
      return effects.reply(request, conflict);
    }
    const { writes, answer } = execute(operation, (key) => journal.valueOf(key));
    if (writes.length === 0) {
      effects.log?.(
        `answered ${operation.type} on ${keys.join(' ')} from its own values; ${formatLocks(journal, keys)}`,
      );
      return effects.reply(request, answer);
    }
    if (this.#waiting.size + this.unacknowledged >= settings.maxOpen) return effects.reply(request, tooMany);
    const locked = settings.bugs.has('unlocked-reads') ? writes.map(({ key }) => key) : keys;
    const transaction: Transaction = { id: this.#nextId(), keys: locked, writes };
    journal.prepare(transaction, effects);
    effects.log?.(`preparing ${formatTransaction(transaction)}; ${formatLocks(journal, keys)}`);
    const expires = plus(now.monotonic, settings.timeout);
    const voting: Voting = { transaction, request, answer, votes: new Set(), expires, answered: false };
    this.#waiting.set(formatId(transaction.id), voting);
    if (settings.bugs.has('ack-before-decision')) this.#answer(voting, answer, step);
    if (peers.length === 0) return this.#commit(voting, step);
    this.#sendPrepare(voting, step);
  }

  onVote(from: NodeId, { type, id }: Vote, step: Step): void {
    const voting = this.#waiting.get(formatId(id));
    if (voting === undefined) {
      // The transaction is already decided. A participant that votes abort has aborted, so its vote counts as an ACK. A
      // participant that votes commit still needs the decision.
      if (type === 'vote-abort') this.#acknowledge(from, id, step);
      else this.#answerAsk(from, [id], step);
      return;
    }
    if (type === 'vote-abort') {
      this.#abort(voting, conflict, `${from} voted abort`, step);
      return this.#acknowledge(from, id, step);
    }
    voting.votes.add(from);
    if (voting.votes.size === this.#node.peers.length) this.#commit(voting, step);
  }

  onAck(from: NodeId, { ids }: Ack, step: Step): void {
    for (const id of ids) this.#acknowledge(from, id, step);
  }

  onAsk(from: NodeId, { ids }: Ask, step: Step): void {
    this.#answerAsk(from, ids, step);
  }

  /** Retransmits unanswered messages, and aborts transactions whose votes have timed out. */
  onTimer(step: Step): void {
    const { bugs } = this.#node.settings;
    this.#resendDecisions(step);
    for (const voting of this.#waiting.values())
      if (step.now.monotonic < voting.expires) this.#sendPrepare(voting, step);
      else if (bugs.has('presume-commit-on-timeout')) this.#commit(voting, step);
      else this.#abort(voting, votesMissing, `only ${formatVoters(voting)} voted in time`, step);
  }

  #nextId(): TransactionId {
    this.#sequence++;
    const { self, life } = this.#node;
    return { coordinator: self, life, number: this.#sequence };
  }

  /** Sends PREPARE to the participants that have not voted. */
  #sendPrepare({ transaction, votes }: Voting, { effects }: Step): void {
    const oldest = this.#oldest(transaction.id);
    for (const peer of this.#node.peers)
      if (!votes.has(peer)) effects.send(peer, { type: 'prepare', transaction, oldest });
  }

  /**
   * Returns this coordinator's oldest unfinished transaction. `id` must be one of its unfinished transactions, and is
   * the result if none is older.
   */
  #oldest(id: TransactionId): TransactionId {
    const { self, journal } = this.#node;
    const open = [...this.#waiting.values()].map(({ transaction }) => transaction.id);
    const decided = journal.decisionsBy(self).map((one) => one.id);
    return [...open, ...decided].reduce((one, other) => (compareIds(one, other) < 0 ? one : other), id);
  }

  #commit(voting: Voting, step: Step): void {
    step.effects.log?.(`committed ${formatTransaction(voting.transaction)}: ${formatVoters(voting)} voted commit`);
    this.#decide(voting.transaction.id, 'commit', step);
    this.#answer(voting, voting.answer, step);
  }

  /** Aborts the transaction. The client's error is definite, because a decision is final. */
  #abort(voting: Voting, error: ErrorBody, why: string, step: Step): void {
    step.effects.log?.(`aborted ${formatTransaction(voting.transaction)}: ${why}`);
    this.#decide(voting.transaction.id, 'abort', step);
    this.#answer(voting, error, step);
  }

  /** Logs the decision and sends it to all participants. The host holds the messages until the record is durable. */
  #decide(id: TransactionId, decision: Decision, step: Step): void {
    this.#waiting.delete(formatId(id));
    this.#log(id, decision, step);
    for (const peer of this.#node.peers) step.effects.send(peer, { type: `global-${decision}`, ids: [id] });
  }

  /**
   * Logs GLOBAL-COMMIT or GLOBAL-ABORT. In a single-node cluster there are no ACKs to wait for, so it also ends the
   * transaction.
   */
  #log(id: TransactionId, decision: Decision, { effects }: Step): void {
    const { peers, journal } = this.#node;
    journal.decideOwn(id, decision, effects);
    if (peers.length === 0) journal.end(id, effects);
  }

  #answer(voting: Voting, body: ResponseBody, { effects }: Step): void {
    if (voting.answered) return;
    voting.answered = true;
    effects.log?.(
      `replied to the client of ${formatId(voting.transaction.id)} with ${body.type === 'error' ? `code ${brief(body['code'] ?? null)}` : body.type}`,
    );
    effects.reply(voting.request, body);
  }

  #acknowledge(from: NodeId, id: TransactionId, { effects }: Step): void {
    const { peers, journal } = this.#node;
    const name = formatId(id);
    if (journal.decisionOn(id) === null) return;
    const acks = this.#acks.get(name) ?? new Set<NodeId>();
    this.#acks.set(name, acks.add(from));
    if (acks.size < peers.length) return;
    this.#acks.delete(name);
    effects.log?.(`forgot ${name}: ${[...acks].join(' ')} acknowledged the decision`);
    journal.end(id, effects);
  }

  /**
   * Answers a participant's request for the decisions on `ids`. Undecided transactions are skipped, because their
   * decision is sent later. Forgotten ones are skipped, because the participant has already acknowledged them.
   */
  #answerAsk(from: NodeId, ids: readonly TransactionId[], { effects }: Step): void {
    const { journal, settings } = this.#node;
    const decided = ids.flatMap((id) => {
      const decision = journal.decisionOn(id);
      return decision === null ? [] : { id, decision };
    });
    for (const message of buildDecisionMessages(decided, settings)) {
      effects.log?.(`answered ${from} with ${message.type} for ${message.ids.map(formatId).join(' ')}`);
      effects.send(from, message);
    }
  }

  /** Resends decisions to the participants that have not acknowledged them. */
  #resendDecisions({ effects }: Step): void {
    const { self, peers, journal, settings } = this.#node;
    const decided = journal.decisionsBy(self);
    for (const peer of peers) {
      const unacked = decided.filter(({ id }) => this.#acks.get(formatId(id))?.has(peer) !== true);
      for (const message of buildDecisionMessages(unacked, settings)) effects.send(peer, message);
    }
  }
}

const formatVoters = ({ transaction, votes }: Voting): string => [transaction.id.coordinator, ...votes].join(' ');

const conflict = errorBody(codes.transactionConflict, 'Another transaction holds a conflicting lock');

const votesMissing = errorBody(codes.temporarilyUnavailable, 'Aborted: not all participants voted in time');

const tooMany = errorBody(
  codes.temporarilyUnavailable,
  'Not started: too many transactions are waiting for votes or acknowledgments',
);

/**
 * A participant in the transactions of other coordinators. It is in state INIT until PREPARE arrives. If it cannot lock
 * all keys, it votes abort and is done. Otherwise it logs PREPARE, votes commit and is READY. A READY participant must
 * not abort unilaterally, because the coordinator may have committed. It blocks, holds its locks, and keeps requesting
 * the decision.
 *
 * Messages may be delayed, so a PREPARE for a finished transaction must not be mistaken for a new one. A participant
 * remembers each decision until the coordinator reports that all participants have acknowledged it, and ignores any
 * PREPARE older than the coordinator's `oldest`.
 */
class Participant {
  readonly #node: TwoPhaseNode;
  /** When this incarnation started waiting for each decision. Used only by the `unilateral-abort` bug. */
  readonly #waitingSince = new Map<string, Instant>();
  /** The transactions whose decision has already been requested. Used only for logging. */
  readonly #requested = new Set<string>();

  constructor(node: TwoPhaseNode) {
    this.#node = node;
  }

  onPrepare(from: NodeId, { transaction, oldest }: Prepare, step: Step): void {
    const { journal, settings } = this.#node;
    const { id, keys } = transaction;
    journal.forgetOlder(oldest);
    const vote = (type: 'vote-commit' | 'vote-abort'): void => step.effects.send(from, { type, id });
    if (step.effects.log !== undefined) this.#logRepeatedPrepare(transaction, step);
    if (!settings.bugs.has('accept-old-prepare')) {
      // The transaction has finished, so the coordinator needs no vote.
      if (journal.isFinished(id)) return;
      const decision = journal.decisionOn(id);
      if (decision !== null) return decision === 'abort' ? vote('vote-abort') : undefined;
    }
    if (journal.isReady(id)) return vote('vote-commit');
    if (keys.some((key) => journal.isLocked(key))) {
      step.effects.log?.(`voted to abort ${formatTransaction(transaction)}, because ${formatLocks(journal, keys)}`);
      journal.decide(id, 'abort', step.effects);
      return vote('vote-abort');
    }
    journal.voteCommit(transaction, step.effects);
    step.effects.log?.(`voted to commit ${formatTransaction(transaction)}; ${formatLocks(journal, keys)}`);
    vote('vote-commit');
  }

  /** Applies decisions that are new, and always acknowledges, because an earlier ACK may have been lost. */
  onGlobal(from: NodeId, { type, ids }: Global, step: Step): void {
    const decision = type === 'global-commit' ? 'commit' : 'abort';
    for (const id of ids) this.#applyDecision(id, decision, `as decided by ${from}`, step);
    step.effects.send(from, { type: 'ack', ids });
  }

  /**
   * Applies a decision unless it is already known. A participant that missed the PREPARE logs the decision too, so that
   * it rejects the PREPARE if it arrives later.
   */
  #applyDecision(id: TransactionId, decision: Decision, why: string, step: Step): void {
    const { journal } = this.#node;
    if (!journal.isReady(id) && (journal.isFinished(id) || journal.decisionOn(id) !== null)) return;
    step.effects.log?.(formatDecision(journal, id, decision, why));
    this.#waitingSince.delete(formatId(id));
    this.#requested.delete(formatId(id));
    journal.decide(id, decision, step.effects);
  }

  /** Requests the decisions of all READY transactions from their coordinators. */
  requestDecisions(step: Step): void {
    const { peers, journal, settings } = this.#node;
    for (const peer of peers) {
      const waiting = journal.ready().filter(({ id }) => id.coordinator === peer);
      if (settings.bugs.has('unilateral-abort')) this.#abortOnTimeout(waiting, step);
      const ids = waiting.map(({ id }) => id);
      for (const part of splitIntoBatches(ids, settings.batch)) step.effects.send(peer, { type: 'ask', ids: part });
      if (step.effects.log !== undefined) this.#logRequests(peer, ids, step);
    }
  }

  /** Logs only the first request for each decision, not the retransmissions. */
  #logRequests(peer: NodeId, ids: readonly TransactionId[], { effects }: Step): void {
    const fresh = ids.map(formatId).filter((name) => !this.#requested.has(name));
    for (const name of fresh) this.#requested.add(name);
    if (fresh.length > 0) effects.log?.(`asking ${peer} for the decision on ${fresh.join(' ')}`);
  }

  /** Logs a PREPARE for a transaction that this node already knows. */
  #logRepeatedPrepare(transaction: Transaction, { effects }: Step): void {
    const { journal } = this.#node;
    const { id } = transaction;
    const record = journal.isReady(id) ? 'prepare' : journal.decisionOn(id);
    if (record === null && !journal.isFinished(id)) return;
    const state = record === null ? 'is already finished' : `already has a record (${record})`;
    effects.log?.(`received PREPARE for ${formatTransaction(transaction)}, which ${state}`);
  }

  /** Implements the `unilateral-abort` bug: aborts transactions whose decision has not arrived in time. */
  #abortOnTimeout(transactions: readonly Transaction[], step: Step): void {
    const { timeout } = this.#node.settings;
    for (const { id } of transactions) {
      const since = this.#waitingSince.get(formatId(id)) ?? step.now.monotonic;
      this.#waitingSince.set(formatId(id), since);
      if (step.now.monotonic >= plus(since, timeout))
        this.#applyDecision(id, 'abort', 'after timing out waiting for the decision', step);
    }
  }
}

interface Reader {
  readonly request: RequestId;
  readonly key: string;
  readonly expires: Instant;
}

/**
 * Serves reads from the local replica. Every committed write needed this node's vote, so the node either has the value
 * or still holds the lock. A locked key may have a newer committed value, so a read of it waits for the lock to be
 * released. If that takes too long, the read times out so that the client can try another node.
 */
class Readers {
  readonly #node: TwoPhaseNode;
  #waiting: readonly Reader[] = [];

  constructor(node: TwoPhaseNode) {
    this.#node = node;
  }

  get count(): number {
    return this.#waiting.length;
  }

  onRead(request: RequestId, key: string, step: Step): void {
    const reader = { request, key, expires: plus(step.now.monotonic, this.#node.settings.timeout) };
    if (!this.#mustWait(key)) return this.#answer(reader, step);
    step.effects.log?.(`blocked a read of ${key}: ${formatLock(this.#node.journal, key)}`);
    this.#waiting = [...this.#waiting, reader];
  }

  /** Answers the waiting reads whose keys are unlocked. Call it after every step, since any step may release locks. */
  serve(step: Step): void {
    const free = this.#waiting.filter(({ key }) => !this.#mustWait(key));
    if (free.length === 0) return;
    this.#waiting = this.#waiting.filter((reader) => !free.includes(reader));
    for (const reader of free) this.#answer(reader, step);
  }

  onTimer({ now, effects }: Step): void {
    const late = this.#waiting.filter(({ expires }) => now.monotonic >= expires);
    this.#waiting = this.#waiting.filter((reader) => !late.includes(reader));
    for (const { request, key } of late) {
      effects.log?.(`timed out on a read of ${key}: ${formatLocks(this.#node.journal, [key])}`);
      effects.reply(request, errorBody(codes.temporarilyUnavailable, `${key} is locked by an undecided transaction`));
    }
  }

  #mustWait(key: string): boolean {
    const { journal, settings } = this.#node;
    return journal.isLocked(key) && !settings.bugs.has('read-ignores-lock');
  }

  #answer({ request, key }: Reader, { effects }: Step): void {
    effects.log?.(formatRead(this.#node.journal, key));
    effects.reply(request, execute({ type: 'read', key }, (name) => this.#node.journal.valueOf(name)).answer);
  }
}

/** The log line of a node that has restarted. */
function formatRecovery(journal: Journal): readonly string[] {
  const open = journal.ready();
  return [
    `recovered ${pluralize(journal.keyCount, 'key')} and ${pluralize(open.length, 'undecided transaction')}`,
    ...journal
      .latestAdded(maxLoggedKeys)
      .map(({ key, value, version }) => `recovered ${key} = ${brief(value)}, version ${version}`),
    ...open.map((one) => `recovered undecided ${formatTransaction(one)}; ${formatLocks(journal, one.keys)}`),
  ];
}

/** Describes which transactions hold locks on `keys`. */
function formatLocks(journal: Journal, keys: readonly string[]): string {
  const locked = keys.filter((key) => journal.isLocked(key));
  const locks = [...groupBy(locked, (key) => journal.lockOwner(key))].map(
    ([owner, own]) => `${own.join(' ')} ${own.length === 1 ? 'is' : 'are'} locked by ${owner}`,
  );
  return locks.length === 0 ? 'nothing is locked' : locks.join(', ');
}

const formatLock = (journal: Journal, key: string): string => `${key} is locked by ${journal.lockOwner(key)}`;

function formatRead(journal: Journal, key: string): string {
  const held = journal.valueOf(key);
  const found = held === null ? 'nothing' : `${brief(held.value)}, version ${held.version}`;
  return `read ${key} = ${found}${journal.isLocked(key) ? `; ${formatLock(journal, key)}` : ''}`;
}

/**
 * The log line of a participant that applies a decision. If it never received the PREPARE, it has no writes to show.
 */
function formatDecision(journal: Journal, id: TransactionId, decision: 'commit' | 'abort', why: string): string {
  const transaction = journal.ready().find((one) => formatId(one.id) === formatId(id));
  const what = transaction === undefined ? `${formatId(id)} (never prepared here)` : formatTransaction(transaction);
  return `${decision === 'commit' ? 'committed' : 'aborted'} ${what}, ${why}`;
}
