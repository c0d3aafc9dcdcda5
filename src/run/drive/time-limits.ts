/** The time limits of a run's phases, and the interval at which the driver polls. */
import { traitsOf } from '../../core/environment-traits.ts';
import { maxPodRestart } from '../../protocol/store-timing.ts';
import { type Duration, milliseconds, seconds } from '../../core/time.ts';
import { loadOf } from '../plan/load.ts';
import type { Test } from '../plan/plan.ts';
import type { Phase } from '../history/phase.ts';

export const tick: Duration = milliseconds(100);
/** The tick interval during setup. It is shorter than in other phases, because the user is waiting. */
const setupTick = milliseconds(20);

export const tickInterval = (phase: Phase): Duration => (phase === 'setup' ? setupTick : tick);

/**
 * Whether to ask the nodes for their status on this tick. `count` numbers the ticks from 0. On real nodes, a status
 * request costs as much as a command. The workloads `commands` and `races` measure no outages or failovers, so their main
 * phase asks only on every 20th tick there.
 */
export function shouldInspect(test: Test, phase: Phase, count: number): boolean {
  const isRare =
    phase === 'main' && !loadOf(test).callsDuringFaults && !traitsOf(test.plan.environment).isDeterministic;
  return phase === 'setup' || count % (isRare ? 20 : 2) === 0;
}

/** How long a protocol or a node program may take to become ready, after its start and after healing. */
export const readyLimit: Duration = seconds(15);
export const healLimit: Duration = seconds(60);
export const finalLimit: Duration = seconds(30);

/** How long it may take to kill the nodes and to start their processes again. */
export const restartLimit = ({ plan }: Test): Duration =>
  traitsOf(plan.environment).restartsKilledNodes ? maxPodRestart : healLimit;
