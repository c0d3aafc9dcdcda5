/**
 * Normal-case operation (4.2). The primary assigns a sequence number to a batch in a pre-prepare. A quorum of prepares
 * rules out any other batch for that number in the same view. A quorum of commits shows that enough replicas are
 * prepared for the batch to survive every view change, so it can be executed.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { takeCheckpoint } from './checkpoints.ts';
import type { Certified, Phase, Proposal, Signed, Vote } from './messages.ts';
import type { Replica, Slot } from './replica.ts';
import { answerIfExecuted } from './requests.ts';
import { isAuthentic, isSignedBy, statements } from './signatures.ts';

/** Maximum number of requests in one message. */
export const maxBatch = 64;

/** Returns the last sequence number that the new-view message has decided: the paper's max-s. */
const lastInherited = ({ log: { newView } }: Replica): number =>
  newView === null ? 0 : newView.base + newView.proposals.length;

/** As the primary, proposes the waiting requests as one batch, unless the pipeline is full. */
export function propose(replica: Replica): void {
  const { log, pending, executed, settings } = replica;
  if (pending.size === 0 || !replica.isPrimary) return;
  const inProgress: Proposal[] = [];
  let sequence = executed + 1;
  for (; sequence <= executed + settings.pipeline; sequence++) {
    const accepted = log.slots.get(sequence)?.accepted;
    if (accepted?.view === log.view) inProgress.push(accepted);
    else if (sequence > lastInherited(replica)) break;
  }
  if (sequence > executed + settings.pipeline || !replica.isBetweenWatermarks(sequence)) return;
  const proposed = new Set(inProgress.flatMap(({ batch }) => batch.map(({ signature }) => signature)));
  const waiting = Array.from(pending.values(), ({ request }) => request);
  const batch = waiting.filter(({ signature }) => !proposed.has(signature)).slice(0, maxBatch);
  if (batch.length === 0) return;
  replica.counters.batches++;
  replica.counters.batchedRequests += batch.length;
  const slot = log.slot(sequence);
  slot.received = replica.signer.proposal(log.view, sequence, batch);
  advance(replica, slot);
  replica.broadcast({ type: 'pre-prepare', ...slot.received });
}

export function onPrePrepare(replica: Replica, from: NodeId, proposal: Signed<Proposal>): void {
  if (!replica.isBetweenWatermarks(proposal.sequence)) return;
  const isFromClients = replica.settings.bugs.has('request-signature-unchecked') || proposal.batch.every(isAuthentic);
  if (!isFromClients || !replica.isValidProposal(proposal)) return replica.reject(from, 'pre-prepare');
  const slot = replica.log.slot(proposal.sequence);
  slot.received = proposal;
  advance(replica, slot);
}

export function onVotes(replica: Replica, from: NodeId, phase: Phase, votes: readonly Signed<Vote>[]): void {
  for (const vote of votes) {
    if (!replica.isBetweenWatermarks(vote.sequence)) continue;
    const slot = replica.log.slot(vote.sequence);
    const isNeeded = phase === 'commit' ? slot.committed === null : vote.view > (slot.prepared?.view ?? -1);
    if (!isNeeded || vote.view < (slot.votes[phase].get(from)?.view ?? 0)) continue;
    if (!isSignedBy(from, statements.vote(phase, vote), vote.signature)) return replica.reject(from, phase);
    slot.votes[phase].set(from, vote);
    advance(replica, slot);
  }
}

/** Learns batches from the commit certificates that a peer has relayed. They are valid in every view. */
export function onCommitted(replica: Replica, from: NodeId, certificates: readonly Certified<Proposal>[]): void {
  for (const certificate of certificates) {
    const { sequence } = certificate;
    if (!replica.isBetweenWatermarks(sequence) || replica.log.slot(sequence).committed !== null) continue;
    if (!replica.isValidCertificate('commit', certificate)) return replica.reject(from, 'committed');
    replica.persist({ kind: 'committed', certificate });
  }
}

