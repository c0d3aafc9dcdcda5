/**
 * The messages that led to a simulated failure, or the first election and one operation of a pass, and an account of
 * them in prose. The HTML report draws both. Times are in nanoseconds since the start of the run.
 */
import type { Picture } from '../core/pictures/picture.ts';
import type { Interval, LogLine } from './incident.ts';
import type { Disturbance } from './shrinkage.ts';

export interface MessageTrace {
  /** The period that the trace covers. For a shrunk run this is usually the whole run. */
  readonly window: Interval;
  /** Sorted by `sentAt`. */
  readonly messages: readonly TracedMessage[];
  /** The number of messages in the window that were left out to limit the size of the report. */
  readonly leftOut: number;
  /** At most 8 sentences in time order, and more if the operations of the proof need them. */
  readonly story: readonly StorySentence[];
  /**
   * When the story's network faults and thread stalls ceased to have an effect. Their `endedAt` also includes the check
   * of the healing.
   */
  readonly faultEnds?: readonly { readonly id: number; readonly at: number }[];
  /** Set if the nodes are the servers of a store. Their messages are TCP segments, and their roles are polled. */
  readonly isStore?: true;
  /**
   * For a store: an excerpt of its logs in the window, with the store's own timestamps removed. Omitted from
   * results.json.
   */
  readonly log?: readonly LogLine[] | undefined;
  /** The system's state at the steps of the story, if the system draws it. Omitted from results.json. */
  readonly pictures?: readonly StatePicture[] | undefined;
  /** Sorted by time. Omitted from results.json. */
  readonly changes?: readonly ValueChange[] | undefined;
}

/** A step after which a protocol's node had applied another value for a key of the failure. */
export interface ValueChange {
  readonly at: number;
  readonly node: string;
  readonly key: string;
  /** The value as JSON, shortened. */
  readonly value: string;
}

export interface StatePicture {
  /** The time of a step of the story. */
  readonly at: number;
  readonly picture: Picture;
}

/** One copy of a message. A duplicated message appears once per copy. */
export interface TracedMessage {
  /** Unique within the trace. */
  readonly id: number;
  /** A node such as `n1`, the client of a process such as `c3`, or an operator such as `members-1`. */
  readonly from: string;
  readonly to: string;
  readonly type: string;
  /** The message as JSON, truncated if it is very long, or the description of a segment. */
  readonly body: string;
  /**
   * Set if the message is a TCP segment between the servers of a store. `type` is then connect, accept, refuse, data,
   * close or reset.
   */
  readonly segment?: Segment;
  readonly sentAt: number;
  /** In a pass: the time of the step that sent the message, if the message then waited for the node's disk. */
  readonly stepAt?: number;
  /** When the recipient handled the message. Null if it never did. */
  readonly receivedAt: number | null;
  readonly fate: MessageFate;
}

/** A segment of a TCP connection. It appears once, however often it was retransmitted. */
export interface Segment {
  /** Unique within the run. */
  readonly connection: number;
  /** The port that the connection was opened to. */
  readonly port: number;
  /** The size of the data. */
  readonly bytes: number;
  readonly isBinary: boolean;
  /** A one-line preview: the start of the data or, for binary data, the strings in it. */
  readonly text: string;
  /** The key involved in the failure, if the data contains it. */
  readonly key?: string;
}

/**
 * - `late`: delayed by a fault, by the network or by a paused recipient.
 * - `stalled`: a TCP segment that a partition held up. It may have arrived later.
 * - `duplicate`: a further copy of a message.
 * - `cut`: dropped by a partition.
 * - `lost`: dropped by the network or by a packet fault.
 * - `down`: the recipient was not running.
 * - `pending`: still in flight when the trace ends.
 */
export type MessageFate = 'delivered' | 'late' | 'stalled' | 'duplicate' | 'cut' | 'lost' | 'down' | 'pending';

export interface StorySentence {
  readonly text: string;
  /** The sentence's time, which determines its place in the story and its marker in the diagram. */
  readonly at: number;
  /** The period that the sentence describes. */
  readonly during: Interval;
  /** The nodes and clients that the sentence is about. */
  readonly actors: readonly string[];
  /** The ids of the messages, operations and faults that the sentence refers to. */
  readonly messages: readonly number[];
  readonly operations: readonly number[];
  readonly faults: readonly number[];
  /** Set on the key step, for which the run has evidence. A story has at most one, and it is never the last. */
  readonly isDecisive?: true;
}

/**
 * Returns a signature for grouping similar segments, such as heartbeats. Segments that differ only in numbers or opaque
 * bytes have the same signature.
 */
export const segmentShape = ({ port, text }: Segment): string =>
  `${port} ${text.replaceAll(/\w*\d\w*/g, '#').slice(0, 40)}`;

/** Whether the disturbance dropped, delayed or added this copy of the message. */
export function isDisturbed(message: Omit<TracedMessage, 'id'>, disturbance: Disturbance): boolean {
  if (disturbance.kind === 'clock-offset') return false;
  const { kind, from, to, at } = disturbance;
  if (message.from !== from || message.to !== to) return false;
  if (kind === 'replayed') return message.fate === 'duplicate' && message.receivedAt === at + disturbance.delay;
  if (message.type !== disturbance.type) return false;
  // A shrunk run may send the message at another time than its script states. The exact delay still identifies it.
  if (message.sentAt !== at)
    return (
      kind !== 'lost' &&
      message.fate === (kind === 'delayed' ? 'late' : 'duplicate') &&
      message.receivedAt === message.sentAt + disturbance.delay
    );
  // A lost segment is retransmitted, and arrives late.
  if (message.segment !== undefined && kind === 'lost') return message.fate !== 'delivered';
  return kind === 'lost' ? message.fate === 'lost' : kind === 'delayed' || message.fate === 'duplicate';
}

/** Whether a sender or recipient is the client of a process, such as `c2`. */
export const isClient = (actor: string): boolean => /^c\d+$/.test(actor);

/** Returns the name of a sender or recipient in prose: `process 2` for the client `c2`. */
export const nameActor = (actor: string): string => (isClient(actor) ? `process ${actor.slice(1)}` : actor);
