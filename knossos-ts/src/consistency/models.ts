/**
 * The consistency models and their implications, as data. They form a partial order: causal memory and causal
 * convergence are incomparable, and causal consistency does not imply PRAM (Bouajjani et al. 2017, section 3). The
 * models are explained in docs/consistency.md of this library.
 */
export type ConsistencyModel =
  | 'linearizable'
  | 'sequential'
  | 'causal-memory'
  | 'causal-convergence'
  | 'causal'
  | 'pram'
  | 'read-your-writes'
  | 'monotonic-reads'
  | 'monotonic-writes'
  | 'writes-follow-reads'
  | 'regular';

/** The models that each model directly implies. Each model is listed after all models that imply it. */
export const implies: { readonly [model in ConsistencyModel]: readonly ConsistencyModel[] } = {
  linearizable: ['sequential', 'regular'],
  sequential: ['causal-memory', 'causal-convergence'],
  'causal-memory': ['pram', 'causal'],
  // Causal convergence implies monotonic reads: the set of writes visible to a process only grows, and all processes
  // agree on the write order.
  'causal-convergence': ['causal', 'monotonic-reads'],
  pram: ['read-your-writes', 'monotonic-reads', 'monotonic-writes'],
  causal: ['read-your-writes', 'monotonic-writes', 'writes-follow-reads'],
  // Regularity does not imply monotonic reads: it constrains each read separately, so a later read may return an older
  // value.
  regular: ['monotonic-writes'],
  'read-your-writes': [],
  'monotonic-reads': [],
  'monotonic-writes': [],
  'writes-follow-reads': [],
};

/** All consistency models, strongest first. */
export const consistencyModels = Object.keys(implies) as readonly ConsistencyModel[];

/** The models that depend on the order of events across processes. */
export const realTimeModels: readonly ConsistencyModel[] = ['linearizable', 'regular'];

/** Returns all other models that `model` implies, nearest first. */
export function weakerThan(model: ConsistencyModel): ReadonlySet<ConsistencyModel> {
  const found = new Set<ConsistencyModel>(implies[model]);
  for (const weaker of found) for (const next of implies[weaker]) found.add(next);
  return found;
}

/** Returns the strongest models in the list: those that are not implied by another model in the list. */
export function maximal(models: readonly ConsistencyModel[]): ConsistencyModel[] {
  const implied = new Set(models.flatMap((model) => [...weakerThan(model)]));
  return models.filter((model) => !implied.has(model));
}

/** Returns the models in the list that imply no other model in the list. */
export const weakest = (models: readonly ConsistencyModel[]): ConsistencyModel[] =>
  models.filter((model) => !models.some((other) => weakerThan(model).has(other)));
