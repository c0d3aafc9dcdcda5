/**
 * Multi-Paxos. "Paper" refers to Lamport, "Paxos Made Simple" (2001). Each slot of the log is one instance of the
 * consensus algorithm (paper, 2.2), and a proposer runs phase 1 once for all slots that it does not know (paper, 3).
 *
 * The sections cover client requests, phase 1, phase 2 and progress, in that order. The node's state is in node.ts, and
 * learner.ts applies the chosen values.
 */
import { pluralize } from '../../src/core/format.ts';
import { groupBy } from '../../src/core/group-by.ts';
import type { NodeId } from '../../src/core/ids.ts';
import type { Inspection } from '../../src/core/inspection.ts';
import { nanoseconds } from '../../src/core/time.ts';
import { assertion } from '../../src/protocol/assertion.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import type { Input, Protocol, RequestId } from '../../src/protocol/protocol.ts';
import { type RequestBody, errorBody } from '../../src/protocol/wire.ts';
import { checkSupported, isError, parseSessionRequest } from '../shared/requests.ts';
import { abandonRequests, apply, formatValue, identifyValue, learn, onChosen, onFetch, onSnapshot } from './learner.ts';
import type {
  Accept,
  Accepted,
  Ballot,
  PaxosMessage,
  PaxosTypes,
  Prepare,
  PromiseReply,
  Proposal,
  Rejected,
  Value,
} from './messages.ts';
import { type Candidate, type Leader, PaxosNode } from './node.ts';
import { captureLog } from './picture.ts';

export const paxosProtocol: Protocol<PaxosTypes> = {
  name: 'multi-paxos',
  start(startedAt, context, records, startEffects) {
    const node = new PaxosNode(startedAt, context, records, startEffects);
    const { promised, accepted } = node.storage;
    if (context.life > 1)
      startEffects.log?.(
        `restarted with a promise for ballot ${promised} and ${pluralize(accepted.size, 'accepted proposal')} after slot ${node.applied}`,
      );
    startEffects.report?.({ kind: 'recover', term: promised });
    node.restartElectionTimer();
    return {
      step(now, input, effects) {
        node.now = now.monotonic;
        node.effects = effects;
        onInput(node, input);
        for (let own = node.loopback.shift(); own !== undefined; own = node.loopback.shift())
          onMessage(node, context.self, own);
      },
      inspect: () => inspect(node),
      captureState: () => captureLog(node),
      peek: (key) => node.machine.peek(key),
    };
  },
};

/** Reports the node's ballot as its term. */
function inspect({ role, storage, leader, applied, counters }: PaxosNode): Inspection {
  const term = role.kind === 'follower' ? (leader?.ballot ?? storage.promised) : role.ballot;
  const accepted = storage.accepted.size;
  const snapshot = storage.snapshot.slot;
  return { role: role.kind, term, leader: leader?.id ?? null, applied, accepted, snapshot, counters: { ...counters } };
}

function onInput(node: PaxosNode, input: Input<PaxosTypes>): void {
  assertion(input.kind !== 'scoped', () => 'multi-paxos has no child machine');
  if (input.kind === 'message') onMessage(node, input.from, input.message);
  else if (input.kind === 'request') onRequest(node, input.id, input.body);
  else if (input.timer === 'heartbeat') onHeartbeatTimer(node);
  else if (input.timer === 'election') onElectionTimer(node);
  else startBallotIfNeeded(node);
}

function onMessage(node: PaxosNode, from: NodeId, message: PaxosMessage): void {
  switch (message.type) {
    case 'prepare':
      return onPrepare(node, from, message);
    case 'promise':
      return onPromise(node, from, message);
    case 'accept':
      return onAccept(node, from, message);
    case 'accepted':
      return onAccepted(node, from, message);
    case 'rejected':
      return onRejected(node, from, message);
    case 'fetch':
      return onFetch(node, from, message);
    case 'chosen':
      return onChosen(node, from, message);
    case 'snapshot':
      return onSnapshot(node, from, message);
  }
}

// ---------------------------------------------------------------------------------------------------------------------
// Client requests
//
// Every request takes a slot, and is answered when that slot is applied. A read therefore follows every write that was
// acknowledged before it arrived, without relying on any clock.

const requestTypes = ['open_session', 'read', 'write', 'cas', 'txn'];

