/**
 * Downgrades verdicts to `unknown` if the file does not justify them. That is the case if the order of the events is
 * uncertain, if an ignored field explains a violation, or if the history could not have revealed a violation.
 */
import { buildAnalysis } from '../check/summary.ts';
import { realTimeModels, type ConsistencyModel } from '../consistency/models.ts';
import { summarize, type ModelsAnalysis, type ModelVerdict, type IsolationVerdict } from '../consistency/verdict.ts';
import type { Value } from '../history/operation.ts';
import { isList, valueKey, type ValueKey } from '../history/value.ts';
import {
  withLevels,
  isolationLevels,
  levelAt,
  levelOf,
  rankOf,
  usesRealTime,
  type IsolationLevel,
  type LevelVerdict,
} from '../transactions/levels.ts';
import type { Analysis, KeyVerdict, Verdict } from '../verdict.ts';
import type { Doubt } from './check-in-order.ts';
import type { FileAnalysis } from './file-options.ts';

/**
 * Combines the analyses of the same events in two different orders. A violation becomes `unknown` unless `other`
 * confirms it. If `doubt.holds` is `doubted`, valid verdicts become `unknown` as well.
 */
export function confirmAnalysis(analysis: Analysis, other: Analysis, { detail, holds }: Doubt): Analysis {
  const exact = new Map(other.keys.map(({ key, verdict }) => [valueKey(key), verdict.valid]));
  const unordered = new Map(other.keys.map(({ key, verdict }) => [unorderedKey(key), verdict.valid]));
  const isViolated = (key: Value): boolean => (exact.get(valueKey(key)) ?? unordered.get(unorderedKey(key))) === false;
  const keys = analysis.keys.map((one): KeyVerdict => {
    const { valid } = one.verdict;
    const isCertain = valid === 'unknown' || (valid ? holds === 'believed' : isViolated(one.key));
    return isCertain ? one : { ...one, verdict: { valid: 'unknown', reason: 'error', detail } };
  });
  return buildAnalysis(keys, analysis.tied, analysis.milliseconds);
}

/** Downgrades every violation to `unknown`, and appends the sentence `why` to its explanation. */
export function downgradeViolations<A extends Analysis>(analysis: A, why: string): A {
  if (analysis.verdict.valid !== false) return analysis;
  const keys = analysis.keys.map((one): KeyVerdict => {
    if (one.verdict.valid !== false) return one;
    const detail = `${one.verdict.counterexample.sentence} ${why}`;
    return { ...one, verdict: { valid: 'unknown', reason: 'error', detail } };
  });
  return { ...analysis, ...buildAnalysis(keys, analysis.tied, analysis.milliseconds) };
}

/** Like `downgradeViolations`, for the violated models and isolation levels. */
export function downgradeViolatedModels<A extends ModelsAnalysis>(analysis: A, why: string): A {
  const verdicts = new Map(
    [...analysis.verdicts].map(([model, one]) => [
      model,
      one.valid === false ? unknown(`${one.counterexample.sentence} ${why}`) : one,
    ]),
  );
  const linearizability = analysis.linearizability && downgradeViolations(analysis.linearizability, why);
  const eventual = analysis.eventual?.valid === false && {
    eventual: unknown(`${analysis.eventual.counterexample.sentence} ${why}`),
  };
  return downgradeLevels(
    { ...analysis, ...summarize(verdicts), ...eventual, linearizability },
    why,
    (_level, valid) => !valid,
  );
}

/**
 * Returns an identifier for a group of keys, ignoring the order of the keys. A group lists its keys in order of first
 * use, and that order may differ between the two analyses.
 */
const unorderedKey = (key: Value): ValueKey =>
  valueKey(isList(key) ? key.map((one) => String(valueKey([one]))).toSorted() : key);

/**
 * Whether the model is violated, and the violation depends on the real-time order across processes. False if it follows
 * from the violation of a model that ignores real time.
 */
function isBrokenByTime({ verdicts }: ModelsAnalysis, model: ConsistencyModel): boolean {
  const verdict = verdicts.get(model);
  return verdict?.valid === false && realTimeModels.includes(verdict.impliedBy ?? model);
}

export const hasRealTimeViolation = (analysis: ModelsAnalysis): boolean =>
  realTimeModels.some((model) => isBrokenByTime(analysis, model));

/**
 * Like `confirmAnalysis`, for consistency models. Only linearizability and regularity can change, because the other
 * models depend only on the order within each process.
 */
export function confirmModels<Models extends ModelsAnalysis>(
  models: Models,
  other: ModelsAnalysis,
  doubt: Doubt,
): Models {
  const { verdicts, linearizability } = models;
  const doubted = realTimeModels.filter((model) =>
    verdicts.get(model)?.valid === true
      ? doubt.holds !== 'believed'
      : isBrokenByTime(models, model) && other.verdicts.get(model)?.valid !== false,
  );
  if (doubted.length === 0) return models;
  const left = new Map<ConsistencyModel, ModelVerdict>();
  for (const [model, one] of verdicts)
    left.set(model, one.valid === true && one.impliedBy !== undefined ? { valid: true } : one);
  for (const model of doubted) left.set(model, { valid: 'unknown', reason: 'error', detail: doubt.detail });
  return {
    ...models,
    ...summarize(left),
    linearizability:
      linearizability && other.linearizability && confirmAnalysis(linearizability, other.linearizability, doubt),
  };
}

