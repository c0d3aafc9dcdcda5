/** The phases of a run, and their time limits. */
import { type Duration, milliseconds, seconds } from '../../core/time.ts';

/** The phases in their order. A run may skip some. */
export const phases = ['setup', 'main', 'liveness', 'heal', 'quiesce', 'final', 'converge', 'end'] as const;

export type Phase = (typeof phases)[number];

export const tick: Duration = milliseconds(100);
/** The tick interval during setup. It is shorter than in other phases, because the user is waiting. */
const setupTick = milliseconds(20);

export const tickInterval = (phase: Phase): Duration => (phase === 'setup' ? setupTick : tick);

/** Whether to inspect the nodes on this tick. `count` starts at 0. */
export const shouldInspect = (phase: Phase, count: number): boolean => phase === 'setup' || count % 2 === 0;

/** How long a protocol or a node program may take to become ready, after its start and after healing. */
export const readyLimit: Duration = seconds(15);
export const healLimit: Duration = seconds(60);
/** The minimum recovery deadline. Polling cannot reliably detect a faster recovery. */
export const minRecoveryLimit: Duration = milliseconds(500);
export const finalLimit: Duration = seconds(30);
