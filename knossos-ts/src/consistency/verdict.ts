/** The results of checking consistency models. */
import type { TransactionAnalysis } from '../transactions/analysis.ts';
import type { IsolationAnomaly, IsolationLevel } from '../transactions/isolation/levels.ts';
import type { Analysis, UnknownReason } from '../verdict.ts';
import type { ModelCounterexample } from './evidence/edges.ts';
import type { ConsistencyModel } from './models.ts';

/**
 * `ambiguous`: several operations may have written an observed value. `absence`: a cas was refused without the current
 * value, and the rest of the history satisfies the model. `ties`: linearizable only if events with the same time may be
 * exchanged; whether that respects the order within each process is unknown. `sessions`: calls of one client overlapped,
 * so its session is unknown.
 */
export type UnknownModelReason = UnknownReason | 'ambiguous' | 'absence' | 'ties' | 'sessions';

export type ModelVerdict =
  | {
      readonly valid: true;
      /** The stronger model that holds and implies this one, if this one was not decided separately. */
      readonly impliedBy?: ConsistencyModel;
    }
  | {
      readonly valid: false;
      readonly counterexample: ModelCounterexample;
      /** The weaker model that is already violated, if this one was not decided separately. */
      readonly impliedBy?: ConsistencyModel;
    }
  | { readonly valid: 'unknown'; readonly reason: UnknownModelReason; readonly detail: string };

/** Why an isolation level is ruled out. `anomaly` is absent if the violation was found without naming one. */
export type LevelCounterexample = Omit<IsolationAnomaly, 'anomaly'> & Partial<Pick<IsolationAnomaly, 'anomaly'>>;

export type IsolationVerdict =
  | { readonly valid: true }
  | { readonly valid: false; readonly counterexample: LevelCounterexample }
  | Extract<ModelVerdict, { valid: 'unknown' }>;

export interface ModelsAnalysis {
  /** For each model that was requested. */
  readonly verdicts: ReadonlyMap<ConsistencyModel, ModelVerdict>;
  /** For each isolation level that was requested by name, strongest first. Absent if none was. */
  readonly levels?: ReadonlyMap<IsolationLevel, IsolationVerdict>;
  /** The models that hold, without those that another one of them implies. */
  readonly holds: readonly ConsistencyModel[];
  /** The models that are violated, without those that imply another violated one: the weakest violated promises. */
  readonly breaks: readonly ConsistencyModel[];
  /** By key, if linearizability was checked. */
  readonly linearizability: Analysis | undefined;
  /** What the transactions keep, if the history has any that could be judged. */
  readonly transactions?: TransactionAnalysis;
  /** The number of events that share their time with another. Absent if nothing that was requested uses real time. */
  readonly tied?: number;
  readonly milliseconds: number;
}

/** The verdict on all requested models and levels: a violation outweighs all others, and `unknown` outweighs `true`. */
export function overallVerdict({ verdicts, levels }: Pick<ModelsAnalysis, 'verdicts' | 'levels'>): boolean | 'unknown' {
  const all = [...verdicts.values(), ...(levels?.values() ?? [])].map(({ valid }) => valid);
  if (all.includes(false)) return false;
  return all.includes('unknown') ? 'unknown' : true;
}
