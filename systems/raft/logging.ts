/** Formats the lines of a node's diagnostic log. */
import type { NodeId } from '../../src/core/ids.ts';
import { brief } from '../../src/core/json.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { formatOperation } from '../shared/key-value-machine.ts';
import type { Entry, PreVote, Vote } from './messages.ts';
import type { Log } from './log.ts';
import type { StateMachine } from './state-machine.ts';

/** The node state that appears in log lines. */
interface NodeView {
  readonly role: { readonly kind: string };
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly leader: NodeId | null;
  readonly log: Log;
  readonly membership: { readonly members: readonly NodeId[]; readonly index: number };
  readonly stateMachine: StateMachine;
  readonly lastApplied: number;
  readonly snapshotIndex: number;
  readonly hasActiveLeader: boolean;
  readonly heardAt: number | null;
  readonly now: number;
}

/** Describes the state that a node recovered from disk. */
export function formatRecovery(node: NodeView): string {
  const { term, votedFor, log, snapshotIndex } = node;
  const voted = votedFor === null ? '' : `, voted for ${votedFor}`;
  const snapshot = snapshotIndex === 0 ? '' : `, snapshot up to entry ${snapshotIndex}`;
  return `restarted in term ${term}${voted}; log ${formatLogEnd(log.lastIndex, log.lastTerm)}${snapshot}${formatMembers(node)}`;
}

/** Returns a clause with the members, unless they are still the initial ones. */
export const formatMembers = ({ membership: { members, index } }: NodeView): string =>
  index === 0 ? '' : `; members are ${members.join(' ')}`;

export const formatVote = (candidate: NodeId, { term, lastIndex, lastTerm }: Vote): string =>
  `voted for ${candidate} in term ${term} (candidate's log ${formatLogEnd(lastIndex, lastTerm)})`;

export function formatRejection(node: NodeView, candidate: NodeId, request: Vote | PreVote): string {
  const { type, term, lastIndex, lastTerm } = request;
  const reason = rejectionReason(node, term, type === 'pre-vote' ? node.term + 1 : node.term);
  return `rejected ${type} for ${candidate} in term ${term} (candidate's log ${formatLogEnd(lastIndex, lastTerm)}): ${reason}`;
}

function rejectionReason(node: NodeView, term: number, minTerm: number): string {
  if (term < minTerm) return `already in term ${node.term}`;
  if (node.role.kind === 'leader') return 'this node is the leader';
  if (node.hasActiveLeader) return `heard from a leader ${formatMilliseconds(node.now - (node.heardAt ?? 0))} ago`;
  if (term === node.term && node.votedFor !== null && node.votedFor !== node.leader)
    return `already voted for ${node.votedFor}`;
  return `own log ${formatLogEnd(node.log.lastIndex, node.log.lastTerm)}`;
}

/** Describes an applied entry. `isDuplicate` means that its session had already applied the command. */
export function formatApplied(
  index: number,
  { term, command }: Entry,
  response: ResponseBody | null,
  isDuplicate: boolean,
): string {
  const entry = formatEntry(index, term);
  if (command.kind === 'members') return `${entry}: members are ${command.members.join(' ')}`;
  if (command.kind !== 'operation') return `${entry}: ${command.kind}`;
  const { operation, session, sequence } = command;
  const outcome = isDuplicate ? ' (duplicate)' : response?.type === 'error' ? ' (failed)' : '';
  return `${entry}: ${formatOperation(operation)}, session ${session}, sequence ${sequence}${outcome}`;
}

/** Identifies an entry for `Effects.report`. Two entries with the same index and term are equal. */
export const identifyEntry = (index: number, term: number): { readonly subject: string; readonly value: string } => ({
  subject: `entry ${index}`,
  value: `the command of term ${term}`,
});

export const formatTruncation = (from: number, to: number): string =>
  `truncated ${from === to ? `entry ${from}` : `entries ${from} to ${to}`}`;

/** Describes a read for the log. `basis` is the reason why the node may serve it, such as `under its lease`. */
export const formatRead = (node: NodeView, key: string, basis?: string): string =>
  `read ${key} = ${brief(node.stateMachine.peek(key))} as ${node.role.kind} in term ${node.term}${basis === undefined ? '' : ` ${basis}`}, applied up to entry ${node.lastApplied}`;

export const formatMilliseconds = (nanoseconds: number): string => `${Math.round(nanoseconds / 1e6)} ms`;

const formatEntry = (index: number, term: number): string => `entry ${index} of term ${term}`;

const formatLogEnd = (lastIndex: number, lastTerm: number): string =>
  lastIndex === 0 ? 'is empty' : `ends with ${formatEntry(lastIndex, lastTerm)}`;
