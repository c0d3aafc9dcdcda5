/** Formats the isolation levels of transactions for people. */
import type { IsolationVerdict, LevelCounterexample } from '../consistency/verdict.ts';
import { listed } from '../explain/words.ts';
import type { TransactionEdge } from '../transactions/anomalies.ts';
import type { IsolationAnalysis, IsolationAnomaly } from '../transactions/isolation/isolation-analysis.ts';
import type { IsolationLevel } from '../transactions/isolation/levels.ts';

const mostSteps = 12;

/** The anomalies that rule out the weakest levels. */
export const reasonsIn = ({ breaks, anomalies }: IsolationAnalysis): readonly IsolationAnomaly[] =>
  breaks.flatMap((level) => anomalies.find((one) => one.level === level) ?? []);

/** The strongest levels that hold, the weakest that are ruled out and why, and the undecided ones. */
export function isolationText(analysis: IsolationAnalysis, whyUndecided: string | undefined): string[] {
  const { holds, breaks, undecided } = analysis;
  const why = whyUndecided === undefined ? '' : `: ${whyUndecided}`;
  if (holds.length + breaks.length === 0) return [`Isolation: no level could be decided${why}.`];
  return [
    `Isolation: ${holds.length === 0 ? 'no level is known to hold' : `the strongest levels that hold are ${listed(holds)}`}. Weakest levels ruled out: ${listedOrNone(breaks)}.`,
    ...(undecided === undefined ? [] : [`- Undecided: ${listed(undecided)}${why === '' ? '' : ` (${whyUndecided})`}.`]),
    ...reasonsIn(analysis).flatMap(anomalyText),
  ];
}

/** The verdicts of the levels that were requested by name, with the reason for each that does not hold. */
export function levelsText(levels: ReadonlyMap<IsolationLevel, IsolationVerdict>): string[] {
  const verdicts = [...levels].map(
    ([level, { valid }]) => `${level} ${valid === 'unknown' ? 'is undecided' : valid ? 'holds' : 'is ruled out'}`,
  );
  const reasons = [...levels].map(([level, verdict]) => {
    if (verdict.valid === 'unknown') return [`- ${level} is undecided: ${verdict.detail}.`];
    return verdict.valid ? [] : anomalyText(verdict.counterexample);
  });
  // One anomaly often rules out several levels.
  const distinct = new Map(reasons.map((lines) => [lines.join('\n'), lines]));
  return [`Isolation: ${verdicts.join('; ')}.`, ...[...distinct.values()].flat()];
}

function anomalyText({ anomaly, level, sentence, cycle, otherwise }: LevelCounterexample): string[] {
  if (anomaly === undefined) return [`- ${level} is ruled out: ${sentence}`];
  // The sentence of `no-order` says more than its steps.
  if (cycle.length === 0 || anomaly === 'no-order') return [`- ${anomaly} rules out ${level}: ${sentence}`];
  const transactions = 'transactions (numbered by invocation index) form a cycle';
  if (otherwise === undefined) return [`- ${anomaly} rules out ${level}. These ${transactions}:`, ...stepsText(cycle)];
  return [
    `- ${anomaly} rules out ${level}. Whichever of two writers comes first, these ${transactions}:`,
    ...stepsText(cycle),
    '  In the other order:',
    ...stepsText(otherwise),
  ];
}

function stepsText(cycle: readonly TransactionEdge[]): string[] {
  const steps = cycle.slice(0, mostSteps).map(({ from, to, why }) => `  - #${from} comes before #${to}: ${why}.`);
  const left = cycle.length - steps.length;
  return [...steps, ...(left > 0 ? [`  - and ${left} more (--output json lists them)`] : [])];
}

const listedOrNone = (levels: readonly string[]): string => (levels.length === 0 ? 'none' : listed(levels));
