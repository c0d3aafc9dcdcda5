/** The events from which the sentences of a story are chosen. */
import type { StorySentence } from '../../../report/message-trace.ts';

/**
 * One event of a story. Its text consists of `subject`, `action`, `lines` and `result`, in that order and in the past
 * tense.
 */
export interface StoryEvent extends Partial<Omit<StorySentence, 'text' | 'at' | 'during'>> {
  /** The time by which events are ordered, in nanoseconds. */
  readonly at: number;
  /** When the event started, if that was before `at`. */
  readonly from?: number;
  /** Events with a higher score are chosen first. */
  readonly score: number;
  readonly subject: string;
  readonly action?: string;
  /** Replaces `action` if the sentence has just described the start of the same fault. */
  readonly sequel?: string;
  /** Lines that the subject logged. */
  readonly lines?: readonly string[];
  /**
   * Set if the lines must be quoted. The log lines of a store's server cannot be turned into sentences about that
   * server.
   */
  readonly isQuoted?: boolean;
  /** The change of role that ended the step. */
  readonly result?: string;
  /** Whether the subject is several nodes. */
  readonly isPlural?: boolean;
}

/** The scores of events, in one place so that they can be compared. A log line's score is a sum; see `lineScores`. */
export const scores = {
  evidence: 95,
  falseSuspicion: 94,
  disturbance: 92,
  neededFault: 90,
  fault: 72,
  leader: 76,
  repeatedError: 80,
  staleMessage: 74,
  lateError: 78,
  oneOfManyDisturbances: 48,
  healing: 58,
  droppedWithKey: 56,
  undeliveredData: 74,
  ongoingTraffic: 55,
  formerLeader: 45,
  furtherEvidence: 45,
  operation: 40,
  failedConnection: 25,
  sentWithKey: 15,
} as const;

export const lineScores = {
  /** A line is included only if it scores more than this. */
  threshold: 30,
  base: 20,
  /** The line names a key of the failure, or a transaction on such a key. */
  key: 18,
  /** Subtracted if the line concerns only other keys. */
  otherKey: 16,
  /** The line names a key together with a value that the evidence wrote or read. */
  value: 17,
  /** The run has few similar lines. */
  rare: 18,
  /** The line's node returned the wrong result, diverged, crashed or stalled. */
  node: 9,
  restart: 22,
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
