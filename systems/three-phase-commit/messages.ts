/**
 * The messages of three-phase commit. Transactions, their ids and the log records are shared with two-phase commit. The
 * precommitted state needs no log record, because a node that has restarted takes no part in the decision.
 */
import type { Heartbeat, Incarnation } from '../shared/failure-detector.ts';
import type { Ack, Global, Transaction, TransactionId, TwoPhaseRecord } from '../two-phase-commit/messages.ts';

export interface ThreePhaseTypes {
  readonly message: Heartbeat | TransactionMessage | Global | Ack;
  readonly record: TwoPhaseRecord;
  /** `resend` drives retransmission and timeouts. */
  readonly timer: 'heartbeat' | 'resend';
}

/**
 * A message about one transaction. A node that already knows the decision answers any such message with the decision.
 */
export type TransactionMessage = Prepare | RoundMessage | Recover;

/**
 * Requests a vote. The answer is `vote-commit` or `global-abort`. No separate abort vote is needed, because a single
 * one already decides the transaction.
 */
export interface Prepare extends Transaction {
  readonly type: 'prepare';
  /**
   * The participants: one incarnation of each node. A participant is called a survivor as long as that incarnation has
   * not crashed. The participants take turns coordinating the rounds, starting with the original coordinator.
   */
  readonly participants: readonly Incarnation[];
  /** The coordinator's oldest unfinished transaction. Every participant has acknowledged all older ones. */
  readonly oldest: TransactionId;
}

/**
 * A message between survivors. Round 0 belongs to the original coordinator, and later rounds run the termination
 * protocol.
 */
export interface RoundMessage {
  readonly type:
    | 'vote-commit'
    /** PRECOMMIT: all participants have voted commit. */
    | 'precommit'
    | 'precommit-ack'
    /** A backup coordinator asks for the participant's state. The reply is one of the next two types. */
    | 'state-request'
    | 'state-uncertain'
    | 'state-precommitted'
    /** Asks the round's coordinator for the decision. That node takes over as coordinator if it has not done so yet. */
    | 'ask';
  readonly id: TransactionId;
  readonly round: number;
}

/** Asks for the decision, and reports that the sender has restarted since its vote and is still undecided. */
export interface Recover {
  readonly type: 'recover';
  readonly id: TransactionId;
}
