/**
 * Checks a run's history against consistency models. Linearizability is checked first, because it can be checked
 * quickly key by key, yields counterexamples that can be drawn, and implies all weaker models. If it does not hold, the
 * weaker models are checked together over the whole history.
 */
import {
  type Analysis,
  type ConsistencyModel,
  type Counterexample,
  type HistoryEvent,
  type DataTypeName,
  type ModelVerdict,
  type UnknownReason,
  check,
  consistencyModels,
  maximal,
  weakest,
} from 'knossos-ts';
import { formatCount, pluralize } from '../../../core/format.ts';
import { groupBy } from '../../../core/group-by.ts';
import type { Workload } from '../../../generators/workload.ts';
import {
  type AnyConsistencyModel,
  anyTransactionModels,
  isAnyTransactionModel,
  isQueueModel,
} from '../../../protocol/guarantees.ts';
import { modelNoun } from '../../../report/labels.ts';
import type { ModelReport, UndecidedKey } from '../../../report/run-report.ts';
import { dataTypeOf, findDecider, hasTraceableReads, isDataType, keyType } from '../../plan/checkable-claims.ts';
import { type ModelResult, checkMemory, crashed, held, noKeys, refuted, undecided } from './model-result.ts';
import { checkDelivery } from './delivery.ts';
import { findBoundaryLevels, checkTransactionModels } from './transactions.ts';
import { valueId } from '../../facts/value-id.ts';

export interface CheckBudget {
  readonly milliseconds: number;
  readonly bytes: number;
  /** The number of extra threads. A search over many seeds passes 0, because its runs already use every CPU. */
  readonly workers?: number;
}

/** Returns the verdict for each requested model. Throws only `HistoryError`. */
export async function checkModels(
  models: readonly AnyConsistencyModel[],
  workload: Workload,
  events: readonly HistoryEvent[],
  budget: CheckBudget,
): Promise<ReadonlyMap<AnyConsistencyModel, ModelResult>> {
  const found = new Map<AnyConsistencyModel, ModelResult>();
  const requested = models.filter(
    (model): model is ConsistencyModel => model !== 'eventual' && !isAnyTransactionModel(model) && !isQueueModel(model),
  );
  for (const model of models.filter(isQueueModel))
    if (findDecider(workload, model) === undefined) found.set(model, undecided(whyUndecided(workload, model)));
    else
      found.set(
        model,
        model === 'total-queue' ? checkDelivery(events) : await checkLinearizability(events, model, budget),
      );
  for (const model of models.filter(isAnyTransactionModel)) found.set(model, undecided(whyUndecided(workload, model)));
  for (const [model, one] of checkTransactionModels(models, workload, events, budget.milliseconds))
    found.set(model, one);
  const decidable = requested.filter((model) => isDecidable(workload, model));
  const dataType = dataTypeOf(workload, 'linearizable') ?? dataTypeOf(workload, decidable[0]);
  for (const model of requested) found.set(model, undecided(whyUndecided(workload, model)));
  if (requested.length === 0 || dataType === undefined || !isDataType(dataType)) return found;
  const startedAt = performance.now();
  // Reserve half of the time for the weaker models, in case linearizability is violated or its check times out.
  const fraction = requested.length === 1 && requested[0] === 'linearizable' ? 1 : 0.5;
  const first = await checkLinearizability(events, dataType, {
    ...budget,
    milliseconds: budget.milliseconds * fraction,
  });
  if (requested.includes('linearizable')) found.set('linearizable', first);
  if (first.valid === true) {
    const summary = 'implied by linearizability';
    for (const model of requested.filter((one) => one !== 'linearizable'))
      found.set(model, { ...first, summary, keys: noKeys, impliedBy: 'linearizable' });
    return found;
  }
  const weaker = decidable.filter((model) => model !== 'linearizable');
  const milliseconds = Math.max(budget.milliseconds - (performance.now() - startedAt), 1);
  for (const [model, one] of await checkWeakerModels(events, weaker, dataType, { ...budget, milliseconds }))
    found.set(model, one);
  return found;
}

/** Returns the report's `dataType`: the data type, such as `cas-register`, that the history is checked against. */
export function reportDataType(workload: Workload): { readonly dataType?: DataTypeName } {
  const name = keyType(workload) ?? dataTypeOf(workload, 'strict-serializable') ?? '';
  return isDataType(name) ? { dataType: name } : {};
}

const isDecidable = (workload: Workload, model: AnyConsistencyModel): boolean => {
  const dataType = dataTypeOf(workload, model) ?? '';
  return model === 'linearizable' || model === 'sequential' ? isDataType(dataType) : hasTraceableReads(dataType);
};

function whyUndecided(workload: Workload, model: AnyConsistencyModel): string {
  if (findDecider(workload, model) === undefined) return `the ${workload.name} workload cannot check this model`;
  return isDecidable(workload, model)
    ? 'the checker returned no verdict'
    : 'there is no checker for this model and data type';
}

async function checkLinearizability(
  events: readonly HistoryEvent[],
  dataType: DataTypeName,
  { milliseconds, bytes, workers }: CheckBudget,
): Promise<ModelResult> {
  try {
    const threads = workers === undefined ? {} : { workers };
    // A single process recorded all events in order, so the order is reliable even when timestamps are equal.
    return toLinearizabilityResult(
      await check(events, { model: dataType, ties: 'ordered', budget: { milliseconds, bytes }, ...threads }),
    );
  } catch (error) {
    return crashed(error);
  }
}

