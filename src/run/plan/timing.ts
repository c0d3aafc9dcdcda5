/** Applies a store's timing to the times of a plan that the user has left open. */
import { inSeconds, seconds } from '../../core/time.ts';
import { type Timing, deadlinesOf, timingNames } from '../../protocol/store-timing.ts';
import { type Defaults, type RunPlan, type Test, defaultsOf, derivableTimes } from './plan.ts';

/** The longest main phase that follows from a measurement, in seconds. */
const maxDerivedLength = 900;

/** Returns the times that the user has given or that an earlier run has measured. */
export const givenTiming = ({ system, plan }: Pick<Test, 'system' | 'plan'>): Timing => ({
  ...(system.failoverWithin === undefined ? {} : { failover: system.failoverWithin }),
  ...plan.timing,
});

/**
 * Returns the defaults for a system with this timing. Only a declared `failoverWithin` lets a call wait for a failover,
 * because that is useful only with a library that finds the new leader by itself.
 */
export function defaultsForSystem(
  { failoverWithin }: Test['system'],
  plan: Pick<RunPlan, 'environment'> & Partial<RunPlan>,
): Defaults {
  const { environment, timing = {}, timeLimit = seconds(Infinity), operationTimeout = seconds(Infinity) } = plan;
  const defaults = defaultsOf(environment);
  const declared = failoverWithin === undefined ? 0 : inSeconds(failoverWithin);
  const deadlines = deadlinesOf(timing);
  const call = inSeconds(deadlines.call);
  const interval = inSeconds(deadlines.interval);
  const length = Math.max(defaults.timeLimit, 8 * declared, Math.min(maxDerivedLength, 4 * interval));
  const fitting = Math.floor(Math.min(maxDerivedLength, inSeconds(timeLimit)) / 3);
  return {
    ...defaults,
    timeLimit: length,
    nemesisInterval: Math.max(defaults.nemesisInterval, 2 * declared, Math.min(interval, fitting)),
    attemptTimeout: Math.max(defaults.attemptTimeout, declared, Math.min(call, inSeconds(operationTimeout))),
    operationTimeout: Math.max(defaults.operationTimeout, declared, 2 * call),
  };
}

/** Returns the times that follow the store's timing. A plan that was derived from another one may have replaced some. */
export function openTimes({ system, plan }: Pick<Test, 'system' | 'plan'>): NonNullable<RunPlan['derived']> {
  const defaults = defaultsForSystem(system, plan);
  return derivableTimes.filter(
    (name) => plan.derived?.includes(name) === true && plan[name] === seconds(defaults[name]),
  );
}

/** Returns the plan as it would have been with `--timing`. */
export function withTiming(test: Pick<Test, 'system' | 'plan'>, measured: Timing): RunPlan {
  const { system, plan } = test;
  const { failover, ...others } = measured;
  const timing = failover === system.failoverWithin && plan.timing?.failover === undefined ? others : measured;
  const open = openTimes(test);
  const fixed = Object.fromEntries(derivableTimes.flatMap((name) => (open.includes(name) ? [] : [[name, plan[name]]])));
  const defaults = defaultsForSystem(system, { environment: plan.environment, timing, ...fixed });
  return { ...plan, timing, ...Object.fromEntries(open.map((name) => [name, seconds(defaults[name])])) };
}

/** Whether a run with this timing differs from that of a fast store, so that a repeat should not measure it again. */
export function isSlow(test: Pick<Test, 'system' | 'plan'>, timing: Timing): boolean {
  const [fast, slow] = [{}, timing].map((one) => defaultsForSystem(test.system, { ...test.plan, timing: one }));
  return timing.failover === null || derivableTimes.some((name) => fast?.[name] !== slow?.[name]);
}

/** Formats the value of `--timing`. */
export const formatTiming = (timing: Timing): string =>
  timingNames
    .flatMap((name) => {
      const time = timing[name];
      return time === undefined ? [] : `${name}=${time === null ? 'none' : `${inSeconds(time)}s`}`;
    })
    .join();

/** Whether no node takes over from the leader, as declared by the system or `--timing`, or as measured on real nodes. */
export const neverFailsOver = (test: Test): boolean =>
  test.system.hasFixedLeader === true || givenTiming(test).failover === null;
