/**
 * The view change, after Vertical Paxos II (Lamport, Malkhi & Zhou 2009). A write commits on W members of a view, so any
 * members - W + 1 of them include one that has it. A new primary takes four steps:
 *
 * 1. Fence that many members of the last active view, which then cannot commit anything more.
 * 2. Fetch the best of their logs.
 * 3. Install that log on W members of its own view.
 * 4. Wait until the view is activated (view-service.ts, timeout-failover.ts). Only then is the log committed.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { chunkAt } from '../shared/state-transfer.ts';
import type { Ack, Fetch, Incarnations, Snapshot, SnapshotChunk, View } from './messages.ts';
import type { Leadership, ReplicaNode } from './node.ts';
import { advance, quorumValue, requestChunk, sendAppend } from './replication.ts';

/** Makes this node the primary of `view`, which must be higher than any view that the node has promised. */
export function startView(
  node: ReplicaNode,
  view: View,
  fence: Leadership['fence'],
  incarnations?: Incarnations,
): void {
  node.enterView(view.number);
  node.effects.log?.(`started view ${view.number} with members ${view.members.join(' ')}`);
  const others = node.nodes.filter((id) => id !== node.self);
  node.leadership = {
    view,
    fence,
    incarnations,
    backups: others.map((id) => ({ id, ack: null, sent: 0, silence: view.members.includes(id) ? 0 : Infinity })),
    phase: 'fencing',
    source: node.self,
    sequence: 0,
    writes: new Map(),
    reads: [],
    speculative: null,
  };
  continueViewChange(node, node.leadership);
  if (node.leadership.phase === 'fencing') broadcast(node, node.leadership);
}

/** Sends the messages of the current phase. Called on every heartbeat, which also retransmits them. */
export function broadcast(node: ReplicaNode, leadership: Leadership): void {
  const { phase, view, backups, source } = leadership;
  for (const backup of backups) {
    if (phase !== 'fencing' && phase !== 'fetching') sendAppend(node, leadership, backup);
    else node.effects.send(backup.id, { type: 'fence', view: view.number, sequence: ++leadership.sequence });
  }
  if (phase !== 'fetching') return;
  // The node that supplies the log may have failed after it was fenced. In that case, go back to fencing, so that other
  // nodes can complete the quorum.
  if (node.reachable(leadership).includes(source)) requestChunk(node, source);
  else leadership.phase = 'fencing';
}

/** Takes the next step if enough nodes have replied. */
export function continueViewChange(node: ReplicaNode, leadership: Leadership): void {
  if (leadership.phase === 'fencing') chooseLog(node, leadership);
  if (leadership.phase !== 'installing') return;
  const { number } = leadership.view;
  if (quorumValue(node, leadership, number, (ack) => ack.installed) === number) leadership.phase = 'installed';
}

type FencedLog = Pick<Ack, 'installed' | 'length'> & { readonly id: NodeId };

/**
 * Chooses the log with the highest view, and among those the longest. The log of a later view contains everything that
 * earlier views have committed, whereas a longer log of an earlier view may end in entries that were never committed.
 */
function chooseLog(node: ReplicaNode, leadership: Leadership): void {
  const { self, replica, settings } = node;
  const { fence, backups } = leadership;
  const reachable = node.reachable(leadership);
  const own: FencedLog = { id: self, installed: replica.installed, length: replica.length };
  const fenced = [own, ...backups.flatMap(({ id, ack }) => (ack === null ? [] : [{ id, ...ack }]))].filter(
    ({ id }) => reachable.includes(id) && (fence.nodes.includes(id) || settings.bugs.has('promote-stale-backup')),
  );
  if (fenced.length < fence.quorum) return;
  const rank = (log: FencedLog): number => (settings.bugs.has('longest-log-wins') ? 0 : log.installed);
  const [best = own] = fenced.toSorted((a, b) => rank(b) - rank(a) || b.length - a.length);
  node.effects.log?.(
    `fenced ${fenced.map(({ id }) => id).join(' ') || 'no node'}; view ${leadership.view.number} starts from the log of ${best.id}, which ends at entry ${best.length} of view ${best.installed}`,
  );
  node.effects.report?.({
    kind: 'lead',
    term: leadership.view.number,
    subject: `entry ${best.length} of view ${best.installed}`,
    index: best.length,
    logTerm: best.installed,
  });
  leadership.source = best.id;
  if (best.id === self) return adoptLog(node, leadership, replica.snapshot());
  leadership.phase = 'fetching';
  requestChunk(node, best.id);
}

function adoptLog(node: ReplicaNode, leadership: Leadership, snapshot: Snapshot): void {
  install(node, snapshot);
  leadership.phase = 'installing';
  broadcast(node, leadership);
}

/** Commits the installed log and starts to serve. */
export function activate(node: ReplicaNode, leadership: Leadership): void {
  const { number, members } = leadership.view;
  node.effects.log?.(`activated view ${number} with members ${members.join(' ')}`);
  leadership.phase = 'active';
  if (node.settings.replicate === 'state') leadership.speculative = node.replica.speculate();
  advance(node, leadership);
  broadcast(node, leadership);
}

// ---------------------------------------------------------------------------------------------------------------------
// State transfer: a new primary fetches from a fenced node, and a backup fetches from the primary.

export function onFetch(node: ReplicaNode, from: NodeId, { view, offset }: Fetch): void {
  const { replica } = node;
  if (view !== replica.promised) return;
  // Take a new snapshot if the log entries after the cached one have been discarded, because the receiver could not
  // continue from it.
  if (node.outgoing === null || node.outgoing.length < replica.base)
    node.outgoing = { ...replica.snapshot(), length: replica.length };
  const { commit, length, items } = node.outgoing;
  const chunk = chunkAt(items, offset, node.settings.snapshotChunk);
  node.effects.send(from, { type: 'chunk', view, commit, length, ...chunk });
}

export function onChunk(node: ReplicaNode, from: NodeId, chunk: SnapshotChunk): void {
  const { replica, leadership } = node;
  const { view, commit, length } = chunk;
  const isWanted =
    leadership === null
      ? from === node.primary && (replica.installed < view || replica.length < length)
      : from === leadership.source && leadership.phase === 'fetching';
  if (view !== replica.promised || !isWanted) return;
  const reception = node.receiver.receive(`${from} ${commit} ${length}`, chunk);
  if (reception.kind === 'partial') return reception.isNew ? requestChunk(node, from) : undefined;
  const snapshot = { commit, items: reception.items };
  if (leadership !== null) {
    adoptLog(node, leadership, snapshot);
    return continueViewChange(node, leadership);
  }
  install(node, snapshot);
  node.acknowledge(from, node.lastSequence);
}

function install(node: ReplicaNode, snapshot: Snapshot): void {
  const { replica, effects } = node;
  const { promised, installed, length } = replica;
  replica.install(promised, snapshot, effects);
  node.outgoing = null;
  effects.log?.(
    `installed the log of view ${promised} up to entry ${replica.length}, replacing that of view ${installed} up to entry ${length}`,
  );
}
