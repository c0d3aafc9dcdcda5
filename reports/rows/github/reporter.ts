/** Shows the rows of a command in the log of GitHub Actions, as annotations, and in the summary of the job. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, statSync } from 'node:fs';
import type { LogPlace, RowReporterKind } from '../../../src/report/row-reporter.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { briefLine, briefText } from '../brief.ts';
import { annotationsOf } from './annotations.ts';
import { workflowCommand } from './commands.ts';
import { type Changes, type SummaryPlace, jobSummary } from './job-summary.ts';

export const githubReporter: RowReporterKind = {
  kind: 'log',
  summary: 'log groups, annotations and a job summary for GitHub Actions',
  make: (place) => ({
    name: 'github',
    row(row, details) {
      const title = row.exitCode === 0 ? briefText(row, place.store) : briefLine(row);
      if (details === '') place.print(title);
      else printGroup(title, details, place);
    },
    async end(record, changes) {
      // New failures first, because GitHub shows only so many.
      const rank = (row: RunSummary): number => Number(changes.get(row)?.verdict.kind !== 'new');
      const rows = record.rows.toSorted((one, other) => rank(one) - rank(other));
      for (const line of annotationsOf({ ...record, rows })) place.command(line);
      addSummary({ ...record, rows }, changes, place.variables);
    },
  }),
};

/** The details may hold anything, so that GitHub is told to ignore commands until a word that nobody can guess. */
function printGroup(title: string, details: string, { print, command }: LogPlace): void {
  const token = randomUUID();
  command(workflowCommand('group', title));
  command(workflowCommand('stop-commands', token));
  print(details);
  command(workflowCommand(token, ''));
  command(workflowCommand('endgroup', ''));
}

/** GitHub shows nothing of a summary that is larger. All commands of a step share it. */
const largest = 2 ** 20;

/** Runs that passed leave half of the room to failures of later commands. */
function addSummary(record: CommandRecord, changes: Changes, variables: LogPlace['variables']): void {
  const path = variables['GITHUB_STEP_SUMMARY'] ?? '';
  if (path === '') return;
  const left = largest - (existsSync(path) ? statSync(path).size : 0) - 1;
  const room = record.exitCode === 0 ? left - largest / 2 : left;
  const text = jobSummary(record, changes, { artifact: artifactOf(variables), room });
  if (text !== '') appendFileSync(path, `${text}\n`);
}

/** The workflow says how it names what it uploads, because harness cannot know. */
function artifactOf(variables: LogPlace['variables']): SummaryPlace['artifact'] {
  const { HARNESS_ARTIFACT: name = '', GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = variables;
  if (name === '') return null;
  const run = variables['GITHUB_RUN_ID'];
  const isKnown = server !== undefined && repository !== undefined && run !== undefined;
  return { name, url: isKnown ? `${server}/${repository}/actions/runs/${run}#artifacts` : null };
}