function onRequest(node: PaxosNode, request: RequestId, body: RequestBody): void {
  const { role, context, effects } = node;
  const parsed = checkSupported('multi-paxos', body, requestTypes) ?? parseSessionRequest(body);
  if (isError(parsed)) return effects.reply(request, parsed);
  if (role.kind !== 'leader' && node.settings.proposer === 'leader') {
    const leader = node.activeLeader;
    const [text, hint] = leader === null ? ['No known leader', {}] : [`${leader} is the leader`, { leader }];
    return effects.reply(request, errorBody(codes.temporarilyUnavailable, text, hint));
  }
  if (parsed.kind === 'read' && node.settings.bugs.has('read-skips-log')) {
    effects.log?.(`read ${parsed.key} without a slot; applied up to slot ${node.applied}`);
    return effects.reply(request, node.machine.read(parsed.key));
  }
  const id = `${context.self}.${context.life}.${request}`;
  const command = parsed.kind === 'read' ? { kind: parsed.kind, key: parsed.key } : parsed;
  node.pending.set(id, { request, value: { id, command }, receivedAt: node.now, ballot: 0 });
  if (role.kind === 'leader') proposePending(node, role);
  else startBallotIfNeeded(node);
}

// ---------------------------------------------------------------------------------------------------------------------
// Phase 1 (paper, 2.2 and 3)

/**
 * Phase 1a. The node's own acceptor persists its promise in this step, before any prepare leaves. A ballot is therefore
 * never used twice, even after a restart (paper, 2.5).
 */
function startBallot(node: PaxosNode, reason: string): void {
  const { nodes, self } = node.context;
  const base = 10 ** String(nodes.length).length;
  const round = Math.floor(Math.max(node.highestSeen, node.storage.promised) / base) + 1;
  const candidate: Candidate = {
    kind: 'candidate',
    ballot: round * base + nodes.indexOf(self) + 1,
    promises: new Map(),
  };
  node.effects.log?.(`started ballot ${candidate.ballot}; ${reason}`);
  node.counters.ballots++;
  node.ballotStartedAt = node.now;
  node.effects.setTimer('heartbeat', node.settings.heartbeat);
  node.role = candidate;
  node.leader = null;
  node.restartElectionTimer();
  sendPrepare(node, candidate);
}

function sendPrepare(node: PaxosNode, { ballot, promises }: Candidate): void {
  for (const to of node.context.nodes)
    if (!promises.has(to)) node.send(to, { type: 'prepare', ballot, slot: node.applied + 1 });
}

/** Phase 1b. */
function onPrepare(node: PaxosNode, from: NodeId, { ballot, slot }: Prepare): void {
  const { storage, settings } = node;
  node.highestSeen = Math.max(node.highestSeen, ballot);
  if (ballot < storage.promised) return node.send(from, { type: 'rejected', promised: storage.promised });
  // Ignore other candidates while the leader is active. Otherwise a single node that cannot hear the leader could
  // depose it. This is safe, because an acceptor may ignore any request.
  if (settings.proposer === 'leader' && (node.activeLeader ?? from) !== from) return;
  // This node cannot report proposals for slots that it has compacted. Instead of promising, help the candidate learn
  // their chosen values first.
  if (slot <= storage.snapshot.slot && !settings.bugs.has('compacted-slot-looks-empty'))
    return onFetch(node, from, { type: 'fetch', slot });
  const accepted = [...storage.accepted.values()].filter((proposal) => proposal.slot >= slot);
  if (ballot > storage.promised) {
    node.persist({ kind: 'promise', ballot });
    node.effects.report?.({ kind: 'vote', term: ballot, candidate: from });
    node.leader = null;
    if (from !== node.context.self) {
      node.effects.log?.(
        `promised ballot ${ballot} to ${from}; reported ${pluralize(accepted.length, 'proposal')} from slot ${slot} on`,
      );
      node.restartElectionTimer();
    }
  }
  node.send(from, { type: 'promise', ballot, accepted });
}

function onPromise(node: PaxosNode, from: NodeId, { ballot, accepted }: PromiseReply): void {
  const { role } = node;
  if (role.kind !== 'candidate' || role.promises.has(from)) return;
  if (ballot !== role.ballot && !node.settings.bugs.has('old-promise-counted')) return;
  role.promises.set(from, accepted);
  if (from !== node.context.self) node.effects.log?.(`counted the promise of ${from} for ballot ${ballot}`);
  if (role.promises.size >= node.majority) becomeLeader(node, role);
}

