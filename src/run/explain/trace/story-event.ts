/** The events from which the sentences of a story are chosen. */
import type { Operation } from 'knossos-ts';
import type { LogLine, RoleChange } from '../../../report/incident.ts';
import type { StorySentence, TracedMessage, ValueChange } from '../../../report/message-trace.ts';
import type { Disruption } from '../../../report/timeline.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import type { Classify } from '../incidents/line-topics.ts';
import type { Focus } from './focus.ts';

export interface StorySources {
  readonly focus: Focus;
  readonly nodes: readonly string[];
  readonly operations: readonly Operation[];
  /** All faults of the run. */
  readonly faults: readonly LoggedFault[];
  readonly messages: readonly TracedMessage[];
  /** Whether `messages` has all messages of the window. */
  readonly isComplete: boolean;
  readonly changes: readonly ValueChange[];
  /** The log lines in the window, sorted by time. */
  readonly log: readonly LogLine[];
  /** The lines before the first fault, needed disturbance or successful operation. */
  readonly startUpLog: readonly LogLine[];
  readonly classify: Classify;
  /** The role changes in the incident's group, sorted by time. */
  readonly roles: readonly RoleChange[];
  readonly disruptions: readonly Disruption[];
}

/** Logs round their times to this many nanoseconds. */
export const logPrecision = 1_000;

/** Returns a time that sorts after the log lines of the step at `at`. */
export const afterLines = (at: number): number => at + logPrecision / 2 + 1;

/** Returns the role of a node, or undefined if the node was down or its role is unknown. */
export function roleAt(roles: readonly RoleChange[], node: string, at: number): RoleChange | undefined {
  const last = roles.findLast((change) => change.node === node && change.at <= at);
  return last === undefined || ['', 'up', 'node'].includes(last.role) ? undefined : last;
}

/** The evidence that can make an event the key step, from the strongest to the weakest. */
export const evidenceKinds = [
  // A node broke a rule of its protocol, or a failure detector was wrong.
  'warning',
  // A write that a client saw fail had been replicated.
  'rejected-write',
  // A running node replaced the missed write with an older value.
  'reverted-value',
  // A fault destroyed data of a node.
  'lost-data',
  // The failure needs a duplicated message, or a node forwarded a write twice.
  'duplicate',
  // A node responded without the replicas or the leadership that its response needs.
  'unsafe-response',
  // A running node stopped responding, or repeats a request without success.
  'no-progress',
  // The failure needs a crash of a node, or a fault of its clock, its disk or its membership.
  'needed-node-fault',
  // The failure needs a message to arrive in a later term, or late at a node that then crashed.
  'late-message',
  // The step in which a node crashed or an assertion failed.
  'crash',
  // The only fault or disturbance that the failure needs, such as a pause or an outage.
  'only-fault',
] as const;

export type EvidenceKind = (typeof evidenceKinds)[number];

/**
 * One event of a story. Its text consists of `subject`, `action`, `lines` and `result`, in that order and in the past
 * tense.
 */
export interface StoryEvent extends Partial<Omit<StorySentence, 'text' | 'at' | 'during' | 'isDecisive'>> {
  /** The time by which events are ordered, in nanoseconds. */
  readonly at: number;
  /** When the event started, if that was before `at`. */
  readonly from?: number;
  /** Events with a higher score are chosen first. */
  readonly score: number;
  readonly evidence?: EvidenceKind | undefined;
  readonly subject: string;
  readonly action?: string;
  /** Replaces `action` if the sentence has just described the start of the same fault. */
  readonly sequel?: string;
  /**
   * Set if `action` mentions the node's role. `name` is that role, and `actionWithout` is `action` with the role left
   * out, for a sentence that has already stated it.
   */
  readonly role?: { readonly name: string; readonly actionWithout: string };
  /** Lines that the subject logged. */
  readonly lines?: readonly string[];
  /**
   * Set if the lines must be quoted. The log lines of a store's server cannot be turned into sentences about that
   * server.
   */
  readonly isQuoted?: boolean;
  /** The outcome of the step, such as a change of role. */
  readonly result?: string;
  /** Whether the subject is several nodes. */
  readonly isPlural?: boolean;
}

/** The scores of events, in one place so that they can be compared. A log line's score is a sum; see `lineScores`. */
export const scores = {
  missedWrite: 96,
  evidence: 70,
  answer: 75,
  copies: 73,
  falseSuspicion: 94,
  disturbance: 74,
  neededFault: 84,
  fault: 68,
  failedAtFault: 66,
  leader: 78,
  /** Subtracted from `leader` for each later election. */
  laterElection: 22,
  repeatedError: 80,
  staleMessage: 74,
  lateError: 52,
  changingTraffic: 46,
  oneOfManyDisturbances: 48,
  restart: 50,
  droppedWithKey: 42,
  undeliveredData: 74,
  silence: 86,
  warning: 60,
  stuckTraffic: 82,
  ongoingTraffic: 72,
  furtherEvidence: 38,
  operation: 40,
  sentWithKey: 32,
} as const;

export const lineScores = {
  /** A line is included only if it scores more than this. */
  threshold: 30,
  base: 20,
  /** The line names a key of the failure, or a transaction on such a key. */
  key: 18,
  /** Subtracted if the line concerns only other keys. */
  otherKey: 16,
  /** The run has few similar lines. */
  rare: 18,
  /** The line's node returned the wrong result, diverged, crashed or stalled. */
  node: 9,
  restart: 22,
  /** The step changed the value of a key of the failure. */
  effect: 22,
  /** A server's line contains a word that suggests data loss or a failure. */
  damage: 24,
  /** Added if a server's line contains a word about replication or recovery. Subtracted if it contains no such word. */
  replication: 10,
  /** The line is the last of its kind, and was logged in the second half of a stall. */
  persistent: 40,
  /** The line is the last of its kind, and was logged in the first half of a stall. */
  lastOfStall: 18,
  /** Subtracted if the line precedes every operation and fault that matters. */
  early: 55,
  /** The line led to the response of an operation in the evidence. */
  response: 16,
  /** The node was handling a late or duplicated message. */
  irregular: 20,
  /** Subtracted for each similar line with a higher score. */
  repetition: 8,
  /** Subtracted if the node also logged an identical line that has a higher score. */
  duplicate: 55,
} as const;

export const shorten = (text: string, limit: number): string =>
  text.length <= limit ? text : `${text.slice(0, limit - 1).replace(/[\ud800-\udbff]$/, '')}…`;
