/**
 * View changes (4.4, 4.5.2). A replica that suspects the primary stops voting and broadcasts its prepared certificates.
 * Any quorum of these messages includes every batch that may have committed. The next primary proposes those batches
 * again, and attaches the messages so that the backups can verify its choice.
 */
import { pluralize } from '../../src/core/format.ts';
import type { NodeId } from '../../src/core/ids.ts';
import { nanoseconds } from '../../src/core/time.ts';
import type { NewView, Proposal, Signed, ViewChange } from './messages.ts';
import type { Replica } from './replica.ts';
import { maxBackoff, maxFaulty } from './settings.ts';
import { digestOf, isSignedBy, statements } from './signatures.ts';

/**
 * Starts or stops the view timer. The timer tracks the oldest pending request, so that a primary cannot starve one
 * client. During a view change, it starts only once a quorum has joined, so that an isolated replica does not keep
 * moving to higher views.
 */
export function updateViewTimer(replica: Replica): void {
  const awaited = findAwaited(replica);
  if (awaited === replica.awaited) return;
  replica.awaited = awaited;
  if (awaited === null) return replica.effects.clearTimer('view');
  const backoff = Math.min(maxBackoff, 2 ** Math.max(0, replica.failedViews - 1));
  replica.effects.setTimer('view', nanoseconds(backoff * replica.settings.viewTimeout));
}

function findAwaited({ isActive, pending, viewChanges, log, quorum }: Replica): Replica['awaited'] {
  if (isActive) return pending.values().next().value ?? null;
  return [...viewChanges.values()].filter(({ view }) => view >= log.view).length >= quorum ? 'new-view' : null;
}

function setView(replica: Replica, view: number, newView: Signed<NewView> | null): void {
  replica.persist({ kind: 'view', view, newView });
  replica.mustRescan = true;
  replica.awaited = null;
  replica.effects.clearTimer('view');
}

export function startViewChange(replica: Replica, view: number, reason: string): void {
  replica.effects.log?.(`started the change to view ${view}: ${reason}`);
  replica.failedViews++;
  setView(replica, view, null);
  announceViewChange(replica);
}

/** Broadcasts this replica's view-change message. It derives from durable state, so it can be rebuilt after a restart. */
export function announceViewChange(replica: Replica): void {
  const { self, log } = replica;
  const message = replica.signer.viewChange({
    type: 'view-change',
    view: log.view,
    replica: self,
    checkpoint: log.stable.checkpoint,
    prepared: [...log.slots.values()].flatMap(({ prepared }) => prepared ?? []),
  });
  replica.viewChanges.set(self, message);
  replica.broadcast(message);
  tryNewView(replica);
}

export function onViewChange(replica: Replica, from: NodeId, message: Signed<ViewChange>): void {
  const { viewChanges, log, nodes } = replica;
  if (hasReached(replica, message.view) || message.view <= (viewChanges.get(from)?.view ?? 0)) return;
  if (message.replica !== from || !isValidViewChange(replica, message)) return replica.reject(from, message.type);
  viewChanges.set(from, message);
  // Join a view change once f + 1 replicas have asked for a later view. At least one of them is correct, so Byzantine
  // replicas alone cannot force a view change.
  const views = Array.from(viewChanges.values(), ({ view }) => view).toSorted((a, b) => b - a);
  const supported = views[maxFaulty(nodes.length)] ?? 0;
  if (supported > log.view) startViewChange(replica, supported, `f + 1 replicas have left view ${log.view}`);
  else tryNewView(replica);
}

/** Whether the replica has entered the view, or moved beyond it. */
const hasReached = ({ log, isActive }: Replica, view: number): boolean =>
  view < log.view || (view === log.view && isActive);

function isValidViewChange(replica: Replica, message: Signed<ViewChange>): boolean {
  const { view, checkpoint, prepared, signature } = message;
  return (
    isSignedBy(message.replica, statements.viewChange(message), signature) &&
    replica.isValidCheckpoint(checkpoint) &&
    prepared.every(
      (certificate) =>
        certificate.view < view &&
        replica.isBetweenWatermarks(certificate.sequence, checkpoint.sequence) &&
        replica.isValidCertificate('prepare', certificate),
    )
  );
}

/**
 * For each sequence number after the latest checkpoint, selects the batch that was prepared in the highest view. Gaps
 * get empty batches.
 */
function selectBatches(viewChanges: readonly ViewChange[]): { base: number; batches: Proposal['batch'][] } {
  const base = Math.max(...viewChanges.map(({ checkpoint }) => checkpoint.sequence));
  const latest = new Map<number, Proposal>();
  for (const proposal of viewChanges.flatMap(({ prepared }) => prepared))
    if (proposal.view > (latest.get(proposal.sequence)?.view ?? -1)) latest.set(proposal.sequence, proposal);
  const length = Math.max(base, ...latest.keys()) - base;
  return { base, batches: Array.from({ length }, (_, index) => latest.get(base + 1 + index)?.batch ?? []) };
}

/** As the next primary, starts the view once a quorum has asked for it. */
function tryNewView(replica: Replica): void {
  const {
    signer,
    log: { view },
  } = replica;
  if (replica.isActive || replica.primaryOf(view) !== replica.self) return;
  const viewChanges = [...replica.viewChanges.values()].filter((message) => message.view === view);
  if (viewChanges.length < replica.quorum) return;
  const { base, batches } = selectBatches(viewChanges);
  const proposals = batches.map((batch, index) => signer.proposal(view, base + 1 + index, batch));
  const message = signer.newView({ type: 'new-view', view, viewChanges, base, proposals });
  replica.counters.newViews++;
  enterView(replica, message);
  replica.broadcast(message);
}

export function onNewView(replica: Replica, from: NodeId, message: Signed<NewView>): void {
  if (hasReached(replica, message.view)) return;
  if (isValidNewView(replica, message)) enterView(replica, message);
  else replica.reject(from, message.type);
}

function isValidNewView(replica: Replica, message: Signed<NewView>): boolean {
  const { view, viewChanges, base, proposals, signature } = message;
  const senders = replica.nodes.filter((node) => viewChanges.some((one) => one.replica === node));
  return (
    isSignedBy(replica.primaryOf(view), statements.newView(message), signature) &&
    senders.length >= replica.quorum &&
    viewChanges.every((one) => one.view === view && isValidViewChange(replica, one)) &&
    proposals.every(
      (one, index) => one.view === view && one.sequence === base + 1 + index && replica.isValidProposal(one),
    ) &&
    (replica.settings.bugs.has('new-view-unchecked') || followsFromViewChanges(message))
  );
}

function followsFromViewChanges({ viewChanges, base, proposals }: NewView): boolean {
  const expected = selectBatches(viewChanges);
  return (
    base === expected.base &&
    proposals.length === expected.batches.length &&
    expected.batches.every((batch, index) => digestOf(batch) === proposals[index]?.digest)
  );
}

function enterView(replica: Replica, message: Signed<NewView>): void {
  const { view, base, proposals } = message;
  setView(replica, view, message);
  replica.effects.log?.(
    `entered view ${view} of ${replica.primaryOf(view)}, with ${pluralize(proposals.length, 'batch', 'batches')} after checkpoint ${base}`,
  );
}
