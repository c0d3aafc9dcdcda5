/** Options for checking consistency models. */
import type { Budget } from '../check/options.ts';
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { Value } from '../history/operation.ts';
import type { TieRule } from '../intake/time-ties.ts';
import { allLevels, impliesLevel, type IsolationLevel } from '../transactions/levels.ts';
import { checkedModelName, describeUnsupportedModel, type ModelAlias } from './model-names.ts';
import { consistencyModels, realTimeModels, type ConsistencyModel } from './models.ts';

export interface ModelsOptions {
  /**
   * The consistency models and isolation levels to check. Other models are checked only if that helps to decide a
   * listed model. `all` leaves out `regular`, `eventual` and the isolation levels. The result lists an alias under the
   * name of the model that was checked.
   */
  readonly models: 'all' | readonly (ConsistencyModel | IsolationLevel | ModelAlias | 'eventual')[];
  /**
   * The data type of every key. Default: registers or lists, depending on the operations. For other data types, only
   * linearizability and sequential consistency can be refuted. Transactions ignore this option.
   */
  readonly dataType?: DataTypeName;
  /** The initial value of every key. Default: null. Lists start empty. */
  readonly initial?: Value;
  /**
   * How to treat events with equal timestamps, as in `check`. Affects only linearizability, regularity and the strong
   * isolation levels, because the order within a process does not depend on timestamps.
   */
  readonly ties?: TieRule;
  /** For `eventual`: whether the reads after a key's last update are final, however soon they follow. Default: false. */
  readonly finalReads?: boolean;
  /** The total budget for all models. */
  readonly budget?: Partial<Budget>;
  /** Operation ids in the order in which the store claims to have applied them. The order is verified, not trusted. */
  readonly hint?: readonly number[];
  /** The number of worker threads for the linearizability check. */
  readonly workers?: number;
  readonly signal?: AbortSignal;
}

/** The names that `models` accepts, other than `all`, `eventual` and aliases. */
export const modelsAndLevels: readonly (ConsistencyModel | IsolationLevel)[] = [...consistencyModels, ...allLevels];

export const modelNames: readonly ((typeof modelsAndLevels)[number] | 'eventual')[] = [
  ...consistencyModels,
  'eventual',
  ...allLevels,
];

/**
 * Returns the requested consistency models.
 *
 * @throws Error if a name is unknown. The message lists the valid names.
 */
export function requestedModels({ models }: Pick<ModelsOptions, 'models'>): ReadonlySet<ConsistencyModel> {
  if (models === 'all') return new Set(consistencyModels.filter((model) => model !== 'regular'));
  const unknown = models.find((model) => !modelNames.some((name) => name === checkedModelName(model)));
  if (unknown === undefined) return new Set(namedIn(models, consistencyModels));
  throw new Error(
    describeUnsupportedModel(unknown) ??
      `Unknown consistency model "${unknown}". Available: all, ${modelNames.join(', ')}`,
  );
}

const namedIn = <Name extends string>(names: readonly string[], known: readonly Name[]): readonly Name[] => {
  const checked = new Set(names.map(checkedModelName));
  return known.filter((name) => checked.has(name));
};

/** The isolation levels that are requested by name, strongest first. */
export const requestedLevels = ({ models }: Pick<ModelsOptions, 'models'>): readonly IsolationLevel[] =>
  models === 'all' ? [] : namedIn(models, allLevels);

export const wantsEventual = ({ models }: Pick<ModelsOptions, 'models'>): boolean =>
  models !== 'all' && namedIn(models, ['eventual']).length > 0;

/** Whether a requested model or level depends on real time. */
export const wantsRealTime = (options: Pick<ModelsOptions, 'models'>): boolean =>
  realTimeModels.some((model) => requestedModels(options).has(model)) ||
  requestedLevels(options).some((level) => impliesLevel(level, 'strong-read-uncommitted'));
