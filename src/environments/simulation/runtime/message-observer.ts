/** Lets an observer follow each message of a simulation. Observing does not affect the run. */

export interface MessageObserver {
  /** Called when a node or a client sends a frame. The probes that confirm faults are not reported. */
  sent(from: string, to: string, frame: string): Transit;
  /** Called when the network delivers an old frame to `to` again. */
  replayed(to: string, frame: string): Transit;
}

/**
 * Reports the progress of one message. For each copy of the message, `dropped` or `handled` is called exactly once,
 * unless the run ends first.
 */
export interface Transit {
  /** A fault, the network or a paused recipient is delaying the message beyond the normal latency. */
  delayed(): void;
  /**
   * A TCP segment is stalled, because a partition has dropped it or an earlier segment of its connection. The dropped
   * segment will be retransmitted.
   */
  stalled?(): void;
  /**
   * The message was dropped. `reason` is `cut` for a partition, `lost` for normal loss or a packet fault, and `down` if
   * the recipient is not running.
   */
  dropped(reason: 'cut' | 'lost' | 'down'): void;
  /** The recipient is about to handle the message. */
  handled(): void;
}