const impossibleAt = ({ operations, impossible }: Counterexample): number =>
  operations.find(({ id }) => id === impossible)?.returned ?? Infinity;

function toLinearizabilityResult({ verdict, keys, summary }: Analysis): ModelResult {
  const count = (valid: boolean | 'unknown'): number => keys.filter((key) => key.verdict.valid === valid).length;
  const counterexamples = keys
    .flatMap((key) => (key.verdict.valid === false ? [key.verdict.counterexample] : []))
    .toSorted((one, other) => impossibleAt(one) - impossibleAt(other));
  const untested = keys.filter((key) => key.untested === true && key.verdict.valid === true).length;
  const counts = {
    proven: count(true) - untested,
    violated: count(false),
    undecided: count('unknown'),
    ...(untested > 0 && { untested }),
  };
  const fallback = verdict.valid === 'unknown' && keys.length === 0 ? `${summary}: ${verdict.detail}` : summary;
  const result = { valid: verdict.valid, summary: describeKeys(counts) ?? fallback, keys: counts, counterexamples };
  const undecidedKeys = keys.flatMap(({ key, verdict: one }): UndecidedKey[] =>
    one.valid === 'unknown'
      ? [{ key, reason: one.reason, detail: `${unknownReasons[one.reason]}: ${one.detail}` }]
      : [],
  );
  if (undecidedKeys.length === 0) return result;
  return { ...result, summary: `${summary} (${explainUndecidedKeys(undecidedKeys)})`, undecidedKeys };
}

const unknownReasons: { readonly [Reason in UnknownReason]: string } = {
  time: 'out of time',
  memory: 'out of memory',
  aborted: 'interrupted',
  error: 'not checkable',
};

/**
 * Explains why the keys are undecided, with one example key per reason. If there are several reasons, the details are
 * left out so that the text fits on the console.
 */
function explainUndecidedKeys(keys: readonly UndecidedKey[]): string {
  const groups = [...groupBy(keys, ({ reason }) => reason).values()];
  return groups
    .map(([{ key, reason, detail }, ...others]) => {
      if (keys.length === 1) return detail;
      const more = others.length === 0 ? '' : ` and ${formatCount(others.length)} more`;
      return `key ${typeof key === 'string' ? key : valueId(key)}${more}, ${groups.length === 1 ? detail : unknownReasons[reason]}`;
    })
    .join('; ');
}

/**
 * Summarizes the results per key. Returns null if there is only one key, or if some keys are undecided; the checker's
 * own summary then names those keys.
 */
function describeKeys({ proven, violated, undecided: open, untested = 0 }: ModelReport['keys']): string | null {
  const total = proven + violated + untested;
  if (total < 2 || open > 0) return null;
  if (violated === 0 && untested > 0)
    return `${formatCount(proven)} of ${formatCount(total)} keys ${proven === 1 ? 'is' : 'are'} linearizable; nothing succeeded on the ${untested === 1 ? 'other' : 'others'}`;
  if (violated === 0) return `all ${formatCount(total)} keys are linearizable`;
  return `${formatCount(violated)} of ${formatCount(total)} keys ${violated === 1 ? 'is' : 'are'} not linearizable`;
}

async function checkWeakerModels(
  events: readonly HistoryEvent[],
  models: readonly ConsistencyModel[],
  dataType: DataTypeName,
  { milliseconds, bytes }: CheckBudget,
): Promise<readonly (readonly [ConsistencyModel, ModelResult])[]> {
  if (models.length === 0) return [];
  const reason = checkMemory(events);
  if (reason !== null) return models.map((model) => [model, undecided(reason)] as const);
  try {
    const { verdicts } = await check(events, { models, dataType, ties: 'ordered', budget: { milliseconds, bytes } });
    return [...verdicts].map(([model, verdict]) => [model, toModelResult(verdict)] as const);
  } catch (error) {
    return models.map((model) => [model, crashed(error)] as const);
  }
}

function toModelResult(verdict: ModelVerdict): ModelResult {
  if (verdict.valid === 'unknown') return undecided(verdict.detail);
  const { impliedBy } = verdict;
  const implied = impliedBy === undefined ? {} : { impliedBy };
  if (verdict.valid) {
    const summary = impliedBy === undefined ? 'no anomalies found' : `implied by ${modelNoun(impliedBy)}`;
    return { ...held(summary), ...implied };
  }
  const { model: _, ...refutation } = verdict.counterexample;
  const summary =
    impliedBy === undefined
      ? `counterexample with ${pluralize(refutation.operations.length, 'operation')}`
      : `it requires ${modelNoun(impliedBy)}, which does not hold`;
  return { ...refuted(summary, refutation), ...implied };
}

/**
 * Returns the strongest models that hold and the weakest models that are violated. Ignores `eventual`, which is not
 * part of the hierarchy.
 */
export function findBoundaryModels(reports: readonly Pick<ModelReport, 'model' | 'valid'>[]): {
  readonly holds: readonly AnyConsistencyModel[];
  readonly breaks: readonly AnyConsistencyModel[];
} {
  const which = <Model extends string>(models: readonly Model[], valid: boolean): readonly Model[] =>
    models.filter((model) => reports.some((report) => report.model === model && report.valid === valid));
  const { holds, breaks } = findBoundaryLevels(which(anyTransactionModels, true), which(anyTransactionModels, false));
  return {
    holds: [...holds, ...maximal(which(consistencyModels, true))],
    breaks: [...breaks, ...weakest(which(consistencyModels, false))],
  };
}
