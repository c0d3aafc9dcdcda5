/** The two sentences with which every report of a failure starts: what happened, and why. Neither is escaped. */
import { formatDuration } from '../src/core/time-format.ts';
import type { Incident } from '../src/report/incident.ts';
import type { RunReport } from '../src/report/run-report.ts';
import { endedBefore, getIncidentFaults } from './incidents.ts';
import { faultName } from './wording.ts';

export const describeFailure = ({ evidence, sentence, summary }: Incident): string =>
  summary ?? (evidence.kind === 'key' ? evidence.counterexample.sentence : sentence);

export const describeContext = ({ circumstances }: Incident): string | undefined =>
  circumstances === undefined ? undefined : `This happened ${circumstances}.`;

export interface Cause {
  /**
   * The heading of the text, which claims no more than the run showed.
   *
   * - `key step`: the decisive step of the story.
   * - `warning`: a rule that a node broke before the failure.
   * - `cause`: the faults without which the failure disappeared.
   * - `context`: the circumstances, which may be unrelated.
   */
  readonly label: 'key step' | 'warning' | 'cause' | 'context';
  readonly text: string;
}

/** Returns the best available explanation of an incident, or null if there is none. */
export function findCause(incident: Incident, run: RunReport): Cause | null {
  // A fault at one disk call explains more than the messages or the other faults do.
  if (describeAffectedCall(run) !== undefined)
    return incident.cause === undefined ? null : { label: 'cause', text: incident.cause };
  const story = incident === run.incidents?.[0] ? run.messageTrace?.story : undefined;
  const decisive = story?.find(({ isDecisive }) => isDecisive);
  if (decisive !== undefined) return { label: 'key step', text: decisive.text };
  if (incident.warning !== undefined) return { label: 'warning', text: incident.warning.text };
  if (incident.cause !== undefined) return { label: 'cause', text: incident.cause };
  const context = describeContext(incident);
  if (context !== undefined) return { label: 'context', text: context };
  const [fault] = getIncidentFaults(incident, run);
  if (fault === undefined) return null;
  const gap = endedBefore(incident, fault);
  const state = gap === null ? 'was active' : `had ended ${formatDuration(gap)} earlier`;
  return { label: 'context', text: `The fault “${faultName(fault)}” ${state}.` };
}

/** Names the disk call at which the run's only fault of that kind took effect, or returns undefined. */
export function describeAffectedCall({ faults }: Pick<RunReport, 'faults'>): string | undefined {
  const [only, ...others] = faults.filter(({ affectsCall }) => affectsCall);
  return others.length === 0 ? only?.proof.text : undefined;
}
