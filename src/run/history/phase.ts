/** The phases of a run. The history has a mark at the start of each, except for the setup. */

/** The phases in their order. A run may skip some. */
export const phases = ['setup', 'main', 'liveness', 'heal', 'quiesce', 'final', 'converge', 'end'] as const;

export type Phase = (typeof phases)[number];
