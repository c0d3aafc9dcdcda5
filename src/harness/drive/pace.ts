import { type Duration, milliseconds, seconds } from '../../core/time.ts';
import type { Phase } from './progress.ts';

export const tick: Duration = milliseconds(100);
/** Setup polls faster, because the user is waiting for it. */
const setupTick = milliseconds(20);

export const tickInterval = (phase: Phase): Duration => (phase === 'setup' ? setupTick : tick);

/** Whether to inspect the nodes on this tick. `count` starts at 0. */
export const shouldInspect = (phase: Phase, count: number): boolean => phase === 'setup' || count % 2 === 0;

export const setupLimit: Duration = seconds(15);
export const healLimit: Duration = seconds(60);
/** The minimum recovery deadline. Polling cannot reliably detect a faster recovery. */
export const minRecoveryLimit: Duration = milliseconds(500);
export const quiesceLimit: Duration = seconds(15);
export const finalLimit: Duration = seconds(30);
