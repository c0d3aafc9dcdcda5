/**
 * The Raft protocol. "Paper" refers to Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm"
 * (extended version, 2014), and "dissertation" to Ongaro, "Consensus: Bridging Theory and Practice" (2014).
 *
 * The sections cover leader election, leadership, log replication, linearizable reads, leases, membership changes and
 * leadership transfer, in that order. The node's state is in node.ts, and snapshot transfer is in snapshots.ts.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import type { Json } from '../../src/core/json.ts';
import { type Now, since } from '../../src/core/time.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Effects, Input, Machine, Protocol, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import type {
  Accepted,
  Append,
  AppendReply,
  Command,
  Entry,
  PreVote,
  PreVoteReply,
  RaftDialect,
  RaftMessage,
  RaftRecord,
  Rejected,
  SnapshotReply,
  TimeoutNow,
  Vote,
  VoteReply,
} from './messages.ts';
import {
  formatMembers,
  identifyEntry,
  formatRecovery,
  formatMilliseconds,
  formatRejection,
  formatVote,
} from './logging.ts';
import {
  onReadsTimer,
  onLocalRead,
  RaftNode,
  majorityValue,
  newFollower,
  type LeaderState,
  type Follower,
  type ChangeType,
  type RaftContext,
} from './node.ts';
import { parseRequest } from './requests.ts';
import { onInstallSnapshot, onSnapshotReply, startSnapshotTransfer, resumeSnapshot } from './snapshots.ts';
import { captureLog } from './picture.ts';
import type { LogState } from '../shared/log-picture.ts';

export const raftProtocol: Protocol<RaftDialect> = {
  name: 'raft',
  start: (now, context, records, effects) => new RaftMachine(now, context, records, effects),
};

/** One Raft node as a state machine. Also used by `RaftChild` and by tests. */
export class RaftMachine implements Machine<RaftDialect> {
  readonly node: RaftNode;

  constructor(now: Now, context: RaftContext, records: Iterable<RaftRecord>, effects: Effects<RaftDialect>) {
    this.node = new RaftNode(now, context, records, effects);
    this.node.restartElectionTimer();
    if (context.life > 1) effects.log?.(formatRecovery(this.node));
    const { term, log, snapshotIndex: index } = this.node;
    effects.report?.({ kind: 'recover', term });
    // The snapshot may have become durable just before the crash, so that its entries were never reported.
    if (index > 0) effects.report?.({ kind: 'decide', ...identifyEntry(index, log.termAt(index) ?? 0), index, term });
  }

  step(now: Now, input: Input<RaftDialect>, effects: Effects<RaftDialect>): void {
    const { node } = this;
    node.startStep(now, effects);
    assertion(input.kind !== 'scoped', () => 'raft has no child machine');
    if (input.kind === 'message') onMessage(node, input.from, input.message);
    else if (input.kind === 'request') onRequest(node, input.id, input.body);
    else if (input.timer === 'heartbeat') onHeartbeatTimer(node);
    else if (input.timer === 'reads') onReadsTimer(node);
    else onElectionTimer(node);
  }

  /** Appends a command of the application, as a step of its own. This node must be the leader. */
  propose(now: Now, data: object, effects: Effects<RaftDialect>): void {
    const { node } = this;
    node.startStep(now, effects);
    assertion(node.role.kind === 'leader', () => `${node.self} cannot propose a command as ${node.role.kind}`);
    propose(node, node.role.leadership, { kind: 'application', data });
  }

  inspect(): Inspection {
    const { role, term, leader, commitIndex: commit, lastApplied: applied, log, snapshotIndex, membership } = this.node;
    const { members } = membership;
    return { role: role.kind, term, leader, commit, applied, length: log.lastIndex, snapshot: snapshotIndex, members };
  }

  captureState(): LogState {
    return captureLog(this.node);
  }

  peek(key: string): Json {
    return this.node.stateMachine.peek(key);
  }
}

function onMessage(node: RaftNode, from: NodeId, message: RaftMessage): void {
  switch (message.type) {
    case 'append':
      return onAppend(node, from, message);
    case 'append-reply':
    case 'snapshot-reply':
      return onFollowerReply(node, from, message);
    case 'snapshot':
      return onInstallSnapshot(node, from, message);
    case 'timeout-now':
      return onTimeoutNow(node, message);
    case 'outdated':
      return message.term > node.term ? node.onHigherTerm(message.term, from) : undefined;
    case 'pre-vote':
      return onPreVote(node, from, message);
    case 'pre-vote-reply':
      return onPreVoteReply(node, from, message);
    case 'vote':
      return onVote(node, from, message);
    case 'vote-reply':
      return onVoteReply(node, from, message);
  }
}

