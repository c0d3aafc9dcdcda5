/** How the life of a node ended. */

export interface Exit {
  readonly code: number | null;
  /** Completes the sentence "n2 ...": `exited with code 70`. */
  readonly how: string;
  /** `how` says why, so that the log of the node has no better reason. */
  readonly isExplained?: true;
  /** The environment failed, or it is unknown how the node ended. This says nothing about the system. */
  readonly isEnvironmentFailure?: boolean;
  /** Somebody else ended the node, by a signal or through its engine. `isEnvironmentFailure` is set, too. */
  readonly isInterruption?: boolean;
}
