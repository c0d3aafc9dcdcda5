/**
 * Speeds up the shrinking of a sequential script, such as a run of the workload `commands`, by shortening its timeouts.
 * A short timeout also fails a store that is merely slow, so the shrunk script must be confirmed with the full
 * timeouts.
 */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { type DumpRequest, type QuietPoint, readDump, runCommand } from '../../core/store-commands.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { Script } from '../../run/plan/script.ts';

/**
 * The timeouts that a script runs with while it is being shrunk.
 *
 * - `dump`: how long the nodes may take to return equal dumps of their data.
 * - `settling`: how long those dumps must then stay unchanged.
 * - `reply`: how long the store may take to reply to a command.
 */
export interface Waits {
  readonly dump: Duration;
  readonly settling: Duration;
  readonly reply: Duration;
}

/** Each timeout is the longest time measured in the original run, multiplied by this factor. */
const margin = 3;
const minWait = seconds(1);
const minSettling = seconds(0.1);

const toWait = (times: readonly number[], min: Duration = minWait): Duration =>
  nanoseconds(Math.ceil(times.reduce((wait, time) => Math.max(wait, margin * time), min)));

function timeToAgree({ input, output, invokedAt, completedAt }: Operation): number[] {
  const { settlesFor } = input as unknown as DumpRequest;
  return (output as unknown as QuietPoint).end === 'agreed' ? [completedAt - invokedAt - settlesFor] : [];
}

/**
 * Derives the timeouts for shrinking from how fast the store was in the original run. If a command crashed a node at
 * `crashedAt`, the reply timeout also covers the time from that command to the crash.
 */
export function measureWaits(history: readonly HistoryEvent[], crashedAt = -1): Waits {
  const operations = operationsIn(history);
  const answered = operations.filter(({ type }) => type === 'ok');
  const fatal = operations.findLast(({ f, invokedAt }) => f === runCommand && invokedAt <= crashedAt);
  const dying = fatal?.type === 'info' ? [Math.min(fatal.completedAt, crashedAt) - fatal.invokedAt] : [];
  // A store may keep changing its data after it has replied to a command. Measure how long the data took to settle.
  const lags = operations.flatMap(({ f, type, output, invokedAt }, index) => {
    const point = f === readDump && type === 'ok' ? (output as unknown as QuietPoint) : undefined;
    return point?.end === 'agreed' && operations[index - 1]?.f === runCommand ? point.since - invokedAt : [];
  });
  const replies = answered.filter(({ f }) => f === runCommand).map((one) => one.completedAt - one.invokedAt);
  return {
    dump: toWait(answered.filter(({ f }) => f === readDump).flatMap(timeToAgree)),
    settling: toWait(lags, minSettling),
    reply: toWait([...replies, ...dying]),
  };
}

/**
 * The factor by which `lengthen` raises timeouts that were too short. Also, a node gets `timeoutGrowth * Waits.dump` to
 * restart.
 */
const timeoutGrowth = 10;

export const lengthen = ({ dump, settling, reply }: Waits): Waits => ({
  settling: nanoseconds(timeoutGrowth * settling),
  dump: nanoseconds(timeoutGrowth * dump),
  reply: nanoseconds(timeoutGrowth * reply),
});

/** Shortens the waits of a plan with a sequential script. It never lengthens one. */
export function withWaits(plan: RunPlan, { dump, settling, reply }: Waits): RunPlan {
  const script = scriptIn(plan) as Script;
  const actions = script.actions.map((action) => {
    if (action.type !== 'call' || action.f !== readDump) return action;
    const request = action.value as DumpRequest;
    return {
      ...action,
      value: {
        ...request,
        settlesFor: Math.min(request.settlesFor, settling),
        within: Math.min(request.within, timeoutGrowth * dump),
        givesUpAfter: dump,
      },
    };
  });
  return {
    ...plan,
    pattern: { kind: 'script', script: { ...script, actions } },
    attemptTimeout: nanoseconds(Math.min(plan.attemptTimeout, reply)),
    // Like a dump, a command may first have to wait for a restart or an election.
    operationTimeout: nanoseconds(Math.min(plan.operationTimeout, reply + timeoutGrowth * dump)),
  };
}
