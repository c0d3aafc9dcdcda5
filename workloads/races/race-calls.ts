/** Makes the calls of the workload `races`, and remembers what the next race needs, such as the names of the objects. */
import {
  type Race,
  type RaceCommand,
  type RaceModel,
  type RaceOutput,
  type RaceRecord,
  minDataTimeoutMs,
} from '../../src/core/race.ts';
import { type RaceRuling, ruleOnRace } from '../../src/core/races/explain.ts';
import { Calls, type Steps, retries } from '../commands/calls.ts';

export type Result = RaceRuling & { readonly record: RaceRecord };

/**
 * After a race, the client waits `--set settle` seconds for the data to settle. When it confirms an anomaly, it multiplies
 * that wait by this factor, so that slow background work is not mistaken for a race condition.
 */
const confirmingSettleFactor = 5;

/** If data arrives late, the settling time becomes this multiple of the delay. */
const lateSettleFactor = 1.5;

/** What a call looks for: a result that no serial order gives, or a refusal or an error that only the race gives. */
export type Goal = Pick<RaceCommand, 'seeksRefusal'>;

export class RaceCalls extends Calls {
  /**
   * The store's guarantee for concurrent commands, such as `serializable`. The client reports it with the result of each
   * race.
   */
  model: RaceModel = 'constraints';
  /** `--set settle`: how long the data must stay unchanged after a race before it is compared. */
  settlesForMs = 0;
  /** How long data that no serial order gives must stay unchanged before it counts. */
  dataTimeoutMs: number = minDataTimeoutMs;
  /** The settling time that late data has shown to be necessary. */
  #neededMs = 0;

  toCommand(race: Race, stage: RaceCommand['stage'], runs: number): RaceCommand {
    const givenMs = this.settlesForMs * (stage === 'confirm' ? confirmingSettleFactor : 1);
    return { race, stage, runs, settlesForMs: Math.max(givenMs, this.#neededMs), dataTimeoutMs: this.dataTimeoutMs };
  }

  /**
   * Runs a race, and compares its results with the serial orders. Returns undefined if the whole test run must end. A
   * call with an unknown outcome ends it, because a command without a reply could still arrive during a later race.
   */
  *race(race: Race, stage: RaceCommand['stage'], runs: number, goal: Goal = {}): Steps<Result | undefined> {
    for (let attempt = 0; attempt < retries.attempts; attempt++) {
      const outcome = yield* this.send({ ...this.toCommand(race, stage, runs), ...goal });
      if (this.endsRounds(outcome) || outcome.type === 'info') return undefined;
      if (outcome.type === 'ok') {
        const { record } = outcome.value as RaceOutput;
        this.model = record.model;
        if (record.lateMs !== undefined)
          this.#neededMs = Math.min(this.dataTimeoutMs, Math.ceil(lateSettleFactor * record.lateMs));
        this.names = Object.keys(record.results.at(-1)?.data ?? {});
        return { ...ruleOnRace(race, record), record };
      }
      yield retries.pause;
    }
    return undefined;
  }
}