/** Handles a request from a client or an operator. */
function onRequest(node: RaftNode, id: RequestId, body: RequestBody): void {
  const request = parseRequest(node.nodes, body);
  if ('code' in request) return node.effects.reply(id, request);
  if (request.kind === 'read' && node.settings.reads === 'local')
    return onLocalRead(node, id, request.key, request.after);
  if (node.role.kind !== 'leader') return node.redirectToLeader(id);
  const { leadership } = node.role;
  if (request.kind === 'read') onRead(node, leadership, id, request.key);
  else if (request.kind === 'transfer') onTransfer(node, leadership, id, request.to);
  else if (request.kind === 'change') onChange(node, leadership, id, request.type, request.server);
  else if (leadership.transfer !== null) refuseAsBusy(node, leadership, id);
  else propose(node, leadership, node.stateMachine.prepare(request), id);
}

// ---------------------------------------------------------------------------------------------------------------------
// Leader election (paper, 5.2 and 5.4.1)
//
// With pre-vote (dissertation, 9.6), a node increments its term only after a majority has indicated that it would win.
// A node that has heard from a leader within the minimum election timeout rejects both pre-votes and votes (4.2.3). As
// a result, a node that rejoins after a partition does not disrupt the leader.

/**
 * Handles the election timer. Heartbeats postpone the election without resetting the timer, so it may fire early and
 * must then be set again.
 */
function onElectionTimer(node: RaftNode): void {
  if (node.role.kind === 'leader') return;
  const left = since(node.now, node.electionDue);
  if (left > 0) node.effects.setTimer('election', left);
  else if (mayCampaign(node)) startPreVote(node);
  else node.restartElectionTimer();
}

/** Campaigns for a leadership transfer, skipping pre-vote (dissertation, 3.10 and 4.2.3). */
function onTimeoutNow(node: RaftNode, { term }: TimeoutNow): void {
  if (term === node.term && node.role.kind === 'follower' && node.membership.includesSelf) campaign(node, true);
}

function onPreVote(node: RaftNode, from: NodeId, request: PreVote): void {
  const { term: proposed, lastTerm, lastIndex } = request;
  const granted = proposed > node.term && !node.hasActiveLeader && isUpToDate(node, lastTerm, lastIndex);
  if (!granted) node.effects.log?.(formatRejection(node, from, request));
  node.effects.send(from, { type: 'pre-vote-reply', term: node.term, proposed, granted });
}

function onPreVoteReply(node: RaftNode, from: NodeId, reply: PreVoteReply): void {
  if (reply.term > node.term) return node.onHigherTerm(reply.term, from);
  if (node.role.kind !== 'pre-candidate' || !reply.granted || reply.proposed !== node.term + 1) return;
  node.role.grants.add(from);
  if (node.role.grants.size >= node.membership.majority) campaign(node, false);
}

function onVote(node: RaftNode, from: NodeId, request: Vote): void {
  const { term, lastTerm, lastIndex, transfer } = request;
  // Reject the candidate without adopting its term. Otherwise this node's next append reply would carry the higher term
  // and depose a healthy leader.
  if (node.hasActiveLeader && transfer !== true && term >= node.term)
    return node.effects.log?.(formatRejection(node, from, request));
  if (term > node.term) node.becomeFollower(term, null);
  const canVote = node.votedFor === null || node.votedFor === from;
  const granted = term === node.term && canVote && isUpToDate(node, lastTerm, lastIndex);
  node.effects.log?.(granted ? formatVote(from, request) : formatRejection(node, from, request));
  if (granted) {
    if (node.votedFor === null) node.saveTermAndVote(term, from);
    node.effects.report?.({ kind: 'vote', term, candidate: from });
    node.becomeFollower(term, null);
    node.electionTimerStart = node.now;
  }
  node.effects.send(from, { type: 'vote-reply', term: node.term, granted });
}

function onVoteReply(node: RaftNode, from: NodeId, reply: VoteReply): void {
  if (reply.term > node.term) return node.onHigherTerm(reply.term, from);
  if (node.role.kind !== 'candidate' || !reply.granted || reply.term !== node.term) return;
  node.role.votes.add(from);
  node.effects.log?.(`counted the vote that ${from} granted in term ${reply.term}`);
  if (node.role.votes.size >= node.membership.majority) becomeLeader(node);
}

