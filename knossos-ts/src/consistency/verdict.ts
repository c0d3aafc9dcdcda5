/** The results of checking consistency models. */
import type { TransactionAnalysis } from '../transactions/analysis.ts';
import type { IsolationAnomaly, IsolationLevel } from '../transactions/levels.ts';
import type { Analysis, UnknownReason } from '../verdict.ts';
import type { EventualVerdict } from './convergence/eventual-model.ts';
import type { ModelCounterexample, Edge } from './evidence/edges.ts';
import { type ConsistencyModel, consistencyModels, maximal, weakerThan, weakest } from './models.ts';

/**
 * Why a model could not be decided.
 * - `ambiguous`: several operations may have written an observed value.
 * - `absence`: a cas failed without reporting the current value, and the rest of the history satisfies the model.
 * - `ties`: the history is linearizable only if events with equal timestamps are reordered, which may violate the order
 *   within a process.
 * - `sessions`: calls of one client overlapped, so its session order is unknown.
 */
export type UnknownModelReason = UnknownReason | 'ambiguous' | 'absence' | 'ties' | 'sessions';

export type ModelVerdict =
  | {
      readonly valid: true;
      /** The stronger model from which this verdict was derived. Set only if this model was not checked separately. */
      readonly impliedBy?: ConsistencyModel;
    }
  | {
      readonly valid: false;
      readonly counterexample: ModelCounterexample;
      /**
       * The violated weaker model from which this verdict was derived. Set only if this model was not checked
       * separately.
       */
      readonly impliedBy?: ConsistencyModel;
    }
  | { readonly valid: 'unknown'; readonly reason: UnknownModelReason; readonly detail: string };

/**
 * The reason why an isolation level is violated. `anomaly` is absent if the violation was not classified as a named
 * anomaly.
 */
export type LevelCounterexample = Omit<IsolationAnomaly, 'anomaly'> & Partial<Pick<IsolationAnomaly, 'anomaly'>>;

export type IsolationVerdict =
  | { readonly valid: true }
  | { readonly valid: false; readonly counterexample: LevelCounterexample }
  | Extract<ModelVerdict, { valid: 'unknown' }>;

export interface ModelsAnalysis {
  /** The verdict for each requested model. */
  readonly verdicts: ReadonlyMap<ConsistencyModel, ModelVerdict>;
  /**
   * The verdict for each isolation level that was requested by name, strongest first. Absent if no level was requested
   * by name.
   */
  readonly levels?: ReadonlyMap<IsolationLevel, IsolationVerdict>;
  /** The verdict on eventual consistency, if it was requested. `verdicts`, `holds` and `breaks` do not include it. */
  readonly eventual?: EventualVerdict;
  /** The strongest models that hold. */
  readonly holds: readonly ConsistencyModel[];
  /** The weakest models that are violated. */
  readonly breaks: readonly ConsistencyModel[];
  /** The per-key linearizability analysis, if linearizability was checked. */
  readonly linearizability: Analysis | undefined;
  /** The analysis of the history's transactions. Absent if there are no transactions or they could not be checked. */
  readonly transactions?: TransactionAnalysis;
  /**
   * The number of events whose timestamp equals another event's. Absent if no requested model or level uses real time.
   */
  readonly tied?: number;
  readonly milliseconds: number;
}

/**
 * Combines the verdicts of all requested models and levels: false if any is violated, otherwise `unknown` if any is
 * undecided, otherwise true.
 */
export function overallVerdict({
  verdicts,
  levels,
  eventual,
}: Pick<ModelsAnalysis, 'verdicts' | 'levels' | 'eventual'>): boolean | 'unknown' {
  const all = [...verdicts.values(), ...(levels?.values() ?? []), eventual].map((verdict) => verdict?.valid);
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}

// The result of checking one model, before it becomes a verdict.

export type Outcome =
  | { readonly valid: true }
  | { readonly valid: false; readonly cycle: readonly Edge[] }
  | { readonly valid: 'unknown'; readonly reason: UnknownModelReason; readonly detail: string };

export const holds: Outcome = { valid: true };

// Stores the verdict of each model and propagates it along the implications between models.

/** The verdict for a history in which calls from the same client overlapped, so that session order is unknown. */
export const withoutSessions: ModelVerdict = {
  valid: 'unknown',
  reason: 'sessions',
  detail:
    'calls of one client overlapped, so its session order is unknown; use one recorder per client, and wait for each call to finish before starting the next',
};

export class Verdicts {
  readonly #verdicts = new Map<ConsistencyModel, ModelVerdict>();

  has(model: ConsistencyModel): boolean {
    return this.#verdicts.has(model);
  }

  get(model: ConsistencyModel): ModelVerdict | undefined {
    return this.#verdicts.get(model);
  }

  /** Sets the verdict of one model without propagating it to other models. */
  put(model: ConsistencyModel, verdict: ModelVerdict): void {
    this.#verdicts.set(model, verdict);
  }

  /**
   * Sets a verdict and propagates it. If a model holds, so do all weaker models. If it is violated, so are all stronger
   * models. Propagated verdicts replace `unknown`.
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

  /**
   * Replaces the counterexample of a violated model. Stronger models whose verdicts were derived from this model get
   * the new counterexample too.
   */
  explain(model: ConsistencyModel, counterexample: ModelCounterexample): void {
    for (const [other, verdict] of this.#verdicts) {
      if (verdict.valid === false && (other === model || verdict.impliedBy === model)) {
        this.#verdicts.set(other, { ...verdict, counterexample });
      }
    }
  }

  /** Returns the verdicts of the `wanted` models, strongest first. */
  of(wanted: ReadonlySet<ConsistencyModel>): Map<ConsistencyModel, ModelVerdict> {
    return new Map(
      consistencyModels.flatMap((model) => {
        const verdict = this.#verdicts.get(model);
        return wanted.has(model) && verdict !== undefined ? [[model, verdict] as const] : [];
      }),
    );
  }

  /** Returns the requested verdicts, along with the strongest models that hold and the weakest that are violated. */
  summary(wanted: ReadonlySet<ConsistencyModel>): Pick<ModelsAnalysis, 'verdicts' | 'holds' | 'breaks'> {
    return summarize(this.of(wanted));
  }
}

/** Returns the verdicts together with the strongest models that hold and the weakest that are violated. */
export function summarize(verdicts: ModelsAnalysis['verdicts']): Pick<ModelsAnalysis, 'verdicts' | 'holds' | 'breaks'> {
  const which = (valid: boolean): ConsistencyModel[] =>
    [...verdicts].flatMap(([model, verdict]) => (verdict.valid === valid ? [model] : []));
  return { verdicts, holds: maximal(which(true)), breaks: weakest(which(false)) };
}
