import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from '../../src/report/reporter.ts';
import { bugReportFile } from '../bug-report/bug-report.ts';
import { formatCommandReport } from '../bug-report/command-report.ts';
import { page } from './page.ts';

const bugReport = { path: bugReportFile, summary: "a report for the store's maintainers" };

export const htmlReport: Reporter = {
  name: 'html',
  summary: 'index.html: a self-contained page with the verdict, violations, faults and all operations',
  async write(run, history, files) {
    const hasFailed = run.outcome.exitCode === 1;
    const steps = hasFailed ? run.commandSteps : undefined;
    // A campaign has already written the bug report of a fault at one disk call or message.
    const hasBugReport =
      hasFailed && files.folder !== null && (steps !== undefined || existsSync(join(files.folder, bugReportFile)));
    await files.write('index.html', page(hasBugReport ? { ...run, files: [bugReport, ...run.files] } : run, history));
    if (steps !== undefined) await files.write(bugReportFile, formatCommandReport(run, steps));
  },
};