function startPreVote(node: RaftNode): void {
  const waited = formatMilliseconds(node.now - node.electionTimerStart);
  node.effects.log?.(`no leader for ${waited}, starting pre-vote for term ${node.term + 1}`);
  const grants = new Set<NodeId>(ownVote(node));
  node.leader = null;
  node.role = { kind: 'pre-candidate', grants };
  node.restartElectionTimer();
  const { lastIndex, lastTerm } = node.log;
  for (const other of node.membership.others)
    node.effects.send(other, { type: 'pre-vote', term: node.term + 1, lastIndex, lastTerm });
  if (grants.size >= node.membership.majority) campaign(node, false);
}

function campaign(node: RaftNode, isTransfer: boolean): void {
  const votes = new Set<NodeId>(ownVote(node));
  node.saveTermAndVote(node.term + 1, node.self);
  node.effects.report?.({ kind: 'vote', term: node.term, candidate: node.self });
  node.effects.log?.(`became candidate in term ${node.term}${isTransfer ? ' (leadership transfer)' : ''}`);
  node.leader = null;
  node.role = { kind: 'candidate', votes };
  node.restartElectionTimer();
  const { term } = node;
  const { lastIndex, lastTerm } = node.log;
  for (const other of node.membership.others)
    node.effects.send(other, { type: 'vote', term, lastIndex, lastTerm, ...(isTransfer ? { transfer: true } : {}) });
  if (votes.size >= node.membership.majority) becomeLeader(node);
}

/** A server outside the configuration does not count its own vote. */
const ownVote = (node: RaftNode): readonly NodeId[] => (node.membership.includesSelf ? [node.self] : []);

/**
 * A removed server may campaign until its removal is committed, because it may be the only server whose log is
 * sufficiently up to date (dissertation, 4.2.2 and figure 4.6).
 */
const mayCampaign = ({ membership, commitIndex }: RaftNode): boolean =>
  membership.includesSelf || membership.index > commitIndex;

const isUpToDate = ({ log, settings }: RaftNode, lastTerm: number, lastIndex: number): boolean =>
  log.isUpToDate(lastTerm, settings.bugs.has('vote-for-shorter-log') ? Infinity : lastIndex);

// ---------------------------------------------------------------------------------------------------------------------
// Leadership
/** Makes the candidate leader. Its no-op entry will commit the entries of earlier terms (paper, 5.4.2 and 8). */
function becomeLeader(node: RaftNode): void {
  const next = node.log.lastIndex + 1;
  const appendsNoOp = !node.settings.bugs.has('no-leader-noop');
  const leadership: LeaderState = {
    noOp: appendsNoOp ? next : 0,
    followers: node.membership.others.map((id) => newFollower(id, next, node.leaderClock, true)),
    commands: new Map(),
    reads: [],
    round: 0,
    confirmed: 0,
    sent: [],
    leaseEnded: false,
    change: null,
    transfer: null,
  };
  if (node.role.kind === 'candidate')
    node.effects.log?.(
      `became leader in term ${node.term} with votes from ${[...node.role.votes].join(' ')}${formatMembers(node)}`,
    );
  const index = node.log.lastIndex;
  node.effects.report?.({ kind: 'lead', term: node.term, subject: `entry ${index}`, index });
  node.role = { kind: 'leader', leadership };
  node.leader = node.self;
  node.incoming.reset();
  node.effects.clearTimer('election');
  node.effects.setTimer('heartbeat', node.settings.heartbeat);
  if (appendsNoOp) propose(node, leadership, { kind: 'no-op' });
  else broadcastHeartbeat(node, leadership);
}

function onHeartbeatTimer(node: RaftNode): void {
  if (node.role.kind !== 'leader') return;
  const { leadership } = node.role;
  if (!node.settings.bugs.has('stale-read') && !hasQuorum(node, leadership)) {
    node.effects.log?.('stepped down: lost contact with the majority');
    return node.becomeFollower(node.term, null);
  }
  broadcastHeartbeat(node, leadership);
  if (node.membership.others.length === 0) confirmRounds(node, leadership);
  checkTransfer(node, leadership);
  checkChange(node, leadership);
  node.effects.setTimer('heartbeat', node.settings.heartbeat);
}

