/**
 * Derives the verdicts for isolation levels from the results of a model check. Linearizability corresponds to strict
 * serializability and sequential consistency to strong session serializability, so their verdicts also decide isolation
 * levels.
 */
import { needsRealTime } from '../history/markers.ts';
import type { TransactionAnalysis } from '../transactions/analysis.ts';
import {
  withLevels,
  impliesLevel,
  levelOf,
  rankOf,
  usesRealTime,
  type IsolationLevel,
} from '../transactions/levels.ts';
import { withoutCycle } from '../evidence.ts';
import { notForTransactions } from './transactional.ts';
import { type IsolationVerdict, type LevelCounterexample, type ModelsAnalysis, Verdicts } from './verdict.ts';

/** Returns the `levels` and `transactions` fields of an analysis. */
export function levelsSummary(
  requested: readonly IsolationLevel[],
  models: Verdicts,
  transactions: TransactionAnalysis | undefined,
): Pick<ModelsAnalysis, 'levels' | 'transactions'> {
  const verdictOf = (level: IsolationLevel): IsolationVerdict => levelVerdict(level, transactions, models);
  const levels = requested.length === 0 ? {} : { levels: new Map(requested.map((one) => [one, verdictOf(one)])) };
  if (transactions === undefined) return levels;
  if (transactions.isolation === undefined) return { ...levels, transactions };
  const all = new Map([...transactions.isolation.levels.keys()].map((level) => [level, verdictOf(level).valid]));
  return { ...levels, transactions: { ...transactions, isolation: withLevels(all, transactions.isolation.anomalies) } };
}

/** Returns the verdict on an isolation level, with a counterexample if the level is violated. */
export const isolationVerdict = (analysis: TransactionAnalysis, level: IsolationLevel): IsolationVerdict =>
  levelVerdict(level, analysis, new Verdicts());

export function levelVerdict(
  level: IsolationLevel,
  transactions: TransactionAnalysis | undefined,
  models: Verdicts,
): IsolationVerdict {
  const known = knownVerdicts(models, transactions);
  const holds = known.some(([other, { valid }]) => valid === true && impliesLevel(other, level));
  if (holds || transactions?.isolation?.levels.get(level) === true) return { valid: true };
  const counterexample = counterexamples(known, transactions).find((one) => impliesLevel(level, one.level));
  return counterexample === undefined ? undecided(level, known, transactions) : { valid: false, counterexample };
}

type Known = readonly (readonly [IsolationLevel, IsolationVerdict])[];

/** Returns the verdicts that are already known for the three forms of serializability, weakest first. */
function knownVerdicts(models: Verdicts, transactions: TransactionAnalysis | undefined): Known {
  const all = [
    ...[...(transactions?.verdicts ?? [])].toReversed().map(([model, verdict]) => [levelOf[model], verdict] as const),
    ['strong-session-serializable', models.get('sequential')],
    ['strict-serializable', models.get('linearizable')],
  ] as const;
  return all.flatMap(([level, verdict]): Known => {
    if (verdict === undefined || verdict === notForTransactions) return [];
    if (verdict.valid !== false) return [[level, verdict]];
    return [[level, { valid: false, counterexample: { level, ...withoutCycle(verdict.counterexample) } }]];
  });
}

/**
 * Lists the counterexamples in order of preference. Named anomalies come first, starting with those that depend on
 * neither session order nor real time.
 */
function counterexamples(known: Known, transactions: TransactionAnalysis | undefined): readonly LevelCounterexample[] {
  const { anomalies = [], breaks = [] } = transactions?.isolation ?? {};
  const sentence = 'Every order of the writes leads to a cycle that this level forbids.';
  return [
    ...anomalies.toSorted((one, other) => rankOf.get(one.level)!.form - rankOf.get(other.level)!.form),
    ...known.flatMap(([, verdict]) => (verdict.valid === false ? [verdict.counterexample] : [])),
    ...breaks.map((level) => ({ level, sentence, operations: [], cycle: [], verified: false })),
  ];
}

function undecided(
  level: IsolationLevel,
  known: Known,
  transactions: TransactionAnalysis | undefined,
): IsolationVerdict {
  if (transactions?.realTime === false && usesRealTime(level))
    return { valid: 'unknown', reason: 'error', detail: needsRealTime };
  const open = known.find(([other, { valid }]) => valid === 'unknown' && impliesLevel(other, level));
  if (open !== undefined) return open[1];
  if (transactions?.isolation !== undefined)
    return {
      valid: 'unknown',
      reason: 'time',
      detail: 'there are too many possible write orders, or the check timed out',
    };
  const detail =
    'this level can only be decided for transactions that append to lists or write plain values to registers';
  return { valid: 'unknown', reason: 'error', detail };
}
