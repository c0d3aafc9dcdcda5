/**
 * The state of a Raft node (paper, figure 2) and the transitions that change its term, role or log. The message
 * handlers are in protocol.ts. Persistent state is written in the same step that changes it.
 *
 * A node may count its own entry or vote before it is on disk, because the host holds back every message and response
 * until all earlier records are durable. No other node or client can therefore observe a vote, an entry, a commit index
 * or a result until this node's records for it are on disk. If the node crashes before then, nothing was observed. Any
 * vote or acknowledgment that completes a majority is a reply to a message from this node, so it also comes after the
 * sync.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { nanoseconds, type Duration, type Instant, type Now, since } from '../../src/core/time.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, NodeContext, RequestId } from '../../src/protocol/protocol.ts';
import { errorBody, type ErrorBody, type ResponseBody } from '../../src/protocol/wire.ts';
import { SnapshotReceiver } from '../shared/state-transfer.ts';
import type { Entry, RaftDialect, RaftRecord, Snapshot, SnapshotItem } from './messages.ts';
import { formatRead, formatApplied, formatTruncation, identifyEntry } from './logging.ts';
import { Log } from './log.ts';
import { Membership } from './membership.ts';
import { parseSettings, type Settings } from './settings.ts';
import { StateMachine } from './state-machine.ts';

export type Role =
  | { readonly kind: 'follower' }
  | { readonly kind: 'pre-candidate'; readonly grants: Set<NodeId> }
  | { readonly kind: 'candidate'; readonly votes: Set<NodeId> }
  | { readonly kind: 'leader'; readonly leadership: LeaderState };

const followerRole: Role = { kind: 'follower' };

/** A deterministic state machine of a protocol that embeds Raft. Its commands and items must be immutable JSON. */
interface Application {
  /** Applies a committed command. Called in the middle of a step, so it must not call back into Raft. */
  apply(command: object): void;
  /** Returns the state for a snapshot. */
  items(): readonly object[];
  /** Replaces the whole state with the items of a snapshot. */
  restore(items: readonly object[]): void;
}

export interface RaftContext extends NodeContext {
  /** A state machine to replicate in addition to the key-value map. */
  readonly application?: Application;
}

export class RaftNode {
  readonly self: NodeId;
  /** All nodes, including spares that are not members. */
  readonly nodes: readonly NodeId[];
  readonly settings: Settings;
  readonly membership: Membership;
  readonly log: Log = new Log();
  readonly stateMachine: StateMachine;
  readonly application: Application | undefined;

  role: Role = followerRole;
  /** The leader of the current term, if known. */
  leader: NodeId | null = null;
  commitIndex = 0;
  lastApplied = 0;
  /** The start of the election timeout: when this node last heard from a leader, voted or campaigned. */
  electionTimerStart: Instant;
  /**
   * When this node last heard from any leader. With reads=lease, it is also set at startup, because the node may have
   * confirmed a lease just before it crashed.
   */
  heardAt: Instant | null = null;
  /** The last index of the snapshot on disk. The in-memory log also keeps the entries since the previous snapshot. */
  snapshotIndex = 0;
  readonly incoming: SnapshotReceiver<SnapshotItem> = new SnapshotReceiver();
  /** Local reads waiting for this node to catch up with their session token. */
  localReads: LocalRead[] = [];

  /** Whether to log every read and committed command. */
  logsOperations = true;

  /** The monotonic time of the current step. */
  now: Instant;
  /** The time used for leases and quorum checks. Equals `now`, except with the bug wall-clock-lease. */
  leaderClock: Instant;
  effects: Effects<RaftDialect>;

  readonly #context: NodeContext;
  #term = 0;
  #votedFor: NodeId | null = null;
  #electionTimeout: Duration = nanoseconds(0);

  constructor(now: Now, context: RaftContext, records: Iterable<RaftRecord>, effects: Effects<RaftDialect>) {
    this.#context = context;
    this.self = context.self;
    this.nodes = context.nodes;
    this.settings = parseSettings(context.options);
    this.membership = new Membership(context.self, context.members);
    this.stateMachine = new StateMachine(this.settings);
    this.application = context.application;
    this.now = now.monotonic;
    this.leaderClock = now.monotonic;
    this.electionTimerStart = this.now;
    if (this.settings.reads === 'lease') this.heardAt = this.now;
    this.effects = effects;
    for (const record of records) this.#recover(record);
  }

  get term(): number {
    return this.#term;
  }

  get votedFor(): NodeId | null {
    return this.#votedFor;
  }

