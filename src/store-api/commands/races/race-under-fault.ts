/**
 * Repeats a race while a fault is injected and healed. It stops at the first command with an unknown outcome, because
 * that command could still take effect during a later repetition. The serial runs for comparison were recorded before the
 * fault, so nothing overwrites the race's data before it is read.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { sameJson } from '../../../core/json.ts';
import type { FaultPlan, Race, RaceModel, RaceRecord, RaceRun, Reply } from '../../../core/race.ts';
import { explain, indexRuns } from '../../../core/races/explain.ts';
import { isRefusal, isSameReply, isUnknown, listChanges } from '../../../core/races/orders.ts';
import type { RaceRunner } from './race-runner.ts';

type Runner = Pick<RaceRunner<unknown, unknown>, 'tryEmpty' | 'tryReset' | 'tryAtOnce' | 'tryRead' | 'hasTimedOut'>;

/** The pauses after a failed reset or setup, and between two reads of the data. */
const pauseMs = { reset: 20, read: 200 };

/**
 * Whether a command of the setup got the reply that it had got before the fault. A refusal must also have the same text: a
 * command that fails halfway may change the data, but one that is refused for lack of a leader does not.
 */
const hasSameEffect = (reply: Reply, expected: Reply): boolean =>
  isRefusal(reply) ? sameJson(reply, expected) : isSameReply(reply, expected);

/**
 * Adds the store's final data to a run. It polls until the data matches a serial order, because a restarted node may
 * answer before it has replayed its log. Data that matches no order is accepted once it has been stable for
 * `dataTimeoutMs`. If the nodes never agree for that long, the run is returned without data.
 */
async function addData(
  runner: Runner,
  run: RaceRun,
  isExplained: (run: RaceRun) => boolean,
  dataTimeoutMs: number,
): Promise<RaceRun> {
  let last: { readonly data: NonNullable<RaceRun['data']>; readonly since: number } | undefined;
  for (const end = performance.now() + 2 * dataTimeoutMs; performance.now() < end; await sleep(pauseMs.read)) {
    const data = await runner.tryRead();
    if (data !== undefined && isExplained({ ...run, data })) return { ...run, data };
    if (data === undefined || last === undefined || listChanges(data, last.data).length > 0)
      last = data && { data, since: performance.now() };
    else if (performance.now() - last.since >= dataTimeoutMs) return { ...run, data };
  }
  return run;
}

export async function raceUnderFault(
  runner: Runner,
  race: Race,
  model: RaceModel,
  plan: FaultPlan,
): Promise<RaceRecord> {
  const { startsAfterMs, endsAfterMs, dataTimeoutMs, setupReplies, serialRuns } = plan;
  const end = performance.now() + endsAfterMs;
  const findRun = indexRuns(serialRuns);
  const isExplained = (run: RaceRun): boolean => explain(race, model, run, findRun).kind === 'explained';
  /** The latest run, while the store still has its data. */
  let last: RaceRun | undefined;
  let runs = 0;
  const starting = sleep(startsAfterMs);
  let isInterrupted = startsAfterMs > 0 && !(await runner.tryEmpty());
  await starting;
  while (!isInterrupted && performance.now() < end && (last === undefined || isExplained(last))) {
    last = undefined;
    const replies = await runner.tryReset();
    isInterrupted = replies === 'unknown';
    if (typeof replies === 'string' || !replies.every((reply, index) => hasSameEffect(reply, setupReplies[index]!))) {
      await sleep(pauseMs.reset);
      continue;
    }
    last = await runner.tryAtOnce();
    isInterrupted = last.replies.some(isUnknown);
    runs++;
  }
  const interruption = runner.hasTimedOut ? 'timeout' : 'error';
  await sleep(Math.max(0, end - performance.now()));
  const result = last && (isExplained(last) ? await addData(runner, last, isExplained, dataTimeoutMs) : last);
  return {
    model,
    runs,
    results: result === undefined ? [] : [{ ...result, count: 1 }],
    serialRuns,
    ...(isInterrupted && { interruption }),
  };
}