/** Handles a follower's reply to an append or a snapshot chunk. */
function onFollowerReply(node: RaftNode, from: NodeId, reply: AppendReply | SnapshotReply): void {
  if (reply.term !== node.term || node.role.kind !== 'leader') return;
  const { leadership } = node.role;
  const follower = leadership.followers.find(({ id }) => id === from);
  if (follower === undefined) return;
  follower.heardAt = node.leaderClock;
  // Even a rejection confirms the leadership, because it carries the current term.
  const isNewRound = reply.round > follower.round;
  if (isNewRound) {
    follower.round = reply.round;
    extendLease(leadership, follower);
  }
  if (reply.type === 'snapshot-reply') onSnapshotReply(node, leadership, follower, reply);
  else if (reply.accepted) onAccepted(node, leadership, follower, reply);
  else onRejected(node, leadership, follower, reply);
  if (isRemoved(node)) {
    // Broadcast the commit index before stepping down (dissertation, 4.2.2).
    broadcastHeartbeat(node, leadership);
    node.effects.log?.('stepped down: removed from the cluster');
    return node.becomeFollower(node.term, null);
  }
  if (isNewRound) confirmRounds(node, leadership);
  else answerReads(node, leadership);
  continueTransfer(node, leadership);
  continueChange(node, leadership, follower);
}

const isRemoved = ({ membership, commitIndex }: RaftNode): boolean =>
  !membership.includesSelf && membership.index <= commitIndex;

/** CheckQuorum (dissertation, 6.2): a leader without a majority must step down, or its clients would wait forever. */
function hasQuorum(node: RaftNode, leadership: LeaderState): boolean {
  const heard = majorityValue(node, leadership, node.leaderClock, (follower) => follower.heardAt);
  return node.leaderClock - heard < node.settings.electionMin;
}

/** Appends a command and replicates it. `request` is answered when the command is applied or the leader steps down. */
function propose(node: RaftNode, leadership: LeaderState, command: Command, request?: RequestId): void {
  const index = node.append({ term: node.term, command });
  if (request !== undefined) leadership.commands.set(index, request);
  if (command.kind === 'members') updateVoters(node, leadership);
  replicate(node, leadership);
  if (node.membership.others.length === 0) advanceCommit(node, leadership);
}

/** Updates the voters after a configuration change. A removed server still receives entries, but no longer counts. */
function updateVoters(node: RaftNode, leadership: LeaderState): void {
  for (const follower of leadership.followers) {
    const stillCounts = follower.isVoter && node.settings.bugs.has('commit-without-new-config');
    follower.isVoter = node.membership.includes(follower.id) || stillCounts;
  }
}

// ---------------------------------------------------------------------------------------------------------------------
// Log replication: the leader (paper, 5.3)
//
// The leader streams new entries to each follower immediately, with up to `maxInFlight` unacknowledged appends. Entries
// proposed while that window is full are batched into the next append. A rejection means that an append was lost or
// that the logs conflict. The leader then probes for the last matching index with empty appends, skipping one term at a
// time, and resumes streaming from there.
//
// A heartbeat is an empty append after the last entry sent, so it also detects losses on an idle link. A follower that
// needs compacted entries receives only heartbeats until it replies, and then a snapshot.

/** Sends new entries to every streaming follower whose window has room. */
function replicate(node: RaftNode, leadership: LeaderState): void {
  for (const follower of leadership.followers) stream(node, leadership, follower);
}

/** Starts a new round by sending every follower a heartbeat. */
function broadcastHeartbeat(node: RaftNode, leadership: LeaderState): void {
  leadership.round++;
  recordRound(node, leadership);
  for (const follower of leadership.followers) probe(node, leadership, follower);
}

/** Sends one follower an append without entries. */
function probe(node: RaftNode, leadership: LeaderState, follower: Follower): void {
  clampToLogBase(node, follower);
  sendAppend(node, leadership, follower, []);
}

function onAccepted(node: RaftNode, leadership: LeaderState, follower: Follower, reply: Accepted): void {
  if (follower.sending !== null) {
    if (reply.match < follower.sending.snapshot.index) return resumeSnapshot(node, leadership, follower);
    follower.sending = null;
  }
  if (!follower.streaming) {
    follower.streaming = true;
    follower.nextIndex = reply.match + 1;
  }
  if (reply.match > follower.matchIndex) {
    follower.matchIndex = reply.match;
    follower.nextIndex = Math.max(follower.nextIndex, reply.match + 1);
    advanceCommit(node, leadership);
    if (follower.recoversFrom !== null) follower.recoversFrom = reply.match < node.commitIndex ? reply.match : null;
  }
  while (follower.inFlight.length > 0 && (follower.inFlight[0] as number) <= reply.match) follower.inFlight.shift();
  stream(node, leadership, follower);
}

/**
 * Handles a rejected append by moving `nextIndex` back a whole term (paper, end of 5.3). If the leader has entries of
 * the conflicting term, `nextIndex` moves to just after the last of them. Otherwise it moves to the follower's first
 * entry of that term. The paper describes only the second case.
 */
