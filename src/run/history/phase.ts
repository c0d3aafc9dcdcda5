/** The phases of a run. The history has a mark at the start of each, except for the setup. */

/**
 * The phases in their order. A run may skip some. `resume` starts each cycle of a second recovery, and is followed by
 * `quiesce` and the later phases again.
 */
export const phases = ['setup', 'main', 'liveness', 'heal', 'quiesce', 'final', 'converge', 'resume', 'end'] as const;

export type Phase = (typeof phases)[number];