/** Completes phase 1, and proposes a value for every slot up to the last one that an acceptor has reported. */
function becomeLeader(node: PaxosNode, { ballot, promises }: Candidate): void {
  const heardAt = new Map([...promises.keys()].map((acceptor) => [acceptor, node.now]));
  const leader: Leader = { kind: 'leader', ballot, proposals: [], retransmitUpTo: 0, heardAt };
  node.effects.log?.(`became leader with ballot ${ballot}; promises from ${[...promises.keys()].join(' ')}`);
  node.counters.prepared++;
  node.role = leader;
  const reports = groupBy([...promises.values()].flat(), ({ slot }) => slot);
  const lastSlot = [...reports.keys()].reduce((last, slot) => Math.max(last, slot), 0);
  for (let slot = node.applied + 1; slot <= lastSlot; slot++) {
    const reported = reports.get(slot) ?? [];
    const value = selectValue(node, reported);
    leader.proposals.push({ value, acceptors: new Set() });
    if (reported.length === 0 || reported.some((other) => other.value?.id !== value?.id))
      node.effects.log?.(`proposed ${formatValue(value)} for slot ${slot}; ${formatReports(reported)}`);
    const own = value === null ? undefined : node.pending.get(value.id);
    if (own !== undefined) own.ballot = ballot;
  }
  addPending(node, leader);
  sendAccepts(node, leader, 0, leader.proposals.length);
}

/**
 * Selects the value to propose for a slot: the reported value with the highest ballot. If a value has been chosen, it
 * is that one (paper, 2.2, P2c). If no value was reported, the slot is a gap and gets a no-op (paper, 3).
 */
function selectValue({ settings }: PaxosNode, reported: readonly Proposal[]): Value {
  const [first] = settings.bugs.has('first-reported-value')
    ? reported
    : reported.toSorted((one, other) => other.ballot - one.ballot);
  return first?.value ?? null;
}

function formatReports(reported: readonly Proposal[]): string {
  const distinct = new Set(reported.map(({ value, ballot }) => `${formatValue(value)} in ballot ${ballot}`));
  return `acceptors reported ${distinct.size === 0 ? 'nothing' : [...distinct].join(', ')}`;
}

// ---------------------------------------------------------------------------------------------------------------------
// Phase 2 (paper, 2.2 and 3)

function proposePending(node: PaxosNode, leader: Leader): void {
  const start = leader.proposals.length;
  addPending(node, leader);
  if (leader.proposals.length > start) sendAccepts(node, leader, start, leader.proposals.length);
}

/**
 * Assigns the next free slots to the requests not yet proposed in this ballot. The `window` option, α in the paper,
 * limits the number of proposals in flight.
 */
function addPending(node: PaxosNode, { ballot, proposals }: Leader): void {
  for (const pending of node.pending.values()) {
    if (proposals.length >= node.settings.window) return;
    if (pending.ballot === ballot) continue;
    pending.ballot = ballot;
    proposals.push({ value: pending.value, acceptors: new Set() });
  }
}

/** Phase 2a, for the proposals from index `start` to just before `end`. An empty range yields a heartbeat. */
function sendAccepts(node: PaxosNode, { ballot, proposals }: Leader, start: number, end: number): void {
  const { applied, settings } = node;
  for (let at = start; at === start || at < end; at += settings.maxBatch) {
    const values = proposals.slice(at, Math.min(end, at + settings.maxBatch)).map(({ value }) => value);
    node.broadcast({ type: 'accept', ballot, slot: applied + 1 + at, values, chosen: applied });
  }
}

/** Phase 2b. */
function onAccept(node: PaxosNode, from: NodeId, accept: Accept): void {
  const { ballot, slot, values } = accept;
  const { storage } = node;
  if (ballot < storage.promised) return node.send(from, { type: 'rejected', promised: storage.promised });
  // Record the promise in case this acceptor missed the prepare. Otherwise a lower ballot could overwrite the proposal.
  if (ballot > storage.promised) node.persist({ kind: 'promise', ballot });
  node.leader = { id: from, ballot, heardAt: node.now };
  for (const [offset, value] of values.entries()) store(node, slot + offset, ballot, value);
  node.send(from, { type: 'accepted', ballot, slot, count: values.length });
  if (from === node.context.self) return;
  learn(node, from, accept);
  if (node.role.kind !== 'follower') endBallot(node, node.role, `${from} leads with ballot ${ballot}`);
}

/** Persists a proposal, unless it is a retransmission or its slot is compacted. */
function store(node: PaxosNode, slot: number, ballot: Ballot, value: Value): void {
  const earlier = node.storage.accepted.get(slot);
  if (slot <= node.storage.snapshot.slot || earlier?.ballot === ballot) return;
  if (earlier !== undefined && earlier.value?.id !== value?.id) {
    node.effects.report?.({
      kind: 'discard',
      subject: `slot ${slot}`,
      value: identifyValue(earlier.value),
      term: ballot,
    });
    node.effects.log?.(
      `accepted ${formatValue(value)} for slot ${slot} in ballot ${ballot}; replaced ${formatValue(earlier.value)} of ballot ${earlier.ballot}`,
    );
  }
  assertion(
    (earlier?.ballot ?? 0) < ballot,
    () => `ballot ${ballot} would overwrite the proposal of ballot ${earlier?.ballot} in slot ${slot}`,
  );
  node.persist({ kind: 'accept', proposal: { slot, ballot, value } });
}

