/**
 * Normal operation. The primary orders the writes in its log, sends them to the backups, and
 * acknowledges a write once W members have stored it. Each backup has one append in flight, so entries that arrive in
 * the meantime form a batch. The heartbeat retransmits.
 */
import type { NodeId } from '../../src/core/ids.ts';
import { brief } from '../../src/core/json.ts';
import type { RequestId } from '../../src/protocol/protocol.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { type Command, formatOperation } from '../shared/key-value-machine.ts';
import type { SessionRequest } from '../shared/requests.ts';
import type { Ack, Append, Entry } from './messages.ts';
import type { Backup, Leadership, PendingWrite, ReplicaNode } from './node.ts';

const maxEntriesPerAppend = 64;

/** A session ID is `view * sessionsPerView + index`, so that it stays unique if a failover loses the end of the log. */
const sessionsPerView = 1_000_000;

export function onRequest(node: ReplicaNode, id: RequestId, request: SessionRequest): void {
  const { leadership, settings } = node;
  if (leadership === null) return node.refuse(id, `${node.self} is not the primary`);
  if (leadership.phase !== 'active') return node.refuse(id, `View ${leadership.view.number} is not active yet`);
  // Refuse requests while the write quorum is unreachable, so that the queues stay bounded.
  if (quorumValue(node, leadership, 1, (_ack, backup) => Number(backup.silence <= settings.maxSilence)) === 0)
    return node.refuse(id, 'The primary cannot reach its write quorum');
  if (request.kind !== 'read') appendCommand(node, leadership, id, request);
  else leadership.reads.push({ request: id, key: request.key, sequence: leadership.sequence });
  for (const backup of leadership.backups) replicate(node, leadership, backup);
  advance(node, leadership);
}

/** Appends the command. With `replicate=state`, executes it instead and appends the changed state. */
function appendCommand(node: ReplicaNode, leadership: Leadership, request: RequestId, command: Command): void {
  const { replica, effects, settings } = node;
  const { view, writes, speculative } = leadership;
  const index = replica.length + 1;
  const entry: Entry =
    command.kind === 'operation' ? command : { ...command, session: view.number * sessionsPerView + index };
  if (speculative === null) {
    writes.set(index, { request, command });
    return replica.append([entry], effects);
  }
  writes.set(index, { request, command, response: speculative.apply(entry.session, entry) });
  const omitsSession = command.kind === 'operation' && settings.bugs.has('state-without-sessions');
  const items = speculative
    .itemsTouchedBy(entry.session, entry)
    .filter(({ kind }) => kind === 'value' || !omitsSession);
  replica.append([{ kind: 'state', items }], effects);
}

/**
 * Sends an append if the backup lacks entries, or if a pending read needs it to confirm the view. Does nothing while
 * another append to the backup is in flight.
 */
export function replicate(node: ReplicaNode, leadership: Leadership, backup: Backup): void {
  const { ack, sent } = backup;
  if (ack?.sequence !== sent || !canFollow(node, ack)) return;
  if (ack.length < node.replica.length || sent <= (leadership.reads.at(-1)?.sequence ?? -1))
    sendAppend(node, leadership, backup);
}

/** Whether the backup's log can be extended with entries. Otherwise it must fetch a snapshot. */
const canFollow = ({ replica }: ReplicaNode, ack: Ack): boolean =>
  ack.installed === replica.installed && ack.length >= replica.base;

export function sendAppend(node: ReplicaNode, leadership: Leadership, backup: Backup): void {
  const { replica, settings } = node;
  const { view, phase, incarnations } = leadership;
  const { ack, silence } = backup;
  const follows = ack !== null && canFollow(node, ack);
  const previous = follows ? ack.length : replica.base;
  backup.sent = ++leadership.sequence;
  node.effects.send(backup.id, {
    type: 'append',
    view: view.number,
    sequence: backup.sent,
    previous,
    entries: follows && silence <= settings.maxSilence ? replica.entriesAfter(previous, maxEntriesPerAppend) : [],
    commit: replica.commit,
    isActive: phase === 'active',
    ...(incarnations === undefined ? {} : { incarnations }),
  });
}

/** Stores the entries of the current primary. Within a view, logs differ only in length, so there are no conflicts. */
export function onAppend(node: ReplicaNode, from: NodeId, { view, previous, entries, commit }: Append): void {
  const { replica, effects } = node;
  if (replica.installed < view || replica.length < previous) return requestChunk(node, from);
  const missing = entries.slice(replica.length - previous);
  if (missing.length > 0) replica.append(missing, effects);
  replica.commitTo(commit);
}

export function requestChunk({ effects, replica, receiver }: ReplicaNode, from: NodeId): void {
  effects.send(from, { type: 'fetch', view: replica.promised, offset: receiver.progress?.received ?? 0 });
}

/**
 * Commits the entries that W members have stored, and answers the reads for which W members have confirmed the view.
 * Such a read is not stale: if a later view were active, one of those members would have been fenced and could not have
 * confirmed.
 */
export function advance(node: ReplicaNode, leadership: Leadership): void {
  const { replica } = node;
  const { view, writes, reads } = leadership;
  const stored = quorumValue(node, leadership, replica.length, (ack) =>
    ack.installed === view.number ? ack.length : 0,
  );
  replica.commitTo(stored, (index, applied) => {
    node.effects.report?.({
      kind: 'decide',
      subject: `entry ${index} of view ${view.number}`,
      index,
      term: view.number,
    });
    const write = writes.get(index);
    const response = write?.response ?? applied;
    writes.delete(index);
    if (write === undefined || response === null) return;
    node.effects.log?.(formatCommit(node, leadership, write, response));
    node.effects.reply(write.request, response);
  });
  if (reads.length === 0) return;
  const confirmed = quorumValue(node, leadership, Infinity, (ack) => ack.sequence);
  const waiting = reads.findIndex(({ sequence }) => sequence >= confirmed);
  for (const { request, key } of reads.splice(0, waiting === -1 ? reads.length : waiting))
    answerRead(node, request, key);
}

/** Returns the highest value that W members have reached. A member that has not replied counts as 0. */
export function quorumValue(
  { settings }: ReplicaNode,
  { view, backups }: Leadership,
  own: number,
  valueOf: (ack: Ack, backup: Backup) => number,
): number {
  const values = [own];
  for (const backup of backups) {
    const isDropped = backup.silence > settings.maxSilence && settings.bugs.has('drop-member-before-cas');
    if (view.members.includes(backup.id) && !isDropped) values.push(backup.ack ? valueOf(backup.ack, backup) : 0);
  }
  return values.toSorted((a, b) => b - a)[settings.writeQuorum(values.length) - 1] ?? 0;
}

function answerRead(node: ReplicaNode, request: RequestId, key: string): void {
  const { state, installed, commit } = node.replica;
  node.effects.log?.(`read ${key} = ${brief(state.peek(key))} in view ${installed}, applied up to entry ${commit}`);
  node.effects.reply(request, state.read(key));
}

/** Describes the entry that has just been committed. */
function formatCommit(
  { self, replica }: ReplicaNode,
  { view, backups }: Leadership,
  { command }: PendingWrite,
  response: ResponseBody,
): string {
  const copies = backups.filter(({ ack }) => ack?.installed === view.number && ack.length >= replica.commit);
  const text = command.kind === 'operation' ? formatOperation(command.operation) : command.kind;
  return `committed entry ${replica.commit} in view ${view.number}: ${text}${response.type === 'error' ? ' (failed)' : ''}; stored on ${[self, ...copies.map(({ id }) => id)].join(' ')}`;
}
