/** Selects the calls of a history whose races can be judged, and rules on each. */
import type { Operation } from 'knossos-ts';
import type { RaceCommand, RaceOutput, RaceRecord } from '../../src/core/race.ts';
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import type { RunContext } from '../../src/generators/workload.ts';
import { isAccepted } from '../commands/rules.ts';

/** A call that has ended with a record. `runs` is the number that the call has asked for. */
export interface Judged extends RaceCommand, RaceRuling {
  readonly operation: Operation;
  readonly record: RaceRecord;
}

/** The history is judged many times while a run goes on. */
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

/** Only a call of the stage `fault` may overlap a fault. Nothing counts after a call without a record, or an uncovered fault. */
export function judgeCalls(calls: readonly Operation[], { faults }: RunContext): readonly Judged[] {
  const end = Math.min(
    ...faults.map(({ isCovered, begunAt }) => (isCovered ? Infinity : begunAt)),
    calls.find(({ type }) => type === 'info')?.invokedAt ?? Infinity,
  );
  const isCalm = ({ invokedAt, completedAt }: Operation): boolean =>
    faults.every(({ begunAt, endedAt }) => begunAt > completedAt || endedAt < invokedAt);
  return calls
    .filter((one) => isAccepted(one) && one.completedAt <= end)
    .map(judgeCall)
    .filter(({ stage, operation }) => stage === 'fault' || isCalm(operation));
}
