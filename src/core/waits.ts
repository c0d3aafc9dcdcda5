/**
 * Lists what this thread is waiting for, so that a command can say it after a long silence (frontend/silence.ts). A wait
 * prints nothing itself, and has no effect on a run.
 */

export interface WaitStatus {
  /**
   * Printed as `waiting for SUBJECT TEXT`. Waits with the same text are merged, and their subjects are listed together.
   */
  readonly text: string;
  readonly subject?: string;
  /** Errors and advice. Each gets its own line, and is printed only once. */
  readonly details?: readonly string[];
}

export interface Wait {
  /** Returns the status or only its text, or null if the wait has nothing to say at the moment. */
  readonly describe: () => WaitStatus | string | null;
  /**
   * Determines which waits are reported:
   * - `problem` marks something like a crash loop, and hides all other waits. A command's first problem is reported
   *   after 1 s, even if there is other output.
   * - Undefined marks an ordinary wait.
   * - `start` and `run` mark whole stages, which are reported only if no other wait has a description.
   */
  readonly kind: 'start' | 'run' | 'problem' | undefined;
}

const waits = new Set<Wait>();

/** Registers a wait until the result is disposed. */
export function waitingFor(what: string | Wait['describe'], kind?: Wait['kind']): Disposable {
  const wait = { describe: typeof what === 'string' ? () => what : what, kind };
  waits.add(wait);
  return { [Symbol.dispose]: () => void waits.delete(wait) };
}

/** Returns the current waits, oldest first. */
export const listWaits = (): readonly Wait[] => [...waits];
