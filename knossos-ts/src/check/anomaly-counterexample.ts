import type { Value } from '../history/operation.ts';
import type { IsolationAnomaly } from '../transactions/isolation/isolation-analysis.ts';
import type { Counterexample } from '../verdict.ts';

/** Tells an anomaly of transactions as a violation of linearizability. `impossible`: the id of one of its operations. */
export const counterexampleOf = (
  key: Value,
  { anomaly, level, sentence, operations, cycle, verified }: IsolationAnomaly,
  impossible: number,
): Counterexample => ({
  key,
  sentence,
  operations,
  impossible,
  order: [],
  rejected: {
    operation: impossible,
    why:
      cycle.length > 0
        ? 'each of these transactions would have to come before itself'
        : 'no order explains what was read',
  },
  forced: cycle.map(({ from, to, rule, why }) => ({
    before: from,
    after: to,
    rule: rule === 'realtime' ? 'real-time' : 'reads-from',
    why: `Transaction #${from} comes before #${to}: ${why}.`,
  })),
  alternatives: [],
  verified,
  anomaly: { name: anomaly, level },
});
