/**
 * The contents of the message diagram, computed when the page is written. The page script (client/messages/) filters
 * and draws it. Times are in nanoseconds since the start of the run, and all text is printable.
 */
import type { TracedMessage } from '../../../src/report/message-trace.ts';

export interface Diagram {
  /** From left to right: clients, then nodes. */
  readonly lanes: readonly DiagramLane[];
  /** Sorted by `sentAt`. */
  readonly messages: readonly DiagramMessage[];
  readonly events: readonly DiagramEvent[];
  readonly periods: readonly Period[];
  /** The start of the period that each sentence of the story describes. */
  readonly sentenceTimes: readonly number[];
  /** The index of the sentence at which the diagram opens. */
  readonly firstSentence: number;
  /** The index of the story's key step, or -1 if it has none. */
  readonly keySentence: number;
  /** The level of detail that the page opens with. */
  readonly detail: Detail;
}

/** The levels of detail. Each level also shows the items of the lower levels. */
export const details = { story: 0, changes: 1, all: 2 } as const;

export type Detail = (typeof details)[keyof typeof details];

export interface DiagramLane {
  readonly name: string;
  readonly isNode: boolean;
  readonly isOffending: boolean;
  readonly isByzantine?: true;
  /** The node's clock offset, such as `+40.0 ms`. Empty unless the failure or the system depends on clock offsets. */
  readonly clock: string;
}

export interface DiagramItem {
  /** The lowest level of detail that shows the item. */
  readonly detail: Detail;
  /** The indexes of the sentences that refer to the item. */
  readonly sentences: readonly number[];
  /** The CSS class that sets the color, or empty. */
  readonly color: string;
  /** Overrides the usual order of the items at one instant. */
  readonly position?: 'first' | 'last';
}

export interface DiagramMessage extends Omit<TracedMessage, 'id' | 'segment'>, DiagramItem {
  /**
   * Set for a call to a store's client library, or for its result. It is unknown whether the call crossed the network.
   */
  readonly call?: 'request' | 'result';
  /** The indexes of the sender's and the recipient's lanes. */
  readonly lanes: readonly [from: number, to: number];
}

/** Anything that happens at one instant and is not a message. */
export interface DiagramEvent extends DiagramItem {
  readonly kind: 'invoke' | 'return' | 'fault' | 'heal' | 'role' | 'log' | 'failure';
  readonly at: number;
  /** The index of the lane, or null if the event concerns the whole cluster. */
  readonly lane: number | null;
  /** A few words that are drawn on the lane, or empty. */
  readonly label: string;
  /** The event in one sentence. An event without text takes almost no space. */
  readonly text: string;
}

/** An operation, a role or a fault, drawn as a bar between two events. */
export interface Period extends DiagramItem {
  readonly kind: 'operation' | 'indeterminate' | 'role' | 'leads' | 'down' | 'fault';
  readonly lanes: readonly number[];
  /** Indexes into `Diagram.events`. Null if the period extends beyond the diagram. */
  readonly start: number | null;
  readonly end: number | null;
  readonly label: string;
  /** The system's word for a leader, such as `primary`. It applies only if `kind` is `leads`. */
  readonly role?: string;
}

/** Rounds a time to the precision of node logs, so that log lines and roles can be ordered among messages. */
export const logTime = (nanoseconds: number): number => Math.round(nanoseconds / 1e3);
