/**
 * Recovery from lost messages. Replicas report their progress in status messages, and their peers resend any messages
 * that they lack.
 */
import type { NodeId } from '../../src/core/ids.ts';
import type { Status } from './messages.ts';
import { maxBatch } from './ordering.ts';
import type { Replica, Slot } from './replica.ts';

/**
 * Sends status messages, which ask for missing messages. A replica with overdue requests asks all peers, and forwards
 * the requests to the primary. Any other replica asks one peer per `round`, which keeps idle traffic linear in the
 * number of replicas.
 */
export function onStatusTimer(replica: Replica, round: number): void {
  const { peers, pending, log, effects } = replica;
  const overdue = [...pending.values()].filter(({ isOverdue }) => isOverdue);
  for (const entry of pending.values()) entry.isOverdue = true;
  if (overdue.length === 0) return sendStatus(replica, peers[round % peers.length] as NodeId);
  for (const peer of peers) sendStatus(replica, peer);
  if (!replica.isActive || replica.isPrimary) return;
  const requests = overdue.slice(0, maxBatch).map(({ request }) => request);
  effects.send(replica.primaryOf(log.view), { type: 'forward', requests });
}

export function sendStatus({ log, isActive, executed, lowWatermark, viewChanges, effects }: Replica, to: NodeId): void {
  const knownViewChange = viewChanges.get(to)?.view ?? 0;
  effects.send(to, { type: 'status', view: log.view, isActive, executed, stable: lowWatermark, knownViewChange });
}

export function onStatus(replica: Replica, from: NodeId, status: Status): void {
  const { self, log, effects } = replica;
  if (status.view < log.view || (status.view === log.view && !status.isActive)) {
    const message = log.newView ?? (status.knownViewChange < log.view ? replica.viewChanges.get(self) : undefined);
    if (message !== undefined) effects.send(from, message);
  }
  if (status.stable < replica.lowWatermark) effects.send(from, { type: 'stable', checkpoint: log.stable.checkpoint });
  if (status.executed < replica.lowWatermark) return;
  const checkpoint = replica.checkpoints.get(self);
  if (checkpoint !== undefined && checkpoint.sequence > Math.max(status.stable, replica.lowWatermark))
    effects.send(from, { type: 'checkpoint', ...checkpoint });
  const missing = [...log.slots.values()].filter(({ sequence }) => sequence > status.executed);
  const certificates = missing.flatMap(({ committed }) => committed ?? []);
  if (certificates.length > 0) effects.send(from, { type: 'committed', certificates });
  const open = missing.filter(({ accepted, committed }) => committed === null && accepted?.view === status.view);
  resendVotes(replica, from, open);
}

function resendVotes(replica: Replica, to: NodeId, slots: readonly Slot[]): void {
  const { self, effects } = replica;
  for (const { accepted } of slots)
    if (accepted !== null && replica.primaryOf(accepted.view) === self)
      effects.send(to, { type: 'pre-prepare', ...accepted });
  for (const type of ['prepare', 'commit'] as const) {
    const own = slots.flatMap((slot) => slot.votes[type].get(self) ?? []);
    const votes = own.filter(({ view }) => type === 'commit' || replica.primaryOf(view) !== self);
    if (votes.length > 0) effects.send(to, { type, votes });
  }
}
