/** Verdicts, including everything that follows from them. */
import type { ModelCounterexample } from './evidence/edges.ts';
import { consistencyModels, maximal, weakerThan, type ConsistencyModel } from './models.ts';
import type { ModelsAnalysis, ModelVerdict } from './verdict.ts';

/** If the processes of a history are not the sessions of clients. */
export const withoutSessions: ModelVerdict = {
  valid: 'unknown',
  reason: 'sessions',
  detail:
    'calls of one client overlapped, so the order within its session is not known; use one recorder per client, and wait for each call before the next',
};

export class Verdicts {
  readonly #verdicts = new Map<ConsistencyModel, ModelVerdict>();

  has(model: ConsistencyModel): boolean {
    return this.#verdicts.has(model);
  }

  get(model: ConsistencyModel): ModelVerdict | undefined {
    return this.#verdicts.get(model);
  }

  /** Sets this verdict only, without its consequences. */
  put(model: ConsistencyModel, verdict: ModelVerdict): void {
    this.#verdicts.set(model, verdict);
  }

  /**
   * A model that holds proves all weaker ones, and a violated one refutes all stronger ones. Both replace `unknown`.
   */
  set(model: ConsistencyModel, verdict: ModelVerdict): void {
    this.#verdicts.set(model, verdict);
    if (verdict.valid === 'unknown') return;
    for (const other of consistencyModels) {
      const follows = verdict.valid ? weakerThan(model).has(other) : weakerThan(other).has(model);
      const known = this.#verdicts.get(other);
      if (!follows || (known !== undefined && known.valid !== 'unknown')) continue;
      this.#verdicts.set(other, { ...verdict, impliedBy: verdict.impliedBy ?? model });
    }
  }

  /** Replaces the counterexample of a violated model, also for the models that it refutes. */
  explain(model: ConsistencyModel, counterexample: ModelCounterexample): void {
    for (const [other, verdict] of this.#verdicts) {
      if (verdict.valid === false && (other === model || verdict.impliedBy === model)) {
        this.#verdicts.set(other, { ...verdict, counterexample });
      }
    }
  }

  /** The verdicts of these models, strongest first. */
  of(wanted: ReadonlySet<ConsistencyModel>): Map<ConsistencyModel, ModelVerdict> {
    return new Map(
      consistencyModels.flatMap((model) => {
        const verdict = this.#verdicts.get(model);
        return wanted.has(model) && verdict !== undefined ? [[model, verdict] as const] : [];
      }),
    );
  }

  /** The same, with the strongest models that hold and the weakest that are violated. */
  summary(wanted: ReadonlySet<ConsistencyModel>): Pick<ModelsAnalysis, 'verdicts' | 'holds' | 'breaks'> {
    const verdicts = this.of(wanted);
    const which = (valid: boolean): ConsistencyModel[] =>
      [...verdicts].flatMap(([model, verdict]) => (verdict.valid === valid ? [model] : []));
    const broken = which(false);
    const breaks = broken.filter((model) => !broken.some((other) => weakerThan(model).has(other)));
    return { verdicts, holds: maximal(which(true)), breaks };
  }
}
