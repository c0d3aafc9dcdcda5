/**
 * Decides which cases share a boot. Work is counted in simulation steps instead of time, so that the decisions are the
 * same on every machine, and for any number of threads.
 */
import { groupBy } from '../../../core/group-by.ts';
import type { BootCase } from '../network/boot-cases.ts';

/** The estimated simulation steps of a boot without cases, and of one case. */
export interface Work {
  readonly boot: number;
  readonly case: number;
}

/**
 * A start consists mostly of computation, such as loading code, which takes hardly any steps. It is assumed to cost as
 * much as this many, which take 5 to 10 CPU seconds.
 */
const uncountedStart = 20_000;

/** A part costs a further boot, so its cases must have the work of this many boots. */
const minBootsPerPart = 5;

/** About this many cases of the moment `first` fit in one boot. */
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
 * Whether the pending cases should move to a new boot. Each case adds data, so a check that reads all data gets more
 * expensive, and the work of a boot grows with the square of its cases. `checks` has the steps of each check so far.
 * Their growth must have cost as much as a boot, so that boots at most double the cost, and a new boot must save that
 * much too.
 */
export function hasOutgrownBoot(checks: readonly number[], pending: number, work: Work): boolean {
  const growth = checks.map((steps) => steps - (checks[0] ?? 0));
  return growth.reduce((sum, steps) => sum + steps, 0) > work.boot && pending * (growth.at(-1) ?? 0) > work.boot;
}
