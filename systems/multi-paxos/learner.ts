/**
 * The learner (paper, 2.3 and 3): it applies chosen values in slot order, compacts the log, and fetches the values or
 * the snapshot that it lacks from a peer. The paper has no snapshots.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import { formatOperation } from '../shared/key-value-machine.ts';
import { chunkAt } from '../shared/state-transfer.ts';
import type { Accept, Chosen, Fetch, Snapshot, SnapshotChunk, Value } from './messages.ts';
import type { PaxosNode } from './node.ts';

/**
 * Applies the slots that the leader reports as chosen. The value that this node accepted for a slot is known to be the
 * chosen one only if it has the leader's ballot. A value from an earlier ballot may not have been chosen.
 */
export function learn(node: PaxosNode, leader: NodeId, { ballot, chosen }: Accept): void {
  while (node.applied < chosen) {
    const own = node.storage.accepted.get(node.applied + 1);
    if (own === undefined || (own.ballot !== ballot && !node.settings.bugs.has('commit-by-slot-number')))
      return fetchUnlessWaiting(node, leader);
    if (own.ballot !== ballot)
      node.effects.log?.(`applied ${formatValue(own.value)} for slot ${own.slot}; accepted in ballot ${own.ballot}`);
    apply(node, own.value);
  }
}

/** Applies the value of the next slot, and answers its request if the client sent it to this node. */
export function apply(node: PaxosNode, value: Value): void {
  const { machine, log } = node;
  log.push(value);
  const term = node.storage.promised;
  node.effects.report?.({ kind: 'decide', subject: `slot ${node.applied}`, value: identifyValue(value), term });
  if (value !== null) {
    const { id, command } = value;
    const response = command.kind === 'read' ? machine.read(command.key) : machine.apply(node.applied, command);
    const pending = node.pending.get(id);
    if (pending !== undefined) node.effects.reply(pending.request, response);
    node.pending.delete(id);
  }
  if (log.length < node.settings.snapshotEvery) return;
  node.effects.log?.(`compacted the log up to slot ${node.applied}`);
  saveSnapshot(node, takeSnapshot(node));
}

/**
 * Fails the pending requests that arrived up to the time `until`. The error is indefinite, because their values may
 * still be chosen.
 */
export function abandonRequests(node: PaxosNode, reason: string, until: number = Infinity): void {
  for (const [id, { request, receivedAt }] of node.pending) {
    if (receivedAt > until) return;
    node.pending.delete(id);
    node.effects.reply(request, errorBody(codes.crash, `${reason} before it applied the request`));
  }
}

export function formatValue(value: Value): string {
  if (value === null) return 'no-op';
  const { command } = value;
  if (command.kind === 'operation') return formatOperation(command.operation);
  return command.kind === 'read' ? `read ${command.key}` : command.kind;
}

const takeSnapshot = (node: PaxosNode): Snapshot => ({ slot: node.applied, items: node.machine.items() });

function saveSnapshot(node: PaxosNode, snapshot: Snapshot): void {
  node.persist({ kind: 'snapshot', snapshot });
  node.log = [];
}

// ---------------------------------------------------------------------------------------------------------------------
// Catching up
//
// Each useful reply triggers the next fetch. After a loss, the next accept or prepare restarts the exchange. A leader
// ignores replies: its followers apply their copies of its proposals, so it may report only those as chosen.

/**
 * Fetches missing slots from `peer`. During a snapshot download, keeps fetching from the snapshot's source instead, as
 * long as that source responds.
 */
function fetch(node: PaxosNode, peer: NodeId): void {
  const { download } = node;
  const slot = node.applied + 1;
  node.fetchedAt = node.now;
  if (download === null || !node.isRecent(download.heardAt)) return node.send(peer, { type: 'fetch', slot });
  node.send(download.source, { type: 'fetch', slot, resume: { slot: download.slot, offset: download.offset } });
}

function fetchUnlessWaiting(node: PaxosNode, peer: NodeId): void {
  if (node.now - node.fetchedAt >= node.settings.heartbeat) fetch(node, peer);
}

export function onFetch(node: PaxosNode, from: NodeId, { slot, resume }: Fetch): void {
  const { applied, settings } = node;
  if (slot > applied) return;
  const start = slot - node.storage.snapshot.slot - 1;
  if (start >= 0)
    return node.send(from, { type: 'chosen', slot, values: node.log.slice(start, start + settings.maxBatch), applied });
  let snapshot = node.uploads.get(from);
  if (snapshot === undefined || snapshot.slot < slot) {
    snapshot = takeSnapshot(node);
    node.uploads.set(from, snapshot);
    node.effects.log?.(`sending ${from} a snapshot up to slot ${applied}; slot ${slot} is compacted`);
  }
  const offset = resume?.slot === snapshot.slot ? resume.offset : 0;
  node.send(from, {
    type: 'snapshot',
    slot: snapshot.slot,
    ...chunkAt(snapshot.items, offset, settings.snapshotChunk),
  });
}

export function onChosen(node: PaxosNode, from: NodeId, { slot, values, applied }: Chosen): void {
  const known = node.applied + 1 - slot;
  // `known` is negative if the reply starts beyond the next slot to apply. That can happen when a late reply arrives
  // after a restart.
  if (node.role.kind === 'leader' || known < 0 || known >= values.length) return;
  for (const value of values.slice(known)) apply(node, value);
  node.download = null;
  if (node.applied < applied) fetch(node, from);
}

export function onSnapshot(node: PaxosNode, from: NodeId, chunk: SnapshotChunk): void {
  const { download } = node;
  const { slot } = chunk;
  if (node.role.kind === 'leader' || slot <= node.applied) return;
  if (download !== null && node.isRecent(download.heardAt) && (download.source !== from || slot < download.slot))
    return;
  // All nodes have the same snapshot for a slot, so the slot identifies it.
  const reception = node.receiver.receive(String(slot), chunk);
  if (reception.kind === 'partial') {
    node.download = { source: from, slot, offset: reception.received, heardAt: node.now };
    return reception.isNew ? fetch(node, from) : fetchUnlessWaiting(node, from);
  }
  node.effects.log?.(`installed a snapshot up to slot ${slot} from ${from}`);
  node.download = null;
  node.machine.restore(reception.items);
  saveSnapshot(node, { slot, items: reception.items });
  // Abandon the pending requests, because the snapshot may already include their effects. If such a request appeared in
  // the log again, its second execution could wrongly return a definite error.
  abandonRequests(node, `${node.context.self} installed a snapshot`);
  fetch(node, from);
}

/** Like `formatValue`, but differs between two requests with the same command. */
export const identifyValue = (value: Value): string =>
  formatValue(value) + (value === null ? '' : ` (request ${value.id})`);
