/** Converts transaction anomalies to linearizability counterexamples. */
import type { Value } from '../history/operation.ts';
import type { IsolationAnomaly } from '../transactions/levels.ts';
import type { Counterexample } from '../verdict.ts';
import { pickWording } from '../evidence.ts';
import { classifyAnomaly } from '../transactions/anomalies.ts';

/**
 * Converts a transaction anomaly to a linearizability counterexample. `impossible` is the id of the offending
 * operation.
 */
export const toCounterexample = (
  key: Value,
  { anomaly, level, operations, cycle, verified, ...wording }: IsolationAnomaly,
  impossible: number,
): Counterexample => ({
  key,
  kind: classifyAnomaly({ anomaly, operations, cycle, verified, ...wording }),
  ...pickWording(wording),
  operations,
  impossible,
  order: [],
  rejected: {
    operation: impossible,
    why:
      cycle.length > 0
        ? 'the dependencies between these transactions form a cycle'
        : 'no order explains the values read',
  },
  forced: cycle.map(({ from, to, rule, why }) => ({
    before: from,
    after: to,
    rule: rule === 'realtime' ? 'real-time' : 'reads-from',
    why: `Transaction #${from} must precede #${to}: ${why}.`,
  })),
  alternatives: [],
  verified,
  anomaly: { name: anomaly, level },
});
