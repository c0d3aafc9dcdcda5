/** Selects the races in a history whose results can be trusted, and compares each with its serial orders. */
import type { Operation } from 'knossos-ts';
import type { RaceCommand, RaceOutput, RaceRecord } from '../../src/core/race.ts';
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import type { RunContext } from '../../src/generators/workload.ts';
import { isAccepted } from '../commands/rules.ts';

/**
 * One race from the history. It has the race's results, and says how many of them match no serial order. `runs` is the
 * requested number of repetitions, and `record.runs` the actual number.
 */
export interface Judged extends RaceCommand, RaceRuling {
  readonly operation: Operation;
  readonly record: RaceRecord;
}

/** Caches the result for each race, because the whole history is checked again and again while a run goes on. */
const cache = new WeakMap<object, RaceRuling>();

function judgeCall(operation: Operation): Judged {
  const command = operation.input as unknown as RaceCommand;
  const { record } = operation.output as unknown as RaceOutput;
  return {
    ...command,
    ...cache.getOrInsertComputed(record, () => ruleOnRace(command.race, record)),
    operation,
    record,
  };
}

/**
 * Returns the races whose results can be trusted. It leaves out:
 *
 * - A race that overlapped a fault by accident. A race that was meant to run during a fault is kept.
 * - All races after a call with an unknown outcome.
 * - All races after a fault that the store need not survive, such as a corrupted file.
 *
 * Once a racing command has had an error without a fault, it could take effect at any time. From then on, no result
 * counts as unexplained.
 */
export function judgeCalls(calls: readonly Operation[], { faults }: RunContext): readonly Judged[] {
  const end = Math.min(
    ...faults.map(({ isCovered, begunAt }) => (isCovered ? Infinity : begunAt)),
    calls.find(({ type }) => type === 'info')?.invokedAt ?? Infinity,
  );
  const isCalm = ({ invokedAt, completedAt }: Operation): boolean =>
    faults.every(({ begunAt, endedAt }) => begunAt > completedAt || endedAt < invokedAt);
  const all = calls.filter((one) => isAccepted(one) && one.completedAt <= end).map(judgeCall);
  const erredAt = all.find(hasError)?.operation.invokedAt ?? Infinity;
  return all
    .filter(({ stage, operation }) => stage === 'fault' || isCalm(operation))
    .map((call) =>
      call.operation.invokedAt < erredAt ? call : Object.assign(call, { unexplained: [], hits: 0, isConfirmed: false }),
    );
}

/** Whether a racing command had an error with an unknown outcome, outside the stage `fault`. */
export const hasError = ({ stage, record }: Judged): boolean => stage !== 'fault' && record.interruption !== undefined;

/**
 * Groups the calls by the drawn race that they examine: its first runs, and any shrinking and confirmation. It leaves
 * out an examination that ended with late data, because the workload has then started it again.
 */
export function listExaminations(judged: readonly Judged[]): readonly (readonly Judged[])[] {
  const groups: Judged[][] = [];
  for (const call of judged.filter(({ stage }) => stage !== 'orders' && stage !== 'fault'))
    if (call.stage === 'search' || groups.length === 0) groups.push([call]);
    else groups.at(-1)?.push(call);
  return groups.filter((calls) => calls.every(({ record }) => record.lateMs === undefined));
}
