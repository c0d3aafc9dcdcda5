/**
 * Text that the console and the HTML report share for a failure of the `commands` workload, which sends commands such
 * as `SET a 1` to a store and compares snapshots (dumps) of its data.
 */
import type { CommandEvidence, ShownCommand } from '../src/core/command-evidence.ts';
import { formatCount, pluralize } from '../src/core/format.ts';
import type { Incident } from '../src/report/incident.ts';
import type { RunReport } from '../src/report/run-report.ts';
import { clip } from './wording.ts';

/**
 * Returns the commands and data snapshots to show for a failure. If a run has several failures that are not consistency
 * violations, such as two crashes, this returns undefined for all but the earliest.
 */
export function findCommandEvidence(
  incident: Incident | undefined,
  { commandEvidence, incidents }: Pick<RunReport, 'commandEvidence' | 'incidents'>,
): CommandEvidence | undefined {
  if (incident === undefined) return undefined;
  if (incident.models.length > 0) return commandEvidence?.breach;
  const findings = incidents.filter(({ models }) => models.length === 0);
  return findings.every(({ window }) => window.to >= incident.window.to) ? commandEvidence?.finding : undefined;
}

export const listCommands = ({ steps }: CommandEvidence): readonly ShownCommand[] =>
  steps.filter((step) => step.type === 'command');

/** Says which of the run's commands are shown, as in `7 of 447 commands, from those that name “a”`. */
export function describeChoice(evidence: CommandEvidence): string {
  const { commandCount, object } = evidence;
  const { length } = listCommands(evidence);
  if (length === commandCount) return pluralize(length, 'command');
  const choice = object === undefined ? 'shortly before the failure' : `from those that name “${clip(object, 59)}”`;
  return `${formatCount(length)} of ${pluralize(commandCount, 'command')}, ${choice}`;
}

/** Returns the advice to shrink the run, unless it has been shrunk. */
export const describeShrinking = (
  { commandCount }: CommandEvidence,
  { shrunk }: Pick<RunReport, 'shrunk'>,
): string | undefined =>
  shrunk === undefined && commandCount > 1
    ? '“harness shrink” reduces the commands to those that the failure needs.'
    : undefined;
