/**
 * Detects a node program that seeds its random numbers from the clock. In the simulation, each read of the clock
 * advances it by a microsecond. Adding a log line with a timestamp therefore changes such a program's random seed, and
 * with it the whole run.
 */
import { type Duration, nanoseconds } from '../../core/time.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import type { Test } from '../../run/plan/plan.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { runTrial } from '../trial.ts';

/**
 * Returns a run's step count and the times of its history events, for comparing two runs. It omits the contents of
 * messages, because those may include timestamps that have no effect.
 */
const timingOf = ({ report, history }: FinishedRun): string =>
  `${report.trace?.events} ${history.map(({ time }) => time).join(' ')}`;

/**
 * Whether one extra read of the clock would change the run. `finished` is a run of `test`. It must repeat exactly with
 * unchanged clocks, and differ when the wall clocks are one microsecond ahead.
 */
export async function dependsOnClockReads(test: Test, finished: FinishedRun, signal: AbortSignal): Promise<boolean> {
  const repeats = async (wallShift: Duration): Promise<boolean> => {
    const environment = simulation({ wallShift, cutOff: signal });
    return timingOf(await runTrial({ test, environment, signal })) === timingOf(finished);
  };
  return !(await repeats(nanoseconds(1000))) && (await repeats(nanoseconds(0))) && !signal.aborted;
}
