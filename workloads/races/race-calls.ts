/** Makes the calls of the workload `races`, and keeps what the next race needs to know of their results. */
import type { Race, RaceCommand, RaceModel, RaceOutput, RaceRecord } from '../../src/core/race.ts';
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import { Calls, type Steps, hasInternalError, retries } from '../commands/calls.ts';

export type Result = RaceRuling & { readonly record: RaceRecord };

/** A confirmation waits this many times as long for the data to settle, so that slow background work cannot pass for a race. */
const confirmingSettleFactor = 5;

export class RaceCalls extends Calls {
  /** What the store promises, according to the latest record. */
  model: RaceModel = 'constraints';
  /** The option `settle`. */
  settlesForMs = 0;

  toCommand(race: Race, stage: RaceCommand['stage'], runs: number): RaceCommand {
    return { race, stage, runs, settlesForMs: this.settlesForMs * (stage === 'confirm' ? confirmingSettleFactor : 1) };
  }

  /**
   * Returns undefined if the run must end. That includes any unknown outcome, because a command without a reply could still
   * arrive during a later race.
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