function onRejected(node: RaftNode, leadership: LeaderState, follower: Follower, reply: Rejected): void {
  if (follower.sending !== null) return resumeSnapshot(node, leadership, follower);
  const isStale = follower.streaming
    ? reply.previousIndex < follower.matchIndex
    : reply.previousIndex !== follower.nextIndex - 1;
  if (isStale) return;
  const ours = reply.conflictTerm === null ? null : node.log.lastIndexOf(reply.conflictTerm);
  // By Log Matching, the new `nextIndex` never exceeds the rejected index. It is capped anyway, to prevent endless
  // probing if a follower's disk has lost acknowledged entries.
  follower.nextIndex = Math.max(1, Math.min(ours === null ? reply.conflictIndex : ours + 1, reply.previousIndex));
  follower.streaming = false;
  follower.inFlight = [];
  if (clampToLogBase(node, follower)) startSnapshotTransfer(node, leadership, follower);
  else sendAppend(node, leadership, follower, []);
  node.effects.log?.(
    `follower ${follower.id} rejected the append after entry ${reply.previousIndex}; next index is ${follower.nextIndex}, with ${pluralize(follower.inFlight.length, 'append')} in flight`,
  );
}

function stream(node: RaftNode, leadership: LeaderState, follower: Follower): void {
  clampToLogBase(node, follower);
  const { log, settings } = node;
  while (follower.streaming && follower.nextIndex <= log.lastIndex && follower.inFlight.length < settings.maxInFlight) {
    const entries = log.slice(follower.nextIndex, settings.maxEntriesPerAppend);
    sendAppend(node, leadership, follower, entries);
    follower.nextIndex += entries.length;
    follower.inFlight.push(follower.nextIndex - 1);
  }
}

/** If the follower's next entry has been compacted, switches to probing at the log's base. Returns whether it did. */
function clampToLogBase({ log }: RaftNode, follower: Follower): boolean {
  if (follower.nextIndex > log.base) return false;
  follower.nextIndex = log.base + 1;
  follower.streaming = false;
  follower.inFlight = [];
  return true;
}

function sendAppend(node: RaftNode, leadership: LeaderState, follower: Follower, entries: readonly Entry[]): void {
  const previousIndex = follower.nextIndex - 1;
  const previousTerm = node.log.termAt(previousIndex);
  assertion(
    previousTerm !== undefined,
    () => `next index ${follower.nextIndex} of ${follower.id} is outside the log, which ends at ${node.log.lastIndex}`,
  );
  const { term, commitIndex: commit } = node;
  node.effects.send(follower.id, {
    type: 'append',
    term,
    previousIndex,
    previousTerm,
    entries,
    commit,
    round: leadership.round,
  });
}

// ---------------------------------------------------------------------------------------------------------------------
// Log replication: the follower (paper, 5.3)
/** Handles AppendEntries: accepts the entries if the logs match at `previousIndex` (paper, figure 2). */
function onAppend(node: RaftNode, from: NodeId, append: Append): void {
  const { term, round, entries } = append;
  if (term < node.term) return node.effects.send(from, { type: 'outdated', term: node.term });
  node.onLeaderContact(term, from);
  // Skip entries up to the log's base. They are committed, so they match the leader's.
  const compacted = Math.max(0, node.log.base - append.previousIndex);
  const localTerm = node.log.termAt(append.previousIndex);
  if (compacted === 0 && localTerm !== append.previousTerm) return rejectAppend(node, from, append);
  appendEntries(node, append.previousIndex + compacted, compacted === 0 ? entries : entries.slice(compacted));
  const match = append.previousIndex + entries.length;
  // Entries after `match` may come from another leader, so they must not be committed.
  node.commitTo(Math.min(append.commit, match));
  node.effects.send(from, { type: 'append-reply', term, round, accepted: true, match });
}

/** Appends new entries, truncating only on a conflict: a delayed append must not remove later entries. */
function appendEntries(node: RaftNode, previousIndex: number, entries: readonly Entry[]): void {
  for (let offset = 0; offset < entries.length; offset++) {
    const index = previousIndex + 1 + offset;
    if (node.log.termAt(index) === entries[offset]?.term) continue;
    return node.replaceFrom(index, offset === 0 ? entries : entries.slice(offset));
  }
  const end = previousIndex + entries.length;
  if (end < node.log.lastIndex && node.settings.bugs.has('truncate-committed')) node.replaceFrom(end + 1, []);
}

