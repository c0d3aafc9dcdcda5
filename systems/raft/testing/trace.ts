/** Formats Raft's messages and records as trace lines. */
import type { Operation } from '../../shared/key-value-machine.ts';
import { formatResponse } from '../../testing/cluster.ts';
import type { Command, Entry, RaftMessage, RaftRecord, SnapshotItem } from '../messages.ts';

export function formatMessage(message: RaftMessage): string {
  switch (message.type) {
    case 'pre-vote':
      return `pre-vote for term ${message.term}, log ends with ${formatPosition(message.lastIndex, message.lastTerm)}`;
    case 'vote': {
      const what = message.transfer === true ? 'transfer vote' : 'vote';
      return `${what} for term ${message.term}, log ends with ${formatPosition(message.lastIndex, message.lastTerm)}`;
    }
    case 'pre-vote-reply':
      return `${yes(message.granted)} to pre-vote for term ${message.proposed}, mine is ${message.term}`;
    case 'vote-reply':
      return `${yes(message.granted)} to vote, my term is ${message.term}`;
    case 'append': {
      const what = message.entries.length === 0 ? 'nothing' : message.entries.map(formatEntry).join(' ');
      const after = formatPosition(message.previousIndex, message.previousTerm);
      return `append ${what} after ${after}, term ${message.term}, commit ${message.commit}, round ${message.round}`;
    }
    case 'append-reply':
      if (message.accepted) return `yes to append up to ${message.match}, round ${message.round}`;
      return `no to append after ${message.previousIndex}, conflict from ${message.conflictIndex} of term ${message.conflictTerm ?? '-'}, round ${message.round}`;
    case 'snapshot': {
      const covers = `covers ${formatPosition(message.index, message.lastTerm)}, members ${message.members.join(' ')}`;
      const items = message.items.map(formatItem).join(' ');
      return `snapshot that ${covers}: ${items} after ${message.offset} items${message.isLast ? ', the last' : ''}, term ${message.term}, round ${message.round}`;
    }
    case 'snapshot-reply':
      return `has ${message.received} items of the snapshot up to ${message.index}, round ${message.round}`;
    case 'timeout-now':
      return `campaign now, term ${message.term}`;
    case 'outdated':
    default:
      return `outdated, my term is ${message.term}`;
  }
}

export function formatRecord(record: RaftRecord): string {
  switch (record.kind) {
    case 'state':
      return `saves term ${record.term}, vote ${record.vote ?? '-'}`;
    case 'entries':
      return `saves ${record.entries.length === 0 ? 'nothing' : record.entries.map(formatEntry).join(' ')} from ${record.from}`;
    case 'snapshot':
    default: {
      const { index, term, members, items } = record.snapshot;
      return `saves a snapshot that covers ${formatPosition(index, term)}, members ${members.join(' ')}: ${items.map(formatItem).join(' ')}`;
    }
  }
}

function formatItem(item: SnapshotItem): string {
  if (item.kind === 'application') return JSON.stringify(item.data);
  if (item.kind === 'value') return `${item.key}=${JSON.stringify(item.value)}`;
  return `session ${item.session} at ${item.sequence}${item.response === null ? '' : ` (${formatResponse(item.response)})`}`;
}

const formatEntry = ({ term, command }: Entry): string => `${term}:${formatCommand(command)}`;

function formatCommand(command: Command): string {
  if (command.kind === 'members') return `members(${command.members.join(' ')})`;
  if (command.kind !== 'operation') return command.kind;
  const { session, sequence, operation } = command;
  return `${formatOperation(operation)}(${session}/${sequence})`;
}

function formatOperation(operation: Operation): string {
  if (operation.type === 'write') return `${operation.key}=${JSON.stringify(operation.value)}`;
  if (operation.type === 'delete') return `delete ${operation.key}`;
  if (operation.type === 'cas')
    return `${operation.key}:${JSON.stringify(operation.from)}>${JSON.stringify(operation.to)}`;
  return operation.parts
    .map(([f, key, element]) => (f === 'read' ? key : `${key}${f === 'append' ? '+' : '='}${JSON.stringify(element)}`))
    .join(',');
}

const formatPosition = (index: number, term: number): string =>
  index === 0 ? 'the beginning' : `${index} of term ${term}`;

const yes = (granted: boolean): string => (granted ? 'yes' : 'no');
