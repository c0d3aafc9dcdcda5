/** Explains which of a system's assumptions a run has exceeded. */
import { capitalize, formatCount } from '../../core/format.ts';
import type { Incident } from '../../report/incident.ts';
import type { FindingReport } from '../../report/run-report.ts';
import { describeSuspicion } from '../facts/false-suspicions.ts';
import { systemTitle } from '../facts/recording.ts';
import type { RunConditions } from '../facts/run-facts.ts';
import type { Note } from '../judge/verdict/outcome.ts';
import type { Test } from '../plan/plan.ts';

/**
 * Returns remarks on the assumptions that the run exceeded, normally one for each finding in `excused`.
 *
 * A run with `--claim` ignores the system's assumptions. If a node was falsely suspected in such a run, the only remark
 * describes that suspicion.
 */
export function assumptionNotes(
  { plan, system }: Test,
  { faults, falseSuspicions }: RunConditions,
  [incident]: readonly Incident[],
  excused: readonly FindingReport[],
): readonly Note[] {
  const suspicion = incident?.falseSuspicion ?? falseSuspicions[0];
  if (plan.claim === undefined || suspicion === undefined)
    return excused.map(({ text }) => ({ kind: 'excused-finding', why: 'an assumption was exceeded', error: text }));
  const count = formatCount(falseSuspicions.length);
  return [
    `${capitalize(describeSuspicion(suspicion, faults))}. ${systemTitle(system)} assumes no false suspicion, and this run had ${count}.`,
  ];
}