/**
 * Advances a slot through as many phases as its messages allow. A replica that has left a view no longer votes in it,
 * but can still learn that a batch committed there. Unlike the paper's committed-local, this does not require that the
 * replica is prepared: a quorum of commits proves that enough correct replicas are.
 */
function advance(replica: Replica, slot: Slot): void {
  const proposal = replica.isActive ? accept(replica, slot) : null;
  if (proposal !== null) prepare(replica, slot, proposal);
  if (slot.committed !== null) return;
  const certificate =
    certify(replica, slot, 'commit', slot.accepted) ?? certify(replica, slot, 'commit', slot.received);
  if (certificate !== null) replica.persist({ kind: 'committed', certificate });
}

/**
 * Returns the pre-prepare that this replica accepts for the slot in the current view, or null if there is none yet. It
 * accepts at most one per slot and view.
 */
function accept(replica: Replica, { sequence, accepted, received }: Slot): Signed<Proposal> | null {
  const { view, newView } = replica.log;
  if (accepted?.view === view) return accepted;
  const proposal = sequence > lastInherited(replica) ? received : newView?.proposals[sequence - newView.base - 1];
  if (proposal?.view !== view) return null;
  replica.persist({ kind: 'accepted', proposal });
  return proposal;
}

function prepare(replica: Replica, slot: Slot, proposal: Signed<Proposal>): void {
  // The pre-prepare counts as the primary's prepare vote, so the primary sends no separate prepare.
  slot.votes.prepare.set(replica.primaryOf(proposal.view), proposal);
  voteOnce(replica, slot, 'prepare', proposal);
  if (slot.prepared?.view !== proposal.view) {
    const certificate = certify(replica, slot, 'prepare', proposal);
    if (certificate === null) return;
    replica.persist({ kind: 'prepared', certificate });
  }
  voteOnce(replica, slot, 'commit', proposal);
}

function voteOnce({ self, signer, unsentVotes }: Replica, slot: Slot, phase: Phase, proposal: Proposal): void {
  if (slot.votes[phase].get(self)?.view === proposal.view) return;
  const vote = signer.vote(phase, proposal);
  slot.votes[phase].set(self, vote);
  unsentVotes[phase].push(vote);
}

function certify(replica: Replica, slot: Slot, phase: Phase, proposal: Proposal | null): Certified<Proposal> | null {
  if (proposal === null) return null;
  const { view, sequence, digest, batch } = proposal;
  const signatures = replica.collectSignatures<Vote>(
    slot.votes[phase],
    (vote) => vote.view === view && (vote.digest === digest || replica.settings.bugs.has('votes-ignore-digest')),
  );
  return signatures === null ? null : { view, sequence, digest, batch, signatures };
}

/**
 * Advances all slots. First creates the slots for any proposals of the new-view message that used to be above the high
 * watermark.
 */
export function rescan(replica: Replica): void {
  const { log } = replica;
  replica.mustRescan = false;
  for (const { sequence } of log.newView?.proposals ?? [])
    if (replica.isBetweenWatermarks(sequence)) log.slot(sequence);
  for (const slot of log.slots.values()) advance(replica, slot);
}

/** Executes committed batches in order, up to the first gap. */
export function execute(replica: Replica): void {
  const { log, settings } = replica;
  while (log.slots.has(replica.executed + 1)) {
    const slot = log.slot(replica.executed + 1);
    const decided = slot.committed ?? (settings.bugs.has('execute-when-prepared') ? slot.prepared : null);
    if (decided === null) return;
    const { view, sequence, digest, batch } = decided;
    replica.effects.log?.(
      `executed batch ${sequence} of view ${view}: ${pluralize(batch.length, 'request')}, digest ${digest}`,
    );
    replica.effects.report?.({ kind: 'decide', subject: `batch ${sequence}`, value: `digest ${digest}` });
    for (const request of batch) {
      replica.service.executeOnce(request);
      answerIfExecuted(replica, request.client);
    }
    replica.executed = sequence;
    if (view === log.view) replica.failedViews = 0;
    if (sequence % settings.checkpointEvery === 0) takeCheckpoint(replica);
  }
}