function rejectAppend(node: RaftNode, to: NodeId, { term, previousIndex, round }: Append): void {
  const conflictTerm = node.log.termAt(previousIndex) ?? null;
  const conflictIndex = conflictTerm === null ? node.log.lastIndex + 1 : node.log.firstIndexOf(conflictTerm);
  const reply: Rejected = {
    type: 'append-reply',
    term,
    round,
    accepted: false,
    previousIndex,
    conflictTerm,
    conflictIndex,
  };
  node.effects.send(to, reply);
}

// ---------------------------------------------------------------------------------------------------------------------
// Commitment

/**
 * Commits the highest index stored on a majority, if that entry is from the current term. An entry from an earlier
 * term can be overwritten even after it reaches a majority, so it is committed only indirectly, by a later entry of
 * this term (paper, 5.4.2 and figure 8).
 */
function advanceCommit(node: RaftNode, leadership: LeaderState): void {
  const replicated = majorityValue(node, leadership, node.log.lastIndex, (follower) => follower.matchIndex);
  const mayCommit = node.log.termAt(replicated) === node.term || node.settings.bugs.has('old-term-commit');
  if (replicated <= node.commitIndex || !mayCommit) return;
  node.commitTo(replicated);
  const { change } = leadership;
  if (change?.kind !== 'appended' || change.index > node.commitIndex) return;
  leadership.change = null;
  confirmChange(node, change.request, change.type);
}

/** Tells the operator that the membership change is committed. */
function confirmChange(node: RaftNode, request: RequestId, type: ChangeType): void {
  node.effects.reply(request, { type: `${type}_ok`, members: node.membership.members });
}

// ---------------------------------------------------------------------------------------------------------------------
// Linearizable reads: ReadIndex (dissertation, 6.4)
//
// A read must see every write that was acknowledged before it arrived. There are three cases:
//
// 1. This leader committed the write, so the commit index covers it.
// 2. An earlier leader committed it, so it precedes this leader's no-op (Leader Completeness).
// 3. A later leader committed it. This is ruled out once a majority confirms the current term in reply to a heartbeat
//    sent after the read arrived.
//
// A read therefore waits for such a heartbeat round, and until both the no-op and the commit index at its arrival are
// applied. With reads=lease, a valid lease replaces the round, but the no-op must still be committed.
//
// Reads that arrive while a round is in flight share the next round. The queue is bounded because a leader without a
// majority steps down.

function onRead(node: RaftNode, leadership: LeaderState, request: RequestId, key: string): void {
  const { reads, bugs } = node.settings;
  const mayAnswer = reads === 'lease' && node.commitIndex >= leadership.noOp && holdsLease(node, leadership);
  if (mayAnswer || bugs.has('stale-read'))
    return node.answerRead(request, key, mayAnswer ? 'under its lease' : undefined);
  const index = Math.max(node.commitIndex, leadership.noOp);
  leadership.reads.push({ request, key, index, round: leadership.round + 1 });
  if (leadership.confirmed === leadership.round) startRound(node, leadership);
}

/** Updates the latest round confirmed by a majority, serves the ready reads, and starts another round if needed. */
function confirmRounds(node: RaftNode, leadership: LeaderState): void {
  const confirmed = majorityValue(node, leadership, leadership.round, (follower) => follower.round);
  // Never move `confirmed` back. After a membership change, the new majority may have confirmed fewer rounds, but
  // earlier confirmations remain valid.
  leadership.confirmed = Math.max(leadership.confirmed, confirmed);
  answerReads(node, leadership);
  const last = leadership.reads.at(-1);
  if (last !== undefined && last.round > leadership.round && leadership.confirmed === leadership.round)
    startRound(node, leadership);
}

/** Serves the reads whose round is confirmed and whose index is applied. The queue is sorted by both. */
function answerReads(node: RaftNode, leadership: LeaderState): void {
  let answered = 0;
  for (const read of leadership.reads) {
    if (read.round > leadership.confirmed || read.index > node.lastApplied) break;
    node.answerRead(read.request, read.key, node.effects.log && `after heartbeat round ${read.round}`);
    answered++;
  }
  if (answered > 0) leadership.reads.splice(0, answered);
}

function startRound(node: RaftNode, leadership: LeaderState): void {
  broadcastHeartbeat(node, leadership);
  if (node.membership.others.length === 0) confirmRounds(node, leadership);
}

