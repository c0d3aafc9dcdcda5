/**
 * The only module of this folder that the command line and the API import. The bundler resolves each import directly
 * to the declaring module, so a command loads only the reports that it uses. The bundler also drops unused modules of
 * this folder, including their side effects (see scripts/build/bundle.js).
 */
import type { Reporter } from '../src/report/reporter.ts';
import { consoleReport } from './console.ts';
import { htmlReport } from './html/report.ts';
import { jsonReport } from './json.ts';
import { plotsReport } from './plots/report.ts';

export { bugReportFile, formatBugReport } from './bug-report/bug-report.ts';
export { type Row, commandLines, outputLines, requestRows } from './console-rows.ts';
export { explanationRows, summaryText } from './console.ts';
export { getIncidentFaults, withObservedEnds } from './incidents.ts';
export { type LogEntry, mergeLog } from './merged-log.ts';
export { resultsText } from './json.ts';
export { readFindings } from './html/file/findings.ts';
export { filePage } from './html/file/page.ts';
export { briefLine, statusMark, formatSentence } from './rows/brief.ts';
export { describeChanges } from './rows/describe-changes.ts';
export { cutOffText, isCutOff, listGaps } from './rows/gaps.ts';
export { withoutCommands } from './rows/github/commands.ts';
export { rowReporters } from './rows/index.ts';
export { isExpectedFailure, keepLines, knownLines, newFailuresFirst } from './rows/known.ts';
export { outcomeLabels, summarizeRun, withKnownRow, summarizeShrunkRun } from './rows/summary.ts';
export { buildListing } from './site/listing.ts';
export { indexPage } from './site/page.ts';
export type { Running } from './site/running-test.ts';
export { latestPerPlan } from './site/status.ts';
export { describeBugDefaults, formatDate, formatSeeds, formatVersion, listOutcomes } from './wording.ts';

/**
 * The registry of reports, which are written in the order of its keys. The plots come first, because the other reports
 * list their files.
 */
export const reports: {
  readonly plots: Reporter;
  readonly json: Reporter;
  readonly html: Reporter;
  readonly console: Reporter;
} = {
  plots: plotsReport,
  json: jsonReport,
  html: htmlReport,
  console: consoleReport,
};
export { formatRunSize, shrinkageRow } from './shrinkage.ts';
