/**
 * Lets the trials of a sequential script wait only briefly for late data and for replies. A brief wait also catches a
 * store that is merely slow, so the result must be confirmed with the full timeouts.
 */
import { type HistoryEvent, type Operation, operationsIn } from 'knossos-ts';
import { type DumpRequest, type QuietPoint, readDump, runCommand } from '../../core/store-commands.ts';
import { type Duration, nanoseconds, seconds } from '../../core/time.ts';
import { type RunPlan, scriptIn } from '../../run/plan/plan.ts';
import type { Script } from '../../run/plan/script.ts';

/** How long a trial waits for equal dumps, for those dumps to stay the same, and for the reply to a command. */
export interface Waits {
  readonly dump: Duration;
  readonly settling: Duration;
  readonly reply: Duration;
}

/** A trial waits this many times as long as the slowest call that succeeded in the original run. */
const margin = 3;
const minWait = seconds(1);
const minSettling = seconds(0.1);

const toWait = (times: readonly number[], min: Duration = minWait): Duration =>
  nanoseconds(Math.ceil(times.reduce((wait, time) => Math.max(wait, margin * time), min)));

function timeToAgree({ input, output, invokedAt, completedAt }: Operation): number[] {
  const { settlesFor } = input as unknown as DumpRequest;
  return (output as unknown as QuietPoint).end === 'agreed' ? [completedAt - invokedAt - settlesFor] : [];
}

/** If a node has crashed, the waits also cover the time that it took to die. */
export function measureWaits(history: readonly HistoryEvent[], crashedAt = -1): Waits {
  const operations = operationsIn(history);
  const answered = operations.filter(({ type }) => type === 'ok');
  const fatal = operations.findLast(({ f, invokedAt }) => f === runCommand && invokedAt <= crashedAt);
  const dying = fatal?.type === 'info' ? [Math.min(fatal.completedAt, crashedAt) - fatal.invokedAt] : [];
  // The dumps that follow a command show how long the store goes on changing its data after a reply.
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

/** The factor by which waits grow once they have proved too brief. A trial also waits that much longer for a restart than for equal dumps. */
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
    // A command may have to wait for a restart or an election, as a quiet point does.
    operationTimeout: nanoseconds(Math.min(plan.operationTimeout, reply + timeoutGrowth * dump)),
  };
}