/** A value is chosen once a majority has accepted it in one ballot. The leader is the first to learn that (paper, 2.3). */
function onAccepted(node: PaxosNode, from: NodeId, { ballot, slot, count }: Accepted): void {
  const { role } = node;
  if (role.kind !== 'leader' || ballot !== role.ballot) return;
  const { proposals } = role;
  role.heardAt.set(from, node.now);
  const start = slot - node.applied - 1;
  for (let at = Math.max(0, start); at < start + count; at++) proposals[at]?.acceptors.add(from);
  for (let first = proposals[0]; first !== undefined && first.acceptors.size >= node.majority; first = proposals[0]) {
    proposals.shift();
    node.counters.chosen++;
    node.effects.log?.(
      `chose ${formatValue(first.value)} for slot ${node.applied + 1} in ballot ${ballot}; accepted by ${[...first.acceptors].join(' ')}`,
    );
    apply(node, first.value);
  }
  proposePending(node, role);
}

// ---------------------------------------------------------------------------------------------------------------------
// Progress (paper, 2.4)
//
// Two proposers can preempt each other forever: each completes phase 1 before the other's accepts arrive. Electing a
// single proposer needs randomness or real time (Fischer, Lynch & Paterson 1985). With proposer=leader, a preempted
// proposer waits for a random election timeout, which makes a duel unlikely. With proposer=any, it retries at a fixed
// interval, so the duel lasts as long as the network is slow. Safety depends on nothing in this section.

function onRejected(node: PaxosNode, from: NodeId, { promised }: Rejected): void {
  node.highestSeen = Math.max(node.highestSeen, promised);
  if (node.role.kind !== 'follower' && promised > node.role.ballot)
    endBallot(node, node.role, `${from} has promised ballot ${promised}`);
}

function endBallot(node: PaxosNode, { ballot }: Candidate | Leader, reason: string): void {
  const { self } = node.context;
  node.role = { kind: 'follower' };
  if (node.leader?.id === self) node.leader = null;
  node.effects.log?.(`abandoned ballot ${ballot}; ${reason}`);
  node.effects.clearTimer('heartbeat');
  node.restartElectionTimer();
  if (node.settings.proposer === 'leader') abandonRequests(node, `${self} stepped down`);
  else startBallotIfNeeded(node);
}

/** With proposer=any, a node keeps starting ballots for as long as it has unanswered requests. */
function startBallotIfNeeded(node: PaxosNode): void {
  abandonExpiredRequests(node);
  if (node.role.kind !== 'follower' || node.pending.size === 0) return;
  const left = node.ballotStartedAt + node.settings.ballotInterval - node.now;
  if (left > 0) node.effects.setTimer('ballot', nanoseconds(left));
  else startBallot(node, `${pluralize(node.pending.size, 'request')} waiting`);
}

function abandonExpiredRequests(node: PaxosNode): void {
  abandonRequests(node, `${node.context.self} timed out`, node.now - node.settings.electionMax);
}

/**
 * Handles the election timer. Accepts postpone the election without resetting the timer, so it may fire early and must
 * then be set again.
 */
function onElectionTimer(node: PaxosNode): void {
  if (node.role.kind === 'leader') return;
  const left = node.leader === null ? 0 : node.leader.heardAt + node.electionTimeout - node.now;
  if (left > 0) node.effects.setTimer('election', nanoseconds(left));
  else startBallot(node, 'heard from no leader');
}

/** Retransmits the unanswered prepares or the unchosen proposals. */
function onHeartbeatTimer(node: PaxosNode): void {
  const { role } = node;
  if (role.kind === 'follower') return;
  node.effects.setTimer('heartbeat', node.settings.heartbeat);
  abandonExpiredRequests(node);
  if (role.kind === 'candidate') return sendPrepare(node, role);
  // Step down if no majority has replied recently. A leader that can send but not receive would otherwise keep its
  // followers from electing a new leader.
  const peers = [...role.heardAt].filter(([id, at]) => id !== node.context.self && node.isRecent(at));
  if (peers.length + 1 < node.majority) return endBallot(node, role, 'lost contact with the majority');
  sendAccepts(node, role, 0, Math.max(0, role.retransmitUpTo - node.applied));
  role.retransmitUpTo = node.applied + role.proposals.length;
}
