/**
 * Lists what this thread is waiting for, so that a command can say it after a long silence (frontend/silence.ts). A wait
 * prints nothing itself, and has no effect on a run.
 */

export interface Wait {
  /** Returns a phrase that follows "waiting for", or null if the wait has nothing to say at the moment. */
  readonly describe: () => string | null;
  /** Set for a whole stage, such as the start of a cluster. It is named only if no other wait has something to say. */
  readonly stage: 'start' | 'run' | undefined;
}

const waits = new Set<Wait>();

/** Registers a wait until the result is disposed. */
export function waitingFor(what: string | Wait['describe'], stage?: Wait['stage']): Disposable {
  const wait = { describe: typeof what === 'string' ? () => what : what, stage };
  waits.add(wait);
  return { [Symbol.dispose]: () => void waits.delete(wait) };
}

/** Returns the current waits, oldest first. */
export const listWaits = (): readonly Wait[] => [...waits];
