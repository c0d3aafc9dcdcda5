/**
 * Checks the history of a run for consistency models. Linearizability comes first: it is checked key by key and fast, has
 * counterexamples that can be drawn, and implies all weaker models. If it does not hold, the weaker models are checked
 * together, over the whole history.
 */
import {
  type Analysis,
  type ConsistencyModel,
  type Counterexample,
  HistoryError,
  type HistoryEvent,
  type DataTypeName,
  type ModelVerdict,
  check,
  consistencyModels,
  dataTypeNames,
  maximal,
  weakerThan,
} from 'knossos-ts';
import { messageOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { Workload } from '../../generators/workload.ts';
import { type AnyConsistencyModel, anyTransactionModels, isOfTransactions } from '../../protocol/system.ts';
import { modelNoun } from '../../report/labels.ts';
import type { ModelReport } from '../../report/run-report.ts';
import { deciderOf, extremeLevels } from './isolation.ts';
import { type Found, noKeys, undecided } from './model-finding.ts';
import { crowded } from './judged-together.ts';
import { decideTransactions } from './transactions.ts';

export interface CheckBudget {
  readonly milliseconds: number;
  readonly bytes: number;
  /** Additional threads. 0 in a batch, which uses all processors already. */
  readonly workers?: number;
}

/** The data types for which the weaker models can be checked, too. */
const observant: ReadonlySet<string> = new Set<DataTypeName>(['register', 'cas-register', 'list-append']);

/** The verdict of each requested model. Throws only a HistoryError. */
export async function decide(
  models: readonly AnyConsistencyModel[],
  workload: Workload,
  events: readonly HistoryEvent[],
  means: CheckBudget,
): Promise<ReadonlyMap<AnyConsistencyModel, Found>> {
  const found = new Map<AnyConsistencyModel, Found>();
  const asked = models.filter((model): model is ConsistencyModel => model !== 'eventual' && !isOfTransactions(model));
  for (const model of models.filter(isOfTransactions)) found.set(model, undecided(obstacleTo(workload, model)));
  for (const [model, one] of decideTransactions(models, workload, events, means.milliseconds)) found.set(model, one);
  const decidable = asked.filter((model) => isDecidable(workload, model));
  const dataType = dataTypeOf(workload, 'linearizable') ?? dataTypeOf(workload, decidable[0]);
  for (const model of asked) found.set(model, undecided(obstacleTo(workload, model)));
  if (dataType === undefined || !isDataType(dataType)) return found;
  const begun = performance.now();
  // The other half is for the weaker models, which are needed if this one is broken or takes too long.
  const share = asked.length === 1 && asked[0] === 'linearizable' ? 1 : 0.5;
  const first = await linearizability(events, dataType, { ...means, milliseconds: means.milliseconds * share });
  if (asked.includes('linearizable')) found.set('linearizable', first);
  if (first.valid === true) {
    const summary = 'implied by linearizability';
    for (const model of asked.filter((one) => one !== 'linearizable'))
      found.set(model, { ...first, summary, keys: noKeys, impliedBy: 'linearizable' });
    return found;
  }
  const weaker = decidable.filter((model) => model !== 'linearizable');
  const milliseconds = Math.max(means.milliseconds - (performance.now() - begun), 1);
  for (const [model, one] of await weakerModels(events, weaker, { ...means, milliseconds })) found.set(model, one);
  return found;
}

const dataTypeOf = (workload: Workload, model: AnyConsistencyModel | undefined): string | undefined =>
  model && deciderOf(workload, model)?.dataModel;

/** The data type that single keys are judged by; undefined if they are not. */
export function keyType(workload: Workload): DataTypeName | undefined {
  const name = dataTypeOf(workload, 'linearizable') ?? '';
  return isDataType(name) ? name : undefined;
}

const isDataType = (name: string): name is DataTypeName => (dataTypeNames as readonly string[]).includes(name);

/** Whether reads name the write that they saw, which the weaker models and staleness need. */
export const isObservant = (dataType: string): boolean => observant.has(dataType);

const isDecidable = (workload: Workload, model: AnyConsistencyModel): boolean => {
  const dataType = dataTypeOf(workload, model) ?? '';
  return model === 'linearizable' ? isDataType(dataType) : isObservant(dataType);
};

function obstacleTo(workload: Workload, model: AnyConsistencyModel): string {
  if (deciderOf(workload, model) === undefined) return `the ${workload.name} workload cannot check this model`;
  return isDecidable(workload, model)
    ? 'the checker returned no verdict'
    : 'there is no checker for this model and data type';
}

async function linearizability(
  events: readonly HistoryEvent[],
  dataType: DataTypeName,
  { milliseconds, bytes, workers }: CheckBudget,
): Promise<Found> {
  try {
    const threads = workers === undefined ? {} : { workers };
    // One program recorded all events as they happened, so their order holds even for equal times.
    return foundBy(
      await check(events, { model: dataType, ties: 'ordered', budget: { milliseconds, bytes }, ...threads }),
    );
  } catch (error) {
    if (error instanceof HistoryError) throw error;
    return undecided(`the checker failed: ${messageOf(error)}`);
  }
}

const impossibleAt = ({ operations, impossible }: Counterexample): number =>
  operations.find(({ id }) => id === impossible)?.returned ?? Infinity;

function foundBy({ verdict, keys, summary }: Analysis): Found {
  const count = (valid: boolean | 'unknown'): number => keys.filter((key) => key.verdict.valid === valid).length;
  const counterexamples = keys
    .flatMap((key) => (key.verdict.valid === false ? [key.verdict.counterexample] : []))
    .toSorted((one, other) => impossibleAt(one) - impossibleAt(other));
  return {
    valid: verdict.valid,
    summary: verdict.valid === 'unknown' && keys.length === 0 ? `${summary}: ${verdict.detail}` : summary,
    keys: { proven: count(true), violated: count(false), undecided: count('unknown') },
    counterexamples,
  };
}

async function weakerModels(
  events: readonly HistoryEvent[],
  models: readonly ConsistencyModel[],
  { milliseconds, bytes }: CheckBudget,
): Promise<readonly (readonly [ConsistencyModel, Found])[]> {
  if (models.length === 0) return [];
  const obstacle = crowded(events);
  if (obstacle !== null) return models.map((model) => [model, undecided(obstacle)] as const);
  try {
    const { verdicts } = await check(events, { models, budget: { milliseconds, bytes } });
    return [...verdicts].map(([model, verdict]) => [model, weakFound(verdict)] as const);
  } catch (error) {
    if (error instanceof HistoryError) throw error;
    return models.map((model) => [model, undecided(`the checker failed: ${messageOf(error)}`)] as const);
  }
}

function weakFound(verdict: ModelVerdict): Found {
  if (verdict.valid === 'unknown') return undecided(verdict.detail);
  const { impliedBy } = verdict;
  const implied = impliedBy === undefined ? {} : { impliedBy };
  if (verdict.valid) {
    const summary = impliedBy === undefined ? 'no anomalies found' : `implied by ${modelNoun(impliedBy)}`;
    return { valid: true, summary, keys: noKeys, counterexamples: [], ...implied };
  }
  const { sentence, operations, cycle, verified, impossible } = verdict.counterexample;
  const summary =
    impliedBy === undefined
      ? `counterexample with ${pluralize(operations.length, 'operation')}`
      : `it requires ${modelNoun(impliedBy)}, which does not hold`;
  const refutation = { sentence, operations, cycle, verified, ...(impossible === undefined ? {} : { impossible }) };
  return { valid: false, summary, keys: noKeys, counterexamples: [], refutation, ...implied };
}

/** The strongest models that hold, and the weakest that are broken. Leaves out `eventual`, which is in no such order. */
export function extremes(reports: readonly Pick<ModelReport, 'model' | 'valid'>[]): {
  readonly holds: readonly AnyConsistencyModel[];
  readonly breaks: readonly AnyConsistencyModel[];
} {
  const which = <Model extends string>(models: readonly Model[], valid: boolean): readonly Model[] =>
    models.filter((model) => reports.some((report) => report.model === model && report.valid === valid));
  const broken = which(consistencyModels, false);
  const { holds, breaks } = extremeLevels(which(anyTransactionModels, true), which(anyTransactionModels, false));
  return {
    holds: [...holds, ...maximal(which(consistencyModels, true))],
    breaks: [...breaks, ...broken.filter((model) => !broken.some((other) => weakerThan(model).has(other)))],
  };
}
