import type { Reporter } from '../../src/report/reporter.ts';
import { bugReportFile } from '../bug-report/bug-report.ts';
import { formatCommandReport } from '../bug-report/command-report.ts';
import { page } from './page.ts';

export const htmlReport: Reporter = {
  name: 'html',
  summary: 'index.html: a self-contained page with the verdict, violations, faults and all operations',
  async write(run, history, files) {
    await files.write('index.html', page(run, history));
    if (run.commandSteps !== undefined && run.outcome.exitCode === 1)
      await files.write(bugReportFile, formatCommandReport(run, run.commandSteps));
  },
};
