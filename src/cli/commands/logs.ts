/** `harness logs`: prints the logs of all nodes in time order, up to an incident or for the whole run. */
import { printable } from 'knossos-ts';
import { type LogEntry, getIncidentFaults, mergeLog, withObservedEnds } from '../../../reports/index.ts';
import { defaultResultsFolder } from '../../campaigns/options.ts';
import { locateRun, readPlan } from '../../campaigns/saved-runs/saved-run.ts';
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { logMessage } from '../../core/logs/log-message.ts';
import type { FlagValues } from '../../frontend/options/flag.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import type { LogLine } from '../../report/incident.ts';
import type { RunReport } from '../../report/run-report.ts';
import { createLogReader } from '../../run/history/node-logs.ts';
import { readCount, readString } from '../flag-values.ts';
import { readReport } from '../../run/results/read-report.ts';

export async function logsCommand(flags: FlagValues, { print, note }: Terminal): Promise<number> {
  const path = locateRun(readString(flags, 'path'), readString(flags, 'store') ?? defaultResultsFolder);
  const report = readReport(path);
  const incidents = report === null ? [] : report.incidents;
  if (flags['incident'] !== undefined && (flags['all'] === true || incidents.length === 0))
    throw new UsageError(
      `${flags['all'] === true ? '--all covers every incident' : `${path} has no incident`}. Remove --incident.`,
    );
  const incident = incidents[readCount(flags, 'incident', 1, undefined, Math.max(1, incidents.length)) - 1];
  const isExcerpt = report !== null && incident !== undefined && incident.log.length > 0 && flags['all'] !== true;
  const entries = isExcerpt
    ? mergeLog(incident.log, getIncidentFaults(incident, report), [incident], incident.window.to)
    : await readWholeLog(path, report, note);
  const width = entries.reduce((max, entry) => Math.max(max, formatSource(entry).length), 0);
  for (const entry of entries) {
    const text = entry.kind === 'line' ? logMessage(entry.text) : entry.text;
    print(printable(`${(entry.at / 1e9).toFixed(6)} ${formatSource(entry).padEnd(width)} ${text}`));
  }
  if (isExcerpt)
    note(
      `These are selected lines before incident ${incidents.indexOf(incident) + 1} of ${incidents.length}. Add --all for every line of the run.`,
    );
  return 0;
}

const formatSource = (entry: LogEntry): string =>
  entry.kind === 'line' ? entry.node : entry.kind === 'fault' ? '--' : '✗';

/** `report` is null if the run was killed before its verdict. */
async function readWholeLog(
  path: string,
  report: RunReport | null,
  warn: Terminal['note'],
): Promise<readonly LogEntry[]> {
  const { plan, startedAt } = readPlan(path);
  const lines: LogLine[] = [];
  await createLogReader(path, plan.nodes, startedAt, warn)((line) => void lines.push(line));
  if (lines.length === 0)
    throw new UsageError(
      `${path} has no log of its ${pluralize(plan.nodes.length, 'node')}. Pass a run folder that contains nodes/NAME/node.log.`,
    );
  return report === null
    ? mergeLog(lines, [], [], Infinity)
    : mergeLog(lines, withObservedEnds(report.faults, report), report.incidents, Infinity);
}