// ---------------------------------------------------------------------------------------------------------------------
// Leader leases (dissertation, 6.4.1)
//
// A leader may serve reads without a heartbeat round as long as no other leader can have been elected. After hearing
// from a leader, a follower rejects all votes and pre-votes for `electionMin` on its monotonic clock, even if its term
// has advanced since. It does the same after a restart, because it may have confirmed a lease just before the crash.
// The follower's interval starts after the leader sent the round, so the leader counts its lease from the send time,
// shortened by the maximum clock drift (settings.ts).
//
// A new leader needs a vote from the majority that confirmed the round. During a membership change, that is a majority
// of the latest configuration. It overlaps every majority that could elect a leader: those of the same configuration
// and, until that is committed, those of the previous one.
//
// A leadership transfer bypasses this protection, so it ends the lease (see below).

function holdsLease(node: RaftNode, leadership: LeaderState): boolean {
  if (leadership.leaseEnded) return false;
  const roundSentAt = majorityValue(node, leadership, node.leaderClock, (follower) => follower.roundSentAt);
  return node.leaderClock - roundSentAt < node.settings.lease;
}

/** Records the send time of the new round, and drops rounds that are too old to extend the lease. */
function recordRound(node: RaftNode, { sent, round }: LeaderState): void {
  if (node.settings.reads !== 'lease') return;
  const expired = sent.findIndex(({ at }) => node.leaderClock - at < node.settings.lease);
  sent.splice(0, expired === -1 ? sent.length : expired);
  sent.push({ round, at: node.leaderClock });
}

/** Records the send time of the round that the follower just confirmed. */
function extendLease({ sent }: LeaderState, follower: Follower): void {
  const at = sent.find(({ round }) => round === follower.round)?.at;
  if (at !== undefined) follower.roundSentAt = at;
}

// ---------------------------------------------------------------------------------------------------------------------
// Membership changes (dissertation, 4.1 and 4.2)
//
// Servers are added or removed one at a time. If two configurations differ by one server, their majorities overlap, so
// nodes may switch at different times. This holds only for consecutive configurations, so a change starts only after
// the previous one is committed. The leader must also have committed an entry of its own term; otherwise an earlier
// leader's uncommitted change could compete with this one. The dissertation lacks this rule (Ongaro,
// "bug in single-server membership changes", raft-dev 2015).
//
// A new server first catches up as a non-voting member, in at most ten rounds. Each round replicates the entries
// appended during the previous one, and the server is added once a round takes less than an election timeout (4.2.1). A
// removed server receives entries for the rest of the leader's term, so that it learns of its removal.

const maxCatchUpRounds = 10;

function onChange(node: RaftNode, leadership: LeaderState, request: RequestId, type: ChangeType, server: NodeId): void {
  if (leadership.change !== null || leadership.transfer !== null) return refuseAsBusy(node, leadership, request);
  const { membership, commitIndex } = node;
  if (commitIndex < leadership.noOp || membership.index > commitIndex)
    return replyError(
      node,
      request,
      codes.temporarilyUnavailable,
      "The previous configuration or the leader's first entry is not committed yet",
    );
  if (membership.includes(server) === (type === 'add_server')) return confirmChange(node, request, type);
  if (type === 'add_server') return startCatchUp(node, leadership, request, server);
  if (membership.members.length === 1)
    return replyError(node, request, codes.malformedRequest, `${server} is the only member`);
  proposeConfiguration(node, leadership, request, type, server);
}

/** Advances the catch-up of a new server after an acknowledgment from `follower`. */
function continueChange(node: RaftNode, leadership: LeaderState, follower: Follower): void {
  const { change } = leadership;
  if (change?.kind !== 'catching-up' || change.node !== follower.id || follower.matchIndex < change.target) return;
  const isFast = node.now - change.roundStartedAt < node.settings.electionMin;
  if (isFast) return proposeConfiguration(node, leadership, change.request, 'add_server', change.node);
  if (change.round === maxCatchUpRounds) return abortCatchUp(node, leadership);
  change.round++;
  change.target = node.log.lastIndex;
  change.roundStartedAt = node.now;
}

/** Aborts the catch-up if the new server has stopped responding. Called on every heartbeat. */
function checkChange(node: RaftNode, leadership: LeaderState): void {
  const { change } = leadership;
  if (change?.kind !== 'catching-up') return;
  const server = leadership.followers.find(({ id }) => id === change.node);
  if (server === undefined || node.leaderClock - server.heardAt >= node.settings.electionMax)
    abortCatchUp(node, leadership);
}

