/**
 * Decides which faults (cases) a network sweep tests in the same run of the system (a boot). Costs are counted in
 * simulation steps instead of time, so that the decisions are the same on every machine, and for any number of threads.
 */
import { groupBy } from '../../../core/group-by.ts';
import type { BootCase } from '../network/boot-cases.ts';

/** The estimated simulation steps of a boot without cases, and of one case. */
export interface Work {
  readonly boot: number;
  readonly case: number;
}

/**
 * The number of steps added to the estimated cost of starting the system. Startup is mostly computation, such as
 * loading code, which takes time but hardly any simulation steps. This many steps take 5 to 10 CPU seconds.
 */
const uncountedStart = 20_000;

/**
 * Each parallel group of cases has to start the system, so its cases must cost at least as much as this many startups.
 */
const minBootsPerPart = 5;

/** One run can test about this many faults that must hit the first calls after startup, or on a new key. */
const firstCasesPerBoot = 3;

/**
 * Estimates how many simulation steps it takes to boot the system, and to test one fault.
 *
 * The arguments describe the sweep's first run. `all` is its total number of steps. It called every client function
 * `cycles` times, which took `inCycles` steps. Testing a fault takes about two calls of every function: one to reach the
 * target message, and one to check the system afterward.
 */
export const estimateWork = (all: number, inCycles: number, cycles: number): Work => ({
  boot: uncountedStart + all - inCycles,
  case: (2 * inCycles) / Math.max(1, cycles),
});

/** Divides the cases, in their order, into at least `minParts` parts of similar work. The parts may run in parallel. */
export function divideCases(cases: readonly BootCase[], work: Work, minParts = 1): readonly (readonly BootCase[])[] {
  const weigh = ({ moments }: BootCase): number =>
    1 + work.case + (moments[0] === 'first' ? work.boot / firstCasesPerBoot : 0);
  const total = cases.reduce((sum, one) => sum + weigh(one), 0);
  const count = Math.max(1, minParts, Math.floor(total / (minBootsPerPart * work.boot)));
  let before = 0;
  const findPart = (one: BootCase): number => Math.floor((count * ((before += weigh(one)) - weigh(one) / 2)) / total);
  return [...groupBy(cases, findPart).values()];
}

/**
 * Whether to restart the system before the `pending` remaining cases. Each case adds data, so the check after each case
 * gets slower, and the cost of a run grows quadratically. `checks` has the steps of each check so far.
 *
 * Two conditions must hold. The slowdown so far has cost more than a restart, so that restarts at most double the total
 * cost. And the remaining cases would save more than the restart costs.
 */
export function hasOutgrownBoot(checks: readonly number[], pending: number, work: Work): boolean {
  const growth = checks.map((steps) => steps - (checks[0] ?? 0));
  return growth.reduce((sum, steps) => sum + steps, 0) > work.boot && pending * (growth.at(-1) ?? 0) > work.boot;
}
