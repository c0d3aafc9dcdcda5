/** What the console and the page say about the messages of a node program. */
import { traitsOf } from '../src/core/environment-traits.ts';
import type { RunReport } from '../src/report/run-report.ts';

export function getMessageNotes({ counters, plan, outcome }: RunReport): readonly string[] {
  // Only the runs of node programs have this counter.
  const sent = counters?.['serverMessages'];
  if (sent === undefined) return [];
  const isSilent = sent === 0 && plan.nodes.length > 1 && outcome.exitCode === 0;
  return [
    ...(isSilent ? ['The nodes never exchanged a message.'] : []),
    ...(traitsOf(plan.environment).isDeterministic ? [] : ['With --env sim, the report draws the messages.']),
  ];
}
