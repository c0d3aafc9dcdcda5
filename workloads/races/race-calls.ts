/** Makes the calls of the workload `races`, and remembers what the next race needs, such as the names of the objects. */
import type { Race, RaceCommand, RaceModel, RaceOutput, RaceRecord } from '../../src/core/race.ts';
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import { Calls, type Steps, hasInternalError, retries } from '../commands/calls.ts';

export type Result = RaceRuling & { readonly record: RaceRecord };

/**
 * After a race, the client waits `--set settle` seconds for the data to settle. When it confirms an anomaly, it multiplies
 * that wait by this factor, so that slow background work is not mistaken for a race condition.
 */
const confirmingSettleFactor = 5;

export class RaceCalls extends Calls {
  /**
   * The store's guarantee for concurrent commands, such as `serializable`. The client reports it with the result of each
   * race.
   */
  model: RaceModel = 'constraints';
  /** `--set settle`: how long the data must stay unchanged after a race before it is compared. */
  settlesForMs = 0;

  toCommand(race: Race, stage: RaceCommand['stage'], runs: number): RaceCommand {
    return { race, stage, runs, settlesForMs: this.settlesForMs * (stage === 'confirm' ? confirmingSettleFactor : 1) };
  }

  /**
   * Runs a race, and compares its results with the serial orders. Returns undefined if the whole test run must end. Any
   * unknown outcome ends it, because a command without a reply could still arrive during a later race.
   */
  *race(race: Race, stage: RaceCommand['stage'], runs: number): Steps<Result | undefined> {
    for (let attempt = 0; attempt < retries.attempts; attempt++) {
      const outcome = yield* this.send(this.toCommand(race, stage, runs));
      if (outcome.type === 'info' || hasInternalError(outcome)) return undefined;
      if (outcome.type === 'ok') {
        const { record } = outcome.value as RaceOutput;
        this.model = record.model;
        this.names = Object.keys(record.results.at(-1)?.data ?? {});
        return { ...ruleOnRace(race, record), record };
      }
      yield retries.pause;
    }
    return undefined;
  }
}
