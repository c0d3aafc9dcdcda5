/** The GitHub Actions reporter, which writes log groups, annotations and a job summary. */
import { randomUUID } from 'node:crypto';
import { appendFileSync, existsSync, statSync } from 'node:fs';
import type { LogTarget, RowReporterKind } from '../../../src/report/row-reporter.ts';
import type { CommandRecord, RunSummary } from '../../../src/report/run-summary.ts';
import { briefLine, briefText } from '../brief.ts';
import { buildAnnotations } from './annotations.ts';
import { workflowCommand } from './commands.ts';
import { type Changes, type SummaryOptions, jobSummary } from './job-summary.ts';
import { hasPassed, newFailuresFirst } from '../known.ts';

export const githubReporter: RowReporterKind = {
  kind: 'log',
  summary: 'log groups, annotations and a job summary for GitHub Actions',
  make: (target) => ({
    name: 'github',
    row(row, details) {
      const title = hasPassed(row) ? briefText(row, target.store) : briefLine(row);
      if (details === '') target.print(title);
      else printGroup(title, details, target);
    },
    async end(record, changes) {
      // New failures come first, because GitHub limits the number of annotations.
      const rank = (row: RunSummary): number => Number(changes.get(row)?.verdict.kind !== 'new');
      const rows = newFailuresFirst(record.rows.toSorted((one, other) => rank(one) - rank(other)));
      for (const line of buildAnnotations({ ...record, rows })) target.command(line);
      addSummary({ ...record, rows }, changes, target.variables);
    },
  }),
};

/**
 * Prints a collapsible log group. The details are untrusted, so workflow commands are disabled while they are printed.
 * A random token enables commands again.
 */
function printGroup(title: string, details: string, { print, command }: LogTarget): void {
  const token = randomUUID();
  command(workflowCommand('group', title));
  command(workflowCommand('stop-commands', token));
  print(details);
  command(workflowCommand(token, ''));
  command(workflowCommand('endgroup', ''));
}

/** GitHub discards a step's summary if it exceeds this size. All commands in the step share the limit. */
const maxSummaryBytes = 2 ** 20;

/**
 * Appends the command's summary. A command that passed leaves half of the size limit unused, so that later commands in
 * the step can still report failures.
 */
function addSummary(record: CommandRecord, changes: Changes, variables: LogTarget['variables']): void {
  const path = variables['GITHUB_STEP_SUMMARY'] ?? '';
  if (path === '') return;
  const left = maxSummaryBytes - (existsSync(path) ? statSync(path).size : 0) - 1;
  const maxBytes = record.exitCode === 0 ? left - maxSummaryBytes / 2 : left;
  const text = jobSummary(record, changes, { artifact: readArtifact(variables), maxBytes });
  if (text !== '') appendFileSync(path, `${text}\n`);
}

/**
 * Reads the artifact's name from HARNESS_ARTIFACT. The workflow must set it, because the harness does not do the
 * upload.
 */
function readArtifact(variables: LogTarget['variables']): SummaryOptions['artifact'] {
  const { HARNESS_ARTIFACT: name = '', GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = variables;
  if (name === '') return null;
  const run = variables['GITHUB_RUN_ID'];
  const isKnown = server !== undefined && repository !== undefined && run !== undefined;
  return { name, url: isKnown ? `${server}/${repository}/actions/runs/${run}#artifacts` : null };
}