  /** The time at which this node starts an election unless it hears from a leader. */
  get electionDue(): Instant {
    return (this.electionTimerStart + this.#electionTimeout) as Instant;
  }

  /**
   * Whether this node must reject candidates, because it is the leader or has heard from a leader within the minimum
   * election timeout (dissertation, 4.2.3 and 9.6). This applies even if that leader's term has ended, because its
   * lease may still be valid.
   */
  get hasActiveLeader(): boolean {
    if (this.role.kind === 'leader') return true;
    return this.heardAt !== null && this.now - this.heardAt < this.settings.electionMin;
  }

  /** Sets the time and the effects for the current step. */
  startStep({ wall, monotonic }: Now, effects: Effects<RaftDialect>): void {
    this.now = monotonic;
    this.leaderClock = this.settings.bugs.has('wall-clock-lease') ? wall : monotonic;
    this.effects = effects;
  }

  saveTermAndVote(term: number, vote: NodeId | null): void {
    assertion(term >= this.#term, () => `term went backward from ${this.#term} to ${term}`);
    this.#term = term;
    this.#votedFor = vote;
    const forgets = this.settings.bugs.has('forget-vote') && vote !== this.self;
    if (!forgets) this.effects.persist({ kind: 'state', term, vote });
  }

  append(entry: Entry): number {
    const index = this.log.append(entry);
    if (entry.command.kind === 'members') this.#updateMembership(index, [entry]);
    this.effects.persist({ kind: 'entries', from: index, entries: [entry] });
    return index;
  }

  replaceFrom(from: number, entries: readonly Entry[]): void {
    const { lastIndex } = this.log;
    if (from <= lastIndex) {
      this.effects.log?.(formatTruncation(from, lastIndex));
      this.effects.report?.({ kind: 'discard', ...identifyEntry(from, this.log.termAt(from) ?? 0), term: this.#term });
    }
    assertion(from > this.commitIndex, () => `cannot overwrite entry ${from}: the commit index is ${this.commitIndex}`);
    this.log.replaceFrom(from, entries);
    this.#updateMembership(from, entries);
    this.effects.persist({ kind: 'entries', from, entries });
  }

  /** Rewrites the disk as the snapshot, the term and vote, and the entries after the snapshot. */
  rewriteDisk(snapshot: Snapshot): void {
    this.snapshotIndex = snapshot.index;
    const records: RaftRecord[] = [
      { kind: 'snapshot', snapshot },
      { kind: 'state', term: this.#term, vote: this.#votedFor },
    ];
    const from = snapshot.index + 1;
    if (this.log.lastIndex >= from)
      records.push({ kind: 'entries', from, entries: this.log.slice(from, this.log.lastIndex) });
    this.effects.compact(records);
  }

  /** Restores the state from a snapshot. Later log entries are retained if they match it. */
  restore({ index, term, members, items }: Snapshot): void {
    this.log.resetTo(index, term);
    this.membership.resetTo(index, members, this.log.slice(index + 1, this.log.lastIndex));
    this.stateMachine.restore(items.filter((item) => item.kind !== 'application'));
    this.application?.restore(items.filter((item) => item.kind === 'application').map(({ data }) => data));
    this.commitIndex = index;
    this.lastApplied = index;
    this.snapshotIndex = index;
  }

  /** Restarts the election timer with a random timeout, which makes split votes rare (paper, 5.2). */
  restartElectionTimer(): void {
    const { electionMin, electionMax } = this.settings;
    this.electionTimerStart = this.now;
    this.#electionTimeout = nanoseconds(
      electionMin + Math.floor(this.#context.random.unit() * (electionMax - electionMin)),
    );
    this.effects.setTimer('election', this.#electionTimeout);
  }

  /** Handles contact from the leader of the current term or a later one. */
  onLeaderContact(term: number, leader: NodeId): void {
    assertion(
      term > this.#term || this.role.kind !== 'leader',
      () => `two leaders in term ${term}: ${leader} and ${this.self}`,
    );
    if (term > this.#term || this.leader !== leader) this.effects.log?.(`following ${leader} in term ${term}`);
    this.becomeFollower(term, leader);
    this.electionTimerStart = this.now;
    this.heardAt = this.now;
  }

  /** Becomes a follower after seeing a higher term in a reply. */
  onHigherTerm(term: number, from: NodeId): void {
    this.effects.log?.(`received higher term ${term} from ${from}`);
    this.becomeFollower(term, null);
  }

  /** Becomes or remains a follower in `term`, which is the current term or a later one. */
  becomeFollower(term: number, leader: NodeId | null): void {
    if (term > this.#term) this.saveTermAndVote(term, null);
    this.leader = leader;
    const { role } = this;
    if (role.kind === 'follower') return;
    this.role = followerRole;
    if (role.kind === 'leader') this.#stepDown(role.leadership);
  }

  /** Advances the commit index and applies the newly committed entries. A leader also responds to their clients. */
  commitTo(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    while (this.lastApplied < this.commitIndex) {
      const entry = this.log.at(this.lastApplied + 1);
      const { command } = entry;
      if (command.kind === 'application') this.application?.apply(command.data);
      const isFromClient = command.kind === 'operation' || command.kind === 'open-session';
      const response = isFromClient ? this.stateMachine.apply(this.lastApplied + 1, command) : null;
      this.lastApplied++;
      if (this.effects.report !== undefined) this.#reportApplied(entry, response);
      if (this.logsOperations && this.effects.log !== undefined) this.#logApplied(entry, response);
      if (this.role.kind !== 'leader' || response === null) continue;
      const request = this.role.leadership.commands.get(this.lastApplied);
      if (request === undefined) continue;
      this.role.leadership.commands.delete(this.lastApplied);
      this.answer(request, response);
    }
    compactIfDue(this);
    answerLocalReads(this);
  }

  /** Sends a state machine result. With reads=local, adds the applied index as the client's session token. */
  answer(request: RequestId, response: ResponseBody): void {
    const isLocal = this.settings.reads === 'local';
    this.effects.reply(request, isLocal ? { ...response, index: this.lastApplied } : response);
  }

  answerRead(request: RequestId, key: string, basis?: string): void {
    if (this.logsOperations) this.effects.log?.(formatRead(this, key, basis));
    this.answer(request, this.stateMachine.read(key));
  }

  /** Redirects the client to the leader. The error is definite: the request had no effect. */
  redirectToLeader(request: RequestId): void {
    this.effects.reply(request, notLeaderError(this.leader));
  }

  /** Reports the entry at its index and, if it executed an operation, the index at which that operation took effect. */
  #reportApplied({ term, command }: Entry, response: ResponseBody | null): void {
    const index = this.lastApplied;
    const isLearned = this.role.kind !== 'leader';
    this.effects.report?.({ kind: 'decide', ...identifyEntry(index, term), index, term: this.#term, isLearned });
    if (command.kind !== 'operation' || this.stateMachine.wasDuplicate || response?.['code'] === codes.abort) return;
    const subject = `operation ${command.sequence} of session ${command.session}`;
    this.effects.report?.({ kind: 'decide', subject, value: `entry ${index}` });
  }

  /**
   * Writes a diagnostic log line for an applied entry. A leader does so for every entry. Other nodes do so only for
   * operations of earlier terms, which keeps their output short.
   */
  #logApplied(entry: Entry, response: ResponseBody | null): void {
    const { role, lastApplied: index } = this;
    if (role.kind !== 'leader' && (entry.term === this.#term || entry.command.kind !== 'operation')) return;
    const text = formatApplied(index, entry, response, this.stateMachine.wasDuplicate);
    if (role.kind !== 'leader') return this.effects.log?.(`applied ${text}`);
    const matched = role.leadership.followers.filter(({ matchIndex }) => matchIndex >= index).map(({ id }) => id);
    const term = entry.term === this.#term ? '' : `; as leader in term ${this.#term}`;
    this.effects.log?.(`committed ${text}; counted copies on ${[this.self, ...matched].join(' ')}${term}`);
  }

  /** Updates the configuration after the log has changed from index `from` onward. */
  #updateMembership(from: number, entries: readonly Entry[]): void {
    const { index } = this.membership;
    this.membership.replaceFrom(from, entries);
    if (this.membership.index !== index)
      this.effects.log?.(
        `switched to configuration ${this.membership.members.join(' ')} at entry ${this.membership.index}`,
      );
  }

  #stepDown({ commands, reads, change, transfer }: LeaderState): void {
    this.effects.clearTimer('heartbeat');
    this.restartElectionTimer();
    const appended = [...commands.values()];
    if (change?.kind === 'appended') appended.push(change.request);
    // A later leader may still commit these entries, so the error must be indefinite.
    const text = `${this.self} stepped down before the command was committed`;
    for (const request of appended) this.effects.reply(request, errorBody(codes.crash, text));
    for (const { request } of reads) this.redirectToLeader(request);
    if (change?.kind === 'catching-up') this.redirectToLeader(change.request);
    if (transfer !== null && transfer.timeoutNowSent) this.effects.reply(transfer.request, { type: 'transfer_ok' });
    else if (transfer !== null) this.redirectToLeader(transfer.request);
  }

  #recover(record: RaftRecord): void {
    if (record.kind === 'snapshot') return this.restore(record.snapshot);
    if (record.kind === 'entries') {
      this.log.replaceFrom(record.from, record.entries);
      return this.membership.replaceFrom(record.from, record.entries);
    }
    this.#term = record.term;
    this.#votedFor = record.vote;
  }
}

const notLeaderError = (leader: NodeId | null): ErrorBody =>
  leader === null
    ? errorBody(codes.temporarilyUnavailable, 'No known leader')
    : errorBody(codes.temporarilyUnavailable, `${leader} is the leader`, { leader });

// ---------------------------------------------------------------------------------------------------------------------
// Leader state

/** Volatile state on leaders. It is discarded when the leader steps down. */
export interface LeaderState {
  /** The index of this term's no-op, which is the first entry of the term to commit. */
  readonly noOp: number;
  /** The other members, plus any server that is catching up or was removed in this term. */
  readonly followers: Follower[];
  /** Client requests waiting for their entry to be applied, by log index. All were appended in this term. */
  readonly commands: Map<number, RequestId>;
  /** Pending ReadIndex reads, oldest first. */
  readonly reads: PendingRead[];
  /** `round` is the latest heartbeat round sent, and `confirmed` is the latest round that a majority has confirmed. */
  round: number;
  confirmed: number;
  /** Send times of recent rounds, oldest first. Used only with reads=lease. */
  readonly sent: SentRound[];
  /** Set when a leadership transfer starts. The leader does not use its lease for the rest of the term. */
  leaseEnded: boolean;
  change: MembershipChange | null;
  transfer: Transfer | null;
}

/** A leader's view of one follower (etcd-io/raft calls it progress). */
export interface Follower {
  readonly id: NodeId;
  /** Whether the follower counts toward majorities. */
  isVoter: boolean;
  /** The highest index known to be replicated on the follower. */
  matchIndex: number;
  /** The index of the next entry to send. Entries between `matchIndex` and this index may be in flight. */
  nextIndex: number;
  /**
   * Whether the leader streams entries to the follower. False while it probes for the last matching index with empty
   * appends.
   */
  streaming: boolean;
  /** The last index of each unacknowledged append that carried entries. */
  inFlight: number[];
  /** The snapshot transfer in progress, if any. */
  sending: { readonly snapshot: Snapshot; offset: number; sentAt: Instant } | null;
  /**
   * The index after which the leader must retain its log for this follower. Otherwise the follower could need another
   * snapshot as soon as it has installed one. Set from the start of a snapshot transfer until the follower has all
   * committed entries.
   */
  recoversFrom: number | null;
  /** `round` is the latest round that the follower confirmed, and `roundSentAt` is when the leader sent that round. */
  round: number;
  roundSentAt: number;
  heardAt: Instant;
}

export interface PendingRead {
  readonly request: RequestId;
  readonly key: string;
  /** The read index: the read waits until this entry is applied. */
  readonly index: number;
  /** The read also waits until a majority confirms this round or a later one. */
  readonly round: number;
}

export interface SentRound {
  readonly round: number;
  readonly at: Instant;
}

export type ChangeType = 'add_server' | 'remove_server';

export type MembershipChange =
  /**
   * The new server is catching up (dissertation, 4.2.1). The current catch-up round ends when the server's log reaches
   * the index `target`.
   */
  | {
      readonly kind: 'catching-up';
      readonly node: NodeId;
      readonly request: RequestId;
      round: number;
      target: number;
      roundStartedAt: Instant;
    }
  | { readonly kind: 'appended'; readonly type: ChangeType; readonly index: number; readonly request: RequestId };

export interface Transfer {
  readonly to: NodeId;
  readonly request: RequestId;
  readonly startedAt: Instant;
  /** Whether `timeout-now` was sent to the target. */
  timeoutNowSent: boolean;
}

export const newFollower = (id: NodeId, next: number, now: Instant, isVoter: boolean): Follower => ({
  id,
  isVoter,
  matchIndex: 0,
  nextIndex: next,
  streaming: true,
  inFlight: [],
  sending: null,
  recoversFrom: null,
  round: 0,
  roundSentAt: -Infinity,
  heardAt: now,
});

/**
 * Returns the highest value that a majority of members has reached. `own` is the leader's value, which counts only if
 * the leader is a member.
 */
export function majorityValue(
  { membership }: RaftNode,
  { followers }: LeaderState,
  own: number,
  of: (follower: Follower) => number,
): number {
  const values = membership.includesSelf ? [own] : [];
  for (const follower of followers) if (follower.isVoter) values.push(of(follower));
  values.sort((one, other) => other - one);
  return values[membership.majority - 1] ?? -Infinity;
}

// ---------------------------------------------------------------------------------------------------------------------
// Log compaction (paper, 7; dissertation, 5)
//
// Every `snapshotEvery` applied entries, a node replaces its log on disk with a snapshot and the entries after it. It
// keeps the entries since the previous snapshot in memory, so a follower that lags slightly needs no snapshot.
// Snapshots include the configuration and the client sessions; without the sessions, replicas would disagree about
// which commands to apply.

function compactIfDue(node: RaftNode): void {
  if (node.lastApplied - node.snapshotIndex < node.settings.snapshotEvery) return;
  const snapshot = takeSnapshot(node);
  node.effects.log?.(
    `compacted the log up to entry ${snapshot.index}; snapshot has members ${snapshot.members.join(' ')}`,
  );
  const discardUpTo = Math.min(node.snapshotIndex, ...retainedIndexes(node));
  node.rewriteDisk(snapshot);
  node.log.compactUpTo(discardUpTo);
  node.membership.compactUpTo(discardUpTo);
}

/**
 * Returns `recoversFrom` for each responsive follower that is catching up. Compaction must retain the entries after
 * these indexes.
 */
const retainedIndexes = (node: RaftNode): readonly number[] =>
  node.role.kind !== 'leader'
    ? []
    : node.role.leadership.followers.flatMap(({ recoversFrom, heardAt }) =>
        recoversFrom !== null && node.leaderClock - heardAt < node.settings.electionMin ? [recoversFrom] : [],
      );

export function takeSnapshot(node: RaftNode): Snapshot {
  const index = node.lastApplied;
  const term = node.log.termAt(index) as number;
  const applicationItems = node.application?.items().map((data): SnapshotItem => ({ kind: 'application', data })) ?? [];
  return {
    index,
    term,
    members: node.membership.at(index),
    items: [...node.stateMachine.items(), ...applicationItems],
  };
}

// ---------------------------------------------------------------------------------------------------------------------
// Local reads (reads=local)
//
// Any node serves reads from its own state machine. All nodes apply the same entries in the same order, so a client
// that never moves backward in the log sees a sequentially consistent store (dissertation, end of 6.4.1). Each
// read carries a session token: the highest index that the client has seen. A node that is behind the token waits up to
// `electionMin` and then rejects the read. Reads may miss other clients' recent writes.

export interface LocalRead {
  readonly request: RequestId;
  readonly key: string;
  /** The session token: the read waits until this entry is applied. */
  readonly after: number;
  readonly until: Instant;
}

export function onLocalRead(node: RaftNode, request: RequestId, key: string, after: number): void {
  const isFresh = node.lastApplied >= after || node.settings.bugs.has('drop-session-token');
  if (isFresh) return node.answerRead(request, key);
  node.localReads.push({ request, key, after, until: (node.now + node.settings.electionMin) as Instant });
  if (node.localReads.length === 1) node.effects.setTimer('reads', node.settings.electionMin);
}

/** Serves the waiting reads whose session token has been applied. */
export function answerLocalReads(node: RaftNode): void {
  if (node.localReads.length === 0) return;
  const ready = node.localReads.filter(({ after }) => after <= node.lastApplied);
  if (ready.length === 0) return;
  node.localReads = node.localReads.filter(({ after }) => after > node.lastApplied);
  for (const { request, key } of ready) node.answerRead(request, key);
}

/** Rejects reads that have waited too long, so that their clients try another node. */
export function onReadsTimer(node: RaftNode): void {
  const overdue = node.localReads.filter(({ until }) => until <= node.now);
  node.localReads = node.localReads.filter(({ until }) => until > node.now);
  for (const { request, after } of overdue)
    node.effects.reply(
      request,
      errorBody(
        codes.temporarilyUnavailable,
        `${node.self} has applied up to entry ${node.lastApplied}, but the read needs entry ${after}`,
      ),
    );
  const [next] = node.localReads;
  if (next !== undefined) node.effects.setTimer('reads', since(node.now, next.until));
}
