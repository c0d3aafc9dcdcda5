/** Formats the isolation levels of transactions for people. */
import { listed } from '../explain/words.ts';
import type { IsolationAnalysis, IsolationAnomaly } from '../transactions/isolation/isolation-analysis.ts';

const mostSteps = 12;

/** The anomalies that rule out the weakest levels. */
export const reasonsIn = ({ breaks, anomalies }: IsolationAnalysis): readonly IsolationAnomaly[] =>
  breaks.flatMap((level) => anomalies.find((one) => one.level === level) ?? []);

/** The strongest levels that hold, the weakest that are ruled out, and why. */
export function isolationText(analysis: IsolationAnalysis): string[] {
  const { holds, breaks } = analysis;
  if (holds.length + breaks.length === 0)
    return ['Isolation: no level could be decided. It helps to write each value only once.'];
  return [
    `Isolation: the strongest levels that hold are ${listedOrNone(holds)}. The weakest that are ruled out: ${listedOrNone(breaks)}.`,
    ...reasonsIn(analysis).flatMap(anomalyText),
  ];
}

function anomalyText({ anomaly, level, sentence, cycle }: IsolationAnomaly): string[] {
  // The sentence of `no-order` says more than its steps.
  if (cycle.length === 0 || anomaly === 'no-order') return [`- ${anomaly} rules out ${level}: ${sentence}`];
  const steps = cycle.slice(0, mostSteps).map(({ from, to, why }) => `  - #${from} comes before #${to}: ${why}.`);
  const left = cycle.length - steps.length;
  return [
    `- ${anomaly} rules out ${level}. These transactions, by the indices of their invocations, form a cycle:`,
    ...steps,
    ...(left > 0 ? [`  - and ${left} more (--output json lists them)`] : []),
  ];
}

const listedOrNone = (levels: readonly string[]): string => (levels.length === 0 ? 'none' : listed(levels));
