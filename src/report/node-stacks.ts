/** The stacks that a node printed at the end of a stalled run, or when Go found all its goroutines asleep. */
export interface NodeStacks {
  readonly node: string;
  /** The file with the full stacks, relative to the run's folder. */
  readonly path: string;
  /** Whether a thread waits for a lock or in a send. Other waits are also normal in an idle node. */
  readonly isBlocked: boolean;
  /** Where the threads pile up, and which threads may be the cause, in a few lines. */
  readonly summary: readonly string[];
  /** The threads that run the user's code, with the likely cause first. */
  readonly groups: readonly ThreadGroup[];
}

/** Threads that wait in the same way, with the same frames. */
export interface ThreadGroup {
  readonly count: number;
  /** Completes "blocked ...", as in `on a lock`, `in a channel send` or `in time.Sleep`. Empty if unknown. */
  readonly wait: string;
  /** The frames outside the runtime and libraries, innermost first. */
  readonly frames: readonly StackFrame[];
}

export interface StackFrame {
  readonly function: string;
  readonly file: string;
  readonly line: number;
}

export const formatFrame = ({ function: name, file, line }: StackFrame): string =>
  `${file.slice(file.lastIndexOf('/') + 1)}:${line} (${name})`;
