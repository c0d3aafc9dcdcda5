/** Describes how an incarnation of a node ended. */

export interface Exit {
  readonly code: number | null;
  /** Completes the sentence "n2 ...": `exited with code 70`. */
  readonly how: string;
  /** Set if `how` already states the cause, so that there is no need to search the node's log for one. */
  readonly isExplained?: true;
  /** The environment failed, or the cause of the exit is unknown. The exit does not count against the system. */
  readonly isEnvironmentFailure?: boolean;
  /** The node was stopped externally, by a signal or through the container engine. Implies `isEnvironmentFailure`. */
  readonly isInterruption?: boolean;
}