export const verdictIn = ({ levels, transactions }: ModelsAnalysis, level: IsolationLevel): LevelVerdict | undefined =>
  levels?.get(level)?.valid ?? transactions?.isolation?.levels.get(level);

/** Whether the isolation level is violated, and the violation depends on the real-time order. */
function needsTime(analysis: ModelsAnalysis, level: IsolationLevel): boolean {
  if (!usesRealTime(level) || verdictIn(analysis, level) === true) return false;
  const requested = analysis.levels?.get(level);
  if (requested?.valid === false) return usesRealTime(requested.counterexample.level);
  const withSessions = levelAt({ ...rankOf.get(level)!, form: 1 });
  return verdictIn(analysis, level) === false && verdictIn(analysis, withSessions) !== false;
}

export const isRuledOutByTime = (analysis: ModelsAnalysis): boolean =>
  isolationLevels.some((level) => needsTime(analysis, level));

/**
 * Downgrades an isolation violation that depends on real time to `unknown`, unless it also occurs in `other`. `other`
 * is the analysis of the same events in a different order.
 */
export const confirmLevels = <A extends ModelsAnalysis>(analysis: A, other: ModelsAnalysis, doubt: Doubt): A =>
  downgradeLevels(analysis, doubt.detail, (level, valid) =>
    valid
      ? doubt.holds === 'doubted' && usesRealTime(level)
      : needsTime(analysis, level) && verdictIn(other, level) !== false,
  );

/**
 * Replaces each isolation level's verdict with `unknown` if `isDoubted` returns true, and drops the anomalies of that
 * level.
 */
export function downgradeLevels<A extends ModelsAnalysis>(
  analysis: A,
  detail: string,
  isDoubted: (level: IsolationLevel, valid: boolean) => boolean,
): A {
  const stands = (level: IsolationLevel, valid: LevelVerdict): boolean =>
    valid === 'unknown' || !isDoubted(level, valid);
  const unknown: IsolationVerdict = { valid: 'unknown', reason: 'error', detail };
  const { levels, transactions } = analysis;
  const requested = [...(levels ?? [])].map(
    ([level, one]) => [level, stands(level, one.valid) ? one : unknown] as const,
  );
  const doubted = levels === undefined ? analysis : { ...analysis, levels: new Map(requested) };
  if (transactions?.isolation === undefined) return doubted;
  const isolation = withLevels(
    new Map(
      [...transactions.isolation.levels].map(([level, valid]) => [level, stands(level, valid) ? valid : 'unknown']),
    ),
    transactions.isolation.anomalies.filter(({ level }) => stands(level, false)),
  );
  const ambiguous = { valid: 'unknown', reason: 'ambiguous', detail } as const;
  const verdicts = new Map(
    [...transactions.verdicts].map(([model, one]) => [model, stands(levelOf[model], one.valid) ? one : ambiguous]),
  );
  return { ...doubted, transactions: { ...transactions, verdicts, isolation } };
}

type Counts = Pick<FileAnalysis, 'operations' | 'succeeded' | 'hasObservation'>;

/** Returns why the history could not have revealed a violation, or undefined if it could have. */
export function whyUntested({ operations, succeeded, hasObservation }: Counts): string | undefined {
  if (succeeded === 0)
    return `nothing was checked: ${operations === 0 ? 'the history has no operations' : 'no operation succeeded'}`;
  if (hasObservation !== false) return undefined;
  return 'nothing was checked: no read succeeded after the updates, so a lost update would not have been noticed';
}

/**
 * Replaces `true` verdicts with `unknown` if no operation succeeded or no operation observed the state. Every order of
 * such a history is legal, so passing proves nothing about the store.
 */
export function unlessUntested<A extends Analysis & Counts>(analysis: A): A {
  const why = whyUntested(analysis);
  return why === undefined || (analysis.succeeded !== 0 && analysis.verdict.valid !== true)
    ? analysis
    : markUntested(analysis, why);
}

function markUntested<A extends Analysis>(analysis: A, why: string): A {
  const doubted = (verdict: Verdict): Verdict => (verdict.valid === true ? unknown(why) : verdict);
  const verdict = doubted(analysis.verdict);
  const keys = analysis.keys.map((key) => ({ ...key, verdict: doubted(key.verdict) }));
  return { ...analysis, verdict, keys, summary: verdict.valid === 'unknown' ? why : analysis.summary };
}

export function markModelsUntested<A extends ModelsAnalysis>(analysis: A, why: string): A {
  const verdicts = new Map([...analysis.verdicts].map(([model, verdict]) => [model, doubtedModel(verdict, why)]));
  const { linearizability } = analysis;
  return { ...analysis, verdicts, holds: [], linearizability: linearizability && markUntested(linearizability, why) };
}

const doubtedModel = (verdict: ModelVerdict, why: string): ModelVerdict =>
  verdict.valid === true ? unknown(why) : verdict;

const unknown = (detail: string) => ({ valid: 'unknown', reason: 'error', detail }) as const;
