/** Lets an observer follow each message of a simulation. Observing does not affect the run. */

export interface MessageObserver {
  /** Called when a node or a client sends a frame. The probes that confirm faults are not reported. */
  sent(from: string, to: string, frame: string): Transit;
  /** Called when the network delivers an old frame to `to` again. */
  replayed(to: string, frame: string): Transit;
}

/** The progress of one message. Each copy of it ends in one call of `dropped` or `handled`, unless the run ends first. */
export interface Transit {
  /** A fault, the network or a paused recipient is delaying the message beyond the normal latency. */
  delayed(): void;
  /** A partition has dropped a TCP segment or an earlier one of its connection. The segment will be retransmitted. */
  stalled?(): void;
  /** `cut`: by a partition. `lost`: by the network or a packet fault. `down`: the recipient is not running. */
  dropped(reason: 'cut' | 'lost' | 'down'): void;
  /** The recipient is about to handle the message. */
  handled(): void;
}