function startCatchUp(node: RaftNode, leadership: LeaderState, request: RequestId, server: NodeId): void {
  let follower = leadership.followers.find(({ id }) => id === server);
  if (follower === undefined) {
    follower = newFollower(server, node.log.lastIndex + 1, node.leaderClock, false);
    follower.streaming = false;
    leadership.followers.push(follower);
  }
  follower.heardAt = node.leaderClock;
  const target = node.log.lastIndex;
  node.effects.log?.(`catching up ${server} before adding it`);
  leadership.change = { kind: 'catching-up', node: server, request, round: 1, target, roundStartedAt: node.now };
  probe(node, leadership, follower);
}

function proposeConfiguration(
  node: RaftNode,
  leadership: LeaderState,
  request: RequestId,
  type: ChangeType,
  server: NodeId,
): void {
  const { membership, nodes, log } = node;
  // Keep the order of `nodes`, so that the same set of members always yields the same list.
  const members = nodes.filter((id) => (id === server ? type === 'add_server' : membership.includes(id)));
  leadership.change = { kind: 'appended', type, index: log.lastIndex + 1, request };
  propose(node, leadership, { kind: 'members', members });
}

/** Aborts the catch-up. The error is definite, because no configuration entry was appended. */
function abortCatchUp(node: RaftNode, leadership: LeaderState): void {
  const { change } = leadership;
  if (change?.kind !== 'catching-up') return;
  leadership.change = null;
  node.effects.log?.(`not adding ${change.node}: it did not catch up`);
  const at = leadership.followers.findIndex(({ id }) => id === change.node);
  if (at !== -1) leadership.followers.splice(at, 1);
  replyError(node, change.request, codes.temporarilyUnavailable, `${change.node} did not catch up`);
}

const replyError = (node: RaftNode, request: RequestId, code: number, text: string): void =>
  node.effects.reply(request, errorBody(code, text));

// ---------------------------------------------------------------------------------------------------------------------
// Leadership transfer (dissertation, 3.10)
//
// The leader stops accepting commands, brings the target's log up to date, and sends it `timeout-now`. If it is still
// the leader after the minimum election timeout, it accepts commands again.
//
// Voters grant the target's request despite an active leader, which breaks the assumption behind leases. The leader
// therefore gives up its lease for the rest of the term, since a delayed `timeout-now` can start that election at any
// time. Leases of later terms are safe: `timeout-now` is valid only in its own term and starts an election for the next
// one. A leader of that term or a later one already has a majority in its term, so the target cannot win.

function onTransfer(node: RaftNode, leadership: LeaderState, request: RequestId, to: NodeId): void {
  if (leadership.transfer !== null || leadership.change !== null) return refuseAsBusy(node, leadership, request);
  if (!leadership.followers.some(({ id, isVoter }) => id === to && isVoter))
    return node.effects.reply(
      request,
      errorBody(codes.malformedRequest, `Cannot transfer leadership to ${to}: it is not a voting follower`),
    );
  node.effects.log?.(`transferring leadership to ${to}`);
  leadership.leaseEnded = true;
  leadership.transfer = { to, request, startedAt: node.now, timeoutNowSent: false };
  continueTransfer(node, leadership);
}

/** Sends `timeout-now` once the target's log is up to date. */
function continueTransfer(node: RaftNode, { transfer, followers }: LeaderState): void {
  if (transfer === null || transfer.timeoutNowSent) return;
  const target = followers.find(({ id }) => id === transfer.to);
  if (target?.matchIndex !== node.log.lastIndex) return;
  transfer.timeoutNowSent = true;
  node.effects.log?.(`sent timeout-now to ${transfer.to}`);
  node.effects.send(transfer.to, { type: 'timeout-now', term: node.term });
}

/** Aborts the transfer after an election timeout. If `timeout-now` was sent, the target may still be elected. */
function checkTransfer(node: RaftNode, leadership: LeaderState): void {
  const { transfer } = leadership;
  if (transfer === null || node.now - transfer.startedAt < node.settings.electionMin) return;
  leadership.transfer = null;
  node.effects.log?.(`aborted leadership transfer: ${transfer.to} did not take over`);
  const code = transfer.timeoutNowSent ? codes.crash : codes.temporarilyUnavailable;
  node.effects.reply(transfer.request, errorBody(code, `${transfer.to} did not take over in time`));
}

/** Rejects a request during a transfer or membership change. The error is definite. */
function refuseAsBusy(node: RaftNode, { transfer }: LeaderState, request: RequestId): void {
  const text =
    transfer === null
      ? 'A membership change is in progress'
      : `${node.self} is transferring leadership to ${transfer.to}`;
  node.effects.reply(request, errorBody(codes.temporarilyUnavailable, text));
}
